// Commits one row of this many bytes, prints how that ended, and kills itself.
// `node commit-process.ts <file> <key> <bytes>`
import { writeSync } from "node:fs";
import { StorageError } from "@coterie/shard-engine";
import { SqliteStore } from "../src/sqlite-store.ts";

const [file = "", key = "", bytes = ""] = process.argv.slice(2);
const transaction = SqliteStore.open(file).begin();
transaction.put("rows", Uint8Array.of(Number(key)), new Uint8Array(Number(bytes)));
try {
  transaction.commit();
  writeSync(1, "committed");
} catch (error) {
  if (!(error instanceof StorageError)) throw error;
  writeSync(1, JSON.stringify({ kind: error.kind, inDoubt: error.inDoubt }));
}
process.kill(process.pid, "SIGKILL");
