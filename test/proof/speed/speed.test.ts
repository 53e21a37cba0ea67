import { join } from "node:path";
import { CoterieError } from "@coterie/client";
import { systemClock, systemRandom } from "@coterie/core";
import { KEY_ORDERS, ShardEngine } from "@coterie/shard-engine";
import { SqliteStore } from "@coterie/storage-sqlite";
import { expect, onTestFinished, test } from "vitest";
import { RELEASES } from "../../releases/releases.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";
import { noteCall, startCourse } from "./crowd-load.ts";
import { copyRows, filledShard, SHARD_FILE } from "./filled-shard.ts";
import { type Result, sectionOf, sourcesOf, TABLES } from "./manual-tables.ts";
import { calmFrom, lowestShare } from "./offered-load.ts";
import { svgOf, timelinePlot } from "./plot.ts";
import { publish } from "./repeats.ts";
import { PARTS } from "./rows.ts";
import { ROOT } from "./stores.ts";
import { between, type Line, shortfalls, speedTable, turnsOf } from "./table.ts";
import { alternate } from "./turns.ts";

test("another side begins each turn, and a turn that fails leaves a gap", async () => {
  let calls = 0;
  const side = async (): Promise<number> => (++calls === 3 ? Promise.reject("down") : calls);
  const failures: unknown[] = [];
  expect(await alternate(3, [side, side], (error) => failures.push(error))).toEqual([
    [1, 4, 5],
    [2, undefined, 6],
  ]);
  expect(failures).toEqual(["down"]);
});

test("every second round runs backwards", async () => {
  let order = "";
  const sides = [..."abc"].map((name) => async () => (order += name));
  await alternate(2, sides, () => {});
  expect(order).toBe("abcbac");
});

test("a ratio is taken within each turn in which both sides have a result", () => {
  const etcd = [50, 7, 400, 150];
  const line: Line = {
    title: "put",
    builds: [
      [100, null, 200, 300],
      [50, 7, 100, 150],
    ],
    better: "higher",
    against: { name: "etcd", builds: [etcd, etcd] },
    goal: 2,
  };
  expect(speedTable([line], "old").split("\n")[2]!.replace(/ +/g, " ")).toBe(
    "| put | 200 (100 to 300) | 100 | 2.00 | etcd: 150 | 2.00 | 1.00 | ≥ 2, met |",
  );
});

test("a cell has the mean of two runs, and their range if they differ by over 15 %", () => {
  const pairs = [{ values: [100, 114] }, { values: [116, 100] }, undefined, { values: [100, 149] }];
  expect(publish(pairs, [])).toEqual({ cells: ["107", "100 to 116", "", "100 to 149"] });
});

test("a row is left out if a figure differs by half, if a run has no result, or if something speaks against a run", () => {
  const steady = { values: [100, 100] };
  expect(publish([steady, { values: [150, 100] }], [])).toEqual({
    why: "the runs gave 150 and 100",
  });
  expect(publish([{ values: [100, Number.NaN] }], [])).toEqual({ why: "a run has no result" });
  expect(publish([steady], ["3 requests failed"])).toEqual({ why: "3 requests failed" });
});

test("an optional figure that differs by half leaves only its cell empty", () => {
  const optional = (...values: number[]) => ({ values, isOptional: true });
  expect(publish([{ values: [100, 100] }, optional(100, 150), optional(100, 149)], [])).toEqual({
    cells: ["100", "", "100 to 149"],
  });
});

test("figures near 0 repeat if they are within their slack", () => {
  expect(publish([{ values: [0, 0] }, { values: [0, 20], slack: 20 }], [])).toEqual({
    cells: ["0", "0 to 20"],
  });
  expect(publish([{ values: [0, 21], slack: 20 }], [])).toHaveProperty("why");
});

function lineOf(title: string, value: number, name?: string, theirs = 0): Line {
  return {
    title,
    builds: [[value]],
    better: "higher",
    ...(name && { against: { name, builds: [[theirs]] } }),
  };
}

function rowsOf(text: string): string[] {
  return text.replace(/ +/g, " ").split("\n\n")[0]!.split("\n").slice(2);
}

test("the manual has a column for each store, and only the output names a row that is left out", () => {
  const put = "put, 100 B: requests/s";
  const run = (etcd: number, objections: string[]): Result[] => [
    {
      name: "put",
      objections: [],
      lines: [lineOf(put, 100, "etcd", etcd), lineOf(put, 100, "Redis", 400)],
    },
    { name: "get", objections, lines: [lineOf("get, 100 B: requests/s", 100)] },
  ];
  const { text, leftOut } = sectionOf(TABLES.main, [...run(50, []), ...run(60, ["it failed"])]);
  expect(rowsOf(text)).toEqual(["| puts | 100 | 50 to 60 | | 400 |"]);
  expect(leftOut).toContain('Left out: "gets" (--rows get): it failed');
});

test("the proof has each row that the manual needs", () => {
  expect(Object.values(PARTS).flatMap(Object.keys)).toEqual(
    expect.arrayContaining(Object.values(TABLES).flatMap(sourcesOf)),
  );
});

test("a missed goal is named, and so is a median that is worse than every turn of the release", () => {
  const of = (present: number | null): string[] =>
    shortfalls([
      {
        title: "MiB",
        builds: [
          [present, present, present],
          [90, 100, 110],
        ],
        better: "lower",
        goal: 1,
      },
    ]);
  expect(of(100)).toEqual([]);
  expect(of(105)).toEqual(["MiB misses its goal"]);
  expect(of(111)).toEqual(["MiB misses its goal", "MiB is worse than in the release"]);
  expect(of(null)).toContain("MiB misses its goal");
});

