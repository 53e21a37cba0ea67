import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import * as fc from "fast-check";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../../test/temporary-directory.ts";
import { SqliteStore } from "../sqlite-store.ts";
import { PageReader } from "./page-reader.ts";
import { Prefetcher } from "./prefetcher.ts";

const PAGE = 8_192;
const VALUES = `SELECT coalesce((SELECT value FROM large_values WHERE id = rows.value), value) FROM rows`;
const keyOf = (i: number) => createHash("md5").update(String(i)).digest();
afterEach(() => vi.restoreAllMocks());

function filled(rows: number, bytes: number) {
  const file = join(temporaryDirectory(), "cold.sqlite");
  const store = SqliteStore.open(file, { durability: "normal" });
  store.upgradeLayout();
  const writing = store.begin();
  for (let i = 0; i < rows; i++) writing.put("rows", keyOf(i), Buffer.alloc(bytes, `${i},`));
  writing.commit();
  store.drainLog();
  store.close();
  const database = new Database(file);
  onTestFinished(() => void database.close());
  return database;
}

function prefetcherOf(database: Database.Database) {
  const prefetcher = new Prefetcher(database, 2);
  prefetcher.findRoots();
  onTestFinished(() => prefetcher.close());
  return prefetcher;
}

/** Runs the query on a copy of the file that has only the schema and the fetched pages. Returns their number. */
async function expectEnough(
  database: Database.Database,
  fetch: (prefetcher: Prefetcher) => Promise<unknown>,
  query: string,
  key: Uint8Array,
) {
  const get = vi.spyOn(PageReader.prototype, "get").mockClear();
  await fetch(prefetcherOf(database));
  const pages = new Set(get.mock.calls.map(([number]) => number));
  const whole = readFileSync(database.name);
  const part = Buffer.alloc(whole.length);
  for (const page of [1, ...pages])
    whole.copy(part, (page - 1) * PAGE, (page - 1) * PAGE, page * PAGE);
  // A database in memory has no WAL.
  const copy = new Database(part.fill(1, 18, 20));
  const [expected, found] = [database, copy].map((each) =>
    Buffer.concat(each.prepare(query).pluck().all(key) as Buffer[]),
  );
  copy.close();
  expect(found!.equals(expected!)).toBe(true);
  return pages.size;
}

test.each([
  [8_000, 100, 3],
  [2_000, 1_000, 5],
  [500, 3_000, 4],
  [10, 300_000, 42],
])("fetches what SQLite needs for a get among %i rows of %i bytes", async (rows, bytes, most) => {
  const database = filled(rows, bytes);
  for (const i of [...Array(10).keys(), rows]) {
    const fetch = (prefetcher: Prefetcher) => prefetcher.row("rows", keyOf(i));
    const pages = await expectEnough(database, fetch, `${VALUES} WHERE key = ?`, keyOf(i));
    expect(pages).toBeLessThanOrEqual(most);
  }
});

test.each([
  [8_000, 100, 8],
  [2_000, 1_000, 30],
  [100, 3_000, 60],
])(
  "fetches a page of keys in both directions among %i rows of %i bytes",
  async (rows, bytes, most) => {
    const database = filled(rows, bytes);
    for (const key of [0, 1, 2, rows].map(keyOf)) {
      for (const [span, where] of [
        [{ from: key }, "key >= ? ORDER BY key"],
        [{ from: new Uint8Array(), to: key, isDescending: true }, "key < ? ORDER BY key DESC"],
      ] as const) {
        const fetch = (prefetcher: Prefetcher) => prefetcher.span({ table: "rows", ...span }, 50);
        const pages = await expectEnough(database, fetch, `${VALUES} WHERE ${where} LIMIT 50`, key);
        expect(pages).toBeLessThanOrEqual(most);
      }
    }
  },
);

test("ends without an error whatever the pages contain", async () => {
  const database = filled(40, 10_000);
  const whole = readFileSync(database.name);
  const place = fc.tuple(fc.integer({ min: 2, max: 40 }), fc.integer({ min: -40, max: 20 }));
  for (const flips of await fc.sample(fc.array(fc.tuple(place, fc.nat(255)), { minLength: 60 }), {
    seed: 1,
    numRuns: 30,
  })) {
    const damaged = Buffer.from(whole);
    for (const [[page, offset], byte] of flips) damaged[page * PAGE + offset] = byte;
    writeFileSync(database.name, damaged);
    const prefetcher = prefetcherOf(database);
    const span = prefetcher.span({ table: "rows", from: new Uint8Array() }, 40);
    await expect(Promise.all([span, prefetcher.row("rows", keyOf(1))])).resolves.toBeDefined();
  }
});

test("begins after several slow reads of a large file", () => {
  const [small, large] = [prefetcherOf(filled(1, 1)), prefetcherOf(filled(17, 1 << 20))];
  for (let i = 0; i < 1_000; i++) large.noteRead(i % 3 === 0 ? 5 : 0.01, 1, 100);
  for (let i = 0; i < 10; i++) large.noteRead(1, 1, 1 << 20);
  expect(large.isOn).toBe(false);
  for (let i = 0; i < 100; i++) for (const each of [small, large]) each.noteRead(0.5, 1, 100);
  expect([small.isOn, large.isOn]).toEqual([false, true]);
});

test("goes on while pages are slow, also after a rest, and ends when they are quick", async () => {
  const prefetcher = prefetcherOf(filled(17, 1 << 20));
  let [nowMs, readMs] = [0, 0.6];
  vi.spyOn(performance, "now").mockImplementation(() => (nowMs += readMs));
  const isOnAfter = async (reads: number) => {
    for (let i = 0; i < reads; i++, nowMs += 60_000) await prefetcher.row("rows", keyOf(-1));
    return prefetcher.isOn;
  };
  expect(await isOnAfter(5)).toBe(false);
  for (let i = 0; i < 30; i++) prefetcher.noteRead(1, 1, 100);
  expect(await isOnAfter(50)).toBe(true);
  readMs = 0.1;
  expect([await isOnAfter(5), await isOnAfter(5)]).toEqual([true, false]);
});

test("a second process stays locked out", async () => {
  const store = SqliteStore.open(join(temporaryDirectory(), "locked.sqlite"));
  store.allowPrefetching();
  await store.prefetch("rows", keyOf(0));
  const script = `new (require("better-sqlite3"))(process.argv[1], { timeout: 0 }).pragma("user_version")`;
  const { stderr } = spawnSync(process.execPath, ["-e", script, store.file], {
    cwd: import.meta.dirname,
  });
  store.close();
  expect(String(stderr)).toContain("database is locked");
});
