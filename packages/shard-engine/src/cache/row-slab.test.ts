import { encodeUtf8, pick, SeededRandom } from "@coterie/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { encodeRowKey } from "../row-format/row-key.ts";
import { type KeptRow, RowSlab } from "./row-slab.ts";

const ROWS = Array.from({ length: 40 }, (_, key) => encodeRowKey("slab", Uint8Array.of(key)));
const whole = (versions: Uint8Array): Uint8Array => versions;

function kept(row: number, fill: number, length: number): KeptRow {
  const era = fill % 3 === 0 ? undefined : { swept: fill, lastClosed: fill - 1 };
  const versions = length === 0 ? undefined : new Uint8Array(length).fill(fill);
  return { rowKey: ROWS[row]!, value: versions, n: fill % 5, era };
}

function found(slab: RowSlab, rowKey: Uint8Array): KeptRow | undefined {
  const at = slab.find(rowKey);
  if (at === undefined) return undefined;
  return { rowKey, value: slab.versionsAt(at, whole), n: slab.nAt(at), era: slab.eraAt(at) };
}

describe("a slab of rows", () => {
  test("the last stored state of a row is found, however often the memory was reused", async () => {
    const act = fc.record({
      kind: fc.constantFrom("keep", "keep", "keep", "keep", "find", "find", "drop", "clear"),
      row: fc.nat(ROWS.length - 1),
      fill: fc.nat(255),
      length: fc.nat(120),
    });
    await fc.assert(
      fc.property(
        fc.array(act, { maxLength: 400 }),
        fc.integer({ min: 0, max: 4000 }),
        (acts, bytesMax) => {
          const slab = new RowSlab(bytesMax);
          const latest = new Map<number, KeptRow>();
          const read: { readonly versions: Uint8Array; readonly copy: Uint8Array }[] = [];
          for (const { kind, row, fill, length } of acts) {
            if (kind === "keep") {
              slab.keep(kept(row, fill, length));
              latest.set(row, kept(row, fill, length));
            } else if (kind === "drop") {
              slab.drop(ROWS[row]!);
              latest.delete(row);
            } else if (kind === "clear") {
              slab.clear();
              latest.clear();
            } else {
              const answer = found(slab, ROWS[row]!);
              if (answer !== undefined) expect(answer).toEqual(latest.get(row));
              const versions = answer?.value;
              if (versions !== undefined) read.push({ versions, copy: versions.slice() });
            }
            expect(slab.bytes).toBeLessThanOrEqual(bytesMax);
          }
          for (const { versions, copy } of read) expect(versions).toEqual(copy);
        },
      ),
      { numRuns: 300 },
    );
  });

  test("of several rows with the same token the last one is found, and rows are never mixed up", () => {
    const rows = [1, 2, 3].map((last) => Uint8Array.of(9, 8, 7, 6, 5, 4, 3, 2, last));
    const slab = new RowSlab(1 << 12);
    for (const [at, rowKey] of rows.entries()) slab.keep({ ...kept(0, at, 50), rowKey });
    expect(rows.map((rowKey) => found(slab, rowKey)?.value?.[0])).toEqual([
      undefined,
      undefined,
      2,
    ]);
    slab.drop(rows[0]!);
    expect(rows.map((rowKey) => found(slab, rowKey))).toEqual([undefined, undefined, undefined]);
  });

  test("everything that fits is found", () => {
    const slab = new RowSlab(1 << 16);
    for (const at of ROWS.keys()) slab.keep(kept(at, at, 100));
    for (const at of ROWS.keys()) expect(found(slab, ROWS[at]!)).toEqual(kept(at, at, 100));
  });

  test("rows that fit stay, even if they are written and read again and again in random order", () => {
    const rows = Array.from({ length: 400 }, (_, key) =>
      encodeRowKey("slab", encodeUtf8(String(key))),
    );
    // An entry has 24 bytes of head, about 16 of key and 160 of versions. So the slab is nine tenths full.
    const slab = new RowSlab((400 * 200 * 10) / 9);
    const random = new SeededRandom(7);
    for (const rowKey of rows) slab.keep({ ...kept(0, 1, 160), rowKey });
    let missing = 0;
    for (let turn = 0; turn < 40_000; turn++) {
      const rowKey = pick(random, rows);
      if (slab.find(rowKey) === undefined) missing++;
      if (turn % 2 === 0) slab.keep({ ...kept(0, turn % 256, 160), rowKey });
    }
    expect(missing).toBeLessThan(80);
  });

  test("rows that are read often stay longer than others", () => {
    const slab = new RowSlab(2048);
    for (let turn = 0; turn < 200; turn++) {
      slab.keep(kept(1 + (turn % 39), turn % 256, 60));
      if (turn === 0) slab.keep(kept(0, 7, 60));
      expect(found(slab, ROWS[0]!)).toEqual(kept(0, 7, 60));
    }
    expect(ROWS.filter((rowKey) => found(slab, rowKey) !== undefined).length).toBeLessThan(22);
  });

  test("a value that looks like an entry is not read as one, even at the place of an old entry", () => {
    const slab = new RowSlab(4096);
    slab.keep(kept(1, 1, 100));
    slab.keep(kept(0, 1, 100));
    const at = slab.find(ROWS[0]!)!;
    // The first entry of the next round begins at 0. Its value begins with what follows the 24 bytes of its head and
    // its key.
    const value = new Uint8Array(300);
    const head = new DataView(value.buffer, at - 24 - ROWS[0]!.length);
    for (const [word, what] of [ROWS[0]!.length, 5, 3].entries()) {
      head.setUint32(4 * word, what, true);
    }
    value.set(ROWS[0]!, at - ROWS[0]!.length);
    for (const rowKey of ROWS.slice(2, 20)) slab.keep({ rowKey, value: value, n: 3 });
    expect(slab.find(ROWS[0]!)).toEqual(undefined);
  });

  test("a limit above the largest usable size counts as that size", () => {
    const slab = new RowSlab(2 ** 40);
    slab.keep(kept(0, 1, 50));
    expect(found(slab, ROWS[0]!)).toEqual(kept(0, 1, 50));
  });

  test("a row that would take an eighth of the memory is not kept, and its earlier state is gone", () => {
    const slab = new RowSlab(4096);
    slab.keep(kept(0, 1, 50));
    slab.keep(kept(0, 2, 600));
    expect(found(slab, ROWS[0]!)).toEqual(undefined);
  });
});
