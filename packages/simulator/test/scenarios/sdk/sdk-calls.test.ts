import { counter, register } from "@coterie/client/core";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const NODES = ["n1/clients", "n2/clients", "n3/clients"];
let scenario: Scenario;
let app: SdkProcess;
let other: SdkProcess;
let onMessage: (message: Message) => void;
const until = <T>(call: Promise<T>) => scenario.world.until(orError(call), 60_000);

beforeEach(async () => {
  onMessage = () => {};
  scenario = await Scenario.begin({ nodes: 3, onMessage: (message) => onMessage(message) });
  const { world, cluster } = scenario;
  app = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  other = await SdkProcess.start({ name: "other", world, cluster, random: world.random });
  await scenario.run(1_000);
});
afterEach(() => scenario.close());

/** Holds each copy of the next write back, and returns their nodes. The SDK would send none to a silent node. */
async function holdCopies(): Promise<string[]> {
  const nodes: string[] = [];
  onMessage = ({ from, kind, carrier }) => {
    if (from !== "app" || !["put", "update"].includes(kind)) return;
    nodes.push(carrier.to);
    scenario.world.network.hold("app", carrier.to);
  };
  await scenario.run(800);
  onMessage = () => {};
  expect(nodes.length).toBeGreaterThan(1);
  return nodes;
}

it.each([0, 1].flatMap((early) => ["put", "set"].map((call) => ({ early, call }))))(
  "late copies of a $call do not undo another client's delete, if copy $early arrives first",
  async ({ early, call }) => {
    const { network } = scenario.world;
    const [mine, theirs] = [app, other].map(({ store }) => {
      if (call === "put") {
        const bucket = store.bucket<number>("b", { merge: Math.max });
        return { bucket, write: () => bucket.put("k", 1, { basis: "unseen" }) };
      }
      const bucket = store.bucket("b", { type: register<number>() });
      return { bucket, write: () => bucket.set("k", 1) };
    });
    await until<unknown>(mine!.bucket.get("k"));
    const writing = mine!.write();
    network.release("app", (await holdCopies())[early]!);
    expect(await until(writing)).toMatchObject({ kind: "written" });
    await until(theirs!.bucket.delete("k"));
    await scenario.run(50);
    for (const node of NODES) network.release("app", node);
    await scenario.run(500);
    expect(await until<unknown>(theirs!.bucket.get("k"))).toMatchObject({ kind: "absent" });
  },
);

it.each([0, 1])(
  "a value of a register that has lost with copy %i stays away after a delete",
  async (early) => {
    const { network } = scenario.world;
    const mine = app.store.bucket("b", { type: register<string>() });
    const theirs = other.store.bucket("b", { type: register<string>() });
    await until(mine.get("k"));
    const writing = mine.set("k", "earlier");
    const nodes = await holdCopies();
    await until(theirs.set("k", "later", { w: 3 }));
    network.release("app", nodes[early]!);
    expect(await until(writing)).toMatchObject({ kind: "written" });
    expect(await until(theirs.get("k"))).toMatchObject({ value: "later" });
    await until(theirs.delete("k", { w: 3 }));
    for (const node of NODES) network.release("app", node);
    await scenario.run(500);
    expect(await until(theirs.get("k"))).toMatchObject({ kind: "absent" });
  },
);

it("a write is not hedged while all nodes are silent", async () => {
  const bucket = app.store.bucket<number>("b", { mode: "lww" });
  await until(bucket.get("k"));
  const copies: string[] = [];
  onMessage = ({ from, kind, to }) => from === "app" && kind === "put" && copies.push(to);
  for (const node of NODES) scenario.world.network.hold("app", node);
  await until(bucket.put("k", 1));
  expect(copies).toHaveLength(1);
});

it("a refusal for another key does not let a write with the same operation id count twice", async () => {
  const { network } = scenario.world;
  const mine = app.store.bucket<number>("b", { mode: "linearizable" });
  const theirs = other.store.bucket<number>("b", { mode: "linearizable" });
  // With a date in its id, the write is sent without a read.
  const operationId = `${"5a".repeat(12)}c07e21e6`;
  await until(mine.put("k", 0));
  for (const node of NODES) network.hold(node, "app");
  const first = mine.put("k", -1, { operationId, firstAttempt: true, timeoutMs: 200 });
  expect(await until(first)).toMatchObject({ inDoubt: true });
  for (const node of NODES) network.release(node, "app");
  await until(theirs.put("second", 0));
  const stale = (await scenario.world.until(theirs.get("second"), 1_000)).version;
  await until(theirs.put("second", 1));
  await until(mine.put("second", 2, { operationId, ifVersion: stale }));
  for (let value = 1; value <= 12; value++) await until(theirs.put("k", value));
  const repeat = await until(mine.put("k", -1, { operationId }));
  expect(repeat).not.toMatchObject({ inDoubt: false });
  expect(await until(theirs.get("k"))).toMatchObject({ value: 12 });
  const fresh = mine.put("third", 1, {
    operationId,
    firstAttempt: true,
    signal: AbortSignal.abort(),
  });
  expect(await until(fresh)).toMatchObject({ code: "ABORTED", inDoubt: false });
});

