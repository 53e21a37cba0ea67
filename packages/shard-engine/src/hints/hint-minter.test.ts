import { decodeVersions } from "@coterie/versions";
import { describe, expect, test } from "vitest";
import {
  clockOf,
  mintOf,
  type Opened,
  operationId,
  put,
  restart,
  ringOf,
  runs,
  start,
  values,
} from "../../test/fixture.ts";
import type { KeptHint, MintCommand, Minted } from "../commands/shard-commands.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";

const RING = ringOf(1, ["a", "b", "c", "d"]);
const OTHER = encodeRowKey("others", Uint8Array.of(1));

/** A node that is no primary of some key, and that key. */
function fallback(options: Parameters<typeof start>[0] = {}): Opened & { rowKey: Uint8Array } {
  const opened = start({ self: "d", ring: RING, ...options });
  for (let key = 0; ; key++) {
    const rowKey = encodeRowKey("carts", Uint8Array.of(key));
    const asked = {
      epoch: 1,
      rowKey,
      bucket: { n: 3, mode: "siblings" },
      want: "versions",
    } as const;
    const read = opened.engine.read(asked);
    opened.engine.commit();
    if (read.type === "refused") return { ...opened, rowKey };
  }
}

function mintHint(
  engine: ShardEngine,
  rowKey: Uint8Array,
  value: string,
  fields: Partial<MintCommand> = {},
): Minted {
  const staged = engine.stage(mintOf(value, { rowKey, asFallback: true, ...fields }));
  engine.commit();
  if (staged.type !== "minted") throw new Error(JSON.stringify(staged));
  return staged;
}

function hintOf(engine: ShardEngine): KeptHint {
  const result = engine.ask("hints", { from: undefined, limit: 1 });
  engine.commit();
  if (result.type === "refused") throw new Error(result.detail);
  return result.hints[0]!;
}

describe("a write whose primaries cannot be reached", () => {
  test("is stored in a hint for every primary", () => {
    const { engine, rowKey } = fallback();
    mintHint(engine, rowKey, "milk");
    const hint = hintOf(engine);
    expect(values(hint.versions)).toEqual(["milk"]);
    expect(hint.intendedFor.split(", ").sort()).toEqual(["a", "b", "c"]);
  });

  test("is seen by a second write that is based on it, and stands beside a blind one", () => {
    const { engine, rowKey } = fallback();
    const { encodedContext: context } = mintHint(engine, rowKey, "milk");
    mintHint(engine, rowKey, "eggs", { encodedContext: context });
    expect(values(hintOf(engine).versions)).toEqual(["eggs"]);
    mintHint(engine, rowKey, "bread");
    expect(values(hintOf(engine).versions)).toEqual(["bread", "eggs"]);
  });

  test("is found by its operation id", () => {
    const { engine, rowKey } = fallback();
    const id = operationId();
    const first = mintHint(engine, rowKey, "milk", { operationId: id });
    const again = mintHint(engine, rowKey, "milk", { operationId: id, retry: true });
    expect(again.wasStoredBefore).toBe(true);
    expect(values(hintOf(engine).versions)).toEqual(["milk"]);
    const third = mintHint(engine, rowKey, "milk", { operationId: id, retry: true });
    expect(third).toMatchObject({
      wasStoredBefore: true,
      dot: first.dot,
      versions: again.versions,
    });
  });

  test("must keep the limits of client writes and of hints", () => {
    const { engine, rowKey } = fallback({ siblingsMax: 1, hintBytesMax: 300 });
    mintHint(engine, rowKey, "milk");
    const blind = mintOf("eggs", { rowKey, asFallback: true });
    expect(engine.stage(blind)).toMatchObject({ type: "refused", reason: "siblingLimit" });
    const long = mintOf("x".repeat(300), { rowKey: OTHER, asFallback: true });
    expect(engine.stage(long)).toMatchObject({ type: "refused", reason: "overloaded" });
  });

  test("covers exactly the dots that were seen, even if other keys are written in between", () => {
    const { engine, rowKey } = fallback();
    let { encodedContext: context } = mintHint(engine, rowKey, "1");
    mintHint(engine, OTHER, "elsewhere");
    ({ encodedContext: context } = mintHint(engine, rowKey, "2", { encodedContext: context }));
    // One interval, because no write to this key can be in the gap.
    expect(runs(clockOf(context))).toHaveLength(1);
  });

  test("does not extend an interval over the dots of a hint that is gone", () => {
    const { engine, rowKey } = fallback();
    const { encodedContext: context } = mintHint(engine, rowKey, "1");
    engine.stage({ type: "dropHint", rowKey, versions: hintOf(engine).versions });
    engine.commit();
    mintHint(engine, rowKey, "blind, and lost on its way");
    engine.stage({ type: "dropHint", rowKey, versions: hintOf(engine).versions });
    engine.commit();
    const third = mintHint(engine, rowKey, "3", { encodedContext: context });
    expect(runs(clockOf(third.encodedContext)).map((run) => run.slice(5))).toEqual([
      "1..1",
      "3..3",
    ]);
  });

  test("has no dot of the actor that mints rows", () => {
    const { engine, rowKey } = fallback();
    const { dot } = mintHint(engine, rowKey, "milk");
    expect(dot.actor).not.toBe(engine.stats().actor);
  });

  test("survives a restart, whose writes have another actor", () => {
    const opened = fallback();
    const first = mintHint(opened.engine, opened.rowKey, "milk");
    const { engine } = restart(opened);
    const second = mintHint(engine, opened.rowKey, "eggs", {
      encodedContext: first.encodedContext,
    });
    expect(second.dot.actor).not.toBe(first.dot.actor);
    expect(values(hintOf(engine).versions)).toEqual(["eggs"]);
  });

  test("merges at a primary like any other", () => {
    const { engine, rowKey } = fallback();
    const primary = start({ self: "a" });
    const old = put(primary.engine, "old", { rowKey });
    mintHint(engine, rowKey, "new", { encodedContext: old.encodedContext });
    const { versions } = hintOf(engine);
    const merge = { type: "merge", epoch: 1, rowKey, bucket: { n: 3, mode: "siblings" } } as const;
    const merged = primary.engine.stage({ ...merge, versions });
    expect(merged.type === "merged" && values(merged.versions)).toEqual(["new"]);
  });

  test("is refused if it was received before a round that is closed", () => {
    const { engine, rowKey } = fallback();
    for (let partition = 0; partition < 16; partition++) {
      const round = { epoch: 1, partition, roundId: "1".repeat(16) } as const;
      engine.stage({ type: "sweep", ...round, roundNumber: 1, lastClosed: 0 });
      expect(engine.stage({ type: "delete", ...round, rows: [] }).type).toBe("collected");
    }
    engine.commit();
    const late = engine.stage(mintOf("milk", { rowKey, asFallback: true }));
    expect(late).toMatchObject({ type: "refused", reason: "wrongEra" });
    const era = { swept: 1, lastClosed: 1 };
    expect(mintHint(engine, rowKey, "milk", { era })).toMatchObject({ era });
  });
});

test("where the last write wins, it wins over what the hint holds", () => {
  const { engine, rowKey } = fallback();
  const bucket = { n: 3, mode: "lww" } as const;
  const first = mintHint(engine, rowKey, "1", { bucket });
  const second = mintHint(engine, rowKey, "2", { bucket });
  expect(decodeVersions(hintOf(engine).versions).siblings).toHaveLength(1);
  expect(second.timestamp.wallMs >= first.timestamp.wallMs).toBe(true);
  expect(values(hintOf(engine).versions)).toEqual(["2"]);
});
