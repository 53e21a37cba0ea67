import { CodecError, xxh64 } from "@coterie/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { cellsOf, isSoundCell } from "./cells.ts";
import { whyNoClusterRing } from "./cluster-ring.ts";
import { compareRings } from "./compare-rings.ts";
import { HashRing } from "./hash-ring.ts";
import type { Owner } from "./owner.ts";
import { Ring } from "./ring.ts";
import { decodeRingRecord, encodeRingRecord, stableRing } from "./ring-record.ts";
import { RingView } from "./ring-view.ts";

/** Cells c1, c2, … with members such as "a" or "a3": a zone, and a weight. "-" is no zone. */
const layout = (...cells: string[]): Owner[] =>
  cells.flatMap((members, cell) =>
    members.split(" ").map((member, i) => ({
      id: `n${cell + 1}.${i + 1}`,
      weight: Number(member.slice(1) || 1),
      zone: member[0] === "-" ? "" : member[0]!,
      cell: `c${cell + 1}`,
    })),
  );
const triples = (count: number): Owner[] => layout(...Array(count).fill("a b c"));
const build = (owners: readonly Owner[], replicas = 3, partitions = 1024): Ring =>
  Ring.build(owners, { partitions, replicas, cells: true });
const each = <T>(ring: Ring, of: (partition: number) => T): T[] =>
  Array.from({ length: ring.partitions }, (_, partition) => of(partition));
const listsOf = (ring: Ring) => each(ring, (p) => ring.preferenceList(p));
const distinct = (ring: Ring, ids: readonly string[], field: "cell" | "zone") => [
  ...new Set(ids.map((id) => ring.owners.find((owner) => owner.id === id)![field])),
];
const cellsOfPartitions = (ring: Ring) =>
  each(ring, (p) => distinct(ring, ring.primaries(p), "cell"));
const capsOf = (ring: Ring) => ring.owners.map(({ id }) => ring.capOf(id));
const isSound = (owners: readonly Owner[], n: number): boolean =>
  [...cellsOf(owners).values()].every((members) => isSoundCell(members, owners, n));

/** The first cell has no name. */
const unnamed = (owners: Owner[]): Owner[] =>
  owners.map(({ cell, ...owner }) => (cell === "c1" ? owner : { ...owner, cell: cell! }));
const partitions = fc.integer({ min: 0, max: 8 }).map((bits) => 2 ** bits);
const weight = fc.constantFrom(1, 1, 1, 1, 2, 3, 11);

/** Cells of any size, whose members are in any zones. With `isWhole`, each begins with N members in all zones. */
const shapes = (isWhole: boolean) =>
  fc
    .record({ replicas: fc.integer({ min: 1, max: 7 }), zones: fc.integer({ min: 1, max: 5 }) })
    .chain(({ replicas, zones }) => {
      const least = isWhole ? replicas : 1;
      const member = fc.tuple(fc.nat(zones - 1), weight);
      const cell = fc.array(member, { minLength: least, maxLength: least + 4 }).map((members) => {
        const zoneOf = (drawn: number, i: number) => (isWhole && i < least ? i % zones : drawn);
        return members.map(([zone, own], i) => `${"-abcd"[zoneOf(zone, i)]}${own}`).join(" ");
      });
      const cells = fc.array(cell, { minLength: 2, maxLength: 6 });
      const owners = cells.map((all) => unnamed(layout(...all)));
      return fc.record({ owners, replicas: fc.constant(replicas), partitions });
    });
const anyShape = fc.oneof(shapes(true), shapes(false));

async function forAll(shape: typeof anyShape, check: (ring: Ring) => void): Promise<void> {
  await fc.assert(
    fc.property(shape, ({ owners, replicas, partitions }) => {
      check(build(owners, replicas, partitions));
    }),
    { numRuns: 30 },
  );
}

