import type { NodeId } from "@coterie/core";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { assert, describe, expect, test } from "vitest";
import { withoutCells } from "../explore/without-cells.ts";
import { beginChange, type ChangeRequest } from "./begin-change.ts";
import { abortChange, pauseChange } from "./change-orders.ts";
import { nextStep, type RingReports } from "./next-step.ts";
import type { NodeRingReport, ScanReport } from "./report.ts";
import { type ScanDuty, scanDuties } from "./scan-duties.ts";
import { copyProgress } from "./scan-progress.ts";

const ID = "00c0ffee00c0ffee";
const RULES = { n: 3, rMin: 2, wMin: 2 };
const owner = (id: NodeId) => ({ id, weight: 1, zone: "" });
const abc = stableRing({ epoch: 7, partitions: 16, owners: ["a", "b", "c"].map(owner) });

function begun(request: ChangeRequest, from = abc, acceptLoss = false): RingView {
  const members = new Map(["a", "b", "d", "e"].map((id) => [id, true]));
  const verdict = beginChange(from, request, { id: ID, acceptLoss, members });
  if (verdict.type === "refused") throw new Error(verdict.reason);
  return new RingView(withoutCells(verdict.record));
}

const report = (epoch: number, scans?: Partial<ScanReport>): NodeRingReport => ({
  epoch,
  rules: [RULES],
  scans: scans && {
    change: ID,
    whole: new Map(),
    partial: new Map(),
    obstacles: new Map(),
    ...scans,
  },
  leftovers: { partitions: 0, obstacles: new Map() },
});

/** Reports in which all nodes are in the record's epoch and have scanned their partitions at this many sources. */
function reportsOf(
  { record }: RingView,
  duties: readonly ScanDuty[],
  {
    scans = 2,
    but = {},
  }: { scans?: number; but?: Record<NodeId, NodeRingReport | undefined> } = {},
): RingReports {
  const reports = new Map<NodeId, NodeRingReport>();
  for (const { id } of [...record.owners, ...record.next]) {
    const whole = new Map<NodeId, Set<number>>();
    for (const { node, partition, sources } of duties) {
      if (node !== id) continue;
      for (const source of sources.slice(0, scans)) {
        whole.set(source, (whole.get(source) ?? new Set()).add(partition));
      }
    }
    reports.set(id, report(record.epoch, { whole }));
  }
  for (const [id, other] of Object.entries(but)) {
    if (other === undefined) reports.delete(id);
    else reports.set(id, other);
  }
  return reports;
}

const join = begun({ kind: "join", nodes: [owner("d")] });
const duties = scanDuties(join, [RULES]);
const after = (ring: RingView, reports: RingReports): RingRecord => {
  const step = nextStep(ring, reports);
  if (step.type !== "advance") throw new Error(JSON.stringify(step));
  return step.record;
};
const blockersOf = (ring: RingView, reports: RingReports): string[] => {
  const step = nextStep(ring, reports);
  assert(step.type === "wait", `${step.type}, without waiting`);
  return step.blockers.map(({ node, reason }) => `${node}: ${reason}`);
};

