// The programs of the READMEs of `merkle-tree` and `anti-entropy` that work on two SQLite tables.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePorts } from "@coterie/local-cluster";
import { MerkleIndex } from "@coterie/merkle-tree";
import Database from "better-sqlite3";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readmeBlockFile, withTsx } from "../support/readme-block.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";

type Row = [id: string, text: string, editedAt: number];

const same = Array.from({ length: 2_000 }, (_, i): Row => [`note ${i}`, "same", 1]);
const ROWS: Record<string, Row[]> = {
  "here.db": [...same, ["mine", "a", 1], ["newer here", "new", 2], ["newer there", "old", 1]],
  "there.db": [...same, ["theirs", "b", 1], ["newer here", "old", 1], ["newer there", "new", 2]],
};

let directory: ReturnType<typeof temporaryDirectory>;
beforeEach(() => {
  directory = temporaryDirectory();
  for (const [file, rows] of Object.entries(ROWS)) {
    const db = new Database(join(directory.path, file));
    db.exec("CREATE TABLE notes (id TEXT PRIMARY KEY, text TEXT, editedAt INTEGER)");
    const insert = db.prepare("INSERT INTO notes VALUES (?, ?, ?)");
    db.transaction(() => rows.map((row) => insert.run(row)))();
    db.close();
  }
});
afterEach(() => directory.remove());

async function run(name: string): Promise<string> {
  const [port] = await freePorts(1);
  const file = readmeBlockFile(name, "Two SQLite tables over HTTP", (block) =>
    block.replaceAll("8080", `${port}`),
  );
  const { stdout } = await promisify(execFile)(process.execPath, withTsx(file), {
    cwd: directory.path,
  });
  return stdout.replace(/\s+/g, " ").trim();
}

test("merkle-tree says which side has each row, and saves its index", async () => {
  expect(await run("merkle-tree")).toBe(
    "{ onlyHere: [ 'mine' ], onlyThere: [ 'theirs' ], different: [ 'newer here', 'newer there' ] }",
  );
  const saved = MerkleIndex.load(readFileSync(join(directory.path, "here.index")));
  expect(saved.root).toBe(new MerkleIndex(ROWS["here.db"]!.map(([id, text]) => [id, text])).root);
});

test("anti-entropy makes the tables equal, with the later edit of each row", async () => {
  expect(await run("anti-entropy")).toBe("{ pulled: 2, pushed: 2, skipped: 0 }");
  for (const file of Object.keys(ROWS)) {
    const db = new Database(join(directory.path, file));
    const others = db
      .prepare("SELECT id, text FROM notes WHERE text != 'same' ORDER BY id")
      .raw()
      .all();
    db.close();
    expect(others).toEqual([
      ["mine", "a"],
      ["newer here", "new"],
      ["newer there", "new"],
      ["theirs", "b"],
    ]);
  }
});
