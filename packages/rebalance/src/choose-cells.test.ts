import { compareRings, type Owner, Ring, type RingRecord } from "@coterie/hash-ring";
import { cellsOf, ownersIn, stableRing } from "@coterie/hash-ring/internal";
import { describe, expect, test } from "vitest";
import { beginChange, type ChangeRequest } from "./begin-change.ts";
import { cellAdvice } from "./cell-advice.ts";
import { chooseCells } from "./choose-cells.ts";

const PARTITIONS = 256;

/** `a1` is in zone a, `n1` has no zone, and `a1*2` has weight 2. */
function owners(text: string): Owner[] {
  return text.split(" ").map((word) => {
    const [id = "", weight = "1"] = word.split("*");
    return { id, weight: Number(weight), zone: id.startsWith("n") ? "" : id[0]! };
  });
}

function numbered(count: number): Owner[] {
  return owners(Array.from({ length: count }, (_, i) => `n${i + 1}`).join(" "));
}

function ringOf(members: readonly Owner[], featureLevel = 6, partitions = PARTITIONS): RingRecord {
  const sorted = members.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return stableRing({ epoch: 1, partitions, owners: sorted, featureLevel });
}

/** A ring with the cells c1, c2, … */
function ringOfCells(...cells: string[]): RingRecord {
  return ringOf(cells.flatMap((text, i) => owners(text).map((o) => ({ ...o, cell: `c${i + 1}` }))));
}

function founded(members: readonly Owner[], defaultN = 3): RingRecord {
  return ringOf(chooseCells([], members, { partitions: PARTITIONS, n: defaultN }));
}

function begin(record: RingRecord, request: ChangeRequest, defaultN = 3, full: string[] = []) {
  const newcomers = request.kind === "join" ? request.nodes.map(({ id }) => id) : [];
  if (request.kind === "replace") newcomers.push(request.by);
  const members = new Map(newcomers.map((id) => [id, true]));
  const options = { id: "00c0ffee00c0ffee", acceptLoss: false, members, defaultN };
  return beginChange(record, request, { ...options, full: new Set(full) });
}

function first(record: RingRecord, request: ChangeRequest, full: string[] = []): RingRecord {
  const verdict = begin(record, request, 3, full);
  if (verdict.type === "refused") throw new Error(verdict.reason);
  return verdict.record;
}

function after(record: RingRecord, ...requests: ChangeRequest[]): RingRecord {
  return requests.reduce(
    (ring, each) => ringOf(first(ring, each).next, ring.featureLevel, ring.partitions),
    record,
  );
}

const join = (text: string, cell?: string): ChangeRequest => ({
  kind: "join",
  nodes: owners(text).map((owner) => ({ ...owner, ...(cell && { cell }) })),
});
const leave = (text: string): ChangeRequest => ({ kind: "leave", nodes: text.split(" ") });
const REGROUP: ChangeRequest = { kind: "regroup" };

function layout(record: RingRecord): Record<string, string> {
  const cells = [...cellsOf(record.owners)];
  return Object.fromEntries(cells.map(([name, all]) => [name, all.map(({ id }) => id).join(" ")]));
}

function sizes(record: RingRecord): number[] {
  return [...cellsOf(record.owners).values()].map(({ length }) => length).sort();
}

function moves({ owners: before, next, partitions }: RingRecord) {
  const options = { partitions, replicas: 3, cells: true };
  return compareRings(Ring.build(before, options), Ring.build(next, options));
}

/** The most partitions that an owner holds for each unit of its weight, against the same owners without cells. */
function fullest({ owners: all }: RingRecord, replicas = 3): number {
  const most = (cells: boolean) => {
    const ring = Ring.build(all, { partitions: 1_024, replicas, cells });
    return Math.max(...all.map(({ id, weight }) => ring.partitionsOf(id).length / weight));
  };
  return most(true) / most(false);
}

const NINE = ["n1 n2 n3", "n4 n5 n6", "n7 n8 n9"];

