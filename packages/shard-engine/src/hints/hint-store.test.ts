import { encodeUtf8 } from "@coterie/core";
import { encodeRingRecord } from "@coterie/hash-ring/internal";
import { describe, expect, test } from "vitest";
import { put, ROW, restart, ringOf, start, values } from "../../test/fixture.ts";
import type { KeptHint, Staged } from "../commands/shard-commands.ts";
import { encodeRowKey, partitionOfRow } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";

const BUCKET = { n: 3, mode: "siblings" } as const;

function keep(engine: ShardEngine, versions: Uint8Array, rowKey = ROW, epoch = 1): Staged {
  const staged = engine.stage({
    type: "keepHint",
    epoch,
    rowKey,
    bucket: BUCKET,
    versions,
    intendedFor: "b",
  });
  engine.commit();
  return staged;
}

function drop(engine: ShardEngine, { rowKey, versions }: KeptHint): void {
  engine.stage({ type: "dropHint", rowKey, versions });
  engine.commit();
}

function hintsOf(engine: ShardEngine, limit = 100): readonly KeptHint[] {
  const result = engine.ask("hints", { from: undefined, limit });
  engine.commit();
  if (result.type === "refused") throw new Error(result.detail);
  return result.hints;
}

/** Versions that some other replica minted. */
function versionsOf(text: string): Uint8Array {
  return put(start().engine, text).versions;
}

describe("hints", () => {
  test("a fallback keeps rows that it does not own, and returns them only to sloppy reads", () => {
    const asked = { epoch: 1, rowKey: ROW, bucket: BUCKET, want: "versions" } as const;
    const owners = ["a", "b", "c", "d"];
    const engines = owners.map((self) => start({ self, ring: ringOf(1, owners) }).engine);
    const engine = engines.find((each) => each.read(asked).type === "refused")!;
    expect(engine.read(asked)).toMatchObject({ type: "refused", reason: "notPrimary" });
    expect(keep(engine, versionsOf("milk"))).toEqual({ type: "accepted" });
    const read = engine.read({ ...asked, asFallback: true });
    expect(read.type === "row" && values(read.versions!)).toEqual(["milk"]);
  });

  test("a node that owns nothing keeps no hints, because it may be stopped at any moment", () => {
    const { engine } = start({ self: "stranger" });
    expect(keep(engine, versionsOf("milk"))).toMatchObject({ reason: "notPrimary" });
  });

  test("hints of one row merge, and keep both siblings", () => {
    const { engine } = start();
    keep(engine, versionsOf("milk"));
    keep(engine, versionsOf("eggs"));
    const hints = hintsOf(engine);
    expect(hints).toHaveLength(1);
    expect([...values(hints[0]!.versions)].sort()).toEqual(["eggs", "milk"]);
  });

  test("a hint survives a crash after its commit", () => {
    const opened = start();
    keep(opened.engine, versionsOf("milk"));
    expect(hintsOf(restart(opened).engine)).toHaveLength(1);
  });

  test("a delivered hint goes, and its room with it", () => {
    const { engine } = start();
    keep(engine, versionsOf("milk"));
    drop(engine, hintsOf(engine)[0]!);
    expect(hintsOf(engine)).toEqual([]);
    expect(engine.stats()).toMatchObject({ hints: 0, hintBytes: 0 });
  });

  test("a hint that has grown since it was read stays", () => {
    const { engine } = start();
    keep(engine, versionsOf("milk"));
    const [seen] = hintsOf(engine);
    keep(engine, versionsOf("eggs"));
    drop(engine, seen!);
    expect(hintsOf(engine)).toHaveLength(1);
  });

  test("hints beyond their room are refused with a sentence, and those that are there stay", () => {
    const { engine } = start({ hintBytesMax: 150 });
    keep(engine, versionsOf("milk"));
    const other = encodeRowKey("carts", Uint8Array.of(2));
    expect(keep(engine, versionsOf("eggs"), other)).toMatchObject({
      type: "refused",
      reason: "overloaded",
    });
    expect(hintsOf(engine)).toHaveLength(1);
  });

  test("room is counted again at the next start", () => {
    const opened = start();
    keep(opened.engine, versionsOf("milk"));
    const { hints, hintBytes } = opened.engine.stats();
    expect(restart(opened).engine.stats()).toMatchObject({ hints, hintBytes });
    expect(hints).toBe(1);
  });

  test("a failed commit leaves neither the hint nor its room", () => {
    const { engine, store } = start();
    store.failNextCommit("io");
    keep(engine, versionsOf("milk"));
    expect(hintsOf(engine)).toEqual([]);
    expect(engine.stats().hintBytes).toBe(0);
  });

  test("the epoch is compared in the transaction, for hints as for rows", () => {
    const { engine } = start();
    expect(keep(engine, versionsOf("milk"), ROW, 2)).toMatchObject({ reason: "epoch" });
  });

  test("a node that leaves accepts no hints after the ring has switched, and a new owner accepts none before the ring is stable", () => {
    const owner = (id: string) => ({ id, weight: 1, zone: "" });
    const change = { id: "00c0ffee00c0ffee", kind: "join", nodes: ["d"] } as const;
    const orders = { acceptLoss: false, aborting: false, paused: false };
    const keptIn = (phase: "joining" | "switched", self: string): string => {
      const ring = encodeRingRecord({
        epoch: 1,
        partitions: 16,
        phase,
        owners: ["a", "b", "c"].map(owner),
        next: ["b", "c", "d"].map(owner),
        change: { ...change, ...orders },
        removed: [],
      });
      const staged = keep(start({ self, ring }).engine, versionsOf("milk"));
      return staged.type === "refused" ? staged.reason : staged.type;
    };
    expect([keptIn("joining", "a"), keptIn("switched", "a")]).toEqual(["accepted", "notPrimary"]);
    expect([keptIn("joining", "d"), keptIn("switched", "d")]).toEqual(["notPrimary", "notPrimary"]);
    expect([keptIn("joining", "b"), keptIn("switched", "b")]).toEqual(["accepted", "accepted"]);
  });

  test("a damaged hint is listed separately, and can be dropped", () => {
    const { engine, store } = start();
    keep(engine, versionsOf("milk"));
    store.flipBit("hints", ROW, 8 * 40);
    const scanned = engine.ask("hints", { from: undefined, limit: 9 });
    expect(scanned).toMatchObject({ hints: [], damaged: [ROW] });
    engine.commit();
    engine.stage({ type: "dropHint", rowKey: ROW, versions: new Uint8Array() });
    engine.commit();
    expect(engine.stats()).toMatchObject({ hints: 0, hintBytes: 0 });
  });

  test("a hint whose key is damaged is listed with the damaged ones, and can be dropped", () => {
    const { engine, store } = start();
    keep(engine, versionsOf("milk"));
    const rowKey = store.flipKeyBit("hints", ROW, 8 * 12)!;
    expect(engine.ask("hints", { from: undefined, limit: 9 })).toMatchObject({
      hints: [],
      damaged: [rowKey],
    });
    engine.commit();
    engine.stage({ type: "dropHint", rowKey, versions: new Uint8Array() });
    engine.commit();
    expect(engine.stats()).toMatchObject({ hints: 0, hintBytes: 0 });
  });

  test("the hints of an outdated partition are discarded in steps, and the era changes with the last one", () => {
    const { engine } = start();
    const versions = versionsOf("milk");
    for (let i = 0, kept = 0; kept < 1_500; i++) {
      const rowKey = encodeRowKey("carts", encodeUtf8(`k${i}`));
      if (partitionOfRow(rowKey, engine.partitions) !== 0) continue;
      keep(engine, versions, rowKey);
      kept++;
    }
    const step = () => {
      engine.stage({ type: "adoptEra", partition: 0, swept: 8, lastClosed: 8 });
      engine.commit();
      const { hints, hintBytes, eras } = engine.stats();
      return { hasHints: hints + hintBytes !== 0, eras };
    };
    expect([step(), step()]).toEqual([
      { hasHints: true, eras: [] },
      { hasHints: false, eras: [[0, 8, 8]] },
    ]);
  });

  test("slices go through all hints", () => {
    const { engine } = start();
    for (let i = 0; i < 10; i++)
      keep(engine, versionsOf("v"), encodeRowKey("carts", Uint8Array.of(i)));
    const rows: Uint8Array[] = [];
    let from: Uint8Array | undefined;
    do {
      const slice = engine.ask("hints", { from, limit: 3 });
      if (slice.type === "refused") throw new Error(slice.detail);
      rows.push(...slice.hints.map(({ rowKey }) => rowKey));
      from = slice.next;
    } while (from !== undefined);
    expect(new Set(rows.map(String)).size).toBe(10);
  });
});