describe("for any cells, weights and zones, N from 1 to 7 and Q from 1 to 256", () => {
  test("if all cells are sound, every partition lies in one cell", async () => {
    await forAll(shapes(true), (ring) => {
      expect(isSound(ring.owners, ring.replicas)).toBe(true);
      expect(cellsOfPartitions(ring).filter(({ length }) => length > 1)).toEqual([]);
    });
  });

  test("a list names every owner once, zones rank above cells, and no owner exceeds its cap", async () => {
    await forAll(anyShape, (ring) => {
      const ids = ring.owners.map(({ id }) => id);
      const zones = distinct(ring, ids, "zone").length;
      const seen = each(ring, (p) => {
        const list = ring.preferenceList(p);
        const spread = distinct(ring, list.slice(0, zones), "zone");
        return `${list.toSorted()} ${ring.primaries(p).length} ${spread.length}`;
      });
      expect(new Set(seen)).toEqual(
        new Set([`${ids} ${Math.min(ring.replicas, ids.length)} ${zones}`]),
      );
      expect(ids.filter((id) => ring.partitionsOf(id).length > ring.capOf(id))).toEqual([]);
    });
  });

  test("if a cell is not sound, the caps are those of a ring without cells", async () => {
    await forAll(shapes(false), (ring) => {
      const { owners, partitions, replicas } = ring;
      fc.pre(!isSound(owners, replicas));
      expect(capsOf(ring)).toEqual(capsOf(Ring.build(owners, { partitions, replicas })));
    });
  });

  test("one cell, whatever its name, is placed like owners without cells", async () => {
    await forAll(anyShape, ({ owners, partitions, replicas }) => {
      const inOne = owners.map((owner) => ({ ...owner, cell: "only" }));
      expect(listsOf(build(inOne, replicas, partitions))).toEqual(
        listsOf(Ring.build(owners, { partitions, replicas })),
      );
    });
  });

  test("an owner that takes another's seat takes its place in every list, in any order of the input", async () => {
    await forAll(anyShape, (ring) => {
      const [old, ...others] = ring.owners as [Owner, ...Owner[]];
      const owners = [{ ...old, id: "newcomer", seat: old.id }, ...others].reverse();
      expect(listsOf(build(owners, ring.replicas, ring.partitions))).toEqual(
        listsOf(ring).map((list) => list.map((id) => (id === old.id ? "newcomer" : id))),
      );
    });
  });
});

describe("shares", () => {
  test.each([
    [["- - -", "- - -", "- - -"]],
    [["- - -", "- - - -", "- - - - -"]],
    [["a b c", "a2 b2 c2", "a a b b c c", "a2 b b c c"]],
    [["-2 - - - -", "-3 -3 -3"]],
    [["a b c d", "a b c", "b c d", "a b d", "a c d"]],
    [Array(10).fill("- - - -")],
  ])("cells that are even inside keep the caps of a ring without cells: %j", (cells) => {
    const owners = layout(...cells);
    for (const replicas of [1, 2, 3]) {
      const plain = Ring.build(owners, { partitions: 1024, replicas });
      expect(capsOf(build(owners, replicas))).toEqual(capsOf(plain));
    }
  });

  test.each([
    ["a b c9", [538, 538, 538]],
    ["a a b c", [269, 269, 538, 538]],
  ])(
    "the members of %j that hold all its partitions limit it to the share of a b c",
    (cell, caps) => {
      expect(capsOf(build(layout("a b c", cell)))).toEqual([538, 538, 538, ...caps]);
    },
  );

  test("in equal cells, a partition has the same cell for every N that fits, and borrows for a larger N", () => {
    const own = cellsOfPartitions(build(triples(4)));
    for (const replicas of [1, 2]) {
      expect(cellsOfPartitions(build(triples(4), replicas))).toEqual(own);
    }
    const [three, five] = [build(triples(4)), build(triples(4), 5)];
    const kept = each(five, (p) => three.primaries(p).every((id) => five.isPrimary(id, p)));
    expect(kept.filter(Boolean).length).toBeGreaterThan(0.98 * 1024);
  });

  test.each(["a b", "a b b"])(
    "the cell %j borrows, and the others keep their partitions whole",
    (last) => {
      const cells = cellsOfPartitions(build(layout("a b c", "a b c", "a b c", "a b c", last)));
      const shared = cells.filter((names) => names.length > 1 && !names.includes("c5"));
      expect(shared).toEqual([]);
      expect(cells.filter((names) => names.includes("c5")).length).toBeGreaterThan(150);
    },
  );

  test("fallbacks are the rest of the partition's cell, and then one cell after the other", () => {
    const ring = build(layout("- - - -", "- - - -", "- - - -"), 3, 64);
    for (const list of listsOf(ring)) {
      const cells = [0, 4, 8].map((at) => distinct(ring, list.slice(at, at + 4), "cell").length);
      expect(cells).toEqual([1, 1, 1]);
    }
  });

  test("from 3 to 30 owners, a cell that joins moves at most 1.1 times what it gets, and 1.05 times its share on average", () => {
    const rings = Array.from({ length: 10 }, (_, i) => build(unnamed(triples(i + 1))));
    let shares = 0;
    for (let i = 1; i < rings.length; i++) {
      const { movedReplicas, gained } = compareRings(rings[i - 1]!, rings[i]!);
      expect(movedReplicas).toBeLessThanOrEqual(1.1 * 3 * gained.get(`n${i + 1}.1`)!.length);
      shares += movedReplicas / ((3 * 1024) / (i + 1));
    }
    expect(shares / (rings.length - 1)).toBeLessThanOrEqual(1.05);
  });

  test("placement is the same in every release: nodes of two versions must agree on it", () => {
    const owners = unnamed(layout("a b c", "a2 a b c3 d", "a b b c", "b2 c2 d2 d"));
    const rings = [1, 3, 5].flatMap((n) => [build(owners, n), build(owners, n, 16)]);
    const text = rings.flatMap(listsOf).join("\n");
    expect(xxh64(new TextEncoder().encode(text))).toEqual({
      high: 1_430_650_643,
      low: 3_458_017_915,
    });
  });
});

