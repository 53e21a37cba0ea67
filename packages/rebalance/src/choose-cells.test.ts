import { compareRings, type Owner, Ring, type RingRecord, stableRing } from "@coterie/hash-ring";
import { cellsOf, isSoundCell, ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import { describe, expect, test } from "vitest";
import { beginChange, type ChangeRequest } from "./begin-change.ts";
import { cellAdvice } from "./cell-changes.ts";
import { cellRules, chooseCells } from "./choose-cells.ts";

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
  return ringOf(chooseCells([], members, cellRules(PARTITIONS, defaultN)));
}

function begin(record: RingRecord, request: ChangeRequest, defaultN = 3) {
  const newcomers = request.kind === "join" ? request.nodes.map(({ id }) => id) : [];
  if (request.kind === "replace") newcomers.push(request.by);
  const members = new Map(newcomers.map((id) => [id, true]));
  const options = { id: "00c0ffee00c0ffee", acceptLoss: false, members, defaultN };
  return beginChange(record, request, options);
}

function first(record: RingRecord, request: ChangeRequest): RingRecord {
  const verdict = begin(record, request);
  if (verdict.type === "refused") throw new Error(verdict.reason);
  return verdict.record;
}

function after(record: RingRecord, ...requests: ChangeRequest[]): RingRecord {
  return requests.reduce((ring, each) => ringOf(first(ring, each).next, ring.featureLevel), record);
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

function moved(before: readonly Owner[], next: readonly Owner[]): number {
  const options = { partitions: PARTITIONS, replicas: 3, cells: true };
  return compareRings(Ring.build(before, options), Ring.build(next, options)).movedReplicas;
}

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
    expect(sizes(founded(numbered(6), 1))).toEqual([3, 3]);
  });

  test("gives each cell all zones, and forms no more cells than its smallest zone allows", () => {
    expect(layout(founded(owners("a1 a2 b1 b2 c1 c2")))).toEqual({
      c1: "a1 b1 c1",
      c2: "a2 b2 c2",
    });
    expect(sizes(founded(owners("a1 a2 a3 b1 b2 b3 c1")))).toEqual([7]);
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

  test("of single nodes fills the smallest cell, and splits one that reaches six", () => {
    expect(layout(after(ringOfCells("n1 n2 n3 n4", "n5 n6 n7"), join("n8")))["c2"]).toContain("n8");
    const five = after(founded(numbered(3)), join("n4"), join("n5"));
    expect(five.owners).toEqual(numbered(5));
    expect(sizes(after(five, join("n6")))).toEqual([3, 3]);
  });

  test("of one node after the other in each zone ends as a new cell", () => {
    const ring = after(ringOfCells("a1 b1 c1", "a2 b2 c2"), join("a3"), join("b3"), join("c3"));
    expect(sizes(ring)).toEqual([3, 3, 3]);
  });

  test("first completes a cluster that is smaller than a cell", () => {
    expect(sizes(after(founded(numbered(2)), join("n3 n4 n5")))).toEqual([5]);
    expect(sizes(after(founded(numbered(2)), join("n3 n4 n5 n6")))).toEqual([3, 3]);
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
    expect(sizes(ring)).toEqual([4, 6]);
  });

  test("forms no cells before the upgrade is finalized", () => {
    expect(after(ringOf(numbered(3), 5), join("n4 n5 n6")).owners).toEqual(numbered(6));
    for (const request of [REGROUP, join("n7 n8 n9", "x")]) {
      expect(begin(ringOf(numbered(6), 5), request)).toMatchObject({
        reason: expect.stringContaining("upgrade finalize"),
      });
    }
  });
});