describe("a new cluster", () => {
  test("has no cells below six owners, and then as many as it can", () => {
    expect(founded(numbered(5)).owners).toEqual(numbered(5));
    expect([6, 8, 9, 11].map((count) => sizes(founded(numbered(count))))).toEqual([
      [3, 3],
      [4, 4],
      [3, 3, 3],
      [3, 4, 4],
    ]);
    expect(layout(founded(numbered(12)))["c4"]).toBe("n10 n11 n12");
    expect(sizes(founded(numbered(11), 5))).toEqual([5, 6]);
    expect(sizes(founded(numbered(6), 1))).toEqual([6]);
  });

  test("with two replicas and two zones loads equal owners equally", () => {
    const ring = founded(owners("a1 a2 a3 b1 b2 b3"), 2);
    expect(layout(ring)).toEqual({ c1: "a1 b1", c2: "a2 b2", c3: "a3 b3" });
    expect(fullest(ring, 2)).toBeLessThan(1.05);
  });

  test("gives each cell all zones, and forms no more cells than its smallest zone allows", () => {
    expect(layout(founded(owners("a1 a2 b1 b2 c1 c2")))).toEqual({
      c1: "a1 b1 c1",
      c2: "a2 b2 c2",
    });
    expect(sizes(founded(owners("a1 a2 a3 b1 b2 b3 c1")))).toEqual([7]);
  });

  test("leaves a cell incomplete if its zones are unequal, and the next join completes it", () => {
    const ring = founded(owners("a1 b1 c1 a2 b2 c2 a3 b3"));
    expect(layout(ring)).toEqual({ c1: "a1 b1 c1", c2: "a2 b2 c2", c3: "a3 b3" });
    expect(begin(ring, REGROUP).type).toBe("refused");
    expect(sizes(after(ring, join("c3")))).toEqual([3, 3, 3]);
  });

  test("puts like weights together, and forms no cells that would waste a heavy owner", () => {
    const cells = { c1: "n2 n4 n6", c2: "n1 n3 n5" };
    expect(layout(founded(owners("n1 n2*2 n3 n4*2 n5 n6*2")))).toEqual(cells);
    expect(layout(founded(owners("a b*2 c d*2 e f*2")))).toEqual({ c1: "b d f", c2: "a c e" });
    expect(sizes(founded(owners("n1 n2 n3 n4 n5 n6*3")))).toEqual([6]);
  });
});

