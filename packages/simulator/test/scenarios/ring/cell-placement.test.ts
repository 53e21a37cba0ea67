import { afterEach, expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const PARTITIONS = 128;
let s: Scenario;
afterEach(() => s.close());

/** For each partition, the cells of its primaries. */
function cellsOfPartitions(n: number): (string | undefined)[][] {
  const { ring } = s.cluster;
  const cellOf = new Map(ring.record.owners.map(({ id, cell }) => [id, cell]));
  return Array.from({ length: PARTITIONS }, (_, partition) =>
    ring.allPrimaries(partition, n).map((id) => cellOf.get(id)),
  );
}

it("a cluster of uneven cells keeps every partition in one of them, also after a restart", async () => {
  s = await Scenario.begin({ nodes: 10, partitions: PARTITIONS, zones: ["a", "b", "c"] });
  // The cluster itself would choose no cell with two owners of one zone.
  const regroup = { kind: "regroup", nodes: [{ id: "n10", cell: "c1" }] } as const;
  expect(await s.changeRing("n1", regroup)).toBe("done");
  await s.run(30_000);
  const cells = cellsOfPartitions(3);
  expect(new Set(cells.map(String))).toEqual(new Set(["c1,c1,c1", "c2,c2,c2", "c3,c3,c3"]));

  s.machine("n2").crash();
  await s.start("n2");
  expect(s.machine("n2").storageNode!.ring!.record.owners).toEqual(s.cluster.ring.record.owners);
});

it("a bucket with N=5 nearly always has all three owners of one cell, and borrows two", async () => {
  s = await Scenario.begin({ nodes: 9, partitions: PARTITIONS });
  const wholeCells = cellsOfPartitions(5).filter(
    (cells) => cells.length === 5 && new Set(cells.slice(0, 3)).size === 1,
  );
  expect(wholeCells.length).toBeGreaterThan(0.97 * PARTITIONS);
});