it.each(["n1", "n2", "n3"])(
  "writes that wait for a session go elsewhere when %s dies",
  async (id) => {
    const hits = app.store.bucket("b", { type: counter() });
    await until(hits.increment("k"));
    app.process.pause();
    scenario.crash(id);
    await scenario.run(100);
    const calls = Promise.all(Array.from({ length: 30 }, () => orError(hits.increment("k"))));
    await scenario.run(1);
    app.process.resume();
    await scenario.run(300);
    expect(await until(hits.get("k"))).toMatchObject({ value: 31 });
    await until(calls);
  },
);

// Only the process that got an increment can repeat it. After a restart, one on an old session would stay in doubt.
it.each(["run on", "restart"])(
  "an increment after a blocked event loop counts once, if the nodes %s",
  async (nodes) => {
    const hits = app.store.bucket("b", { type: counter() });
    await until(hits.increment("k"));
    app.process.pause();
    // A process that runs again makes its next call before it reads from its sockets.
    for (const node of NODES) scenario.world.network.hold(node, "app");
    await scenario.run(6_000);
    app.process.resume();
    const call = orError(hits.increment("k"));
    await scenario.run(5);
    if (nodes === "restart") {
      scenario.crash("n1", "n2", "n3");
      await scenario.start("n1", "n2", "n3");
    }
    for (const node of NODES) scenario.world.network.release(node, "app");
    expect(await until(call)).toMatchObject({ kind: "written" });
    expect(await until(hits.get("k"))).toMatchObject({ value: 2 });
  },
);

const cache = () => app.store.bucket<number | string>("cache", { merge: "lww" });

describe("writes of one lww key that are not awaited", () => {
  beforeEach(() => until(cache().put("k", 0)));

  it("all succeed, however many there are, and the last one holds", async () => {
    const bucket = cache();
    const puts = Array.from({ length: 3_000 }, (_, i) => bucket.put("k", i + 1));
    expect(await until(Promise.all(puts))).toHaveLength(3_000);
    expect(await until(bucket.get("k"))).toMatchObject({ value: 3_000 });
  });

  it.each([Number.NaN, "x".repeat(3 << 20)])(
    "are not lost with a later one that is refused (%#)",
    async (bad) => {
      const puts = [1, Number.NaN, 2, bad].map((value) => orError(cache().put("k", value)));
      const [written, refused] = [{ kind: "written" }, { code: "INVALID" }];
      expect(await until(Promise.all(puts))).toMatchObject([written, refused, written, refused]);
      expect(await until(cache().get("k"))).toMatchObject({ value: 2 });
    },
  );

  it("say truly which of them may have been done, if no answer comes", async () => {
    const { world } = scenario;
    const slow = cache().update("k", async () => {
      for (const node of NODES) world.network.hold(node, "app");
      throw new Error("ends the turn");
    });
    const outcomes = Promise.allSettled([slow, cache().put("k", 1), cache().put("k", 2)]);
    expect(await until(outcomes)).toMatchObject([
      {},
      { reason: { inDoubt: false } },
      { reason: { inDoubt: true } },
    ]);
    expect(await until(other.store.bucket("cache", { merge: "lww" }).get("k"))).toMatchObject({
      value: 2,
    });
  });

  it("are not sent after a later one that is in doubt", async () => {
    const { world, cluster } = scenario;
    const storeOptions = { failFast: true, discover: false };
    const where = { name: "hasty", address: "n1", world, cluster, random: world.random };
    const { store } = await SdkProcess.start({ storeOptions, ...where });
    const bucket = store.bucket<number>("cache", { merge: "lww" });
    const puts = [1, 2, 3].map((value) => orError(bucket.put("k", value)));
    await until(puts[0]!.then(() => world.network.hold("n1/clients", "hasty")));
    await scenario.run(100);
    world.network.break("n1/clients", "hasty");
    world.network.release("n1/clients", "hasty");
    expect(await until(Promise.all(puts))).toMatchObject([
      { kind: "written" },
      { inDoubt: false, cause: { code: "IN_DOUBT" } },
      { code: "IN_DOUBT" },
    ]);
    expect(await until(cache().get("k"))).toMatchObject({ value: 3 });
  });

  it("wait within their time limit, are not sent after it, and hold up no other key", async () => {
    const slow = cache().update("k", () => scenario.world.sleep(3_000).then(() => 1));
    const calls = ["k", "k", "other"].map((key) => orError(cache().put(key, 2)));
    const late = { code: "UNAVAILABLE", inDoubt: false };
    expect(await until(Promise.all(calls))).toMatchObject([late, late, { kind: "written" }]);
    await until(slow);
    await scenario.run(500);
    expect(await until(cache().get("k"))).toMatchObject({ value: 1 });
  });

  it("do not wait for the update whose function makes them", async () => {
    const update = cache().update("k", () =>
      cache()
        .put("k", 1)
        .then(() => 2),
    );
    expect(await until(update)).toMatchObject({ kind: "written" });
    expect(await until(cache().get("k"))).toMatchObject({ value: 2 });
  });

  it("come after the entry of an earlier list, without waiting for the whole list", async () => {
    const entries = Array.from({ length: 50 }, (_, value) => ({ key: `k${value}`, value }));
    const list = cache().putMany(entries, { concurrency: 1 });
    await until(cache().delete("k49"));
    expect(await until(cache().get("k48"))).toMatchObject({ kind: "absent" });
    expect(await until(list)).toHaveLength(50);
    expect(await until(cache().get("k49"))).toMatchObject({ kind: "absent" });
  });
});

