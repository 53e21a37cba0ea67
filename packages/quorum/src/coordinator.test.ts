import { expect, test } from "vitest";
import { Flow } from "../test/flow.ts";
import { BUCKET, ROW, ScriptedReplicas, versions } from "../test/scripted-replicas.ts";

const NEW = versions(["a2"], ["a1"]);
const OLD = versions(["a1"]);

/** Replicas for a single request. Node c has an old version. */
function watched(flow: Flow): ScriptedReplicas {
  const replicas = new ScriptedReplicas(flow.time);
  for (const node of ["a", "b"]) replicas.holds(node, NEW);
  replicas.holds("c", OLD);
  return replicas;
}

const get = (flow: Flow) => ({
  rowKey: ROW,
  bucket: BUCKET,
  consistency: { level: "all", strict: false } as const,
  monotonic: false,
  deadlineMs: flow.time.monotonicMs() + 100,
});

test("the replicas that come with a get are used for its reads and for the repair that follows", async () => {
  const flow = new Flow();
  const own = watched(flow);
  const outcome = flow.coordinator.get(get(flow), own);
  await flow.time.run(200);
  expect(await outcome).toMatchObject({ type: "ok" });
  expect(flow.replicas.calls).toEqual([]);
  const repairs = own.calls.filter(({ repair }) => repair).map(({ node }) => node);
  expect(repairs).toEqual(["c"]);
});

test("if gets share a read, the first replicas that one of them brings are used", async () => {
  const flow = new Flow();
  for (const node of ["a", "b", "c"]) flow.replicas.holds(node, OLD, { afterMs: 2 });
  const own = watched(flow);
  const before = flow.coordinator.get(get(flow));
  const shared = [undefined, own, watched(flow)].map((replicas) =>
    flow.coordinator.get(get(flow), replicas),
  );
  await flow.time.run(200);
  expect(await Promise.all([before, ...shared])).toHaveLength(4);
  expect(flow.reads).toHaveLength(3);
  expect(own.calls.filter(({ kind }) => kind === "read").length).toBeGreaterThanOrEqual(3);
});
