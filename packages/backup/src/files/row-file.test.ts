import { type BackupRow, BackupRowSchema, create } from "@coterie/wire";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MemoryMachine } from "../../test/memory-machine.ts";
import { pagesIn, RowFileWriter, readPages } from "./row-file.ts";

const directory = await new MemoryMachine().make("/rows");

const RUNS = { seed: 1, numRuns: 100 };

const rows = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 50 }), fc.uint8Array({ maxLength: 2_000 })))
  .map((pairs) =>
    pairs.map(([rowKey, versions]) => create(BackupRowSchema, { row: rowKey, versions })),
  );

/** The rows of a file as text, which is quick to compare. */
function textOf(all: readonly Pick<BackupRow, "row" | "versions">[]): string[] {
  return all.map(
    ({ row: rowKey, versions }) =>
      Buffer.from(rowKey).toString("hex") + Buffer.from(versions).toString("hex"),
  );
}

async function written(all: readonly BackupRow[]): Promise<{ bytes: Uint8Array }> {
  const writer = await RowFileWriter.create(directory, "rows");
  await writer.write(all);
  const file = await writer.finish("rows");
  const bytes = await directory.read("rows");
  expect(file).toMatchObject({ name: "rows", rows: all.length, bytes: bytes.length });
  return { bytes };
}

async function rowsIn(chunks: Iterable<Uint8Array>): Promise<string[]> {
  const read: string[] = [];
  const source = (async function* () {
    yield* chunks;
  })();
  for await (const page of pagesIn(source)) read.push(...textOf(page.rows));
  return read;
}

test("rows come back from a file in their order, in whatever chunks it is read", async () => {
  await fc.assert(
    fc.property(rows, fc.integer({ min: 1, max: 5_000 }), async (all, size) => {
      const { bytes } = await written(all);
      const chunks = [];
      for (let at = 0; at < bytes.length; at += size) chunks.push(bytes.subarray(at, at + size));
      expect(await rowsIn(chunks)).toEqual(textOf(all));
    }),
    RUNS,
  );
});

test("a file that ends within a page is refused", async () => {
  const some = rows.filter((all) => all.length > 0);
  await fc.assert(
    fc.property(some, fc.double({ min: 0, max: 1, noNaN: true }), async (all, share) => {
      const { bytes } = await written(all);
      const cut = bytes.subarray(0, 1 + Math.floor(share * (bytes.length - 2)));
      await expect(rowsIn([cut])).rejects.toThrow();
    }),
    RUNS,
  );
});

test("bytes that are no rows end in an error or in rows, and never in more than they are", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 500 }), async (bytes) => {
      const read = await rowsIn([bytes]).catch(() => []);
      expect(read.join("").length).toBeLessThanOrEqual(2 * bytes.length);
    }),
    { ...RUNS, numRuns: 1_000 },
  );
});

/** A row of a key that has this byte. */
function rowOf(key: number, bytes: number): BackupRow {
  const versions = new Uint8Array(bytes).fill(key);
  return create(BackupRowSchema, { row: Uint8Array.of(key), versions });
}

test("large rows are read back from a page of their own", async () => {
  const large = [1, 2, 3].map((key) => rowOf(key, 4 << 20));
  await written(large);
  const sizes: number[] = [];
  for await (const { rows: page } of readPages(directory, "rows")) sizes.push(page.length);
  expect(sizes).toEqual([1, 1, 1]);
});
