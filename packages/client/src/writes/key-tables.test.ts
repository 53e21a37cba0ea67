import { expect, test } from "vitest";
import { KeyTables } from "./key-tables.ts";

const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

function fill(tables: KeyTables<number>, bucket: string, keys: number): void {
  for (const key of numbers(keys)) tables.keep(bucket, `${key}`, key);
}

function kept(tables: KeyTables<number>, bucket: string, keys: number): number[] {
  return numbers(keys).flatMap((key) => tables.get(bucket, `${key}`) ?? []);
}

test("ever new buckets stay within one budget, and the last one has half of it at least", () => {
  const tables = new KeyTables<number>(1_000);
  for (const job of numbers(200)) fill(tables, `job-${job}`, 600);
  const counts = numbers(200).map((job) => kept(tables, `job-${job}`, 600).length);
  expect(counts.reduce((sum, count) => sum + count)).toBeLessThanOrEqual(1_000 + 1_000 / 16);
  expect(kept(tables, "job-199", 600).slice(-500)).toEqual(numbers(600).slice(-500));
});

test("busy buckets do not push out the few keys of a quiet one, however many buckets came before", () => {
  const tables = new KeyTables<number>(1_000);
  for (const job of numbers(2_000)) fill(tables, `job-${job}`, 1);
  fill(tables, "quiet", 10);
  for (const busy of numbers(5)) fill(tables, `busy-${busy}`, 3_000);
  expect(kept(tables, "quiet", 10)).toEqual(numbers(10));
});

test("a heavy value counts for many keys, until it is replaced or deleted", () => {
  const tables = new KeyTables<number>(10, (weight) => weight);
  const has = () => [..."abc"].filter((key) => tables.get("notes", key) !== undefined).join("");
  for (const key of "aab") tables.keep("notes", key, 5);
  expect(has()).toBe("ab");
  tables.delete("notes", "b");
  tables.keep("notes", "c", 5);
  expect(has()).toBe("ac");
  tables.keep("notes", "b", 1);
  expect(has()).toBe("bc");
});
