// Compares the three formats on SQLite alone: random keys, each read and then written, 1 to 39 a commit. Needs Linux.
// `pnpm bench [keys] [bytes of a row] [puts]`
import { randomFillSync, randomInt } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SqliteStore } from "@coterie/storage-sqlite";
import Database from "better-sqlite3";

const [keys = 1e6, rowBytes = 170, puts = 240_000] = process.argv.slice(2).map(Number);
const batchMax = rowBytes > 50_000 ? 3 : 39;
const key = Buffer.alloc(28);
const noise = randomFillSync(Buffer.alloc(rowBytes + 4096));

function randomKey(): Buffer {
  key.fill(0).writeUInt32BE(Math.floor(Math.random() * keys));
  return key;
}

function newKey(): Buffer {
  return randomFillSync(randomKey(), 4);
}

function bytesWritten(): number {
  return Number(/wchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))![1]);
}

function cpuMicros(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

function fill(file: string): void {
  SqliteStore.open(file).close();
  const database = new Database(file);
  database.exec(`PRAGMA journal_mode = DELETE;
    WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT ${keys})
    INSERT INTO rows SELECT unhex(printf('%08x%048d', i, 0)), zeroblob(${rowBytes}) FROM n`);
  database.close();
}

/** Returns the durations of the transactions, in ascending order. */
function write(store: SqliteStore, count: number, keyOf: () => Uint8Array): number[] {
  const durationsMs: number[] = [];
  for (let done = 0; done < count;) {
    const startedMs = performance.now();
    const transaction = store.begin();
    for (let left = randomInt(batchMax) + 1; left > 0 && done < count; left--) {
      const at = done++ % 4096;
      transaction.get("rows", keyOf());
      transaction.put("rows", key, noise.subarray(at, at + rowBytes));
    }
    transaction.commit();
    durationsMs.push(performance.now() - startedMs);
  }
  return durationsMs.sort((a, b) => a - b);
}

function microsOfGet(store: SqliteStore, count: number, keyOf: () => Uint8Array): number {
  const before = cpuMicros();
  const transaction = store.begin();
  for (let i = 0; i < count; i++) transaction.get("rows", keyOf());
  transaction.rollback();
  return (cpuMicros() - before) / count;
}

function measure(store: SqliteStore, count: number, keyOf = randomKey): Record<string, number> {
  write(store, count, keyOf);
  const [bytes, micros] = [bytesWritten(), cpuMicros()];
  const durationsMs = write(store, count, keyOf);
  const figures = {
    "B/put": (bytesWritten() - bytes) / count,
    "µs/put": (cpuMicros() - micros) / count,
    "p50 ms": durationsMs[durationsMs.length >> 1]!,
    "p99.9 ms": durationsMs[Math.floor(durationsMs.length * 0.999)]!,
    "µs/get": microsOfGet(store, puts / 10, randomKey),
    "µs/absent": microsOfGet(store, puts / 10, () => randomKey().subarray(0, 20)),
  };
  return Object.fromEntries(Object.entries(figures).map(([name, n]) => [name, +n.toPrecision(3)]));
}

const directory = mkdtempSync(join(tmpdir(), "coterie-bench-"));
try {
  const file = join(directory, "store.sqlite");
  fill(file);
  const store = SqliteStore.open(file);
  // This layout reaches its steady state sooner.
  const direct = measure(store, puts / 6);
  store.upgradeLayout();
  while (rowBytes > 1_900 && store.maintain() < 1_000);
  const logged = measure(store, puts);
  store.drainLog();
  await store.backUp(`${file}.before`, 1_000);
  const startedMicros = cpuMicros();
  store.upgradeLayout(5);
  while (store.maintain() < 1_000);
  console.log(`linking took ${((cpuMicros() - startedMicros) / keys).toFixed(1)} µs for each key`);
  const linked = measure(store, puts);
  const before = SqliteStore.open(`${file}.before`);
  const [loggedNew, linkedNew] = [before, store].map((each) => measure(each, puts, newKey));
  console.table({
    direct,
    logged,
    linked,
    "logged, new keys": loggedNew,
    "linked, new keys": linkedNew,
  });
  for (const each of [before, store]) each.close();
} finally {
  rmSync(directory, { recursive: true });
}
