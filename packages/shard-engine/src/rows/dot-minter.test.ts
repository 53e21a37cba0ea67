import { describe, expect, test } from "vitest";
import {
  clockOf,
  merge,
  mint,
  put,
  ROW,
  restart,
  runs,
  setOf,
  start,
  values,
} from "../../test/fixture.ts";
import { encodeRowKey } from "../row-format/row-key.ts";
import type { ShardEngine } from "../shard-engine.ts";

let others = 0;

/** Puts another row, so that the next dot of the row under test leaves a gap. */
function putElsewhere(engine: ShardEngine): void {
  put(engine, "elsewhere", { rowKey: encodeRowKey("others", Uint8Array.from(`${others++}`)) });
}

/** Puts a value that leaves a gap. Returns how many runs of the newest actor the row's context has then. */
function runsAfterGap(engine: ShardEngine): number {
  putElsewhere(engine);
  const { versions, dot } = put(engine, "after the gap");
  return setOf(versions).context.intervals(dot.actor).length;
}

describe("an interval is extended over a gap only while the row has held its actor's latest dot", () => {
  test("puts that follow one another form one interval", () => {
    const { engine } = start();
    put(engine, "1");
    expect(runsAfterGap(engine)).toBe(1);
  });

  test("a new interval begins after a failed commit, because another node may have the lost dot", () => {
    const { engine, store } = start();
    put(engine, "1");
    store.failNextCommit("io");
    const lost = mint(engine, "sent to the others, never committed here");
    engine.commit();
    const next = put(engine, "2");
    const { context } = setOf(next.versions);
    expect(context.contains(lost.dot)).toBe(false);
    expect(clockOf(next.encodedContext).contains(lost.dot)).toBe(false);
    expect(context.intervals(next.dot.actor)).toHaveLength(2);
    expect(values((merge(engine, lost.versions) as typeof lost).versions)).toEqual([
      "1",
      "2",
      "sent to the others, never committed here",
    ]);
  });

  test("a failed commit voids the rows that were not in it too, and they are owned again by the next put", () => {
    const { engine, store } = start();
    put(engine, "1");
    store.failNextCommit("io");
    putElsewhere(engine);
    expect(runsAfterGap(engine)).toBe(2);
    expect(runsAfterGap(engine)).toBe(2);
  });

  test("there is a new actor after a restart", () => {
    const opened = start();
    put(opened.engine, "1");
    const { versions, dot } = put(restart(opened).engine, "2");
    expect(setOf(versions).context.entries).toHaveLength(2);
    expect(dot.counter).toBe(1);
  });

  test("a new interval begins after the row was dropped and came back from another replica", () => {
    const { engine, store } = start();
    const copy = put(engine, "1");
    const lost = put(engine, "2, dropped before anybody had it");
    const drop = store.begin();
    drop.delete("rows", ROW);
    drop.commit();
    merge(engine, copy.versions);
    const next = put(engine, "3");
    expect(setOf(next.versions).context.contains(lost.dot)).toBe(false);
    expect(values(next.versions)).toEqual(["1", "3"]);
  });

  test("a merge does not end it", () => {
    const { engine } = start();
    put(engine, "1");
    merge(engine, put(start({ self: "b" }).engine, "theirs").versions);
    expect(runsAfterGap(engine)).toBe(1);
  });

  test("dots that a merge brings are never owned, even those of this actor", () => {
    const one = start();
    const { versions } = put(one.engine, "1");
    const other = start({ self: "b" });
    merge(other.engine, versions);
    expect(runs(setOf(put(other.engine, "2").versions).context)).toHaveLength(2);
  });
});
