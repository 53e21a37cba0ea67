import { afterEach, expect, test } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
afterEach(() => scenario.close());

const nowMs = () => scenario.world.time.monotonicMs();
const until = <T>(work: Promise<T>) => scenario.world.until(work, 60_000);
const times = <T>(length: number, each: (i: number) => T) =>
  Array.from({ length }, (_, i) => each(i));

/** An application. With `only`, it talks to that node alone, which then has to forward. */
async function app(name: string, only?: string) {
  const { world, cluster } = scenario;
  const refusals: string[] = [];
  const { store } = await SdkProcess.start({
    name,
    world,
    cluster,
    random: world.random,
    ...(only && { address: scenario.machine(only).address }),
    storeOptions: { timeoutMs: 5_000, limits: {}, discover: only === undefined },
    onReply: (_, body) => body.case === "error" && refusals.push(body.value.message),
  });
  const bucket = store.bucket<number>("exact", { mode: "linearizable" });
  // After its first writes, a client sends each to the coordinator of its key.
  await until(Promise.all(times(only ? 1 : 101, (i) => bucket.put(`${name} ${i}`, 0))));
  return { store, bucket, refusals };
}

/** Three nodes. The first coordinates the key "hot". */
async function begin() {
  scenario = await Scenario.begin({ nodes: 3, seed: 5, timeoutMs: 5_000, partitions: 16 });
  const first = await app("app");
  const { version, receipt } = await until(first.bucket.put("hot", 0));
  const bad = scenario.machine(receipt.coordinator);
  const others = scenario.cluster.nodes.filter((node) => node !== bad);
  return { ...first, version, bad, others };
}

async function timed<T>(call: Promise<T>) {
  const beganMs = nowMs();
  const result = await call.catch((error) => error);
  return { result, tookMs: nowMs() - beganMs };
}

test.each(["the SDK", "a node that forwards"])(
  "%s passes a frozen coordinator, whose attempt then changes nothing",
  async (who) => {
    const { bucket: direct, bad, others, version } = await begin();
    const bucket = who === "the SDK" ? direct : (await app("other", others[1]!.id)).bucket;
    bad.pause();
    const { result, tookMs } = await until(timed(bucket.put("hot", 1, { ifVersion: version })));
    expect(result.kind).toBe("written");
    expect(tookMs).toBeLessThan(150);
    for (let i = 2; i <= 20; i++) await until(bucket.put("hot", i));
    bad.resume();
    await scenario.run(1_000);
    expect(await until(bucket.get("hot"))).toMatchObject({ value: 20 });
  },
);

test("the refusal of a coordinator that wakes up does not hide the success of the second attempt", async () => {
  const { bucket, bad, others, version } = await begin();
  const { network } = scenario.world;
  const rival = (await app("rival", others[0]!.id)).bucket;
  network.hold("app", bad.clientAddress);
  // The write is slow at the others, so that their answers can be held back once it is stored.
  for (const { clientAddress } of others) network.delay("app", clientAddress, 20);
  const put = timed(bucket.put("hot", 1, { ifVersion: version }));
  await scenario.run(50);
  const before = bad.disk.revision[1];
  while (bad.disk.revision[1] === before) await scenario.run(0.1);
  for (const { clientAddress } of others) network.hold(clientAddress, "app");
  for (let i = 0; i < 10; i++) await until(rival.update("hot", (n = 0) => n + 1));
  expect(await until(rival.get("hot"))).toMatchObject({ value: 11 });
  network.release("app", bad.clientAddress);
  await scenario.run(100);
  for (const { clientAddress } of others) network.release(clientAddress, "app");
  expect((await until(put)).result).toMatchObject({ kind: "written" });
});

/** By the date in an id of the SDK, the key itself could tell that it has not forgotten the write. */
const UNDATED = { operationId: "5a".repeat(16), firstAttempt: true };

test.each(["the SDK", "a node that forwards"])(
  "%s waits for the late node if only that one can tell the outcome",
  async (who) => {
    const { bucket: direct, bad, others, version } = await begin();
    const bucket = who === "the SDK" ? direct : (await app("other", others[1]!.id)).bucket;
    for (let i = 0; i < 12; i++) await until(direct.put("hot", i));
    bad.pause();
    const put = timed(bucket.put("hot", -1, { ifVersion: version, ...UNDATED }));
    await scenario.run(500);
    bad.resume();
    expect((await until(put)).result).toMatchObject({ code: "VERSION_MISMATCH", inDoubt: false });
  },
);

test("a coordinator that has taken over a hot key answers a repeat after more than eight changes", async () => {
  const { bucket, bad, others } = await begin();
  const rival = (await app("rival", others[0]!.id)).bucket;
  for (let i = 0; i < 10; i++) await until(bucket.put("hot", i));
  const { version } = await until(rival.get("hot"));
  bad.pause();
  for (let i = 0; i < 30; i++)
    expect((await until(timed(rival.put("hot", i)))).result.kind).toBe("written");
  const { result, tookMs } = await until(
    timed(bucket.put("hot", -1, { ifVersion: version, ...UNDATED })),
  );
  expect(result).toMatchObject({ code: "VERSION_MISMATCH", inDoubt: false });
  expect(tookMs).toBeLessThan(150);
});

