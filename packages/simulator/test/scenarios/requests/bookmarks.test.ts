import { counter, register, type Store, set } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { hasLaterTimestamp } from "@coterie/versions";
import { create, UpdateRequestSchema } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
const clientClocks: { offsetMs: number }[] = [];
afterEach(() => {
  scenario.close();
  clientClocks.length = 0;
});

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const notes = (store: Store) => store.bucket<string>("story");
const last = (store: Store) => store.bucket<string>("last", { merge: "lww" });
const sets = (store: Store) => store.bucket("sets", { type: set<string>() });
const ONE_COPY = { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 };

async function expectBehind(call: Promise<unknown>): Promise<void> {
  expect(await done(orError(call))).toMatchObject({
    code: "BEHIND",
    retryable: true,
    inDoubt: false,
  });
}

async function connect(region?: string): Promise<Store> {
  const { world, cluster } = scenario;
  const name = `app-${region}`;
  const { store, clock } = await SdkProcess.start({
    name,
    region,
    world,
    cluster,
    random: world.random,
  });
  clientClocks.push(clock);
  await done(last(store).put("first", "", { timeoutMs: 5_000 }));
  await done(sets(store).add("first", "", { timeoutMs: 5_000 }));
  await scenario.run(1_000);
  return store;
}

/** A copy needs 100 ms to the other region, and a bookmark no time. */
async function twoRegions(options: ScenarioOptions = {}) {
  scenario = await Scenario.begin({ regions: { eu: 3, us: 3 }, roundTripMs: 200, ...options });
  const [eu, us] = [await connect("eu"), await connect("us")];
  return { eu, us, marked: { bookmark: eu.bookmark() } };
}

async function oneRegion(options: ScenarioOptions) {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  const store = await connect();
  return { store, marked: { bookmark: store.bookmark() } };
}

