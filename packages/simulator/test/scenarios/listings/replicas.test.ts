import { serialize } from "node:v8";
import { encodeUtf8 } from "@coterie/core";
import type { AnySpace, OrderedTransaction } from "@coterie/shard-engine";
import { create, ListRequestSchema } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { orError } from "../../../src/clients/single-writes.ts";
import type { Message } from "../../../src/recording/messages.ts";
import type { ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { ListedBucket, type Mode } from "./listed-bucket.ts";

let listed: ListedBucket;
let messages: Message[];
let holds: (message: Message) => boolean;
afterEach(() => listed.scenario.close());

async function begin(mode: Mode, nodes = 3, options: ScenarioOptions = {}): Promise<void> {
  messages = [];
  holds = () => false;
  const onMessage = (message: Message) => {
    messages.push(message);
    if (holds(message)) message.carrier.hold();
  };
  // Without hints, a replica that was down stays behind.
  listed = await ListedBucket.begin(mode, { nodes, hintBytesMax: 1, onMessage, ...options });
}

/** The calls between nodes that a job causes. */
async function costOf(job: () => Promise<unknown>) {
  await listed.scenario.run(1_000);
  messages.length = listed.pages.length = 0;
  await job();
  const calls = (...kinds: string[]) =>
    messages.filter(({ kind, isReply }) => !isReply && kinds.includes(kind)).length;
  return { gets: calls("read", "linearizableKey", "get") };
}

/** The bytes of all messages that a job causes. */
async function bytesOf(job: () => Promise<unknown>) {
  await costOf(job);
  return [...new Set(messages.map(({ carrier }) => carrier))].reduce(
    (sum, { frame }) => sum + serialize(frame).length,
    0,
  );
}

describe.each(["siblings", "linearizable"] as const)("in a %s bucket", (mode) => {
  it.each([3, 6])("a listing among %i nodes that agree needs no get", async (nodes) => {
    await begin(mode, nodes);
    const keys = await listed.fill(250);
    // The ballots are of an older epoch from now on.
    await listed.done(listed.store.bucket("other", { mode: "linearizable" }).put("k", 1));
    const cost = await costOf(async () => {
      const entries = await listed.all(listed.raw.entries());
      expect(entries.map(({ key }) => key)).toEqual(keys);
    });
    expect(cost).toMatchObject({ gets: 0 });
  });

  it("a listing, and a range of a group, pass no deleted keys", async () => {
    await begin(mode);
    await listed.fill(300, "k", "g");
    await listed.done(listed.put("z", "g"));
    expect(await listed.done(listed.raw.clear({ prefix: "k" }))).toBe(300);
    await costOf(async () => expect(await listed.names()).toEqual(["g/z"]));
    expect(listed.pages.map(({ lookedAt }) => lookedAt)).toEqual([1]);
    for (const reverse of [false, true]) {
      const page = await listed.done(listed.raw.group("g").range({ reverse }));
      expect(page.entries.map(({ key }) => key)).toEqual(["z"]);
    }
    expect(listed.ranges.slice(-2).map(({ lookedAt }) => lookedAt! < 80)).toEqual([true, true]);
  });

  it("a replica that has missed puts and deletes neither hides a key nor brings one back", async () => {
    await begin(mode);
    const { scenario } = listed;
    const old = await listed.fill(30, "a");
    await listed.fill(3, "k", "emptied");
    await listed.fill(3, "k", "thinned");
    await listed.fill(3, "k", "lagging");
    scenario.crash("n3");
    await listed.fill(2, "l", "lagging");
    await listed.done(listed.delete("k001", "lagging"));
    const added = await listed.fill(30, "b");
    for (const key of old.slice(0, 25)) await listed.done(listed.delete(key));
    await listed.done(listed.raw.group("emptied").clear());
    await listed.done(listed.raw.group("thinned").clear({ to: "k002" }));
    scenario.crash("n1", "n2");
    await scenario.start("n3");
    await scenario.start("n2");
    await scenario.run(3_000);
    expect(await listed.done(listed.raw.group("lagging").count())).toBe(4);
    expect(await listed.all(listed.raw.groups())).toMatchObject([
      { group: "lagging" },
      { group: "thinned" },
    ]);
    const lagging = ["k000", "k002", "l000", "l001"].map((key) => `lagging/${key}`);
    const wanted = [...old.slice(25), ...added, ...lagging, "thinned/k002"];
    const paged: string[] = [];
    let cursor: string | undefined;
    do {
      const page = await listed.done(listed.raw.range({ limit: 7, cursor }));
      paged.push(...page.entries.map(({ group, key }) => (group ? `${group}/${key}` : key)));
      cursor = page.next;
    } while (cursor !== undefined);
    expect(paged).toEqual(wanted);
  });

  it("keys that an earlier release has written are listed as soon as the nodes have ordered them", async () => {
    await begin(mode);
    const { scenario } = listed;
    const keys = await listed.fill(600);
    await listed.done(listed.delete(keys.pop()!));
    scenario.crash("n1", "n2", "n3");
    // That release writes no entries, and does not renew this record.
    for (const { disk } of scenario.cluster.nodes) {
      const transaction = disk.open().begin() as OrderedTransaction<AnySpace>;
      transaction.delete("meta", encodeUtf8("leaves/key-order"));
      for (const { key } of transaction.range("indexEntries", new Uint8Array(), undefined, 20))
        transaction.delete("indexEntries", key);
      transaction.commit();
      disk.commitMs = 300;
    }
    await scenario.start("n1", "n2", "n3");
    const list = async () =>
      expect(await listed.names({ reverse: true })).toEqual(keys.toReversed());
    const request = create(ListRequestSchema, { bucket: listed.raw.name });
    const early = await listed.done(scenario.machine("n1").storageNode!.clients.list(request));
    expect(early).toMatchObject({ message: expect.stringContaining("still ordering the keys") });
    await list();
    await scenario.run(60_000);
    expect((await costOf(list)).gets).toBe(0);
  });

  it("a listing asks another owner if one does not answer", async () => {
    await begin(mode, 5);
    const keys = await listed.fill(40);
    for (const { id } of listed.scenario.cluster.nodes) {
      holds = ({ kind, to, isReply }) => kind === "readIndex" && to === id && !isReply;
      expect(await listed.names()).toEqual(keys);
    }
  });

  it("a cursor outlasts a ring change, and listings are whole in each of its phases", async () => {
    await begin(mode, 6, { owners: 3 });
    const { scenario } = listed;
    const keys = await listed.fill(60);
    const { next: cursor } = await listed.done(listed.raw.range({ limit: 20 }));
    const nodes = ["n4", "n5", "n6"].map((id) => ({ id, weight: 1, zone: "" }));
    await scenario.changeRing("n1", { kind: "join", nodes });
    const phases = new Set<string>();
    do {
      phases.add(scenario.cluster.ring.record.phase);
      expect(await listed.names()).toEqual(keys);
      await scenario.run(50);
    } while (scenario.cluster.ring.record.phase !== "stable");
    expect([...phases]).toEqual(["joining", "switched"]);
    const rest = await listed.done(listed.raw.range({ cursor }));
    expect(rest.entries.map(({ key }) => key)).toEqual(keys.slice(20));
  });

  it("a listing fails, and does not come out short, while a partition lacks its quorum", async () => {
    await begin(mode, 5);
    await listed.fill(40);
    listed.scenario.crash("n1", "n2", "n3");
    await listed.scenario.run(3_000);
    expect(await listed.done(orError(listed.raw.count()))).toMatchObject({ code: "UNAVAILABLE" });
  });
});

it("a lost entry of the order hides no key, also from a listing that asks one replica", async () => {
  await begin("lww");
  const keys = await listed.fill(3);
  for (const { disk } of listed.scenario.cluster.nodes) disk.loseIndexEntry(1);
  const counted = await listed.done(orError(listed.raw.count({ r: 1 })));
  expect(counted instanceof Error ? keys.length : counted).toBe(keys.length);
  await listed.scenario.run(3_000);
  expect(await listed.names({ r: 1 })).toEqual(keys);
});

it("a strict listing asks as many replicas as a strict get", async () => {
  await begin("lww");
  const quick = listed.store.bucket("quick", { mode: "lww", definition: { r: 1 } });
  await listed.done(quick.put("k", 1, { w: 3 }));
  for (const strict of [false, true]) expect(await listed.done(quick.count({ strict }))).toBe(1);
  expect(listed.pages.map(({ receipt }) => receipt!.primaries)).toEqual([1, 2]);
});

it("a listing of keys brings no values from any node", async () => {
  await begin("lww", 5);
  for (let i = 0; i < 20; i++)
    await listed.done(listed.put(`k${i}`, undefined, "x".repeat(50_000)));
  expect(await bytesOf(() => listed.names())).toBeLessThan(200_000);
  expect(await bytesOf(() => listed.all(listed.raw.entries()))).toBeGreaterThan(1_000_000);
});

it.each(["siblings", "lww", "linearizable"] as const)(
  "a page without values of a %s bucket says how many each key has",
  async (mode) => {
    await begin(mode, 5);
    for (const key of ["a", "b", "b"]) await listed.done(listed.put(key, "g", "x".repeat(200_000)));
    for (const raw of [listed.raw, listed.raw.group("g")]) {
      const { entries } = await listed.done(raw.range({ keysOnly: true }));
      expect(entries.map(({ siblings }) => siblings.map(({ bytes }) => bytes.length))).toEqual([
        [0],
        mode === "siblings" ? [0, 0] : [0],
      ]);
      expect(await bytesOf(() => listed.done(raw.range({ keysOnly: true })))).toBeLessThan(150_000);
    }
  },
);

it("a caller that stops early has not paid for the whole bucket, and a small bucket takes one call", async () => {
  await begin("lww");
  await listed.fill(450);
  await listed.fill(5, "k", "small");
  await costOf(async () => expect(await listed.names({ limit: 3 })).toHaveLength(3));
  expect(listed.pages.map(({ lookedAt }) => lookedAt)).toEqual([3]);
  await costOf(() => listed.done(listed.raw.entries()[Symbol.asyncIterator]().next()));
  expect(listed.pages.map(({ lookedAt }) => lookedAt)).toEqual([100]);
  await costOf(async () => expect(await listed.names({ groupPrefix: "s" })).toHaveLength(5));
  expect(listed.pages).toHaveLength(1);
});

it("a linearizable key whose delete only one replica has accepted does not go and come back", async () => {
  await begin("linearizable");
  const { scenario, store } = listed;
  const [first, second, third] = scenario.cluster.nodes.map(({ id }) => id) as [
    string,
    string,
    string,
  ];
  scenario.crash(third);
  await scenario.run(3_000);
  await listed.done(listed.put("k"));
  // Nothing arrives after the first proposal. Otherwise the other node would propose the delete, too.
  let leader = "";
  holds = ({ phase, isReply, from }) => {
    if (phase === "accept" && !isReply) leader ||= from;
    return leader !== "";
  };
  const deleted = store.bucket("b", { mode: "linearizable" }).delete("k", { timeoutMs: 500 });
  expect(await listed.done(orError(deleted))).toMatchObject({ inDoubt: true });
  const other = leader === first ? second : first;
  scenario.crash(first, second);
  holds = () => false;
  await scenario.start(leader, third);
  await scenario.run(1_000);
  const shown = await listed.names();
  scenario.crash(leader);
  await scenario.start(other);
  await scenario.run(3_000);
  expect(await listed.names()).toEqual(shown);
});
