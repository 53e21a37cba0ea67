import { CoterieError } from "@coterie/client";
import { SqliteStore } from "@coterie/storage-sqlite";
import { expect, onTestFinished, test } from "vitest";
import { RELEASES } from "../../releases/releases.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";
import { noteCall, startCourse } from "./crowd-load.ts";
import { filledShard } from "./filled-shard.ts";
import { asInManual, MANUAL_TABLES } from "./manual-tables.ts";
import { calmFrom, lowestShare } from "./offered-load.ts";
import { goodputPlot, latencyPlot, timelinePlot } from "./plot.ts";
import { ROOT } from "./stores.ts";
import {
  between,
  failureNotes,
  goodputTable,
  type Line,
  shortfalls,
  speedTable,
  turnsOf,
} from "./table.ts";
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

test("the manual has a column for each store, and leaves out the lines that it has no name for", () => {
  const line = (title: string, name: string, rate: number): Line => ({
    title,
    builds: [[100]],
    better: "higher",
    against: { name, builds: [[rate]] },
  });
  const put = "put, 100 B: requests/s";
  const lines = [
    line("rare", "Garage", 20),
    line(put, "etcd", 50),
    line(put, "Redis", 400),
    line("put over HTTP, 100 B: requests/s", "etcd's JSON gateway", 30),
    line("put beside a continuous backup: requests/s", "without", 120),
    line("put, 100 B: MiB of a node", "limit", 256),
  ];
  const rowsOf = (table: string) => table.replace(/ +/g, " ").split("\n").toSpliced(1, 1);
  expect(rowsOf(MANUAL_TABLES.main(lines))).toEqual([
    "| calls a second | Coterie | etcd | Redis |",
    "| puts | 100 | 50 | 400 |",
    "| puts over HTTP | 100 | 30 | |",
  ]);
  expect(rowsOf(MANUAL_TABLES.speed(lines)).slice(1)).toEqual([
    "| MiB of a node's memory under small puts | 100 | |",
    "| puts a second beside a continuous backup | 100 | 120 without it |",
  ]);
});

test("the manual names the lines that had failures, without their errors", () => {
  const lines = ["put: ms", "put: MiB"].map(
    (title): Line => ({ title, builds: [], better: "lower" }),
  );
  const row = { name: "puts", lines, failures: ["no cells: CoterieError: too many calls"] };
  expect(failureNotes(row)).toEqual([
    "Some requests or turns failed while these lines were measured: *put*.",
  ]);
  expect(failureNotes({ ...row, lines: [] })).toEqual([
    "The benchmark `puts` failed, so its lines are missing.",
  ]);
  expect(failureNotes({ ...row, failures: ["the release: down"] })).toEqual([]);
});

test("a note in the manual speaks only of the manual's rows, and by their names", () => {
  const lines = ["eight nodes, one cell of two", "ten nodes, one cell of one"].map(
    (nodes): Line => ({ title: `put, ${nodes}: CPU µs`, builds: [], better: "lower" }),
  );
  expect(asInManual(lines).map(({ title }) => title)).toEqual(["CPU µs of a put on ten nodes"]);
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

test("the plot has a linear axis for the load and a logarithmic one for the latency", () => {
  const points = [
    { perSecond: 2_500, p50: 1, p99: 5 },
    { perSecond: 5_000, p50: 10, p99: 90 },
  ];
  expect(latencyPlot([{ name: "etcd", points }])).toContain('points="315,330 570,190"');
});

test("the plot over time shades the fault, and has a point in the middle of each step", () => {
  const faults = [{ atMs: 1_000, forMs: 1_000 }];
  const slowestMs = { etcd: [1, 10_000, 100] };
  const plot = timelinePlot([{ title: "frozen", stepMs: 1_000, faults, slowestMs }]);
  expect(plot).toContain('d="M230 64v100H400V64"');
  expect(plot).toContain('points="145,164 315,64 485,114"');
});

test("the table of faults has the p99 and the slowest call in one row, and no limit in etcd's columns", () => {
  const line = (call: string, ms: number, name: string): Line => ({
    title: `frozen, lww ${call}: ms`,
    builds: [[ms]],
    better: "lower",
    against: { name, builds: [[ms * 10]] },
  });
  const table = MANUAL_TABLES.faults([
    ...[20, 30].map((ms) => line("put", ms, "etcd")),
    ...[20, 30].map((ms) => line("get", ms, "limit")),
  ]);
  expect(table.replace(/ +/g, " ").split("\n").slice(2)).toEqual([
    "| frozen: put | 20 | 30 | 200 | 300 |",
    "| frozen: get | 20 | 30 | | |",
  ]);
});

test("successes and writes in doubt are plotted against the offered load, and the table marks the clients' limit", () => {
  const point = { multiple: 2, perSecond: 6_000, succeeded: 3_000, inDoubt: 1_500, p50: 20 };
  const curves = [{ name: "etcd", points: [{ ...point, isLimited: true }] }];
  expect(goodputPlot(curves)).toMatch(/points="570,50"[^>]*"2"\/>.*points="570,190"[^>]*dash/s);
  expect(goodputTable(curves).replace(/ +/g, " ").split("\n").slice(2)).toEqual([
    "| etcd | 2 × † | 6,000 | 3,000 | 1,500 | 20 |",
    "",
    "† The clients' core may have been the limit.",
  ]);
});

test("a success counts in the second of its answer, and a slow or failed call in the second in which it was due", () => {
  const course = startCourse(2);
  noteCall(course, 900, 200);
  noteCall(course, 900, 2_000);
  noteCall(course, 1_100, 1, new CoterieError("OVERLOADED", "no room"));
  noteCall(course, 1_100, 1, new CoterieError("IN_DOUBT", "no answer"));
  expect(course).toMatchObject({ succeeded: [0, 1], slow: [1, 2], inDoubt: 1 });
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
