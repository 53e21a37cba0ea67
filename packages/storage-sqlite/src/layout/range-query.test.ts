import { expect, onTestFinished, test } from "vitest";
import { openDatabase } from "../open-database.ts";
import { type Column, RangeQuery, type Row } from "./range-query.ts";

const ALL_BYTES = Uint8Array.from({ length: 256 }, (_, byte) => byte);
const SMALL: Row[] = [
  [Uint8Array.of(0), new Uint8Array(0)],
  [Uint8Array.of(0, 0), ALL_BYTES],
  [Uint8Array.of(0xef, 0xbb, 0xbf), Uint8Array.of(0xff, 0)],
];

function readBack(rows: readonly Row[], order = "ASC"): Row[] {
  const database = openDatabase(":memory:");
  onTestFinished(() => void database.close());
  database.exec("CREATE TABLE rows (key BLOB PRIMARY KEY, value BLOB) WITHOUT ROWID");
  for (const row of rows) database.prepare("INSERT INTO rows VALUES (?, ?)").run(row);
  return new RangeQuery(database, `FROM rows ORDER BY key ${order} LIMIT +?`).all(10);
}

test("small rows of any bytes come back in order, and share one buffer", () => {
  const rows = readBack(SMALL);
  expect(rows).toEqual(SMALL);
  expect(readBack(SMALL, "DESC")).toEqual(SMALL.toReversed());
  expect(new Set(rows.flat().map((bytes) => (bytes as Uint8Array).buffer)).size).toBe(1);
});

test.each<[string, Column]>([
  ["a long value", Buffer.alloc(3_000, 1)],
  ["the id of a large value", 7],
  ["a value that has become a text", "text"],
  ["a value that has become NULL", null],
])("%s among small rows comes back as it is", (_, value) => {
  const rows = readBack([...SMALL, [Uint8Array.of(1), value]]);
  expect(rows).toHaveLength(4);
  expect(rows[2]![1]).toEqual(value);
});