describe("in another region", () => {
  it("a read fetches what it would miss, and the next one stays local", async () => {
    const { eu, us, marked } = await twoRegions();
    for (const monotonic of [false, true]) {
      const key = `k${monotonic}`;
      await done(notes(eu).put(key, "a", "unseen", marked));
      expect(await done(notes(us).get(key))).toMatchObject({ kind: "absent" });
      const bookmark = us.bookmark(`${marked.bookmark}`);
      const far = await done(notes(us).get(key, { bookmark, monotonic, ifBehind: "return" }));
      expect(far).toMatchObject({ value: "a" });
      expect(far.receipt.acknowledged.join()).toContain("eu");
      const near = await done(notes(us).get(key, { bookmark }));
      expect(near.receipt.acknowledged.join()).not.toContain("eu");
    }
  });

  it.each([
    [{}, "a1 b1 d0 e1 f0 g1"],
    [{ reverse: true }, "g1 f0 e1 d0 b1 a1"],
    [{ from: "b", to: "g" }, "b1 d0 e1 f0"],
    [{ after: "e", reverse: true }, "d0 b1 a1"],
    [{ prefix: "e" }, "e1"],
  ])("the pages of range %j have the holder's writes and deletes", async (bounds, expected) => {
    const { eu, us, marked } = await twoRegions();
    const thread = last(eu).group("thread");
    const entries = (keys: string, value: string) => [...keys].map((key) => ({ key, value }));
    await done(thread.putMany(entries("bcdf", "0")));
    await scenario.run(500);
    await done(thread.putMany(entries("abeg", "1"), marked));
    await done(thread.delete("c", marked));
    await done(thread.get("e", marked));
    const bookmark = us.bookmark(`${marked.bookmark}`);
    const there = last(us).group("thread");
    const wanted = expected.split(" ");
    // All first pages are asked for before a copy has arrived.
    const readAll = async (limit: number): Promise<void> => {
      let cursor: string | undefined;
      let count = 0;
      do {
        const page = await there.range({ ...bounds, limit, cursor, bookmark });
        expect(page.entries.map(({ key, value }) => key + value)).toEqual(
          wanted.slice(count, count + limit),
        );
        count += page.entries.length;
        cursor = page.next;
      } while (cursor !== undefined);
      expect(count).toBe(wanted.length);
    };
    await done(Promise.all([1, 2, 3, 100].map(readAll)));
  });

  it("a range is behind only if it covers a write that is cut off", async () => {
    const { eu, us, marked } = await twoRegions();
    scenario.cutRegion("eu");
    await done(notes(eu).group("g").put("k", "a", "unseen", marked));
    await expectBehind(notes(us).group("g").range(marked));
    expect(
      (
        await done(
          notes(us)
            .group("g")
            .range({ to: "k", ...marked }),
        )
      ).entries,
    ).toEqual([]);
    expect((await done(notes(us).group("other").range(marked))).entries).toEqual([]);
  });

  it("a get finds a key of a group that is longer than its bookmark", async () => {
    const { eu, us, marked } = await twoRegions();
    const key = "k".repeat(2_000);
    await done(last(eu).group("g").put(key, "a", marked));
    expect(await done(last(us).group("g").get(key, marked))).toMatchObject({ value: "a" });
    expect(marked.bookmark.dropped).toBe(1);
  });

  it("batches in a group, updates, touches and counters find the write", async () => {
    const { eu, us, marked } = await twoRegions();
    await done(
      last(eu)
        .group("g")
        .putMany(
          ["a", "b"].map((key) => ({ key, value: key })),
          marked,
        ),
    );
    const getBoth = async () => {
      const bookmark = us.bookmark(`${marked.bookmark}`);
      return [...(await done(last(us).group("g").getMany(["a", "b"], { bookmark }))).values()];
    };
    expect(await getBoth()).toMatchObject([{ value: "a" }, { value: "b" }]);
    await done(last(eu).group("g").deleteMany(["a"], marked));
    expect(await getBoth()).toMatchObject([{ kind: "absent" }, { value: "b" }]);

    await done(last(eu).put("k", "a", marked));
    await done(last(us).update("k", (text) => `${text}b`, marked));
    expect(await done(last(eu).get("k", marked))).toMatchObject({ value: "ab" });

    await done(last(eu).put("t", "a", { ttlMs: 5_000, ...marked }));
    const expiresAtMs = Math.floor(scenario.world.time.nowMs()) + 60_000;
    expect(await done(last(us).touch("t", { expiresAtMs, ...marked }))).toBe(true);
    expect((await done(eu.rawBucket("last").get("t", marked))).siblings).toMatchObject([
      { expiresAtMs },
    ]);

    await done(eu.bucket("sets", { type: counter() }).increment("c", 7, marked));
    expect((await done(us.bucket("sets", { type: counter() }).get("c", marked))).value).toBe(7);
  });

  it("during a cut, calls that read are behind, and a patient one outlasts it", async () => {
    const { eu, us, marked } = await twoRegions();
    scenario.cutRegion("eu");
    await done(last(eu).put("k", "a", marked));
    await done(sets(eu).add("k", "a", marked));
    for (const bucket of [last(us), sets(us)]) {
      const read = await done<unknown>(bucket.get("k", { ifBehind: "return", ...marked }));
      expect(read).toMatchObject({ kind: "absent", behind: true });
      await expectBehind(bucket.get("k", marked));
    }
    await expectBehind(sets(us).remove("k", "a", marked));
    scenario.world.time.after(2_000, () => scenario.heal());
    expect(await done(last(us).get("k", { timeoutMs: 50_000, ...marked }))).toMatchObject({
      value: "a",
    });
  });

  it("the last dot of an actor does not stand for its earlier sibling", async () => {
    const { eu, us, marked } = await twoRegions({ bucket: ONE_COPY });
    scenario.cutRegion("eu");
    await done(notes(eu).put("k", "a", "unseen", marked));
    const second = await done(notes(eu).put("k", "b", "unseen", marked));
    await done(notes(us).put("k", "c", second));
    await expectBehind(notes(us).get("k", marked));
  });

  it("a blind put neither forgets nor replaces what was read", async () => {
    const { eu, us, marked } = await twoRegions();
    await done(notes(eu).put("k", "a", "unseen"));
    await done(notes(eu).get("k", marked));
    await done(notes(us).put("k", "b", "unseen", marked));
    expect(await done(notes(us).get("k", marked))).toMatchObject({ kind: "siblings" });
  });

  it("a write wins over one that a faster clock has stamped", async () => {
    const { eu, us, marked } = await twoRegions();
    const registers = (store: Store) => store.bucket("sets", { type: register<string>() });
    scenario.cutRegion("eu");
    for (const node of ["eu1", "eu2", "eu3"]) scenario.machine(node).clock.offsetMs = 2_000;
    await scenario.run(2_000);
    for (const [store, value] of [
      // A store that has connected before would date its write by the right time.
      [await connect("eu"), "old"],
      [us, "new"],
    ] as const) {
      await done(last(store).put("k", value, marked));
      await done(registers(store).set("k", value, marked));
    }
    const [before, after] = await done(
      Promise.all([eu, us].map((store) => store.rawBucket("last").get("k"))),
    );
    expect(hasLaterTimestamp(after!.context, before!.context)).toBe(true);
    scenario.heal();
    const patient = { timeoutMs: 50_000, ...marked };
    expect(await done(last(eu).get("k", patient))).toMatchObject({ value: "new" });
    expect(await done(registers(eu).get("k", patient))).toMatchObject({ value: "new" });
  });
});

