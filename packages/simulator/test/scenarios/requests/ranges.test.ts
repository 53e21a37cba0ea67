import type { MessageInitShape } from "@bufbuild/protobuf";
import { counter, type Store } from "@coterie/client/core";
import { encodeUtf8, type NodeId } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { Coordinator } from "@coterie/quorum";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { create, Error_Code, GetRangeRequestSchema, PutRequestSchema } from "@coterie/wire";
import { afterEach, expect, it, vi } from "vitest";
import { textOf } from "../../../src/clients/client-answer.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const bucket = "story";
const ROOM = encodeUtf8("room");
let scenario: Scenario;
afterEach(() => {
  vi.restoreAllMocks();
  scenario.close();
});

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, bucket: { mode: "lww" }, ...options });
}

const until = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 600_000);
const at = (node: NodeId) => scenario.machine(node).storageNode!.clients;

function placeOfRoom(): { primaries: readonly NodeId[]; fallback: NodeId } {
  const { ring } = scenario.cluster;
  const partition = partitionOfRow(encodeRowKey(bucket, ROOM, 0, ROOM), ring.record.partitions);
  return { primaries: ring.allPrimaries(partition, 3), fallback: ring.fallbacks(partition, 3)[0]! };
}

async function put(node: NodeId, keys: Iterable<string>, more = {}, group = ROOM): Promise<void> {
  const puts = [...keys].map((key) => {
    const groupedKey = { group, key: encodeUtf8(key) };
    return at(node).serve(
      "put",
      create(PutRequestSchema, { bucket, groupedKey, value: encodeUtf8("1"), w: 3, ...more }),
    );
  });
  expect((await until(Promise.all(puts))).filter(isFailure)).toEqual([]);
}

/** The keys of a page and its cursor, or the failure. */
async function ask(
  node: NodeId,
  more: Omit<MessageInitShape<typeof GetRangeRequestSchema>, "$typeName" | "$unknown"> = {},
): Promise<string> {
  const request = Object.assign(create(GetRangeRequestSchema, { bucket, group: ROOM }), more);
  const answer = await at(node).serve("getRange", request, undefined);
  if (isFailure(answer)) return `${Error_Code[answer.code]}: ${answer.message}`;
  return `${answer.entries.map(({ key }) => textOf(key)).join(" ")}|${textOf(answer.next)}`;
}

const page = (...asked: Parameters<typeof ask>): Promise<string> => until(ask(...asked));

async function withSdk(use: (store: Store) => Promise<void>): Promise<void> {
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  await until(use(store));
}

async function keysOf(
  entries: AsyncIterable<{ key: string }> | Iterable<{ key: string }>,
): Promise<string> {
  const keys = [];
  for await (const { key } of entries) keys.push(key);
  return keys.join(" ");
}

it("the bounds of a range only narrow one another, in both directions", async () => {
  await begin({ nodes: 5 });
  await put("n1", ["a", "b", "b1", "b2", "c", "d"]);
  await put("n1", "x", {}, encodeUtf8("room2"));
  const [a, b, b1, c, d] = ["a", "b", "b1", "c", "d"].map(encodeUtf8) as Uint8Array[];
  for (const { id } of scenario.cluster.nodes)
    expect(await page(id, { limit: 6 })).toBe("a b b1 b2 c d|");
  expect(await page("n1", { from: b!, to: d!, reverse: true })).toBe("c b2 b1 b|");
  expect(await page("n1", { prefix: b!, after: a!, limit: 2 })).toBe("b b1|b1");
  expect(await page("n1", { prefix: b!, after: b1!, to: d! })).toBe("b2|");
  expect(await page("n1", { prefix: b!, after: d!, reverse: true })).toBe("b2 b1 b|");
  expect(await page("n1", { prefix: b!, from: c! })).toBe("|");
  expect(await page("n1", { prefix: Uint8Array.of(255) })).toBe("|");
});

it("a replica that stops among expired keys does not end the range", async () => {
  await begin();
  const expiresAtMs = Math.floor(scenario.world.time.nowMs()) + 500;
  await put("n1", "bcd", { value: new Uint8Array(600_000), expiresAtMs });
  await put("n1", "ae");
  await scenario.run(5_000);
  expect(await page("n1")).toBe("a e|");
  expect(await page("n1", { reverse: true })).toBe("e a|");
});