describe("the primaries that a hint is for", () => {
  test("a later hint of the row is also for the primaries of the earlier one", () => {
    const { engine } = start();
    keep(engine, versionsOf("milk"));
    const hint = { epoch: 1, rowKey: ROW, bucket: BUCKET, versions: versionsOf("eggs") };
    engine.stage({ type: "keepHint", ...hint, intendedFor: "c" });
    engine.commit();
    expect(hintsOf(engine)[0]!.intendedFor).toBe("b, c");
  });

  test("a hint that one primary has taken stays only for the others, unless it has grown", () => {
    const { engine } = start();
    keep(engine, versionsOf("milk"));
    const [{ versions }] = hintsOf(engine) as [KeptHint];
    engine.stage({ type: "dropHint", rowKey: ROW, versions, stillFor: "c" });
    engine.commit();
    expect(hintsOf(engine)[0]).toMatchObject({ intendedFor: "c", versions });
    keep(engine, versionsOf("eggs"));
    engine.stage({ type: "dropHint", rowKey: ROW, versions, stillFor: "a" });
    engine.commit();
    expect(hintsOf(engine)[0]!.intendedFor).toBe("c, b");
    const [hint] = hintsOf(engine);
    engine.stage({ type: "dropHint", rowKey: ROW, versions: hint!.versions });
    engine.commit();
    expect(engine.stats()).toMatchObject({ hints: 0, hintBytes: 0 });
  });
});