describe("after a write was lost with its region,", () => {
  async function loseUs(): Promise<void> {
    const nodes = ["us1", "us2", "us3"];
    scenario.crash(...nodes);
    await scenario.run(30_000);
    await scenario.changeRing("eu1", { kind: "remove", nodes }, true);
    await scenario.run(5_000);
    expect(scenario.cluster.ring.regions).toEqual(["eu"]);
  }

  it("a later lww write of anybody ends BEHIND at once", async () => {
    const { eu, us, marked } = await twoRegions({ regions: { eu: 4, us: 3 } });
    scenario.cutRegion("us");
    for (const key of ["own", "other", "deleted"]) await done(last(us).put(key, "lost", marked));
    await loseUs();
    await expectBehind(last(eu).get("own", marked));
    await done(last(eu).put("own", "again", marked));
    await done(last(eu).put("other", "again"));
    await done(last(eu).delete("deleted", marked));
    const reads = ["own", "other", "deleted"].map((key) => orError(last(eu).get(key, marked)));
    expect(await done(Promise.all(reads))).toMatchObject([
      { value: "again" },
      { value: "again" },
      { kind: "absent" },
    ]);
  });

  it("siblings and data types recover although the holder goes on writing", async () => {
    const { eu, us, marked } = await twoRegions({ regions: { eu: 4, us: 3 } });
    const write = async (store: Store, value: string): Promise<void> => {
      await done(notes(store).group("g").put("k", value, "unseen", marked));
      await done(sets(store).add("k", value, marked));
      marked.bookmark = eu.bookmark(`${marked.bookmark}`);
    };
    scenario.cutRegion("us");
    await write(us, "lost");
    await loseUs();
    for (const value of ["a", "b"]) {
      await expectBehind(sets(eu).get("k", marked));
      for (const clock of [...clientClocks, ...scenario.cluster.nodes.map((node) => node.clock)])
        clock.offsetMs += 8 * 60_000;
      await scenario.run(31_000); // the clients ask for the time again
      await write(eu, value);
    }
    expect(await done(orError(notes(eu).group("g").get("k", marked)))).toMatchObject({
      kind: "siblings",
    });
    expect([...(await done(sets(eu).get("k", marked))).value]).toEqual(["a", "b"]);
  });

  it("a client of that region and its watch go on with the state that is left", async () => {
    const { us } = await twoRegions({ regions: { eu: 4, us: 3 } });
    await done(last(us).put("k", "kept", { regions: "each" }));
    scenario.cutRegion("us");
    await done(last(us).put("k", "lost"));
    const states = last(us).watch("k");
    expect((await done(states.next())).value).toMatchObject({ value: "lost" });
    const next = states.next();
    await loseUs();
    scenario.heal();
    expect((await done(next)).value).toMatchObject({ value: "kept" });
    expect(await done(last(us).get("k", { strict: true }))).toMatchObject({ value: "kept" });
  });
});

