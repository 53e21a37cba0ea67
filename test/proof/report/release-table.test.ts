import { expect, test } from "vitest";
import { releaseTable, type Turn } from "./release-table.ts";

function turn(throughput: number, mib = 300, errors = 0): Turn {
  const memory = { load: 0, nodes: { n1: mib * 2 ** 20, n2: 2 ** 20 } };
  return { throughput, errors, memory, cpuUsPerOperation: { load: 1, nodes: {}, allNodes: 200 } };
}

const RELEASED = [turn(900, 290), turn(1_000, 300), turn(1_100, 310)];

function worseOf(...present: Turn[]): readonly string[] {
  return releaseTable(new Map([["put", { present, released: RELEASED }]])).worse;
}

test("a median within the turns of the release is not worse", () => {
  expect(worseOf(turn(500, 400), turn(900, 310), turn(950, 305))).toEqual([]);
});

test("a rate below every turn of the release is worse", () => {
  expect(worseOf(turn(880), turn(890), turn(1_200))).toEqual([
    "put: 890 requests/s, the release 1,000 (900 to 1,100)",
  ]);
});

test("more memory than in every turn of the release is worse", () => {
  expect(worseOf(turn(1_000, 320), turn(1_000, 320), turn(1_000, 320))).toEqual([
    "put: 320 MiB a node, the release 300 (290 to 310)",
  ]);
});

test("a failed request counts, however fast the others were", () => {
  expect(worseOf(turn(2_000, 300, 2), turn(2_000), turn(2_000))).toEqual([
    "put: 2 requests failed",
  ]);
});