describe("joining", () => {
  test("the ring switches when every gainer has read N - wMin + 1 old owners", () => {
    expect(after(join, reportsOf(join, duties))).toEqual({
      ...join.record,
      epoch: 9,
      phase: "switched",
    });
  });

  test("with one of two sources read, it waits and names the gainer", () => {
    const reports = reportsOf(join, duties, { scans: 1 });
    expect(blockersOf(join, reports)).toEqual([
      `d: it is still to copy ${duties.length} partitions`,
    ]);
    expect(copyProgress(join, reports)).toEqual({ done: 0, total: duties.length });
  });

  test("a node can tell its own share from its own report", () => {
    const own = new Map([["d", reportsOf(join, duties).get("d")!]]);
    const total = duties.length;
    expect(copyProgress(join, own, "d")).toEqual({ done: total, total });
    expect(copyProgress(join, own, "a")).toEqual({ done: 0, total: 0 });
  });

  test("partitions that were read for another change do not count", () => {
    const reports = reportsOf(join, duties);
    const scans = { ...reports.get("d")!.scans!, change: "0000000000000000" };
    const but = { d: report(8, scans) };
    expect(nextStep(join, reportsOf(join, duties, { but })).type).toBe("wait");
  });

  test("a gainer that does not answer, or has not heard of the change, is named", () => {
    expect(blockersOf(join, reportsOf(join, duties, { but: { d: undefined } }))).toEqual([
      `d: it does not answer, and is to copy ${duties.length} partitions`,
    ]);
    expect(blockersOf(join, reportsOf(join, duties, { but: { d: report(7) } }))).toEqual([
      `d: it has not learned of the change, and is to copy ${duties.length} partitions`,
    ]);
  });

  test("one silent source of three does not block the change, two are named", () => {
    const one = { b: undefined, d: report(8, {}) };
    expect(blockersOf(join, reportsOf(join, duties, { but: one }))).toEqual([
      `d: it is still to copy ${duties.length} partitions`,
    ]);
    const two = { b: undefined, d: report(8, { obstacles: new Map([["c", "its disk fails"]]) }) };
    expect(blockersOf(join, reportsOf(join, duties, { but: two }))).toEqual([
      `b: it does not answer, and is needed for complete copies of ${duties.length} partitions`,
      `c: its disk fails, and it is needed for complete copies of ${duties.length} partitions`,
    ]);
  });

  test("a majority of the old owners must report its buckets in this phase, even if all copies are made", () => {
    const silent = { b: undefined, c: report(7) };
    expect(blockersOf(join, reportsOf(join, duties, { but: silent }))).toEqual([
      "b: it does not answer, and a majority of the owners must report the existing buckets",
      "c: it has not learned of the phase, and a majority of the owners must report the existing buckets",
    ]);
    const one = reportsOf(join, duties, { but: { b: undefined } });
    expect(nextStep(join, one).type).toBe("advance");
  });

  test("a paused change waits only for the operator", () => {
    const verdict = pauseChange(join.record);
    if (verdict.type === "refused") throw new Error(verdict.reason);
    const ring = new RingView(verdict.record);
    expect(nextStep(ring, reportsOf(ring, duties))).toEqual({ type: "wait", blockers: [] });
  });

  test("gainers of every N count, and some of them are old owners", () => {
    const two = { n: 2, rMin: 2, wMin: 1 };
    const gainers = new Set(scanDuties(join, [RULES, two]).map(({ node }) => node));
    expect([...gainers]).toContain("d");
    expect(gainers.size).toBeGreaterThan(1);
    const but = { a: { ...report(8), rules: [two] } };
    expect(nextStep(join, reportsOf(join, duties, { but })).type).toBe("wait");
    const all = scanDuties(join, [RULES, two]);
    expect(nextStep(join, reportsOf(join, all, { but })).type).toBe("wait");
    expect(nextStep(join, reportsOf(join, all)).type).toBe("advance");
  });
});

describe("fewer owners than before and than N", () => {
  const leave = begun({ kind: "leave", nodes: ["c"] });

  test("owners that stay read one another and the one that leaves. Otherwise, the next change could lose a write", () => {
    const first = scanDuties(leave, [RULES]).filter(({ partition }) => partition === 0);
    expect(first.map(({ node, required }) => [node, required]).sort()).toEqual([
      ["a", 1],
      ["b", 1],
    ]);
  });
});

