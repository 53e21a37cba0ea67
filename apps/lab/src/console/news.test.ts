import { expect, test } from "vitest";
import type { ClusterLook, NodeLook } from "./cluster-look.ts";
import { changesBetween, grouped, illFirst, problemsOf, remarksOn } from "./news.ts";

const node = (id: string, facts: Partial<NodeLook> = {}): NodeLook => ({
  id,
  address: "",
  isOwner: true,
  state: "alive",
  isAnswering: true,
  version: "1",
  uptimeMs: 5_000,
  share: 0.5,
  rows: 1,
  diskBytes: 1,
  hints: 0,
  hintsFor: [],
  recoveringPartitions: 0,
  degraded: "",
  unrepairedMs: 0,
  repairFailure: "",
  problems: [],
  ...facts,
});

const look = (nodes: NodeLook[], change?: ClusterLook["ring"]["change"]): ClusterLook => ({
  nodes,
  outages: [],
  advice: [],
  gaps: [],
  links: [],
  ring: { epoch: 1, partitions: 16, phase: "stable", change, blockers: [], rivals: [] },
  repairs: [],
  buckets: [],
});

const told = (news: ReturnType<typeof problemsOf>): string[] =>
  news.map(({ node: about, text }) => (about === undefined ? text : `${about} ${text}`));

test("a node that dies is news, and so are the writes that others keep for it", () => {
  const well = look([node("n1"), node("n2")]);
  const ill = look([
    node("n1", { hints: 2, hintsFor: ["n2"] }),
    node("n2", { state: "dead", isAnswering: false, uptimeMs: 0 }),
  ]);
  expect(told(changesBetween(well, ill))).toEqual([
    "n1 keeps writes for n2, which missed them",
    "n2 is down, as far as the others can tell",
  ]);
  expect(told(problemsOf(ill))).toEqual(["n2 does not answer. n1 keeps what it misses."]);
  const restarted = look([node("n1"), node("n2", { uptimeMs: 100 })]);
  expect(told(changesBetween(ill, restarted))).toEqual([
    "n1 has delivered all writes that it kept",
    "n2 answers the others again",
  ]);
  expect(told(changesBetween(well, restarted))).toEqual(["n2 has started again"]);
  expect(problemsOf(restarted)).toEqual([]);
});

test("a degraded node that answers late is not called well again, but a problem", () => {
  const before = look([node("n1", { degraded: "its disk is slow" })]);
  const after = look([node("n1", { isAnswering: false, uptimeMs: 0 })]);
  expect(changesBetween(before, after)).toEqual([]);
  expect(told(problemsOf(after))).toEqual(["n1 does not say how it is."]);
});

test("a node that was stopped is a problem only if it stores data", () => {
  const stopped = { state: "left", isAnswering: false, uptimeMs: 0 };
  const after = look([node("n1"), node("n2", stopped), node("n3", { ...stopped, isOwner: false })]);
  expect(told(problemsOf(after))).toEqual(["n2 was stopped."]);
  const before = look([node("n1"), node("n2"), node("n3", { isOwner: false })]);
  expect(told(changesBetween(before, after))).toEqual(["n2 was stopped", "n3 was stopped"]);
});

test("a newcomer and its ring change are news, from the beginning to the end", () => {
  const before = look([node("n1")]);
  const newcomer = node("n2", { isOwner: false });
  const change = {
    kind: "join",
    nodes: ["n2"],
    copied: 0,
    toCopy: 8,
    isPaused: false,
    isAborting: false,
  };
  const during = look([node("n1"), newcomer], change);
  expect(told(changesBetween(before, during))).toEqual([
    "n2 is a member now",
    "A ring change begins: n2 joins",
  ]);
  expect(told(changesBetween(during, look([node("n1"), node("n2")])))).toEqual([
    "n2 is to keep data from now on",
    "The ring change has ended: n2 joins",
  ]);
});

test("among a hundred nodes, the dead share a line, and the ill come first", () => {
  const nodes = Array.from({ length: 99 }, (_, i) =>
    node(`n${i + 1}`, i % 3 === 2 ? { state: "dead" } : {}),
  );
  const crowd = look([...nodes, node("n100", { problems: ["2 damaged rows"] })]);
  expect(told(grouped(problemsOf(crowd)))).toEqual([
    "Each of n3, n6, n9, n12, n15 and 28 more does not answer.",
    "n100 needs attention: 2 damaged rows.",
  ]);
  expect(illFirst(crowd).slice(32, 35)).toMatchObject([
    { id: "n99" },
    { id: "n100" },
    { id: "n1" },
  ]);
});

test("an avoided node is news once, a remark at first, and a problem if it lasts", () => {
  const well = look([node("n1")]);
  const brief = look([node("n1", { avoided: "for 2 s" })]);
  const long = look([node("n1", { avoided: "for 2 min", isAvoidedForLong: true })]);
  expect(told(changesBetween(well, brief))).toEqual(["n1 answers late, and is avoided"]);
  expect(changesBetween(brief, long)).toEqual([]);
  expect(told(changesBetween(long, well))).toEqual(["n1 is no longer avoided"]);
  expect([remarksOn(brief), problemsOf(brief)].map(told)).toEqual([["n1 for 2 s"], []]);
  expect([remarksOn(long), problemsOf(long)].map(told)).toEqual([[], ["n1 for 2 min"]]);
});

test("a cluster at its capacity is news and a remark, but no problem of a node", () => {
  const well = look([node("n1")]);
  const full = { ...well, atCapacity: "The cluster has been at its capacity for 3 s." };
  expect(told(remarksOn(full))).toEqual([full.atCapacity]);
  expect(problemsOf(full)).toEqual([]);
  expect(told(changesBetween(well, full))).toEqual(["Calls begin to wait for room"]);
  expect(told(changesBetween(full, well))).toEqual(["Calls no longer wait for room"]);
});

test("a part of the look that is not known is a remark", () => {
  const gaps = ["There is no news of consumers: no answer"];
  expect(told(remarksOn({ ...look([node("n1")]), gaps }))).toEqual(gaps);
});
