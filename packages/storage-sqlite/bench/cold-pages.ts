// Counts the pages that SQLite reads from a file of 300 MB, with whole rows in the tree and with a separate index.
// Linux only. Run it with `npx tsx bench/cold-pages.ts`.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "better-sqlite3";

const FILE_BYTES = 300e6;
const KEY_BYTES = 24;
const READS = 5_000;

function readCalls(): number {
  return Number(/syscr: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))![1]);
}

function measure(file: string, valueBytes: number, hasIndex: boolean): string {
  const database = new Database(file);
  const rows = Math.floor(FILE_BYTES / (KEY_BYTES + valueBytes));
  const keyOf = (number: string): string => `CAST(printf('%0${KEY_BYTES}d', ${number}) AS BLOB)`;
  // Keys are hashed, so a table with rowids gets them in no order.
  database.exec(`
    PRAGMA page_size = 8192; PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;
    PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -12288;
    CREATE TABLE t ${hasIndex ? "(key, value)" : "(key PRIMARY KEY, value) WITHOUT ROWID"};
    WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT ${rows})
    INSERT INTO t SELECT ${keyOf(hasIndex ? `i * 1000003 % ${rows}` : "i")}, zeroblob(${valueBytes}) FROM n;
    ${hasIndex ? "CREATE UNIQUE INDEX keys ON t (key)" : ""}`);
  const pagesFor = (limit: number): string => {
    const select = database.prepare(
      `SELECT count(value) FROM (SELECT value FROM t WHERE key >= ${keyOf("?")} ORDER BY key LIMIT ${limit})`,
    );
    const before = readCalls();
    for (let i = 0; i < READS; i++) select.get(Math.floor(Math.random() * rows));
    return ((readCalls() - before) / READS).toFixed(1);
  };
  // Fills the cache.
  pagesFor(1);
  const result = `${pagesFor(1)} for a get, ${pagesFor(50)} for 50 keys`;
  database.close();
  rmSync(file);
  return result;
}

const directory = mkdtempSync(join(tmpdir(), "coterie-pages-"));
for (const bytes of [100, 400, 1_000, 1_900]) {
  const [tree, index] = [false, true].map((each) => measure(join(directory, "t"), bytes, each));
  console.log(`${bytes} B: in the tree ${tree}; with an index ${index}`);
}
rmSync(directory, { recursive: true });
