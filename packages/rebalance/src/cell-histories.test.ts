// Draws histories of ring changes, and compares each step with the same owners without cells.
// @module-tag long
import { below, pick, SeededRandom } from "@coterie/core";
import { type Owner, Ring, type RingRecord } from "@coterie/hash-ring";
import { cellsOf, ownersIn, stableRing } from "@coterie/hash-ring/internal";
import { beforeAll, expect, test } from "vitest";
import { beginChange, type ChangeRequest } from "./begin-change.ts";
import { cellAdvice } from "./cell-advice.ts";
import { withCells } from "./cell-changes.ts";

const PARTITIONS = 1_024;
const HISTORIES = 50;
const GOAL = { moved: 1.5, fullest: 1.15 };

/** The figures are ratios to the same change without cells. */
interface Step {
  readonly title: string;
  readonly kind: ChangeRequest["kind"];
  readonly hasCells: boolean;
  readonly moved: number;
  readonly fullestAfter: number;
  readonly fullestDuring: number;
  readonly bystanders: readonly string[];
  readonly advice: string;
  readonly mayRegroup: boolean;
}

function ringOf(owners: readonly Owner[]): RingRecord {
  const sorted = owners.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return stableRing({ epoch: 1, partitions: PARTITIONS, owners: sorted, featureLevel: 6 });
}

function begin(record: RingRecord, request: ChangeRequest, defaultN: number) {
  const members = new Map(request.kind === "join" ? request.nodes.map(({ id }) => [id, true]) : []);
  const options = { id: "00c0ffee00c0ffee", acceptLoss: false, members };
  return beginChange(record, request, { ...options, defaultN, largestN: defaultN });
}

function measure(before: readonly Owner[], after: readonly Owner[], n: number, cells: boolean) {
  const [old, next] = [before, after].map((owners) =>
    Ring.build(owners, { partitions: PARTITIONS, replicas: n, cells }),
  ) as [Ring, Ring];
  const gains = (id: string) => next.partitionsOf(id).filter((p) => !old.isPrimary(id, p)).length;
  const most = (holds: (id: string) => number) =>
    Math.max(...after.map(({ id, weight }) => holds(id) / weight));
  return {
    moved: after.reduce((sum, { id }) => sum + gains(id), 0),
    after: most((id) => next.partitionsOf(id).length),
    during: most((id) => old.partitionsOf(id).length + gains(id)),
  };
}

function* history(seed: number): Iterable<Step> {
  const random = new SeededRandom(seed);
  const [n, zones] = [1 + below(random, 5), 1 + below(random, 4)];
  const heaviest = pick(random, [1, 4]);
  const regions = pick(random, [["eu"], ["eu", "us"]]);
  let count = 0;
  const draw = (length: number, region: string): Owner[] =>
    Array.from({ length }, () => ({
      id: `n${++count}`,
      weight: 1 + below(random, heaviest),
      // Most operators take the zones in turn.
      zone: `z${below(random, 3) > 0 ? count % zones : below(random, zones)}`,
      region,
    }));
  const fewest = Math.max(3, n);
  const more = pick(random, [6, 30 / regions.length - fewest]);
  const firstOwners = regions.flatMap((region) => draw(fewest + below(random, more), region));
  let ring = ringOf(
    withCells({ ...ringOf(firstOwners), owners: [] }, firstOwners, "chosen", n) as Owner[],
  );
  for (let step = 0; step < 12; step++) {
    const region = pick(random, regions);
    const before = ownersIn(ring.owners, region);
    const { id } = pick(random, before);
    const request = pick<ChangeRequest>(random, [
      { kind: "join", nodes: draw(pick(random, [1, 1, 2 + below(random, 4)]), region) },
      { kind: "join", nodes: draw(1, region) },
      { kind: "leave", nodes: [id] },
      { kind: "remove", nodes: [id] },
      { kind: "weight", node: id, weight: 1 + below(random, 4) },
    ]);
    const verdict = begin(ring, request, n);
    if (verdict.type === "refused" || verdict.record.next.length > 30) continue;
    const after = ownersIn(verdict.record.next, region);
    if (after.length < fewest) continue;
    const [own, plain] = [measure(before, after, n, true), measure(before, after, n, false)];
    const cellOf = (owners: readonly Owner[], who: string) =>
      owners.find((owner) => owner.id === who)?.cell ?? "c1";
    const stayers = verdict.record.next.filter(
      (owner) => owner.id !== id || request.kind !== "weight",
    );
    const old = ring.owners;
    ring = ringOf(verdict.record.next);
    yield {
      title: `seed ${seed}, step ${step}`,
      kind: request.kind,
      hasCells: cellsOf(after).size > 1,
      moved: own.moved / Math.max(1, plain.moved),
      fullestAfter: own.after / plain.after,
      fullestDuring: own.during / plain.during,
      bystanders: stayers
        .filter((owner) => old.some((each) => each.id === owner.id))
        .filter((owner) => cellOf(old, owner.id) !== (owner.cell ?? "c1"))
        .map((owner) => owner.id),
      advice: cellAdvice(verdict.record, n).join(" "),
      mayRegroup: begin(ring, { kind: "regroup" }, n).type === "accepted",
    };
  }
}

let steps: Step[];
beforeAll(() => {
  steps = Array.from({ length: HISTORIES }, (_, i) => [...history(i + 1)]).flat();
  expect(steps.filter(({ hasCells }) => hasCells).length).toBeGreaterThan(steps.length / 3);
}, 180_000);

const titles = (isWrong: (step: Step) => boolean) =>
  steps.filter(isWrong).map(({ title }) => title);

/** The share of these changes in rings with cells that miss a goal. */
function missed(kinds: RegExp, isMissed: (step: Step) => boolean): number {
  const those = steps.filter(({ kind, hasCells }) => hasCells && kinds.test(kind));
  return those.filter(isMissed).length / those.length;
}

test("no change leaves an owner much fuller than it would be without cells", () => {
  expect(titles(({ fullestAfter }) => fullestAfter > GOAL.fullest)).toEqual([]);
});

test("a bystander changes its cell only rarely, alone, never in a join, and as the plan says", () => {
  const isTold = ({ bystanders, kind, advice }: Step) =>
    bystanders.length === 1 && kind !== "join" && advice.includes(`${bystanders[0]} gets a cell`);
  expect(titles((step) => step.bystanders.length > 0 && !isTold(step))).toEqual([]);
  expect(missed(/./, ({ bystanders }) => bystanders.length > 0)).toBeLessThan(0.03);
});

test("most joins copy about as little, and nearly all need as little room, as without cells", () => {
  expect(missed(/join/, ({ moved }) => moved > GOAL.moved)).toBeLessThan(0.15);
  expect(missed(/join/, ({ fullestDuring }) => fullestDuring > GOAL.fullest)).toBeLessThan(0.02);
});

// The others take an owner out of a large or mixed cell, which then gives whole partitions to other cells.
test("so do most other changes", () => {
  const others = /leave|remove|weight/;
  expect(missed(others, ({ moved }) => moved > GOAL.moved)).toBeLessThan(0.25);
  expect(missed(others, ({ fullestDuring }) => fullestDuring > GOAL.fullest)).toBeLessThan(0.16);
});

test("no advice names a regrouping that would be refused, or a node that should leave", () => {
  expect(titles(({ advice, mayRegroup }) => advice.includes("regroup") && !mayRegroup)).toEqual([]);
  expect(titles(({ advice }) => /ring (leave|remove|replace)/.test(advice))).toEqual([]);
});