describe("an owner that is dead", () => {
  const weak = { n: 3, rMin: 3, wMin: 1 };
  const four = { ...abc, owners: ["a", "b", "c", "e"].map(owner) };
  const removal = (acceptLoss: boolean) =>
    begun({ kind: "remove", nodes: ["c"] }, four, acceptLoss);

  test("blocks where its copy may be the only one, and names the way on", () => {
    const ring = removal(false);
    const said = { ...report(8), rules: [weak] };
    const [blocker] = blockersOf(
      ring,
      reportsOf(ring, scanDuties(ring, [weak]), { scans: 0, but: { a: said, c: undefined } }),
    );
    expect(blocker).toMatch(
      /^c: it is to be removed \(see `coterie ring resume --accept-loss`\), but is needed for complete copies of \d+ partitions$/,
    );
  });

  test("does not block the change if loss is accepted, and is refused from then on", () => {
    const ring = removal(true);
    const all = scanDuties(ring, [weak]).map((duty) => ({
      ...duty,
      sources: duty.sources.filter((id) => id !== "c"),
    }));
    const but = { c: undefined };
    const switched = new RingView(after(ring, reportsOf(ring, all, { scans: 3, but })));
    const stable = after(switched, reportsOf(switched, [], { but }));
    expect(stable).toEqual({
      ...four,
      epoch: 10,
      owners: ["a", "b", "e"].map(owner),
      removed: ["c"],
    });
  });

  test("a gainer whose sources are all lost must have recovered before the ring switches", () => {
    const from = stableRing({ epoch: 7, partitions: 16, owners: ["a", "x", "y", "z"].map(owner) });
    const ring = begun({ kind: "remove", nodes: ["x", "y", "z"] }, from, true);
    const obstacles = new Map([["a", "it is recovering"]]);
    expect(nextStep(ring, new Map([["a", report(8, { obstacles })]]))).toMatchObject({
      blockers: [
        { node: "a", reason: expect.stringMatching(/^it is recovering, and it is still to copy/) },
      ],
    });
    expect(nextStep(ring, new Map([["a", report(8, {})]])).type).toBe("advance");
  });

  test("a source that is recovering itself counts only where loss is accepted", () => {
    const every = new Set(Array.from({ length: 16 }, (_, p) => p));
    const partial = new Map(["a", "b", "c", "e"].map((id) => [id, every]));
    const reports = new Map(["a", "b", "e"].map((id) => [id, report(8, { partial })]));
    expect(nextStep(removal(false), reports).type).toBe("wait");
    expect(nextStep(removal(true), reports).type).toBe("advance");
  });
});

describe("switched", () => {
  const switched = new RingView(after(join, reportsOf(join, duties)));

  test("the new ring is stable when N - rMin + 1 old owners know of the switch", () => {
    const but = { a: report(8) };
    expect(after(switched, reportsOf(switched, [], { but }))).toEqual({
      ...abc,
      epoch: 10,
      owners: ["a", "b", "c", "d"].map(owner),
    });
  });

  test("with one old owner fewer it waits, and names those that do not know", () => {
    const but = { a: report(8), b: undefined };
    const blockers = blockersOf(switched, reportsOf(switched, [], { but }));
    expect(blockers).toEqual([
      "a: it has not learned of epoch 9, and must know it for 10 partitions",
      "b: it does not answer, and must know of the change for 10 partitions",
    ]);
  });

  test("an aborted change waits for N - rMin + 1 new owners before only the old ones count", () => {
    const verdict = abortChange(switched.record);
    if (verdict.type === "refused") throw new Error(verdict.reason);
    const aborting = new RingView(verdict.record);
    const two = { a: report(9), d: report(9) };
    expect(nextStep(aborting, reportsOf(aborting, [], { but: two })).type).toBe("wait");
    const one = { d: report(9) };
    expect(after(aborting, reportsOf(aborting, [], { but: one }))).toEqual({ ...abc, epoch: 11 });
  });
});

