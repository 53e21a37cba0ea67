import { getPriority, setPriority } from "node:os";
import process from "node:process";
import { parentPort, workerData } from "node:worker_threads";
import { assert, systemClock, systemRandom } from "@coterie/core";
import { type OrderedStore, ShardEngine, StorageError } from "@coterie/shard-engine";
import { CachedStore } from "@coterie/shard-engine/local";
import { namingFile } from "../sqlite-error.ts";
import { SqliteStore } from "../sqlite-store.ts";
import type { Opened, ThreadData } from "./protocol.ts";
import { ShardLoop } from "./shard-loop.ts";

// The entry point of a shard's thread. It opens the shard's file, reports that, and runs.

assert(parentPort !== null, "this file runs as a thread of openShards");
const port = parentPort;
const {
  file,
  shard,
  shards,
  store: storeOptions,
  engine: limits,
  reserve,
} = workerData as ThreadData;

// Without this line the thread ends by itself when nothing is left to do. Node then waits for V8's compilations, and
// hangs if one of them waits for this thread to collect garbage (nodejs/node#54918).
port.once("close", () => process.exit());

/** Memory for the rows that were used last. About 100,000 rows with values of 100 bytes fit. */
const ROWS_BYTES = 32 << 20;

// Where threads share a core, a shard then waits until the event loop has read its frames. Its batches grow, which
// gains a crowd 9 % more puts. Only Linux has a priority for each thread.
try {
  if (process.platform === "linux") setPriority(Math.min(19, getPriority() + 2));
} catch {
  // A sandbox may forbid it.
}

try {
  const store = SqliteStore.open(file, storeOptions);
  store.allowPrefetching(shards);
  const cached = new CachedStore(store, ROWS_BYTES);
  const engine = openEngine(cached);
  if (reserve !== undefined) store.keepReserve(reserve.blockBytes);
  port.postMessage({ type: "opened" } satisfies Opened);
  new ShardLoop(port, store, engine, (rowKey) => cached.has(rowKey)).run();
} catch (error) {
  if (!(error instanceof StorageError)) throw error;
  const { kind, message } = error;
  port.postMessage({ type: "failed", kind, message } satisfies Opened);
  port.close();
}

function openEngine(store: OrderedStore): ShardEngine {
  try {
    return ShardEngine.open(store, {
      shard,
      shards,
      clock: systemClock,
      random: systemRandom,
      ...limits,
    });
  } catch (error) {
    store.close();
    throw namingFile(error, file);
  }
}
