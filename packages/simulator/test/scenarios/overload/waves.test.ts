// A busy SDK sends its calls in waves while the nodes are congested, and only then.
import type { Store } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const LANES = 192;
let scenario: Scenario;
let store: Store;
let keys = 0;
/** By key, when the call was made and when its first frame has left. */
const madeMs = new Map<string, number>();
const sentMs = new Map<string, number>();
const frames = new Set<{ readonly to: string }>();

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const bucket = () => store.bucket<string>("story", { merge: "lww" });
const put = (key: string): Promise<unknown> => bucket().put(key, key);
const get = (key: string): Promise<unknown> => bucket().get(key);
afterEach(() => scenario.close());

/** The client learns how fast nine nodes without cells answer when they have nothing else to do. */
async function begin(commitMs = 1): Promise<void> {
  keys = 0;
  sentMs.clear();
  scenario = await Scenario.begin({
    nodes: 9,
    cell: "all",
    partitions: 64,
    timeoutMs: 5_000,
    bucket: { mode: "lww" },
    onMessage: ({ from, key, carrier }) => {
      if (from !== "app" || key === undefined || sentMs.has(key)) return;
      sentMs.set(key, carrier.sentMs);
      frames.add(carrier);
    },
  });
  const { world, cluster } = scenario;
  setCommitMs(commitMs);
  const storeOptions = { timeoutMs: 5_000 };
  const options = { name: "app", world, cluster, random: world.random, storeOptions };
  ({ store } = await SdkProcess.start(options));
  await done(load(1, 60, (key) => put(key).then(() => get(key))));
}

function setCommitMs(commitMs: number): void {
  for (const { disk } of scenario.cluster.nodes) disk.commitMs = commitMs;
}

/** Answers take many times as long as before, as if they waited in queues. */
async function congest(): Promise<void> {
  setCommitMs(30);
  await done(load(LANES, 2, put));
}

/** Each lane makes one call after the other, each for a new key. Resolves to how long each waited in the client. */
async function load(
  lanes: number,
  calls: number,
  call: (key: string) => Promise<unknown>,
): Promise<number[]> {
  const used: string[] = [];
  const lane = async (): Promise<void> => {
    for (let i = 0; i < calls; i++) {
      const key = `k${keys++}`;
      used.push(key);
      madeMs.set(key, scenario.world.time.monotonicMs());
      await call(key);
    }
  };
  frames.clear();
  await Promise.all(Array.from({ length: lanes }, lane));
  return used.map((key) => sentMs.get(key)! - madeMs.get(key)!);
}

it("congested nodes get their calls in few frames, and no call waits for long", async () => {
  await begin();
  await congest();
  const waitsMs = await done(load(LANES, 3, put));
  expect(frames.size / waitsMs.length).toBeLessThan(0.1);
  expect(Math.max(...waitsMs)).toBeLessThan(200);
});

it("no call waits if the disks have always been slow", async () => {
  await begin(30);
  expect(Math.max(...(await done(load(LANES, 3, put))))).toBeLessThan(1);
});

it("no call waits because one node is slow", async () => {
  await begin();
  const first = load(LANES, 2, put);
  await scenario.run(0.1);
  // The first frame is a full one.
  scenario.world.network.delay([...frames][0]!.to, "app", 100);
  expect(Math.max(...(await done(first)))).toBeLessThan(1);
  expect(Math.max(...(await done(load(LANES, 2, put))))).toBeLessThan(1);
});

it("no call waits in a client that has few of them", async () => {
  await begin();
  await congest();
  expect(Math.max(...(await done(load(32, 5, put))))).toBeLessThan(1);
});

it("a read does not wait because writes are slow", async () => {
  await begin();
  await congest();
  const writing = load(LANES, 3, put);
  expect(Math.max(...(await done(load(4, 50, get))))).toBeLessThan(1);
  await done(writing);
});

it("a wave does not wait for answers that never come", async () => {
  await begin();
  await congest();
  const { network } = scenario.world;
  for (const { clientAddress } of scenario.cluster.nodes) network.hold(clientAddress, "app");
  const unanswered = load(LANES, 1, put);
  await scenario.run(210);
  const late = load(1, 1, put);
  await scenario.run(210);
  for (const { clientAddress } of scenario.cluster.nodes) network.release(clientAddress, "app");
  const [waitMs] = await done(late);
  expect(waitMs).toBeGreaterThan(5);
  expect(waitMs).toBeLessThanOrEqual(200);
  await done(unanswered);
});

it("all writes of the waves succeed and can be read, although a node crashes and another hangs", async () => {
  await begin();
  await congest();
  const written: string[] = [];
  const writing = load(LANES, 2, (key) => put(key).then(() => written.push(key)));
  await scenario.run(70);
  scenario.crash("n2");
  scenario.world.network.hold("app", "n6/clients");
  await done(writing);
  await scenario.start("n2");
  await scenario.run(3_000);
  const read = await done(Promise.all(written.map((key) => bucket().get(key))));
  expect(read).toMatchObject(written.map((value) => ({ value })));
});