describe("an owner that goes", () => {
  test("is made up for by a larger cell, with an owner of its zone", () => {
    const ring = after(ringOfCells("a1 b1 c1", "a2 b2 b3 c2", "a3 a4 b4 c3"), leave("a1"));
    expect(layout(ring)).toMatchObject({
      c1: expect.stringMatching(/^a[34] b1 c1$/),
      c2: "a2 b2 b3 c2",
    });
  });

  test("dissolves its cell if no other can spare an owner", () => {
    const ring = after(ringOfCells("n1 n2 n3", "n4 n5 n6", "n7 n8 n9"), leave("n5"));
    expect(layout(ring)).toEqual({
      c1: expect.stringMatching(/^n1 n2 n3 n[46]$/),
      c3: expect.stringMatching(/^n[46] n7 n8 n9$/),
    });
  });

  test("with one of each other cell dissolves only one cell, which refills the others", () => {
    const ring = ringOfCells("a1 b1 c1", "a2 b2 c2", "a3 b3 c3");
    const removed = after(ring, { kind: "remove", nodes: ["a1", "b2", "c3"] });
    expect(layout(removed)).toEqual({ c2: "a2 b1 c2", c3: "a3 b3 c1" });
  });

  test("takes no owner from another cell for one that is dissolved anyway", () => {
    const ring = after(ringOfCells("a1 b1 c1", "a2 b2 c2", "a3 b3 b4 c3"), leave("b1 c1"));
    expect(layout(ring)).toEqual({ c2: "a2 b2 c2", c3: "a1 a3 b3 b4 c3" });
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

describe("a regrouping", () => {
  test("moves less than the cells of a new cluster would, and a second one is refused", () => {
    const before = ringOf(numbered(12));
    const regrouped = after(before, REGROUP);
    expect(sizes(regrouped)).toEqual([3, 3, 3, 3]);
    const plain = moved(before.owners, founded(numbered(12)).owners);
    expect(moved(before.owners, regrouped.owners)).toBeLessThan(plain);
    expect(begin(regrouped, REGROUP)).toMatchObject({
      reason: expect.stringContaining("no better"),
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
  [join("a3 b3", "x"), "cell x would have only a3, b3, but each cell needs 3 owners"],
  [
    join("a3 a4 b3", "x"),
    "cell x would have only a3, a4, b3, but each cell needs owners in 3 zones",
  ],
  [join("a3 b3 c3", "x y"), '"x y" is not the name of a cell'],
  [{ kind: "regroup", nodes: [{ id: "a1", cell: "c2" }] }, "cell c1 would have only b1, c1"],
  [{ kind: "regroup", nodes: [{ id: "z", cell: "c2" }] }, "z is not an owner"],
])("cells that cannot be built are refused with the reason: %j", (request, reason) => {
  const verdict = begin(ringOfCells("a1 b1 c1", "a2 b2 c2"), request);
  expect(verdict).toEqual({ type: "refused", reason: expect.stringContaining(reason) });
});

test.each<[ChangeRequest, string | undefined]>([
  [join("n10"), "3 nodes that join in one command become a new cell"],
  [join("n10 n11 n12"), undefined],
  [join("a1"), "each would need an owner of the new zone"],
  [join("a1 a2 a3"), undefined],
  [leave("n5"), "coterie ring leave n4 n5 n6`"],
  [leave("n4 n5 n6"), undefined],
  [{ kind: "remove", nodes: ["n5"] }, "coterie ring replace OLD NEW"],
  [{ kind: "replace", old: "n5", by: "n10" }, undefined],
  [{ kind: "weight", node: "n5", weight: 2 }, "give them all the same weight"],
])("a plan names a better way only if there is one: %j", (request, words) => {
  const advice = cellAdvice(first(ringOfCells("n1 n2 n3", "n4 n5 n6", "n7 n8 n9"), request));
  expect(advice).toEqual(words === undefined ? [] : [expect.stringContaining(words)]);
});

test("after any sequence of changes, each region has sound cells or only one", () => {
  let state = 86;
  const below = (bound: number): number => {
    state = (state * 48_271) % 0x7fff_ffff;
    return state % bound;
  };
  let withCells = 0;
  for (let run = 0; run < 80; run++) {
    const [n, zones, weights, regions] = [
      3 + below(4) * below(2),
      1 + below(6),
      1 + below(2),
      1 + below(2),
    ];
    let count = 0;
    const draw = (length: number, region: number): Owner[] =>
      Array.from({ length }, () => ({
        id: `n${count++}`,
        weight: 1 + below(weights),
        zone: `z${below(zones)}`,
        region: `r${region}`,
      }));
    const founders = Array.from({ length: regions }, (_, i) => draw(3 + below(12), i)).flat();
    let ring = ringOf(chooseCells([], founders, cellRules(8, n)), 6, 8);
    for (let step = 0; step < 12; step++) {
      const some = () => ring.owners[below(ring.owners.length)]!.id;
      const requests: ChangeRequest[] = [
        { kind: "join", nodes: draw(1 + below(7), below(regions + 1)) },
        { kind: "join", nodes: draw(1, below(regions)) },
        { kind: "leave", nodes: [some()] },
        { kind: "remove", nodes: [...new Set([some(), some(), some()])] },
        { kind: "replace", old: some(), by: `n${count++}` },
        { kind: "weight", node: some(), weight: 1 + below(3) },
        REGROUP,
      ];
      const request = requests[below(requests.length)]!;
      const verdict = begin(ring, request, n);
      if (verdict.type === "accepted") ring = ringOf(verdict.record.next, 6, 8);
      else
        expect(verdict.reason).toMatch(
          /nothing would change|owners that N=3 needs|last owner|--accept-loss/,
        );
      for (const region of regionsOf(ring.owners)) {
        const all = ownersIn(ring.owners, region);
        const cells = [...cellsOf(all).values()];
        if (cells.length === 1) continue;
        withCells++;
        expect(
          cells.filter((cell) => !isSoundCell(cell, all, n)),
          `run ${run}`,
        ).toEqual([]);
      }
    }
  }
  expect(withCells).toBeGreaterThan(300);
});
