import { type ClientDialer, Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { serveOperation } from "@coterie/node";
import { encodeContextToken, readContextToken } from "@coterie/versions";
import {
  create,
  Error_Code,
  ErrorSchema,
  GetRequestSchema,
  type GetResponse,
  PutRequestSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
let gets: number;
let first: string, second: string, third: string, outsider: string;

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 4, bucket: { mode: "lww" } });
  const { world, cluster } = scenario;
  gets = 0;
  const onReply = (_: string, body: { case: unknown }) => {
    if (body.case === "get") gets++;
  };
  ({ store } = await SdkProcess.start({
    name: "app",
    world,
    cluster,
    random: world.random,
    onReply,
  }));
  [first, second, third, outsider] = scenario.nodesOf("k") as [string, string, string, string];
  await scenario.run(200);
});
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const story = (of = store) => of.bucket<number>("story", { merge: "lww" });
const nodeOf = (id: string) => scenario.machine(id).storageNode!;
const waiters = () =>
  scenario.cluster.nodes.reduce((sum, { id }) => sum + nodeOf(id).clients.longPolls.size, 0);

async function within<T>(ms: number, call: Promise<T>): Promise<T> {
  const { time } = scenario.world;
  const beganMs = time.monotonicMs();
  const result = await done(call);
  expect(time.monotonicMs() - beganMs).toBeLessThan(ms);
  return result;
}

/** A store that asks one node only. `isOld`: the node ignores waits, like one of release 0.2.0. */
async function storeAt(id: string, isOld = false): Promise<Store> {
  const { time, network, random } = scenario.world;
  const dialer: ClientDialer = network.dialer("app");
  const dial: ClientDialer["dial"] = (to, events) => {
    const channel = dialer.dial(`${to}/clients`, events);
    const send = channel.send.bind(channel);
    channel.send = (frame, written) => {
      for (const { body } of frame.requests)
        if (isOld && body.case === "get") body.value.wait = undefined;
      send(frame, written);
    };
    return channel;
  };
  const one = new Store(
    [scenario.machine(id).address],
    { dialer: { dial }, clock: time, timers: time, random },
    { discover: false },
  );
  await done(one.ready(5_000));
  return one;
}

/** The values that a watcher of "k" has seen so far. */
async function follow(of = store, options = {}): Promise<unknown[]> {
  const seen: unknown[] = [];
  void (async () => {
    for await (const read of story(of).watch("k", options))
      seen.push(read.kind === "value" ? read.value : "absent");
  })();
  await scenario.run(300);
  return seen;
}

async function put(value: number, thenMs = 45): Promise<void> {
  await done(story().put("k", value));
  await scenario.run(thenMs);
}

/** A get with a wait, as plain gRPC makes it. */
function ask(id: string, wait: object, leftMs?: number, r = 0): Promise<GetResponse> {
  const request = create(GetRequestSchema, { bucket: "story", key: encodeUtf8("k"), wait, r });
  const call = {
    caller: { from: "test", identity: undefined },
    leftMs,
    traceparent: undefined,
    show: String,
  };
  return serveOperation(nodeOf(id), "get", request, call) as Promise<GetResponse>;
}

it("a watcher sees each write at once and only once, also at a node that is no primary", async () => {
  const both = [await follow(), await follow(await storeAt(outsider))];
  await put(1);
  for (const seen of both) expect(seen).toEqual(["absent", 1]);
  gets = 0;
  await scenario.run(35_000);
  expect(gets).toBe(1);
  await put(1);
  for (const seen of both) expect(seen).toEqual(["absent", 1, 1]);
});

it("no write is lost that commits while the wait begins", async () => {
  const writer = story(await storeAt(first));
  for (let i = 0; i < 150; i++) {
    const { digest } = await done(ask(first, {}));
    const writing = writer.put("k", i, { w: 1 });
    await scenario.run(i / 40);
    const answer = await within(500, ask(first, { digest }, undefined, 1 + (i % 3)));
    expect(answer.unchanged).toBe(false);
    await done(writing);
  }
});

it("no write is lost that commits during the read", async () => {
  const writer = story(await storeAt(first));
  await put(1);
  const { digest } = await done(ask(first, {}));
  const slow = [scenario.machine(third).address, scenario.machine(first).address] as const;
  scenario.world.network.hold(...slow);
  const waiting = ask(first, { digest }, undefined, 3);
  await scenario.run(30);
  await done(writer.put("k", 2));
  scenario.world.network.release(...slow);
  expect(await within(100, waiting)).toMatchObject({ unchanged: false });
});

