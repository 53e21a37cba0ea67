import { type Change, countText, encodeChanges, encodeEntry } from "@coterie/data-types";
import type { IntervalClock } from "@coterie/vector-clock";
import { expect, test } from "vitest";
import {
  BUCKET,
  candidates,
  collect,
  PARTITION,
  sweep,
  write,
} from "../../test/collection-fixture.ts";
import {
  encodedClock,
  mintOf,
  put,
  ROW,
  readRow,
  restart,
  setOf,
  start,
} from "../../test/fixture.ts";
import type { CollectableRow } from "../commands/collection-commands.ts";
import type { ShardEngine } from "../shard-engine.ts";
import { dropsNotes } from "./row-fold.ts";

const TYPES = { mode: "types", isUpdate: true } as const;
const WHERE = { epoch: 1, partition: PARTITION };
const SERIES = "a".repeat(16);

function tally(number: number, series = SERIES, path: string[] = []): Change {
  const text = countText({ type: "tally", tally: { series, number, total: number } });
  return { type: "write", entry: encodeEntry({ kind: "counter", path, text }) };
}

const change = (engine: ShardEngine, ...changes: Change[]) =>
  put(engine, "", { ...TYPES, value: encodeChanges(changes) });

function votes(engine: ShardEngine, rows: readonly CollectableRow[]): unknown {
  const answer = engine.ask("collection", { type: "vote", ...WHERE, rows });
  engine.commit();
  return answer.type === "vote" ? answer.holds : answer;
}

function tallies(engine: ShardEngine, series: string[] = [], swept = 0): unknown {
  const answer = engine.ask("tallies", {
    rowKey: ROW,
    partition: PARTITION,
    swept,
    paths: [[]],
    series,
  });
  engine.commit();
  return answer.type === "tallies" ? answer.tallies.map(({ tally }) => tally.number) : answer;
}

const clockOf = (engine: ShardEngine): IntervalClock => setOf(readRow(engine).versions).context;
const overwrite = (engine: ShardEngine, seen = clockOf(engine)) =>
  put(engine, "new", { encodedContext: encodedClock(seen) });

/** A key that twelve processes have written, its first version, and the fold that its shard offers. */
function oldKey() {
  let opened = start();
  const first = put(opened.engine, "old").versions;
  for (let starts = 0; starts < 11; starts++) {
    opened = restart(opened);
    overwrite(opened.engine);
  }
  const { engine } = opened;
  return { ...opened, first, rows: candidates(engine, [engine.stats().actor!]) };
}

test("a key that was written since the vote is folded, and stays so if an old context comes", () => {
  const { engine, rows } = oldKey();
  const old = overwrite(engine);
  expect(votes(engine, rows)).toEqual([true]);
  sweep(engine);
  expect(collect(engine, rows)).toMatchObject({ folded: 1 });
  const era = { swept: 1, lastClosed: 1 };
  const written = put(engine, "newer", { encodedContext: old.encodedContext, era });
  // The living actor, and the one that counts folds.
  expect(clockOf(engine).entries).toHaveLength(2);
  expect(written.encodedContext.length).toBeLessThan(old.encodedContext.length / 4);
});

test("a replica that has not seen the dots of a fold votes against it", () => {
  const { rows } = oldKey();
  const { engine } = start();
  put(engine, "another");
  expect(votes(engine, rows)).toEqual([false]);
});

test("a folded version that a backup has brought back can be replaced", () => {
  const { engine, rows, first } = oldKey();
  sweep(engine);
  collect(engine, rows);
  const era = { swept: 1, lastClosed: 1 };
  write(engine, { type: "merge", epoch: 1, rowKey: ROW, bucket: BUCKET, versions: first, era });
  const written = put(engine, "newer", { encodedContext: encodedClock(clockOf(engine)), era });
  expect(setOf(written.versions).siblings).toHaveLength(1);
});

test("no round closes whose sweep was followed by a failed commit", () => {
  const { engine, store, rows } = oldKey();
  sweep(engine);
  store.failNextCommit("io");
  engine.stage(mintOf("lost"));
  engine.commit();
  expect(collect(engine, rows)).toMatchObject({ type: "refused" });
});

test("a note is offered after its grace period, and gets no vote once its series goes on", () => {
  const { engine, time } = start();
  const { context } = setOf(change(engine, tally(1)).versions);
  const text = countText({ type: "noted", tallies: [{ series: SERIES, number: 1, total: 1 }] });
  const note = { type: "write", entry: encodeEntry({ kind: "counter", path: [], text }) } as const;
  change(engine, { type: "remove", removed: { context, follows: [] } }, note);
  const offered = (): readonly CollectableRow[] => {
    const asked = { ...WHERE, from: undefined, limit: 9, living: [], notesGraceMs: 1_000 };
    const answer = engine.ask("collection", { type: "candidates", ...asked });
    engine.commit();
    return answer.type === "candidates" ? answer.rows : [];
  };
  expect(offered()).toEqual([]);
  time.advance(2_000);
  const rows = offered();
  expect(rows.map(dropsNotes)).toEqual([true]);
  expect(votes(engine, rows)).toEqual([true]);
  change(engine, tally(2));
  expect(votes(engine, rows)).toEqual([false]);
});

test("a shard does not call a tally its last one if it has lost a later one", () => {
  const { engine, store } = start();
  change(engine, tally(1));
  expect(tallies(engine)).toEqual([1]);
  store.failNextCommit("io");
  engine.stage(mintOf("", { ...TYPES, value: encodeChanges([tally(2)]) }));
  engine.commit();
  change(engine, tally(7, "b".repeat(16)));
  expect(tallies(engine)).toEqual([7]);
});

test("a shard that has missed a sweep tells no tally", () => {
  const { engine } = start();
  change(engine, tally(1));
  expect(tallies(engine, [SERIES], 1)).toEqual([]);
  sweep(engine);
  expect(tallies(engine, [SERIES], 1)).toEqual([1]);
});

test("a full key counts on in its counters up to twice the limit, and takes no new one", () => {
  const { engine } = start({ valueBytesMax: 500 });
  const count = (index: number, name: string): string => {
    const value = encodeChanges([tally(1, `${index}`.padStart(16, "0"), [name])]);
    const { type } = engine.stage(mintOf("", { ...TYPES, value }));
    engine.commit();
    return type;
  };
  const results = Array.from({ length: 14 }, (_, index) => count(index, "old"));
  expect(new Set(results)).toEqual(new Set(["minted"]));
  expect(count(14, "new")).toBe("refused");
  for (let index = 15; index < 30; index++) count(index, "old");
  expect(readRow(engine).versions!.length).toBeLessThanOrEqual(1_000);
});