test("a table names the fewest and the most turns of its rows", () => {
  expect(turnsOf([{ turns: 5 }, { turns: 5 }])).toBe("Turns of each line: 5.");
  expect(turnsOf([{ turns: 5 }, { turns: 15 }, { turns: 3 }])).toBe("Turns of each line: 3 to 15.");
});

test("a node of the last release finds no key to link in a filled file", async () => {
  const { path, remove } = temporaryDirectory();
  onTestFinished(remove);
  const store = SqliteStore.open(await filledShard(ROOT, path, { keys: 1_000 }));
  store.upgradeLayout(RELEASES.at(-1)!.featureLevel);
  const { unlinked } = store.stats();
  store.close();
  expect(unlinked).toEqual({});
});

test("a node that gets the rows of a filled file has their key order at once", async () => {
  const { path, remove } = temporaryDirectory();
  onTestFinished(remove);
  const open = () =>
    ShardEngine.open(SqliteStore.open(join(path, SHARD_FILE)), {
      shard: 0,
      shards: 1,
      clock: systemClock,
      random: systemRandom,
    });
  const empty = open();
  empty.stage({ type: "setIndexes", indexes: KEY_ORDERS });
  empty.commit();
  empty.close();
  await copyRows(ROOT, await filledShard(ROOT, path, { keys: 1_000 }), path);
  const shard = open();
  const { indexes } = shard.stats();
  shard.close();
  expect(indexes).toMatchObject([
    { linearizable: false, builtShare: 1, entries: 1_000 },
    { linearizable: true, builtShare: 1 },
  ]);
});

test("the plot over time shades the fault, and has a point in the middle of each step", async () => {
  const faults = [{ atMs: 1_000, forMs: 1_000 }];
  const slowestMs = { etcd: [1, 10_000, 100] };
  const svg = await svgOf(timelinePlot([{ title: "frozen", stepMs: 1_000, faults, slowestMs }]));
  expect(svg).toContain('aria-label="seconds: 1; end: 2"');
  expect(svg).toContain('d="M102,100L306,0L510,50"');
});

test("the slowest call is the worst of both runs, in the table and in the README's plot", async () => {
  const run = (points: number[]): Result => ({
    name: "frozen",
    objections: [],
    lines: [
      lineOf("frozen, lww: p99 ms", 20, "limit", 300),
      lineOf("frozen, linearizable: p99 ms", 30),
    ],
    timeline: {
      title: "frozen",
      stepMs: 1_000,
      faults: [],
      slowestMs: { "Coterie, plain": points },
    },
  });
  const { text, plots } = sectionOf(TABLES.faults, [run([1, 10, 100]), run([1, 10_000, 1])]);
  expect(rowsOf(text)).toEqual(["| frozen | 20 | 10,000 | 30 | | | |"]);
  expect(await svgOf(plots["frozen.svg"]!)).toContain('d="M102,100L306,0L510,50"');
});

test("a point at which the clients may have been the limit is neither in the table nor in the plot", async () => {
  const point = (multiple: number, objection?: string): Line[] =>
    Object.entries({
      "offered/s": 3_000 * multiple,
      "succeed/s": 3_000,
      "in doubt/s": 1_500,
      "median ms": 20,
    }).map(([unit, value]) => ({ ...lineOf(`etcd, ${multiple} ×: ${unit}`, value), objection }));
  const run = { name: "goodput", objections: [], lines: [...point(2), ...point(3, "the clients")] };
  const { text, plots } = sectionOf(TABLES.overload, [run, run]);
  expect(rowsOf(text)).toEqual(["| etcd, 2 × | 6,000 | 3,000 | 1,500 | 20 |"]);
  const svg = await svgOf(plots["overload.svg"]!);
  expect(svg).toContain("per second: 6000; rate: 1500; name: etcd");
  expect(svg).not.toContain("per second: 9000");
});

test("each call counts in the second in which it was due, and a success also in the second of its answer", () => {
  const course = startCourse(2);
  noteCall(course, 900, 200);
  noteCall(course, 900, 2_000);
  noteCall(course, 1_100, 1, new CoterieError("OVERLOADED", "no room"));
  noteCall(course, 1_100, 1, new CoterieError("IN_DOUBT", "no answer"));
  expect(course).toMatchObject({ succeeded: [0, 1], slow: [1, 2], inDoubt: 1 });
  expect(course).toMatchObject({ dueSucceeded: [2, 0], dueInDoubt: [0, 1] });
});

test("a collapse shows in the lowest share wherever it begins, and a machine that slows down does not", () => {
  const steady = [100, 100, 100, 100, 100, 100];
  expect(lowestShare([90, 90, 90, 10, 30, 90], steady, 2)).toBe(0.2);
  expect(lowestShare([90, 90, 90, 90, 30, 10], steady, 2)).toBe(0.2);
  expect(lowestShare([90, 90, 45, 45, 90, 90], [100, 100, 50, 50, 100, 100], 2)).toBe(0.9);
});

test("nodes are back after their last bad second, if enough calm ones follow", () => {
  expect(calmFrom([0, 900, 0, 50, 10, 0], 1_000, 2)).toBe(4);
  expect(calmFrom([0, 900, 0, 0, 50, 0], 1_000, 2)).toBeUndefined();
});

test("only the text between the markers is replaced", () => {
  expect(between("a<!-- x: begin -->old<!-- x: end -->z", "x", "new")).toBe(
    "a<!-- x: begin -->\n\nnew\n\n<!-- x: end -->z",
  );
  expect(() => between("a", "x", "new")).toThrow("x: begin");
});
