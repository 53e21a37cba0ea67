import { create } from "@bufbuild/protobuf";
import { type NodeStatus, NodeStatusSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { History } from "./history.ts";

/** A node whose reads all lie in one bin. Bin 16 is for 1 ms, and bin 40 for 64 ms. */
function node(id: string, upSeconds: number, reads: number, bin = 16): NodeStatus {
  const requests = { reads: [...Array(bin).fill(0), reads] };
  return create(NodeStatusSchema, { id, owner: true, uptimeMs: 1_000 * upSeconds, requests });
}

function samplesOf(...moments: [second: number, ...nodes: NodeStatus[]][]) {
  const history = new History();
  for (const [second, ...nodes] of moments) history.add(1_000 * second, 1_000 * second, nodes);
  return history.after(0);
}

test("the percentiles of a cluster are those of all requests since the last sample", () => {
  const [sample] = samplesOf(
    [0, node("a", 10, 0), node("b", 10, 5_000, 40)],
    [2, node("a", 12, 196), node("b", 12, 5_004, 40)],
  );
  expect(sample?.traffic).toMatchObject({
    reads: 100,
    readMs: { p50: 1, p95: 1, p99: 64 },
    writeMs: undefined,
  });
});

test("a silent node has no figures, and its restart is marked and makes no peak", () => {
  const samples = samplesOf(
    [0, node("a", 50, 900)],
    [2, node("a", 0, 0)],
    [4, node("a", 1, 10)],
    [6, node("a", 3, 30)],
  );
  expect(samples[0]?.nodes).toEqual([{ id: "a" }]);
  expect(samples.map(({ traffic }) => traffic?.reads)).toEqual([undefined, undefined, 10]);
  expect(samples.map(({ nodes }) => nodes[0]?.restartedAtMs)).toEqual([
    undefined,
    3_000,
    undefined,
  ]);
});

test("a pause is a gap, and a restart during it is found", () => {
  const samples = samplesOf(
    [0, node("a", 5, 0), node("b", 5, 0)],
    [2, node("a", 7, 2), node("b", 7, 2)],
    [100, node("a", 105, 900), node("b", 40, 900)],
  );
  expect(samples.map(({ traffic }) => traffic?.reads)).toEqual([2, undefined, undefined]);
  expect(samples[2]?.nodes.map(({ restartedAtMs }) => restartedAtMs)).toEqual([undefined, 60_000]);
});

test("a node of an older release has no traffic, rather than zero", () => {
  const old = (uptimeMs: number) => create(NodeStatusSchema, { id: "a", uptimeMs, hints: 3 });
  expect(samplesOf([0, old(1)], [2, old(2_001)])[0]?.nodes).toEqual([
    { id: "a", hints: 3, diskBytes: 0 },
  ]);
});

test("only a quarter of an hour is kept", () => {
  expect(samplesOf(...Array.from({ length: 500 }, (_, i): [number] => [10 * i]))).toHaveLength(91);
});
