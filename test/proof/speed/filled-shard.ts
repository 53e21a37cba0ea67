// Large stores are filled offline, in the order of their rows. Ten million puts would take an hour for each build.
// Each build writes its own files, so that no node converts or sorts its rows during the turns.
import { randomBytes } from "node:crypto";
import {
  createReadStream,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { encodeUtf8, systemClock, systemRandom } from "@coterie/core";
import type { OrderedStore } from "@coterie/shard-engine";
import { encodeRowKey } from "@coterie/shard-engine";
import { prefixEnd } from "@coterie/versions";
import { RELEASES } from "../../releases/releases.ts";
import { thousands } from "../report/text-table.ts";
import { GROUP, orderedKey } from "./load.ts";

/** The bucket of the rows. Its mode is `lww`, so a put needs no read that would bring its row into the caches. */
export const FILLED = { bucket: "filled", mode: "lww", valueBytes: 100 } as const;

export const SHARD_FILE = "shard-0-of-1.sqlite";
/** The files have the layout of this level. Otherwise the nodes would convert every row during the turns. */
const FEATURE_LEVEL = RELEASES.at(-1)!.featureLevel;
/** A store asks for a pause of this length when it has no background work left. */
const REST_PAUSE_MS = 1_000;
const PAGE_BYTES = 8_192;
const BATCH_ROWS = 2_000;
const PROGRESS_ROWS = 1_000_000;
const META_ENTRIES_MAX = 100_000;
const ACTORS = encodeUtf8("actor/");

export interface Filling {
  readonly keys: number;
  readonly isGroup?: boolean;
  readonly valueBytes?: number;
}

type Engine = typeof import("@coterie/shard-engine");

/** The file in `directory` with this many keys. It is written if it is missing. `build` is a built copy. */
export async function filledShard(
  build: string,
  directory: string,
  filling: Filling,
): Promise<string> {
  const { keys, isGroup, valueBytes } = filling;
  const { version } = JSON.parse(readFileSync(join(build, "package.json"), "utf8"));
  const kind = (isGroup ? "-in-a-group" : "") + (valueBytes ? `-of-${valueBytes}` : "");
  const file = join(directory, `${keys}-keys${kind}-of-release-${version}.sqlite`);
  if (existsSync(file)) return file;
  const unfinished = `${file}.unfinished`;
  mkdirSync(directory, { recursive: true });
  for (const ending of ["", "-wal"]) rmSync(unfinished + ending, { force: true });
  const engine: Engine = await import(join(build, "packages/shard-engine/dist/index.js"));
  await finishLayout(build, unfinished);
  fill(engine, await openStore(build, unfinished), filling);
  await finishLayout(build, unfinished);
  renameSync(unfinished, file);
  return file;
}

/** Gives the rows of a filled file to an empty node of the same build, which has one shard and does not run. */
export async function copyRows(
  build: string,
  filled: string,
  dataDirectory: string,
): Promise<void> {
  const file = join(dataDirectory, SHARD_FILE);
  const empty = await openStore(build, file);
  const reading = empty.begin();
  const meta = reading.range("meta", new Uint8Array(), undefined, META_ENTRIES_MAX);
  reading.rollback();
  empty.close();
  await copyByPages(filled, file);
  const store = await openStore(build, file);
  const writing = store.begin();
  // With an actor that the node does not know, it would think that an earlier release had run, and sort its keys anew.
  const actors = writing.range("meta", ACTORS, prefixEnd(ACTORS), META_ENTRIES_MAX);
  for (const { key } of actors) writing.delete("meta", key);
  for (const { key, value } of meta) {
    // The node keeps its identity and its ring. The Merkle leaves and the indexes belong to the rows.
    if (!/^(leaves\/(?!key-order)|index\/)/.test(Buffer.from(key).toString()))
      writing.put("meta", key, value);
  }
  writing.commit();
  store.close();
}

/**
 * Writes the copy as SQLite would. After larger writes, Linux may cache a file in larger pieces (folios), and then
 * counts a whole piece as written when one page of it changes.
 */
async function copyByPages(from: string, to: string): Promise<void> {
  const copy = await open(to, "w");
  try {
    for await (const chunk of createReadStream(from, { highWaterMark: 128 * PAGE_BYTES })) {
      for (let at = 0; at < chunk.length; at += PAGE_BYTES)
        writeFileSync(copy.fd, chunk.subarray(at, at + PAGE_BYTES));
    }
    // Otherwise the system would write the copy to the disk during a measurement.
    await copy.sync();
  } finally {
    await copy.close();
  }
}

/** Brings a node's file into the system's cache. The copies that were made first may have left it meanwhile. */
export async function readIntoCache(dataDirectory: string): Promise<void> {
  const file = join(dataDirectory, SHARD_FILE);
  await finished(createReadStream(file, { highWaterMark: 128 * PAGE_BYTES }).resume());
}

/** Gives a file the layout of `FEATURE_LEVEL` and an empty commit log, so that no background work is left. */
async function finishLayout(build: string, file: string): Promise<void> {
  const store = await openStore(build, file);
  store.upgradeLayout(FEATURE_LEVEL);
  // A store does no background work before it has read its commit log.
  store.drainLog();
  while (store.maintain() < REST_PAUSE_MS);
  store.close();
}

async function openStore(
  build: string,
  file: string,
): Promise<
  OrderedStore & { upgradeLayout(level: number): void; drainLog(): void; maintain(): number }
> {
  const { SqliteStore } = await import(join(build, "packages/storage-sqlite/dist/index.js"));
  return SqliteStore.open(file, { durability: "normal" });
}

function fill(
  { ShardEngine, encodeRingRecord, tokenOf, KEY_ORDERS }: Engine,
  store: OrderedStore,
  { keys, isGroup, valueBytes = FILLED.valueBytes }: Filling,
): void {
  const shard = ShardEngine.open(store, {
    shard: 0,
    shards: 1,
    clock: systemClock,
    random: systemRandom,
  });
  const commit = (): void => {
    const result = shard.commit();
    if (result.type !== "committed") throw new Error(`filling failed: ${JSON.stringify(result)}`);
  };
  const owners = ["n1", "n2", "n3"].map((id) => ({ id, weight: 1, zone: "" }));
  shard.stage({
    type: "installRing",
    self: "n1",
    record: encodeRingRecord({
      epoch: 1,
      partitions: 1_024,
      owners,
      phase: "stable",
      next: [],
      change: undefined,
      removed: [],
      ...(isGroup && { featureLevel: 3 }),
    }),
  });
  commit();
  shard.stage({ type: "setIndexes", indexes: KEY_ORDERS });
  commit();
  // Once the leaves of the empty partitions are known, they follow each write. No node has to read all rows then.
  while (!shard.stats().counted) shard.scrub(BATCH_ROWS);
  const rowOf = (key: number): Uint8Array =>
    isGroup
      ? encodeRowKey(FILLED.bucket, encodeUtf8(orderedKey(key)), 0, encodeUtf8(GROUP))
      : encodeRowKey(FILLED.bucket, encodeUtf8(`user${key}`));
  const bucket = { n: 3, mode: FILLED.mode };
  const first = shard.stage({
    type: "mint",
    epoch: 1,
    rowKey: rowOf(0),
    bucket,
    encodedContext: new Uint8Array(),
    contextTimestamp: undefined,
    follows: [],
    retry: false,
    operationId: randomBytes(16).toString("hex"),
    tombstone: false,
    encoding: "bytes",
    expiresAtMs: undefined,
    value: randomBytes(valueBytes),
  });
  if (first.type !== "minted") throw new Error(`filling failed: ${JSON.stringify(first)}`);
  const versions = Uint8Array.from(first.versions);
  // The first half of a key's token, and then its number.
  const sorted = new BigUint64Array(keys)
    .map((_, key) => (BigInt(tokenOf(rowOf(key)).high) << 32n) | BigInt(key))
    .sort();
  for (const [index, entry] of sorted.entries()) {
    shard.stage({
      type: "merge",
      epoch: 1,
      rowKey: rowOf(Number(entry & 0xffff_ffffn)),
      bucket,
      versions,
    });
    if (index % BATCH_ROWS === 0) commit();
    if (index % PROGRESS_ROWS === 0)
      console.error(`filling: ${thousands(index)} of ${thousands(keys)} keys`);
  }
  commit();
  shard.close();
}