it("no write is lost that only a joining replica has when the wait begins", async () => {
  const writer = story(await storeAt(first));
  await done(writer.put("k", 0));
  await scenario.changeRing(first, { kind: "leave", nodes: [third] });
  scenario.crash(third);
  await scenario.run(500);
  for (const id of [first, second]) scenario.machine(id).disk.commitMs = 60;
  for (let i = 1; i <= 5; i++) {
    const { digest } = await done(ask(first, {}));
    const writing = writer.put("k", i);
    await scenario.run(15);
    expect(scenario.cluster.ring.record.phase).toBe("joining");
    expect(await within(400, ask(outsider, { digest }))).toMatchObject({ unchanged: false });
    await done(writing);
    await scenario.run(100);
  }
});

it("a value expires for each watcher by the clock of its node", async () => {
  const both = [await follow(await storeAt(first)), await follow(await storeAt(second))];
  scenario.machine(second).clock.offsetMs = -5_000;
  await done(story(await storeAt(first)).put("k", 1, { ttlMs: 1_000 }));
  await scenario.run(4_000);
  expect(both.map((seen) => seen.at(-1))).toEqual(["absent", 1]);
  await scenario.run(2_200);
  for (const seen of both) expect(seen).toEqual(["absent", 1, "absent"]);
});

it("a watch goes on when its node crashes, and after all have been down", async () => {
  const onRetry = vi.fn();
  const seen = await follow(store, { onRetry });
  scenario.crash(first);
  await put(1, 4_000);
  expect(seen).toEqual(["absent", 1]);
  scenario.crash(second, third, outsider);
  await scenario.run(8_000);
  expect(onRetry).toHaveBeenCalled();
  await scenario.start(first, second, third, outsider);
  await scenario.run(3_000);
  await put(2, 1_500);
  expect(seen).toEqual(["absent", 1, 2]);
});

it("a watch goes on when its node leaves the ring", async () => {
  const seen = await follow(await storeAt(first));
  expect(await scenario.changeRing(second, { kind: "leave", nodes: [first] })).toBe("done");
  await scenario.run(8_000);
  expect(scenario.nodesOf("k").at(-1)).toBe(first);
  await put(1);
  expect(seen).toEqual(["absent", 1]);
});

it("the state of a lagging replica is held back", async () => {
  await put(1);
  scenario.isolate(third);
  await done(story(await storeAt(first)).put("k", 2));
  const { digest, context } = await done(ask(first, {}));
  const answer = ask(third, { digest, context, waitMs: 20_000 }, undefined, 1);
  await scenario.run(1_000);
  scenario.heal();
  expect(await done(answer)).toMatchObject({ unchanged: true, digest });
});

it("an expiry is not held back if the key's clock was pruned", async () => {
  await done(story().put("k", 1, { ttlMs: 1_000 }));
  const { digest, context } = await done(ask(first, {}));
  const read = readContextToken(context)!;
  const longer = read.context.add({ actor: read.context.intervals()[0]!.actor, counter: 1_000 });
  const unpruned = encodeContextToken({ ...read, context: longer }, read.token);
  scenario.crash(third);
  expect(await within(1_500, ask(first, { digest, context: unpruned }))).toMatchObject({
    unchanged: false,
    siblings: [],
  });
});

it.each([3, 2])(
  "on %i nodes, a delete is not held back if it was collected before the watcher asks again",
  async (nodes) => {
    scenario.close();
    scenario = await Scenario.begin({ nodes, collection: { graceMs: 0, intervalMs: 50 } });
    await scenario.via("n1").put("k", "1");
    const { digest, context } = await done(ask("n1", {}));
    await scenario.via("n1").delete("k");
    await scenario.run(5_000);
    expect(scenario.stored("n1")).toEqual([]);
    const answer = await within(100, ask("n1", { digest, context }));
    expect(answer).toMatchObject({ unchanged: false, siblings: [] });
  },
);

it("a write that the node has missed shows after the wait", async () => {
  const { digest } = await done(ask(first, {}));
  const waiting = ask(first, { digest, waitMs: 500 });
  await scenario.run(100);
  scenario.splitNetwork([first], [second]);
  await done(story(await storeAt(second)).put("k", 1));
  expect(await within(500, waiting)).toMatchObject({ unchanged: true });
  expect(await within(1_000, ask(first, { digest }))).toMatchObject({ unchanged: false });
});

it("a key of a dropped bucket is absent, and the watch goes on in the next bucket", async () => {
  await put(1);
  const seen = await follow();
  for (const keepSettings of [true, false]) {
    await done(store.dropBucket("story", { keepSettings }));
    await scenario.run(1_500);
    expect(seen.splice(0)).toEqual([1, "absent"]);
    await put(1, 1_500);
  }
  expect(seen).toEqual([1]);
});

