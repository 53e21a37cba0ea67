// Nodes with slow processors stand for real ones with many more clients.
import type { Store } from "@coterie/client/core";
import { below } from "@coterie/core";
import { expect, it } from "vitest";
import type { CallMix } from "../../../src/clients/crowds/crowd.ts";
import { MIXES } from "../../crowds/calls.ts";
import { Programs } from "../../crowds/programs.ts";

const putsIn = (bucket: string): CallMix => [
  {
    isWrite: true,
    make: (store, random) =>
      store.bucket(bucket, { mode: "lww" }).put(`${below(random, 20_000)}`, 1),
  },
];

it.each(["its own connection", "a connection of the job"])(
  "a bucket that needs less than its share gets all of it through %s",
  async (through) => {
    const run = await Programs.begin();
    const [load, sell] = [putsIn("job"), putsIn("shop")];
    const [job, gateway] = [await run.start(16, load), await run.start(1, sell)];
    run.slowNodes(20);
    void job.closedLoop(load, 256, 7);
    if (through !== "its own connection") void gateway.closedLoop(load, 64, 7);
    await run.scenario.run(2_000);
    const sold = await run.done(run.offer(gateway, sell, 50, 5));
    expect(sold.failures).toEqual({});
    expect(sold.latencyMs(0.5)).toBeLessThan(1_000);
  },
);

it("many clients are served again soon after a peak", async () => {
  const run = await Programs.begin();
  const crowd = await run.start(100, MIXES.put);
  run.slowNodes(40);
  await run.done(crowd.openLoop(MIXES.put, 200, 5));
  await run.done(crowd.openLoop(MIXES.put, 5, 15));
  const later = await run.done(run.offer(crowd, MIXES.put, 5, 5));
  expect(later.failures).toEqual({});
});

it("functions that connect, write and close do not starve the clients that stay", {
  tags: "long",
}, async () => {
  const run = await Programs.begin();
  const { world } = run.scenario;
  const servers = await run.start(4, MIXES.put);
  run.slowNodes(20);
  const capacity = await run.done(servers.measureCapacity(MIXES.put, 1));
  let written = 0;
  const invoke = async (): Promise<void> => {
    const store: Store = run.connect();
    const put = () => MIXES.put[0]!.make(store, world.random).then(() => written++);
    await Promise.allSettled([store.ready(5_000)]);
    await Promise.allSettled(Array.from({ length: 20 }, put));
    store.close();
  };
  void servers.openLoop([{ isWrite: false, make: invoke }], (1.5 * capacity) / 20, 10);
  await run.scenario.run(5_000);
  written = 0;
  const served = await run.done(servers.openLoop(MIXES.put, 4, 5));
  expect(written / 5).toBeGreaterThan(0.5 * capacity);
  await run.done(servers.drain());
  expect(served.failures).toEqual({});
});

it("puts that begin while all nodes are down are seldom in doubt, although the nodes come back cold", {
  tags: "long",
}, async () => {
  const run = await Programs.begin();
  const { world, cluster } = run.scenario;
  const crowd = await run.start(32, MIXES.put);
  for (const [i, node] of cluster.nodes.entries()) {
    node.crash();
    node.useProcessor({ slowdown: 10, warmUpMs: 8_000 });
    world.time.after(4_000 + 300 * i, () => void node.start());
  }
  await run.scenario.run(100);
  const waited = await run.done(crowd.openLoop(MIXES.put, 220, 3.9));
  await run.done(crowd.openLoop(MIXES.put, 220, 7));
  const later = await run.done(run.offer(crowd, MIXES.put, 220, 2));
  expect(waited.shareInDoubt).toBeLessThan(0.1);
  expect(later.failures).toEqual({});
});

it("a put whose time ends just after the nodes are back is not sent", async () => {
  const run = await Programs.begin();
  const { world, cluster } = run.scenario;
  const crowd = await run.start(1, MIXES.put);
  for (const node of cluster.nodes) {
    node.crash();
    node.disk.commitMs = 150;
    world.time.after(6_000, () => void node.start());
  }
  await run.scenario.run(100);
  const outcomes = await run.done(run.offer(crowd, MIXES.put, 20, 5.8));
  expect(Object.keys(outcomes.failures)).toEqual(["UNAVAILABLE"]);
  expect(outcomes.latencyMs(0)).toBeLessThan(5_000);
});