describe("a join", () => {
  test("of three nodes makes a new cell, and the old owners copy nothing", () => {
    const ring = after(founded(numbered(3)), join("n4 n5 n6"), join("n7 n8 n9"));
    expect(layout(ring)).toEqual({ c1: "n1 n2 n3", c2: "n4 n5 n6", c3: "n7 n8 n9" });
  });

  test.each([16, 64, 128, 256, 1_024, 4_096])(
    "of equal nodes, one at a time, completes a cell at 6, 9 and 12 owners: %i partitions",
    (partitions) => {
      for (const zones of ["nnn", "abc"]) {
        const ids = Array.from({ length: 12 }, (_, i) => `${zones[i % 3]}${i + 1}`);
        let ring = ringOf(owners(ids.slice(0, 3).join(" ")), 6, partitions);
        const seen = ids.slice(3).map((id) => {
          ring = after(ring, join(id));
          return sizes(ring).reverse().join("");
        });
        expect(seen.join(" ")).toBe("31 32 33 331 332 333 3331 3332 3333");
      }
    },
  );

  test("fills the place of an owner that has left", () => {
    const ring = after(ringOfCells("a1 b1 c1", "a2 b2 c2"), leave("b1"), join("a3"), join("b3"));
    expect(layout(ring)).toEqual({ c1: "a1 b3 c1", c2: "a2 b2 c2", c3: "a3" });
  });

  test("of several nodes completes cells if none is left over, and otherwise keeps them together", () => {
    const four = ringOfCells("n1 n2 n3", "n4");
    expect(sizes(after(four, join("n5 n6 n7 n8 n9")))).toEqual([3, 3, 3]);
    expect(layout(after(four, join("n5 n6 n7 n8")))["c3"]).toBe("n5 n6 n7 n8");
  });

  test.each([3, 4, 5, 8, 9])(
    "of %i new machines and the leave of all old ones copy the data about once",
    (count) => {
      const old = numbered(count).map(({ id }) => id);
      const grown = old.slice(3).reduce((ring, id) => after(ring, join(id)), founded(numbered(3)));
      const joining = join(old.map((id) => `${id}0`).join(" "));
      const changes = [first(grown, joining), first(after(grown, joining), leave(old.join(" ")))];
      const copies = changes.reduce((sum, change) => sum + moves(change).movedReplicas, 0);
      expect(copies / (3 * PARTITIONS)).toBeLessThan(1.2);
      expect(cellAdvice(ringOf(changes[1]!.next))).toEqual([]);
    },
  );

  test("keeps a node of another weight out of a cell that it would spoil", () => {
    const ring = after(ringOfCells("n1 n2 n3", "n4 n5"), join("n6*4"));
    expect(layout(ring)).toEqual({ c1: "n1 n2 n3", c2: "n4 n5", c3: "n6" });
  });

  test("completes no cell if that would load the owners unevenly", () => {
    const ring = after(ringOfCells("n1 n2*4 n3*4", "n4 n5"), join("n6"));
    expect(sizes(ring)).toEqual([1, 2, 3]);
    expect(fullest(ring)).toBeLessThan(1.05);
  });

  test("of a third zone relieves the owners of the other two", () => {
    const ring = after(founded(owners("a1 a2 a3 b1 b2 b3")), join("c1 c2 c3"));
    expect(fullest(ring)).toBeLessThan(1.05);
  });

  test("gives nothing to an owner whose disk is full, and so ends without it", () => {
    const grown = (count: number) =>
      numbered(count)
        .slice(3)
        .reduce((ring, { id }) => after(ring, join(id)), ringOf(numbered(3), 6, 1_024));
    // Among 3 + 1, 3 + 2 and 3 + 3 + 2 owners, some gain in every layout.
    const inOneCell = [3, 4, 5].map((count) => ringOf(numbered(count), 6, 1_024));
    const gainers = [...inOneCell, ...[6, 7, 9, 10, 11].map(grown)].flatMap((ring) =>
      ring.owners
        .filter(({ id }) => moves(first(ring, join("n99"), [id])).gained.has(id))
        .map(({ id }) => `${id} of ${ring.owners.length}`),
    );
    expect(gainers).toEqual([]);
  });

  test("first completes a cluster that is smaller than a cell", () => {
    expect(sizes(after(founded(numbered(2)), join("n3 n4 n5")))).toEqual([5]);
    expect(sizes(after(founded(numbered(2)), join("n3 n4 n5 n6")))).toEqual([3, 3]);
    expect(sizes(after(ringOfCells("n1", "n2"), join("n3")))).toEqual([3]);
  });

  test("forms no cells in a large cluster without any, and its plan names the command that does", () => {
    const begun = first(ringOf(numbered(6)), join("n7 n8 n9"));
    expect(begun.next).toEqual(numbered(9));
    expect(cellAdvice(begun)).toEqual([expect.stringContaining("ring regroup")]);
  });

  test("keeps the one cell that an operator has asked for", () => {
    const one = after(founded(numbered(4)), { kind: "regroup", cell: "all" });
    expect(Object.keys(layout(after(one, join("n5 n6 n7"), join("n8"))))).toEqual(["all"]);
  });

  test("splits no cell that an operator has named", () => {
    const ring = after(founded(numbered(3)), join("n4 n5 n6 n7 n8 n9", "big"), join("n10"));
    expect(sizes(ring)).toEqual([1, 3, 6]);
  });

  test("takes the cell that an operator names, also for one node", () => {
    const ring = after(founded(numbered(3)), join("n4", "rack2"), join("n5", "rack2"));
    expect(layout(ring)["rack2"]).toBe("n4 n5");
  });
});