it("a page is exact although its replicas differ and stop at different keys", async () => {
  await begin();
  await put("n1", "abfgh");
  scenario.crash("n3");
  const expiresAtMs = Math.floor(scenario.world.time.nowMs()) + 500;
  await put("n1", "bc", { value: new Uint8Array(600_000), expiresAtMs, w: 2 });
  await put("n1", "d", { w: 2 });
  scenario.crash("n1");
  await scenario.run(3_000);
  await scenario.start("n3");
  await scenario.run(200);
  expect(await page("n3", { limit: 3 })).toBe("a d f|f");
});

it("a cached page needs no shard, until a write comes between its keys", async () => {
  // With this seed, nodes have their caches.
  await begin({ seed: 1 });
  await put("n1", "ac");
  expect(await page("n1", { r: 3 })).toBe("a c|");
  const asked = vi.spyOn(LocalMailbox.prototype, "ask");
  expect(await page("n1", { r: 3, limit: 1 })).toBe("a|a");
  expect(asked).not.toHaveBeenCalledWith("range", expect.anything());
  await put("n2", "b");
  expect(await page("n1", { r: 3 })).toBe("a b c|");
});

it("a replica that meets a damaged row does not count", async () => {
  await begin();
  await put("n1", "abc");
  scenario.machine("n1").rot([0]);
  expect(await page("n1", { r: 1 })).toBe("a b c|");
});

it("a replica that has lost its disk does not count", async () => {
  await begin({ nodes: 5 });
  const [whole, wiped, behind] = placeOfRoom().primaries as [NodeId, NodeId, NodeId];
  scenario.crash(behind);
  await put(whole, "a", { w: 2, strict: true });
  scenario.crash(whole, wiped);
  scenario.machine(wiped).wipe();
  await scenario.start(behind);
  await scenario.start(wiped);
  await scenario.run(3_000);
  // The second page could come from a cache.
  for (let pages = 0; pages < 2; pages++)
    expect(await page(behind, { strict: true })).toMatch(/^UNAVAILABLE.*is recovering/);
});

it("a step that waits for its shard during a ring change begins again", async () => {
  await begin({ nodes: 4, owners: 3, timeoutMs: 120_000 });
  const groups = [..."abcdefghijklmnop"].map(encodeUtf8);
  for (const group of groups) await put("n1", "k", {}, group);
  const original = LocalMailbox.prototype.ask;
  const stalled = scenario.world.sleep(25_000);
  vi.spyOn(LocalMailbox.prototype, "ask").mockImplementation(async function (
    this: LocalMailbox,
    kind,
    question,
  ) {
    if (kind === "range") await stalled;
    return original.call(this, kind, question);
  });
  const pages = Promise.all(groups.map((group) => ask("n1", { group, r: 1 })));
  await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
  expect(await until(pages)).toEqual(groups.map(() => "k|"));
  expect(scenario.machine("n1").disk.rowKeys().length).toBeLessThan(groups.length);
});

it("fallbacks count beside a primary, and never alone", async () => {
  await begin({ nodes: 5 });
  const { primaries, fallback } = placeOfRoom();
  await put(fallback, "a");
  scenario.crash(...primaries);
  await scenario.run(5_000);
  await put(fallback, "b", { w: 2 });
  expect(await page(fallback)).toMatch(/^UNAVAILABLE.*no primary/);
  await scenario.start(primaries[0]!);
  await scenario.run(200);
  expect(await page(primaries[0]!)).toBe("a b|");
});

it("a page does not wait for a replica that hangs", async () => {
  await begin();
  await put("n1", "ab");
  for (const node of ["n2", "n3"]) {
    scenario.machine(node).pause();
    expect(await page("n1", { timeoutMs: 200 })).toBe("a b|");
    scenario.machine(node).resume();
  }
});

it("a node refuses a bad range, and a read creates no bucket", async () => {
  await begin({ otherKeys: new Map([["k", "linearizable"]]) });
  for (const [request, sentence] of [
    [{ limit: 0 }, "1 to 1000"],
    [{ limit: 1_001 }, "1 to 1000"],
    [{ after: new Uint8Array(4_097) }, "at most 4096"],
    [{ group: new Uint8Array(0) }, "group"],
    [{ r: 4 }, "4"],
    [{ bucket: "linearizable", r: 1 }, "linearizable"],
  ] as const) {
    expect(await page("n1", request)).toMatch(new RegExp(`^INVALID.*${sentence}`));
  }
  expect(await page("n1", { bucket: "unknown" })).toBe("|");
  expect(scenario.machine("n1").storageNode!.operators.listBuckets().buckets).toHaveLength(2);
});