it("return() ends every loop at once, while its next() waits for silent nodes", async () => {
  const bucket = cache();
  await until(bucket.enableFeed());
  const cursor = (await until(bucket.feedCursor())) as string;
  await until(app.store.election("e").leader());
  for (const node of NODES) scenario.world.network.hold(node, "app");
  const group = bucket.group("g");
  const loops = [
    bucket.watch("k"),
    group.watchRange(),
    bucket.feed({ cursor }),
    bucket.entries(),
    bucket.keys(),
    group.entries(),
    app.store.election("e").follow(),
  ];
  const ends: unknown[] = [];
  for (const loop of loops) void loop.next().then(({ done }) => ends.push(done));
  await scenario.run(100);
  for (const loop of loops) void loop.return().then(({ done }) => ends.push(done));
  await scenario.run(1);
  expect(ends).toEqual(Array(2 * loops.length).fill(true));
});

it("a signal ends a listing that has read ahead, and a deleteMany whose source goes on", async () => {
  const group = cache().group("g");
  await until(group.putMany(["a", "b"].map((key) => ({ key, value: 1 }))));
  const ended = new AbortController();
  const { signal } = ended;
  const entries = group.entries({ signal });
  await until(entries.next());
  ended.abort();
  expect(await until(entries.next())).toMatchObject({ code: "ABORTED" });
  const source = Array<string>(1_000).fill("a").values();
  expect(await until(group.deleteMany(source, { signal }))).toMatchObject({ code: "ABORTED" });
  expect(source.next().done).toBe(false);
});

it("a copy keeps the expiry of each sibling, and what the program has changed in an entry", async () => {
  const [from, to] = [app.store.bucket<string>("from"), app.store.bucket<string>("to")];
  const expiresAtMs = Math.floor(scenario.world.time.nowMs()) + 3_000;
  await until(from.group("g").put("k", "brief", "unseen", { expiresAtMs }));
  await until(from.group("g").put("k", "lasting", "unseen"));
  const { value: entry } = await scenario.world.until(from.entries().next(), 5_000);
  if (entry?.kind !== "siblings") expect.fail("the key has siblings");
  expect(entry.siblingsExpireAtMs?.[entry.siblings.indexOf("brief")]).toBe(expiresAtMs);
  const copy = { ...entry, basis: "unseen" } as const;
  const renewed = { ...copy, key: "renewed", ttlMs: 60_000 };
  await until(to.putMany([copy, renewed]));
  await scenario.run(4_000);
  expect(await until(to.group("g").get("k"))).toMatchObject({ value: "lasting" });
  expect(await until(to.group("g").get("renewed"))).toMatchObject({ kind: "siblings" });
});

it("a clear that can never succeed does not advise another one", async () => {
  expect(await until(cache().clear({ r: 9 } as never))).toMatchObject({
    code: "INVALID",
    message: expect.not.stringContaining("again"),
  });
});
