import process from "node:process";
import { parentPort, workerData } from "node:worker_threads";
import { openDatabase } from "../open-database.ts";
import { storageErrorOf } from "../sqlite-error.ts";
import { withStore } from "../sqlite-store.ts";
import { compactedCopyOf } from "./shard-files.ts";

// The thread in which `compact` copies one file. SQLite blocks meanwhile, and the main thread reports the progress.
// The thread posts a message only if it fails.

const file = workerData as string;

try {
  withStore(file, (store) => {
    // The copy of a damaged file could look whole, although it lacks rows.
    store.checkPages();
    // The commit log holds earlier values of rows.
    store.drainLog();
  });
  const database = openDatabase(file);
  try {
    database.pragma("locking_mode = EXCLUSIVE");
    // The copy takes these settings over: it is synced to the disk, and it can shrink.
    database.pragma("synchronous = FULL");
    database.pragma("fullfsync = ON");
    database.pragma("auto_vacuum = INCREMENTAL");
    database.prepare("VACUUM INTO ?").run(compactedCopyOf(file));
  } finally {
    database.close();
  }
} catch (error) {
  const { kind, message } = storageErrorOf(error, file);
  parentPort!.postMessage({ kind, message });
}
// See shard-thread.ts for why the thread does not end by itself.
process.exit();