it("the SDK pages, lists and clears a range", async () => {
  await begin();
  await withSdk(async (store) => {
    const messages = store.bucket<string>(bucket, { merge: "lww" });
    const room = messages.group("room");
    await messages.put("b", "plain");
    await room.putMany([..."abcde"].map((key) => ({ key, value: key.toUpperCase() })));
    const first = await room.range({ reverse: true, limit: 3 });
    expect(first).toMatchObject({
      entries: [{ value: "E" }, { value: "D" }, { value: "C" }],
    });
    const second = await room.range({ reverse: true, limit: 3, cursor: first.next });
    expect(second).toMatchObject({ entries: [{ key: "b" }, { key: "a" }], next: undefined });
    expect(await keysOf(room.keys({ from: "b", limit: 2 }))).toBe("b c");
    for (const refused of [
      () => room.range({ limit: 0 }),
      () => room.range({ from: 5 as never }),
      () => room.clear({ to: "" }),
      () => room.clear({ end: "b" } as never),
      () => room.clear({ limit: 1 } as never),
      () => room.clear({ groupPrefix: "r" }),
    ]) {
      expect(await orError<unknown>(refused())).toMatchObject({ code: "INVALID" });
    }
    for (const nothing of [
      { from: "d", to: "b" },
      { from: "d", to: "b", reverse: true },
      { to: "" },
    ])
      expect(await room.range(nothing)).toMatchObject({ entries: [], next: undefined });
    expect(await room.clear({ from: "d", to: "b" })).toBe(0);
    expect(await room.clear({ from: "b", to: "e" })).toBe(3);
    expect(await keysOf(room.entries())).toBe("a e");
    expect(await messages.get("b")).toMatchObject({ value: "plain" });
  });
});

it("the SDK refuses a damaged or foreign cursor", async () => {
  const roomOf = (store: Store, name = bucket, group = "room") =>
    store.bucket<string>(name, { merge: "lww" }).group(group);
  const foreign = { code: "INVALID", message: expect.stringContaining("belongs to another") };
  const damaged = { code: "INVALID", message: expect.stringContaining("damaged") };
  await begin();
  await withSdk(async (store) => {
    const room = roomOf(store);
    await room.putMany([..."ab"].map((key) => ({ key, value: key })));
    const cursor = (await room.range({ limit: 1 })).next!;
    expect((await room.range({ cursor })).entries).toMatchObject([{ key: "b" }]);
    for (const other of [roomOf(store, "other"), roomOf(store, bucket, "other")])
      expect(await orError(other.range({ cursor }))).toMatchObject(foreign);
    expect(await orError(room.range({ cursor, reverse: true }))).toMatchObject(foreign);
    for (const text of ["", "a", cursor.slice(0, -2), `${cursor.slice(0, -1)}2`])
      expect(await orError(room.range({ cursor: text }))).toMatchObject(damaged);
    expect(await orError(room.clear({ from: cursor }))).toMatchObject({ code: "INVALID" });
    expect(await orError(room.range({ after: cursor }))).toMatchObject({ code: "INVALID" });
  });
});

it("a page of equal replicas needs no get, and has the context that a get would have", async () => {
  await begin();
  await withSdk(async (store) => {
    const room = store.bucket<string>("notes").group("room");
    await room.put("a", "repeated", "unseen", { operationId: "ab".repeat(16), w: 3 });
    const { context } = await room.get("a");
    const gets = vi.spyOn(Coordinator.prototype, "get");
    expect((await room.range()).entries).toMatchObject([{ context }]);
    expect(gets).not.toHaveBeenCalled();
  });
});

it("the SDK reads ranges of siblings, data types, large values and keys that are no text", async () => {
  await begin({ timeoutMs: 10_000 });
  await withSdk(async (store) => {
    const files = store.bucket<string>("files").group("g");
    for (const key of "aabc") await files.put(key, key.repeat(600_000), "unseen");
    const { entries } = await files.range();
    expect(entries.map(({ kind }) => kind)).toEqual(["siblings", "value", "value"]);
    await files.put("b", "short", entries[1]!);
    expect(await files.get("b")).toMatchObject({ value: "short" });
    expect(await files.clear()).toBe(3);

    const votes = store.bucket("votes", { type: counter() }).group("g");
    for (const byte of [254, 255, 255]) await votes.increment(Uint8Array.of(byte));
    const { next } = await votes.range({ limit: 1 });
    expect((await votes.range({ cursor: next })).entries).toMatchObject([{ value: 2 }]);
    expect(await votes.clear()).toBe(2);
    expect(await keysOf(votes.keys())).toBe("");
  });
});