describe("an owner that goes", () => {
  test("leaves its cell incomplete, and little more than its own data moves", () => {
    const begun = first(ringOfCells(...NINE), { kind: "remove", nodes: ["n5"] });
    expect(layout(ringOf(begun.next))).toEqual({ c1: NINE[0], c2: "n4 n6", c3: NINE[2] });
    expect(moves(begun).movedReplicas / (3 * PARTITIONS)).toBeLessThan(0.15);
  });

  test("moves a bystander only if the loads would be uneven otherwise, and the plan says so", () => {
    const begun = first(ringOfCells("n1 n2*4 n3*4", "n4 n5 n6", "n7"), leave("n7"));
    expect(layout(ringOf(begun.next))).toEqual({ c1: "n1 n2", c2: "n4 n5 n6", c3: "n3" });
    expect(fullest(ringOf(begun.next))).toBeLessThan(1.05);
    expect(cellAdvice(begun)).toEqual([expect.stringContaining("n3 gets a cell of its own")]);
  });

  test("changes no cell that an operator has named, and none of another region", () => {
    const uneven = ringOfCells("n1 n2*4 n3*4", "n4 n5 n6").owners;
    const named = uneven.map((owner) => ({ ...owner, cell: `rack-${owner.cell}` }));
    const stray = { id: "n7", zone: "", weight: 1, cell: "c1" };
    const begun = first(ringOf([...named, stray]), leave("n7"));
    expect(begun.next).toEqual(named);
    expect(cellAdvice(begun)).toEqual([expect.stringContaining("evens that out")]);
    const eu = uneven.map((owner) => ({ ...owner, region: "eu" }));
    const us = owners("u1 u2 u3 u4").map((owner) => ({ ...owner, region: "us" }));
    expect(ownersIn(first(ringOf([...eu, ...us]), leave("u4")).next, "eu")).toEqual(eu);
  });

  test("leaves its cell to its replacement", () => {
    const ring = after(ringOfCells("n1 n2 n3", "n4 n5 n6"), {
      kind: "replace",
      old: "n2",
      by: "n7",
    });
    expect(layout(ring)).toEqual({ c1: "n1 n3 n7", c2: "n4 n5 n6" });
  });
});

test("a new weight takes its owner out of a cell that would hold it back too much", () => {
  const weigh = (weight: number): ChangeRequest => ({ kind: "weight", node: "n5", weight });
  const ring = after(ringOfCells(...NINE), weigh(3));
  expect(layout(ring)).toEqual({ c1: NINE[0], c2: "n4 n6", c3: NINE[2], c4: "n5" });
  expect(fullest(ring)).toBeLessThan(1.05);
  const large = first(founded(numbered(30)), weigh(2));
  expect(sizes(ringOf(large.next))).toEqual(Array(10).fill(3));
  expect(cellAdvice(large)).toEqual([expect.stringContaining("give them all the same weight")]);
});

describe("a regrouping", () => {
  test("puts the highest numbers into one cell, and a second one is refused", () => {
    const regrouped = after(ringOf(numbered(12)), REGROUP);
    expect(layout(regrouped)).toEqual(layout(founded(numbered(12))));
    expect(begin(regrouped, REGROUP)).toMatchObject({
      reason: expect.stringContaining("no better"),
    });
  });

  test("moves only the owners of an incomplete cell, if that is enough", () => {
    expect(layout(after(ringOfCells("n1 n5 n7", "n2 n4 n6", "n3 n8"), REGROUP))).toEqual({
      c1: expect.stringMatching(/^(?=.*n1)(?=.*n5)(?=.*n7)/),
      c2: expect.stringMatching(/^(?=.*n2)(?=.*n4)(?=.*n6)/),
    });
  });

  test("leaves cells alone that are as good as its own", () => {
    expect(begin(ringOfCells("n1 n4 n7", "n2 n3 n5 n6"), REGROUP).type).toBe("refused");
  });

  test("takes the cells that an operator names", () => {
    const nodes = [
      { id: "n3", cell: "c2" },
      { id: "n4", cell: "c1" },
    ];
    const ring = after(ringOfCells("n1 n2 n3", "n4 n5 n6"), { kind: "regroup", nodes });
    expect(layout(ring)).toEqual({ c1: "n1 n2 n4", c2: "n3 n5 n6" });
  });
});