describe("hints of nodes that leave", () => {
  const four = { ...abc, owners: ["a", "b", "c", "d"].map(owner) };
  const leaving = (acceptLoss = false): RingView => {
    const { record } = begun({ kind: "leave", nodes: ["d"] }, four, acceptLoss);
    return new RingView({ ...record, epoch: 9, phase: "switched" });
  };
  const keeping = (epoch: number, kept: number, ...lacking: [NodeId, number][]) => ({
    ...report(epoch),
    hints: { kept, lacking: new Map(lacking) },
  });

  test("must be delivered before the ring is stable, and the nodes that lack them are named", () => {
    const but = { d: keeping(9, 3, ["b", 2], ["a", 3]) };
    expect(blockersOf(leaving(), reportsOf(leaving(), [], { but }))).toEqual([
      "d: it still keeps 3 hints, for a (3) and b (2): do not stop it",
    ]);
    expect(
      after(leaving(), reportsOf(leaving(), [], { but: { d: keeping(9, 0) } })).owners,
    ).toEqual(abc.owners);
  });

  test("may still be added at a node that has not heard of the last phase", () => {
    const but = { d: keeping(8, 0) };
    expect(blockersOf(leaving(), reportsOf(leaving(), [], { but }))).toEqual([
      "d: it has not learned of epoch 9, and may keep hints",
    ]);
  });

  test("may be the only copies of a write, so the change waits for silent nodes, unless loss is accepted", () => {
    const but = { d: undefined };
    expect(blockersOf(leaving(), reportsOf(leaving(), [], { but }))).toEqual([
      expect.stringMatching(/^d: it does not answer, and may keep hints .*--accept-loss/),
    ]);
    expect(nextStep(leaving(true), reportsOf(leaving(true), [], { but })).type).toBe("advance");
  });

  test("do not block a change if a node of an older release does not report them, or if a remaining owner keeps them", () => {
    const old = { d: report(8) };
    expect(nextStep(leaving(), reportsOf(leaving(), [], { but: old })).type).toBe("advance");
    const stays = { a: keeping(9, 7), d: keeping(9, 0) };
    expect(nextStep(leaving(), reportsOf(leaving(), [], { but: stays })).type).toBe("advance");
  });

  test("must be delivered by a node that is to be removed, as long as it answers", () => {
    const { record } = begun({ kind: "remove", nodes: ["c"] }, four);
    const ring = new RingView({ ...record, epoch: 9, phase: "switched" });
    const but = { c: keeping(9, 1) };
    expect(blockersOf(ring, reportsOf(ring, [], { but }))).toEqual([
      "c: it still keeps 1 hint: do not stop it",
    ]);
    expect(nextStep(ring, reportsOf(ring, [], { but: { c: undefined } })).type).toBe("advance");
  });

  test("are also named under a stable ring if their node owns nothing", () => {
    const but = { a: keeping(7, 5), d: keeping(7, 1, ["b", 1]) };
    const stable = new RingView(abc);
    expect(blockersOf(stable, reportsOf(stable, [], { but }))).toEqual([
      "d: it still keeps 1 hint, for b (1): do not stop it",
    ]);
  });
});

describe("stable", () => {
  const stable = new RingView(abc);

  test("nothing is left to do when no node has leftovers", () => {
    expect(nextStep(stable, reportsOf(stable, []))).toEqual({ type: "rest" });
  });

  test("a node that may not have looked yet is not said to have leftovers", () => {
    const but = { d: { ...report(7), leftovers: { partitions: 1, obstacles: new Map() } } };
    expect(blockersOf(stable, reportsOf(stable, [], { but }))).toEqual([
      "d: it still has to check for data that it no longer owns",
    ]);
  });

  test("a node with leftovers is named, and the node that prevents their last exchange", () => {
    const leftovers = { partitions: 1, obstacles: new Map([["b", "it does not answer"]]) };
    const but = { d: { ...report(7), leftovers } };
    expect(blockersOf(stable, reportsOf(stable, [], { but }))).toEqual([
      "d: it still has to delete 1 partition that it no longer owns",
      "b: d cannot compare with it: it does not answer",
    ]);
  });
});

test("with the home all, a change waits for two nodes that are a majority only across regions", () => {
  const ownersOf = (region: string) => [1, 2, 3].map((i) => ({ ...owner(region + i), region }));
  const owners = ["eu", "us"].flatMap(ownersOf);
  const stepWith = (home: string, but: Record<NodeId, undefined>) => {
    const ring = new RingView({
      ...join.record,
      phase: "switched",
      owners,
      next: [...ownersOf("ap"), ...owners],
      linearizable: [{ name: "locks", n: 3, home }],
    });
    return nextStep(ring, reportsOf(ring, [], { but }));
  };
  const two = { eu1: undefined, us1: undefined };
  expect(stepWith("all", two)).toMatchObject({ blockers: [{ node: "eu1" }, { node: "us1" }] });
  expect(stepWith("all", { eu1: undefined }).type).toBe("advance");
  expect(stepWith("eu", two).type).toBe("advance");
});

test("a change that accepts loss waits until leftovers were sent to all primaries that answer", () => {
  const ring = begun({ kind: "replace", old: "c", by: "d" }, abc, true);
  const stepWith = (...unreached: NodeId[]) => {
    const leftovers = { partitions: 2, obstacles: new Map(unreached.map((id) => [id, "silent"])) };
    const reports = reportsOf(ring, scanDuties(ring, [RULES]), { scans: 3, but: { c: undefined } });
    return nextStep(ring, new Map([...reports, ["e", { ...report(8), leftovers }]])).type;
  };
  expect([stepWith(), stepWith("c", "d"), stepWith("c")]).toEqual(["wait", "wait", "advance"]);
});
