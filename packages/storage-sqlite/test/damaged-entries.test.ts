// Damage to the entries of an index that SQLite's own check does not see.
import { cpSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import Database from "better-sqlite3";
import { beforeAll, expect, test } from "vitest";
import { quarantine } from "../src/files/quarantine.ts";
import { restore } from "../src/files/restore.ts";
import { FILE, FullShard } from "./full-shard.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const root = temporaryDirectory();
const WHOLE = join(root, "whole");
const LOSE_ONE = `DELETE FROM index_entries WHERE key = (SELECT key FROM index_entries LIMIT 1 OFFSET 100)`;
let right: string[];
let directories = 0;

/** The answers to the scans of the index. A scan that is refused has none. */
function scans(shard: FullShard): string[] {
  return [...shard.answers()].filter(([question]) => question.startsWith("entries")).map(String);
}

function damaged(change: string): string {
  const directory = join(root, `${directories++}`);
  cpSync(WHOLE, directory, { recursive: true });
  const database = new Database(join(directory, FILE));
  expect(database.prepare(change).run().changes).toBeGreaterThan(0);
  database.close();
  return directory;
}

function expectRebuilt(shard: FullShard): void {
  const { engine } = shard;
  const before = scans(shard);
  expect(right).toEqual(expect.arrayContaining(before));
  expect(before.length).toBeLessThan(right.length);
  engine.stage({ type: "buildIndexes", rowsMax: 10_000 });
  engine.commit();
  expect(scans(shard)).toEqual(right);
  engine.close();
}

beforeAll(() => {
  mkdirSync(WHOLE);
  const shard = new FullShard(WHOLE, 1);
  shard.installRing();
  shard.write(1, 1);
  shard.store.drainLog();
  right = scans(shard);
  shard.engine.close();
});

test.each([
  ["one entry is lost", LOSE_ONE],
  [
    "the last entry is lost",
    "DELETE FROM index_entries WHERE key = (SELECT max(key) FROM index_entries)",
  ],
  ["all entries are lost", "DELETE FROM index_entries WHERE key <> 0"],
])("if %s, the file stays in use and the index is built again", async (_, change) => {
  const directory = damaged(change);
  expect((await quarantine(directory)).shards).toEqual([]);
  expectRebuilt(new FullShard(directory, 2));
});

test("a restore takes a copy that has lost an entry, and does not hide the loss", async () => {
  const directory = join(root, "restored");
  await restore(damaged(LOSE_ONE), directory, { replaceFirstStart: (firstStart) => firstStart });
  const shard = new FullShard(directory, 2);
  shard.installRing();
  expectRebuilt(shard);
});

test("a quarantine finds the damage among the entries for which the shard asks for one", async () => {
  const directory = damaged("DELETE FROM index_entries WHERE key = 0");
  const shard = new FullShard(directory, 2);
  scans(shard);
  expect(shard.engine.stats().readFault).toContain("coterie quarantine");
  shard.engine.close();
  expect((await quarantine(directory)).shards).toMatchObject([{ shard: 0, metaKept: true }]);
});