test.each<[ChangeRequest, string]>([
  [
    {
      kind: "regroup",
      nodes: [
        { id: "a1", cell: "c2" },
        { id: "b2", cell: "c1" },
      ],
    },
    "cell c1 would have only b1, b2, c1, but each cell needs owners in 3 zones",
  ],
  [join("a3 b3 c3", "x y"), '"x y" is not the name of a cell'],
  [{ kind: "regroup", nodes: [{ id: "a1", cell: "c2" }] }, "cell c1 would have only b1, c1"],
  [{ kind: "regroup", nodes: [{ id: "z", cell: "c2" }] }, "z is not an owner"],
])("cells that cannot be built are refused with the reason: %j", (request, reason) => {
  const verdict = begin(ringOfCells("a1 b1 c1", "a2 b2 c2"), request);
  expect(verdict).toEqual({ type: "refused", reason: expect.stringContaining(reason) });
});

describe("advice", () => {
  test("is not needed for complete cells", () => {
    const ring = ringOfCells(...NINE);
    for (const record of [ring, first(ring, join("n10 n11 n12")), first(ring, leave("n4 n5 n6"))])
      expect(cellAdvice(record)).toEqual([]);
  });

  test("says what an incomplete cell costs, and names both cures with their true prices", () => {
    const begun = first(ringOfCells(...NINE), leave("n5"));
    const ring = ringOf(begun.next);
    expect(cellAdvice(begun)).toEqual(cellAdvice(ring));
    expect(cellAdvice(ring)[0]).toMatch(/^Cell c2 is incomplete, so \d+ % of the partitions/);
    const share = (request: ChangeRequest) =>
      (100 * moves(first(ring, request)).movedReplicas) / (3 * PARTITIONS);
    const [, ofJoin, ofRegroup] =
      /one more node completes the cells, and moves about (\d+) %.*regroup.* about (\d+) %/.exec(
        cellAdvice(ring)[0]!,
      )!;
    expect(Math.abs(Number(ofJoin) - share(join("n10")))).toBeLessThan(3);
    expect(Number(ofRegroup)).toBe(Math.round(share(REGROUP)));
    for (const cure of [join("n10"), REGROUP]) expect(cellAdvice(after(ring, cure))).toEqual([]);
  });

  test("names no regrouping for four owners, which lose nothing", () => {
    const [advice] = cellAdvice(ringOfCells("n1 n2 n3", "n4"));
    expect(advice).toMatch(/costs neither.*join` of 2 more nodes completes/);
    expect(advice).not.toContain("regroup");
  });

  test("names the zone and weight that a cell lacks, and no regrouping that would end all cells", () => {
    const ring = ringOfCells("a1 b1 c1", "a2*2 c2*2", "a3 b3 c3");
    expect(cellAdvice(ring)[0]).toContain("one more node with weight 2 in zone b");
    expect(cellAdvice(ring)[0]).not.toContain("regroup");
    expect(begin(ring, REGROUP).type).toBe("refused");
  });

  test("names no regrouping that would be refused", () => {
    const ring = founded(owners("n1 n2 n3 n4 n5 n6*3"));
    expect(begin(ring, REGROUP).type).toBe("refused");
    expect(cellAdvice(ring)).toEqual([]);
  });
});
