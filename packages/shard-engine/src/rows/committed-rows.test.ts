import { compareBytes } from "@coterie/core";
import { describe, expect, test } from "vitest";
import { mint, put, ROW, restart, ringOf, start } from "../../test/fixture.ts";
import type { WriteCommand } from "../commands/shard-commands.ts";
import { leafShape } from "../leaves/merkle-leaves.ts";
import { encodeRowKey, partitionOfRow } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";

describe("scanning", () => {
  test("slices follow one another through a partition and nothing else, in key order", () => {
    const { engine } = start({ ring: ringOf(1, ["a"], 2) });
    const rows = Array.from({ length: 200 }, (_, i) => encodeRowKey("carts", Uint8Array.of(i)));
    for (const rowKey of rows) mint(engine, "x", { rowKey });
    engine.commit();
    const seen: Uint8Array[] = [];
    let slices = 0;
    for (let from: Uint8Array | undefined, more = true; more; slices++) {
      const slice = engine.scan({ epoch: 1, partition: 1, from, limit: 10, want: "causality" });
      if (slice.type !== "rows") throw new Error(slice.detail);
      seen.push(...slice.rows.map(({ rowKey }) => rowKey));
      from = slice.next;
      more = from !== undefined;
    }
    const expected = rows.filter((rowKey) => partitionOfRow(rowKey, 2) === 1);
    expect(slices).toBeGreaterThanOrEqual(Math.floor(expected.length / 10));
    expect(seen.map(String)).toEqual(expected.sort(compareBytes).map(String));
  });

  test("a page ends with the row that makes it large, and the next goes on behind it", () => {
    const { engine } = start({ ring: ringOf(1, ["a"], 1) });
    const large = "x".repeat(400_000);
    for (let i = 0; i < 8; i++)
      mint(engine, large, { rowKey: encodeRowKey("carts", Uint8Array.of(i)) });
    engine.commit();
    const pages: number[] = [];
    for (let from: Uint8Array | undefined, more = true; more;) {
      const page = engine.scan({ epoch: 1, partition: 0, from, limit: 256, want: "versions" });
      if (page.type !== "rows") throw new Error(page.detail);
      pages.push(page.rows.length);
      from = page.next;
      more = from !== undefined;
    }
    expect(pages).toEqual([3, 3, 2]);
  });

  test("a page without values ends, too, when the rows behind it are large", () => {
    const { engine } = start({ ring: ringOf(1, ["a"], 1) });
    const large = "x".repeat(400_000);
    for (let i = 0; i < 12; i++)
      mint(engine, large, { rowKey: encodeRowKey("carts", Uint8Array.of(i)) });
    engine.commit();
    const page = engine.scan({
      epoch: 1,
      partition: 0,
      from: undefined,
      limit: 256,
      want: "causality",
    });
    expect(page).toMatchObject({ rows: { length: 11 }, next: expect.any(Uint8Array) });
  });

  test("a slice ends where too many rows of another N have come one after the other", () => {
    const { engine } = start({ ring: ringOf(1, ["a"], 1) });
    const rows = Array.from({ length: 5_000 }, (_, i) =>
      encodeRowKey("carts", Uint8Array.of(i >> 8, i)),
    );
    for (const rowKey of rows) mint(engine, "x", { rowKey });
    engine.commit();
    const leaves = { n: 5, from: 0, to: leafShape(1).leaves };
    const scan = { epoch: 1, partition: 0, limit: 10, want: "causality", leaves } as const;
    const first = engine.scan({ ...scan, from: undefined });
    expect(first).toMatchObject({ rows: [], next: rows.sort(compareBytes)[4_096] });
    const second = engine.scan({ ...scan, from: (first as { next: Uint8Array }).next });
    expect(second).toMatchObject({ rows: [], next: undefined });
  });

  test("rows are counted in the background, with what is written meanwhile", () => {
    const opened = start();
    const row = (i: number): Uint8Array => encodeRowKey("carts", Uint8Array.of(i));
    for (let i = 0; i < 50; i++) mint(opened.engine, "x", { rowKey: row(i) });
    opened.engine.commit();
    const { engine } = restart(opened);
    expect(engine.stats()).toMatchObject({ rows: 0, counted: false });
    for (let i = 40; i < 60; i++) {
      engine.scrub(7);
      put(engine, "longer than before", { rowKey: row(i) });
    }
    expect(engine.stats()).toMatchObject({ rows: 60, counted: true });
    const bytes = engine.stats().rowBytes;
    const recount = restart(opened).engine;
    recount.scrub(1000);
    expect(recount.stats()).toMatchObject({ rows: 60, rowBytes: bytes });
  });

  test("a failed batch is not counted", () => {
    const { engine, store } = start();
    engine.scrub(10);
    put(engine, "x");
    store.failNextCommit("io");
    mint(engine, "y", { rowKey: encodeRowKey("carts", Uint8Array.of(2)) });
    engine.commit();
    expect(engine.stats()).toMatchObject({ rows: 1, counted: true });
  });
});

describe("a partition is empty", () => {
  const ring = ringOf(1, ["a"], 2);
  const partition = partitionOfRow(ROW, 2);
  const emptyOf = (engine: ShardEngine, epoch = 1) =>
    engine.ask("merkle", { type: "empty", epoch, partitions: [0, 1] });

  test("until it has a row", () => {
    const { engine } = start({ ring });
    expect(emptyOf(engine)).toEqual({ type: "empty", partitions: [0, 1] });
    put(engine, "x");
    expect(emptyOf(engine)).toEqual({ type: "empty", partitions: [1 - partition] });
  });

  test("only without linearizable keys", () => {
    const { engine } = start({ ring });
    const ballot = { counter: 1, proposer: "a" };
    const vote = { step: "accept", epoch: 1, rowKey: ROW, n: 3, ballot, state: new Uint8Array(1) };
    expect(engine.stage({ type: "linearizable", ...vote } as WriteCommand).type).toBe("voted");
    engine.commit();
    expect(emptyOf(engine)).toEqual({ type: "empty", partitions: [1 - partition] });
  });

  test("only while nothing is missing of it, and before its first collection round", () => {
    const { engine } = start({ ring });
    engine.stage({ type: "setRecovering", partition: 0, recovering: true });
    engine.stage({ type: "adoptEra", partition: 1, swept: 5, lastClosed: 5 });
    engine.commit();
    expect(emptyOf(engine)).toEqual({ type: "empty", partitions: [] });
  });

  test("under the ring of the question, and under no other", () => {
    expect(emptyOf(start({ ring }).engine, 2)).toMatchObject({ type: "refused", reason: "epoch" });
  });
});