describe("regions", () => {
  const inRegion = (region: string, owners: Owner[]): Owner[] =>
    owners.map((owner) => ({ ...owner, id: `${region}-${owner.id}`, region }));
  const [eu, us] = [inRegion("eu", triples(3)), inRegion("us", triples(2))];
  const view = new RingView(stableRing({ epoch: 1, partitions: 64, owners: [...eu, ...us] }));

  test("each region has cells of its own, also under the same names", () => {
    const alone = [eu, us].map((owners) => build(owners, 3, 64));
    for (let p = 0; p < 64; p++) {
      expect(view.writeGroups(p, 3)).toEqual(alone.map((ring) => ring.primaries(p)));
    }
  });

  test("replicas that are spread over the regions are among the primaries of those cells", () => {
    for (let p = 0; p < 64; p++) {
      const spread = view.atHome("all").allPrimaries(p, 3);
      expect(view.allPrimaries(p, 3)).toEqual(expect.arrayContaining([...spread]));
      expect(new Set(spread.map((id) => view.regionOf(id))).size).toBe(2);
    }
  });
});

describe("the field cell", () => {
  const options = { partitions: 64, replicas: 3 };
  const own = triples(2).map((owner) => ({ ...owner, cell: `+1 555 ${owner.cell}` }));
  const plain = own.map(({ cell: _, ...owner }) => owner);

  test("is the caller's own without the option cells", () => {
    const rings = [
      Ring.build(own, options),
      Ring.buildByRegion(own, options),
      Ring.build(plain.slice(0, 3), options).with(...own.slice(3)),
    ];
    for (const ring of rings) {
      expect([ring.owners, listsOf(ring)]).toEqual([plain, listsOf(Ring.build(plain, options))]);
    }
    expect(new HashRing(own).nodes).toEqual(plain);
  });

  test("stays in force in with and without, also if the first owners have none", () => {
    const owners = unnamed(triples(3));
    const grown = build(owners.slice(0, 3), 3, 64).with(...owners.slice(3));
    expect(listsOf(grown.without("n3.1", "n3.2", "n3.3"))).toEqual(
      listsOf(build(owners.slice(0, 6), 3, 64)),
    );
  });

  test("must be a name", () => {
    expect(() => build(own)).toThrow('The cell of "n1.1" is not a name.');
    expect(whyNoClusterRing([{ ...plain[0]!, cell: "a/b" }], 8)).toContain(
      "not the name of a cell",
    );
  });

  test("is in the ring record from feature level 6 on", () => {
    const record = stableRing({ epoch: 1, partitions: 8, owners: unnamed(triples(2)) });
    const bytes = encodeRingRecord({ ...record, featureLevel: 6 });
    expect(decodeRingRecord(bytes)).toEqual({ ...record, featureLevel: 6 });
    expect(() => encodeRingRecord({ ...record, featureLevel: 5 })).toThrow("need feature level 6");
    bytes[bytes.lastIndexOf("c".charCodeAt(0))] = "/".charCodeAt(0);
    expect(() => decodeRingRecord(bytes)).toThrow(new CodecError('a ring record with a cell "/2"'));
  });
});