describe("a removal that is looked up in eu, and minted at a stale replica in us,", () => {
  const update = (node: string, fields: object) => {
    const request = create(UpdateRequestSchema, {
      bucket: "sets",
      key: encodeUtf8("k"),
      ...fields,
    });
    return done(scenario.machine(node).storageNode!.clients.serve("update", request));
  };
  const lookUp = async (fields: object) => {
    const found = await update("eu1", { lookUp: true, ...fields });
    return "code" in found ? expect.fail(found.message) : found;
  };
  const removal = (item: string) => [{ act: { case: "remove", value: encodeUtf8(`"${item}"`) } }];

  async function milkAndCut() {
    const all = await twoRegions();
    await done(sets(all.eu).add("k", "milk", all.marked));
    await scenario.run(1_000);
    scenario.cutRegion("eu");
    return all;
  }

  it("does not bring back what a bookmark has seen removed", async () => {
    const { eu, us, marked } = await milkAndCut();
    const reader = { bookmark: eu.bookmark() };
    await done(sets(eu).remove("k", "milk", marked));
    await done(sets(eu).get("k", reader));
    const { changes } = await lookUp({ changes: removal("tea") });
    expect(await update("us1", { changes })).not.toHaveProperty("code");
    for (const each of [marked, reader]) await expectBehind(sets(us).get("k", each));
    scenario.heal();
    const read = await done(sets(us).get("k", { timeoutMs: 50_000, ...marked }));
    expect([...read.value]).toEqual([]);
  });

  it.each([{}, undefined])("hides no entry if it is a repeat with at_least %j", async (atLeast) => {
    const { eu, us, marked } = await milkAndCut();
    const cart = sets(eu);
    await done(cart.get("k"));
    await done(cart.add("k", "milk"));
    const asked = { changes: removal("tea"), operationId: new Uint8Array(16).fill(7), atLeast };
    expect(await update("eu1", asked)).not.toHaveProperty("code");
    const { changes, context } = await lookUp(asked);
    await update("us1", { ...asked, changes, retry: true, atLeast: atLeast && { context } });
    expect([...(await done(sets(us).get("k", marked))).value]).toEqual(["milk"]);
  });
});

it("after restarts, a collected key is absent in the epoch of its delete, and after a later round", async () => {
  const collection = { graceMs: 0, intervalMs: 200 };
  const { store, marked } = await oneRegion({ nodes: 4, owners: 3, collection });
  await done(notes(store).delete("k", await done(notes(store).put("k", "a", "unseen")), marked));
  const text = `${marked.bookmark}`;
  await scenario.run(10_000);
  scenario.crash("n1", "n2", "n3");
  await scenario.start("n1", "n2", "n3");
  await scenario.run(10_000);
  expect(await done(orError(notes(store).get("k", marked)))).toHaveProperty("context.length", 0);
  await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
  await scenario.run(20_000);
  await expectBehind(notes(store).get("k", { bookmark: store.bookmark(text) }));
  expect(await done(notes(store).get("k", marked))).toMatchObject({ kind: "absent" });
  await done(notes(store).delete("k", await done(notes(store).put("k", "b", "unseen"))));
  await scenario.run(10_000);
  const late = await done(orError(notes(store).get("k", { bookmark: store.bookmark(text) })));
  expect(late).toMatchObject({ kind: "absent" });
});

it("a write that lies only in a hint is not taken for collected", async () => {
  const { store, marked } = await oneRegion({ nodes: 5, bucket: ONE_COPY });
  const primary = scenario.nodesOf("k")[0]!;
  scenario.crash(primary);
  await scenario.run(3_000);
  const { receipt } = await done(notes(store).put("k", "a", "unseen", marked));
  scenario.crash(...receipt.acknowledged);
  await scenario.start(primary);
  await scenario.run(5_000);
  await expectBehind(notes(store).get("k", marked));
});

it("the drop of a bucket ends its entries, also while a node is down", async () => {
  const { store, marked } = await oneRegion({});
  const room = last(store).group("g");
  await done(room.put("k", "a", marked));
  await done(notes(store).put("k", "a", "unseen", marked));
  for (const name of ["last", "story"]) await done(store.dropBucket(name, { keepSettings: true }));
  scenario.crash("n3");
  expect(await done(orError(notes(store).get("k", marked)))).toMatchObject({ kind: "absent" });
  await done(room.put("k", "b", marked));
  expect(await done(room.get("k", marked))).toMatchObject({ value: "b" });
});

it("linearizable keys and absent ones take no room", async () => {
  const { store, marked } = await oneRegion({});
  const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
  await done(accounts.update("k", () => 1, marked));
  expect(await done(accounts.get("k", marked))).toMatchObject({ value: 1 });
  for (const name of ["none", "sets", "story"]) await done(store.rawBucket(name).get("k", marked));
  expect(`${marked.bookmark}`).toBe(`${store.bookmark()}`);
});