it("a watch polls a node that knows no waits", async () => {
  const seen = await follow(await storeAt(first, true));
  await put(1, 3_000);
  expect([seen, waiters()]).toEqual([["absent", 1], 0]);
});

it("a page comes again only if it has changed", async () => {
  const room = story().group("room");
  for (const key of "abc") await done(room.put(key, 0));
  const pages = room.watchRange({ reverse: true, limit: 2 });
  expect((await done(pages.next())).value!.entries).toMatchObject([{ key: "c" }, { key: "b" }]);
  const next = pages.next();
  await done(room.put("a", 1));
  await scenario.run(2_000);
  await done(room.delete("c"));
  expect((await within(45, next)).value!.entries).toMatchObject([
    { key: "b" },
    { key: "a", value: 1 },
  ]);
});

it.each(["signal", "return", "close"])("%s ends a watch at once, and its waiter", async (how) => {
  const stop = new AbortController();
  const states = story().watch("k", { signal: stop.signal });
  await done(states.next());
  const next = states.next();
  await scenario.run(100);
  expect(waiters()).toBe(1);
  if (how === "signal") stop.abort();
  else if (how === "return") void states.return();
  else store.close();
  expect(await within(5, next)).toMatchObject({ done: true });
  await scenario.run(100);
  expect(waiters()).toBe(0);
});

it("5,000 idle watches hold up neither other calls nor a shutdown, and the 10,001st is refused", async () => {
  const one = await storeAt(first);
  const bucket = story(one);
  const all = Array.from({ length: 5_000 }, () => bucket.watch("k"));
  await done(Promise.all(all.map((each) => each.next())));
  for (const each of all) void each.next();
  await scenario.run(1_500);
  expect([waiters(), nodeOf(first).clients.requests]).toEqual([5_000, 0]);
  await within(50, bucket.put("other", 1));
  const { digest } = await done(ask(first, {}));
  for (const _ of all) void ask(first, { digest });
  expect(await done(ask(first, { digest }))).toMatchObject({ code: Error_Code.OVERLOADED });
  await within(500, nodeOf(first).stop());
  one.close();
});

it("a node that stops finishes a running call that came without a session, and refuses new ones", async () => {
  const call = {
    caller: { from: "test", identity: undefined },
    leftMs: 5_000,
    traceparent: undefined,
    show: String,
  };
  const node = nodeOf(first);
  const put = () => create(PutRequestSchema, { bucket: "story", key: encodeUtf8("k"), w: 3 });
  scenario.machine(second).pause();
  scenario.machine(outsider).pause();
  const running = node.serve("put", put(), call);
  await scenario.run(10);
  const stopped = node.stop();
  await scenario.run(300);
  expect(await node.serve("put", put(), call, third)).toMatchObject({ code: Error_Code.NOT_READY });
  scenario.machine(second).resume();
  expect(await done(running)).toMatchObject({ $typeName: "coterie.v1.PutResponse" });
  await within(500, stopped);
});

it("a wait ends before its caller's deadline, and checks the permission again", async () => {
  const { digest } = await done(ask(first, {}));
  expect(await within(310, ask(first, { digest }, 300))).toMatchObject({ unchanged: true });
  const waiting = ask(first, { digest });
  const refusal = create(ErrorSchema, { code: Error_Code.FORBIDDEN });
  vi.spyOn(nodeOf(first).access, "refusal").mockReturnValue(refusal);
  await done(story(await storeAt(second)).put("k", 1));
  expect(await done(waiting)).toBe(refusal);
});

it("bad input is refused", async () => {
  const junk = Uint8Array.of(1, 2, 3);
  for (const wait of [{ waitMs: 50_001 }, { digest: junk }, { context: junk }, { version: -1 }])
    expect(await done(ask(first, wait))).toMatchObject({ code: Error_Code.INVALID });
  for (const states of [
    story().watch(""),
    story().watch("k", { r: 9 }),
    story().watchRange(),
    story().group("g").watchRange({ limit: 0 }),
  ])
    expect(await done(orError<unknown>(states.next()))).toMatchObject({ code: "INVALID" });
});

it("waiters of a lock and followers of an election ask nothing until it changes", async () => {
  const election = store.election("boss", { ttlMs: 60_000 });
  let leader = await done(election.campaign("a"));
  const leaders = election.follow();
  await done(leaders.next());
  const change = leaders.next();
  const rivals = [];
  for (const about of "bc") {
    rivals.push(election.campaign(about));
    await scenario.run(1_000);
  }
  gets = 0;
  await scenario.run(10_000);
  expect(gets).toBe(0);
  for (const rival of rivals) {
    await done(leader.resign());
    leader = await within(150, rival);
  }
  expect((await within(5, change)).value?.about).not.toBe("a");
  await scenario.run(200);
  expect(waiters()).toBe(0);
});