test("each update of a hot key counts once while its coordinator freezes again and again", async () => {
  const { bucket, bad, others } = await begin();
  const buckets = [
    bucket,
    (await app("second")).bucket,
    (await app("third", others[1]!.id)).bucket,
  ];
  let isOver = false;
  let done = 0;
  const writers = buckets.map(async (each) => {
    for (; !isOver; done++) await each.update("hot", (n = 0) => n + 1);
  });
  for (const ms of [70, 150, 400]) {
    await scenario.run(100);
    bad.pause();
    await scenario.run(ms);
    bad.resume();
    await scenario.run(5 * ms);
  }
  isOver = true;
  await until(Promise.all(writers));
  expect(await until(bucket.get("hot"))).toMatchObject({ value: done });
});

test("a transaction passes its leader, at whichever step that freezes", async () => {
  for (const afterMs of [2, 4, 6, 9]) {
    if (afterMs > 2) scenario.close();
    const { bucket, bad, version } = await begin();
    const commit = timed(
      bucket
        .atomic()
        .put("hot", 1, { ifVersion: version })
        .put("app 1", 1)
        .put("app 2", 1)
        .commit(),
    );
    await scenario.run(afterMs);
    bad.pause();
    const { result, tookMs } = await until(commit);
    expect(result.kind).toBe("committed");
    expect(tookMs).toBeLessThan(200);
    await until(bucket.put("app 1", 2));
    bad.resume();
    await scenario.run(200);
    expect(await until(bucket.get("app 1"))).toMatchObject({ value: 2 });
  }
});

test("a coordinator that is cut off says so at once, unless the client has no other node", async () => {
  const { bucket, bad, refusals } = await begin();
  const bound = await app("bound", bad.id);
  scenario.isolate(bad.id);
  void timed(bound.bucket.get("bound 0"));
  await scenario.run(200);
  expect((await until(timed(bucket.put("hot", 1)))).result.kind).toBe("written");
  expect(refusals).toEqual([expect.stringContaining("hears none of its peers")]);
  void timed(bound.bucket.put("bound 0", 1));
  await scenario.run(100);
  expect(bound.refusals).toEqual([]);
});

test("a write that others have replaced stays so, however soon its frozen node wakes up", async () => {
  const { store } = await begin();
  const own = store.bucket("plain", { mode: "lww" });
  const { network } = scenario.world;
  const { nodes } = scenario.cluster;
  let longestMs = 0;
  await until(own.put("first", ""));
  // A quiet client asks the nodes in turn.
  for (const bad of nodes.flatMap((node) => [node, node, node])) {
    const key = `k${nowMs()}`;
    const rival = (await app(`rival of ${key}`, bad.id)).store.bucket("plain", { mode: "lww" });
    await scenario.run(1_500);
    network.hold("app", bad.clientAddress);
    // A node that had a copy of the second attempt would recognise the first.
    for (const { address } of nodes) network.hold(address, bad.address);
    longestMs = Math.max(longestMs, (await until(timed(own.put(key, "old")))).tookMs);
    const replacing = rival.put(key, "new");
    await scenario.run(3);
    network.release("app", bad.clientAddress);
    await scenario.run(3);
    for (const { address } of nodes) network.release(address, bad.address);
    await until(replacing);
    await scenario.run(50);
    expect(await until(rival.get(key, { level: "all" }))).toMatchObject({ value: "new" });
  }
  expect(longestMs, "no write has met the frozen node").toBeGreaterThan(25);
});

/** The coordinators of 60 keys that are written now. */
async function coordinators(bucket: Awaited<ReturnType<typeof app>>["bucket"]) {
  const written = await until(Promise.all(times(60, (i) => bucket.put(`app ${i}`, 1))));
  return written.map(({ receipt }) => receipt.coordinator);
}

test("if all links are slow, every key keeps its coordinator", async () => {
  const { bucket } = await begin();
  const usual = await coordinators(bucket);
  const { cluster, world } = scenario;
  for (const from of cluster.nodes)
    for (const to of cluster.nodes) world.network.delay(from.address, to.address, 100);
  for (let i = 0; i < 5; i++) expect(await coordinators(bucket)).toEqual(usual);
});

test("a node that has restarted gets its keys back step by step", async () => {
  const { bucket, bad } = await begin();
  const share = async () => (await coordinators(bucket)).filter((id) => id === bad.id).length;
  const usual = await share();
  scenario.crash(bad.id);
  await scenario.start(bad.id);
  const shares: number[] = [];
  for (let i = 0; i < 8; i++) {
    shares.push(await share());
    await scenario.run(600);
  }
  expect(new Set(shares).size).toBeGreaterThan(3);
  expect(shares.at(-1)).toBe(usual);
});

test("a listing that meets a new ring does not wait for room at a frozen node", async () => {
  const { store, bad, others } = await begin();
  const { network } = scenario.world;
  const creator = (await app("creator", others[0]!.id)).store;
  const listed = store.bucket("listed", { mode: "lww" });
  await until(listed.put("key", 1));
  bad.pause();
  // These calls take all credits of the frozen node, which never answers them.
  await until(Promise.all(times(600, (i) => listed.get(`key ${i}`))));
  await scenario.run(300);
  // The ring changes while the topology for the listing is on its way.
  for (const { clientAddress } of others) network.hold(clientAddress, "app");
  const first = listed.keys().next();
  await scenario.run(5);
  await until(creator.bucket("new", { mode: "linearizable" }).get("key"));
  for (const { clientAddress } of others) network.release(clientAddress, "app");
  const { result, tookMs } = await until(timed(first));
  expect(result.value).toMatchObject({ key: "key" });
  expect(tookMs).toBeLessThan(300);
});
