// Linearizable writes that name a floor in place of a version.
import type { LinearizableBucket } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { create, Encoding, Error_Code, type PutRequest, PutRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import type { Message } from "../../../src/recording/messages.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { doze } from "../doze.ts";

let scenario: Scenario;
let sent: Message[];
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const requestsOf = (name: string): string[] =>
  sent.filter(({ from, key }) => from === name && key !== undefined).map(({ kind }) => kind);

async function begin(options: ScenarioOptions = {}): Promise<void> {
  sent = [];
  const otherKeys = new Map([["k", "linearizable"]] as const);
  const onMessage = (message: Message): void => void sent.push(message);
  scenario = await Scenario.begin({ nodes: 3, otherKeys, onMessage, ...options });
}

async function program(name: string): Promise<LinearizableBucket<number>> {
  const { world, cluster } = scenario;
  const parts = { name, world, cluster, random: world.random, storeOptions: { timeoutMs: 9_000 } };
  const { store } = await SdkProcess.start(parts);
  return store.bucket<number>("linearizable", { mode: "linearizable" });
}

async function putOften(bucket: LinearizableBucket<number>, times: number): Promise<void> {
  for (let i = 1; i <= times; i++) await done(bucket.put("k", i));
}

/** One attempt of the same operation, as plain gRPC sends it. */
function attempt(
  fields: Partial<
    Pick<PutRequest, "sinceVersion" | "voidBelow" | "ifVersion" | "retry" | "operationId">
  >,
  at = "n1",
) {
  const content = { value: encodeUtf8("-1"), encoding: Encoding.JSON };
  const operationId = new Uint8Array(16).fill(7);
  const put = { bucket: "linearizable", key: encodeUtf8("k"), operationId, ...content, ...fields };
  return done(
    scenario.machine(at).storageNode!.clients.serve("put", create(PutRequestSchema, put)),
  );
}

it("the first put of a program reads its key, and the next ones are one request, however often others have written", async () => {
  await begin();
  await putOften(await program("old"), 30);
  const fresh = await program("new");
  await done(fresh.put("k", 0));
  await done(fresh.put("other", 0));
  expect(requestsOf("new")).toEqual(["get", "put", "put"]);
});

it.each([
  [0, ["put"]],
  [3_000, ["get", "put"]],
])("after many changes of its key and %i ms, a put takes the requests %j", async (ms, requests) => {
  await begin();
  const idle = await program("idle");
  await done(idle.put("other", 0));
  await putOften(await program("busy"), 20);
  await scenario.run(ms);
  sent = [];
  await done(idle.put("k", 0));
  expect(requestsOf("idle")).toEqual(requests);
  expect(await done(idle.get("k"))).toMatchObject({ value: 0 });
});

type Bucket = LinearizableBucket<number>;
const OWN_ID = { operationId: "ab".repeat(16), firstAttempt: true };
const WRITES: Record<string, (bucket: Bucket) => Promise<unknown>> = {
  put: (bucket) => bucket.put("k", 0),
  create: (bucket) => bucket.put("k", 0, { ifVersion: 0 }),
  commit: (bucket) => bucket.atomic().put("k", 0).put("order", 0).commit(),
  "commit that creates": (bucket) =>
    bucket.atomic().put("k", 0, { ifVersion: 0 }).put("order", 0).commit(),
  "put with an id of its own": (bucket) => bucket.put("k", 0, OWN_ID),
  "commit with an id of its own": (bucket) =>
    bucket.atomic().put("k", 0, { ifVersion: 0 }).commit(OWN_ID),
};

it.each(
  ["a new program", "a busy program", "a program that saw it long ago"].flatMap((who) =>
    Object.keys(WRITES).map((write) => [write, who]),
  ),
)(
  "a %s of a quiet key by %s goes around a frozen coordinator without doubt",
  async (write, who) => {
    await begin();
    const earlier = await program("earlier");
    const early = who.includes("long ago") ? await program("app") : undefined;
    if (early !== undefined) await done(early.delete("k"));
    await putOften(earlier, 40);
    const { coordinator } = (await done(earlier.delete("k"))).receipt;
    // Now no node knows how far the versions have come.
    scenario.crash("n1", "n2", "n3");
    await scenario.start("n1", "n2", "n3");
    await scenario.run(5_000);
    const bucket = early ?? (await program("app"));
    for (let i = 0; i < (who.includes("new") ? 0 : 10); i++)
      await done(bucket.put(`other ${i}`, i));
    scenario.machine(coordinator!).pause();
    const beganMs = scenario.world.time.monotonicMs();
    expect(await done(orError(WRITES[write]!(bucket)))).not.toBeInstanceOf(Error);
    expect(scenario.world.time.monotonicMs() - beganMs).toBeLessThan(1_000);
    await done(earlier.delete("k"));
    scenario.machine(coordinator!).resume();
    await scenario.run(2_000);
    expect(await done(bucket.get("k"))).toMatchObject({ kind: "absent" });
  },
);

it("forty programs that write one key need little more than one request for each put", async () => {
  await begin();
  const buckets: LinearizableBucket<number>[] = [];
  while (buckets.length < 40) buckets.push(await program(`app${buckets.length}`));
  const versions = new Set<number>();
  const write = async (bucket: LinearizableBucket<number>): Promise<void> => {
    for (let i = 0; i < 25; i++) versions.add((await bucket.put("k", i)).version);
  };
  await done(Promise.all(buckets.map(write)));
  expect(versions.size).toBe(1_000);
  expect(buckets.flatMap((_, i) => requestsOf(`app${i}`)).length).toBeLessThan(1_150);
});

it("a put whose answer is lost ends without doubt, and does not undo later writes", async () => {
  await begin();
  const [ours, theirs] = [await program("ours"), await program("theirs")];
  await done(ours.put("k", 0));
  const { network } = scenario.world;
  const addresses = scenario.cluster.nodes.map(({ clientAddress }) => clientAddress);
  for (const address of addresses) network.hold(address, "ours");
  const putting = orError(ours.put("k", -1));
  await scenario.run(20);
  const first = await done(theirs.get("k"));
  await putOften(theirs, 3);
  for (const address of addresses) network.break(address, "ours");
  for (const address of addresses) network.release(address, "ours");
  expect(await done(putting)).toMatchObject({ kind: "written", version: first.version });
  expect([first, await done(theirs.get("k"))]).toMatchObject([{ value: -1 }, { value: 3 }]);
});

it("a first attempt that comes after its retry was forgotten is refused", async () => {
  await begin();
  const theirs = await program("theirs");
  const sinceVersion = (await done(theirs.put("k", 0))).version + 5_000;
  expect(await attempt({ sinceVersion, retry: true })).toMatchObject({ version: sinceVersion + 1 });
  await putOften(theirs, 300);
  expect(await attempt({ sinceVersion })).toMatchObject({
    message: expect.stringMatching(/takes no write with the floor/),
  });
  expect(await done(theirs.get("k"))).toMatchObject({ value: 300 });
});

it("a create whose retry was refused does not happen after a delete by a coordinator that has restarted", async () => {
  await begin();
  const theirs = await program("theirs");
  const { version } = await done(theirs.put("k", 0));
  const create = { sinceVersion: version + 5_000, ifVersion: 0 };
  expect(await attempt({ ...create, retry: true })).toMatchObject({
    message: expect.stringMatching(/has version/),
  });
  scenario.crash("n1", "n2", "n3");
  await scenario.start("n1", "n2", "n3");
  await done(theirs.delete("k", { ifVersion: version }));
  await attempt(create);
  expect(await done(theirs.get("k"))).toMatchObject({ kind: "absent" });
});

it("a refusal for a version writes nothing, unless another node has changed the key meanwhile", async () => {
  await begin();
  const bucket = await program("app");
  const { version } = await done(bucket.put("k", 1));
  await scenario.run(100);
  sent = [];
  const refusal = await done(orError(bucket.put("k", 2, { ifVersion: version - 1 })));
  expect([refusal, sent.filter(({ phase }) => phase)]).toMatchObject([{ version }, []]);
  const [first, second] = scenario.nodesOf("k");
  scenario.isolate(first!);
  await scenario.run(10_000);
  const { version: later } = await attempt({ ifVersion: version }, second);
  scenario.heal();
  await scenario.run(30_000);
  const fits = await done(orError(bucket.put("k", 4, { ifVersion: later })));
  expect(fits).toMatchObject({ kind: "written" });
});

it.each([-1, 0.5, Number.NaN])("the floor %d is refused", async (sinceVersion) => {
  await begin();
  expect(await attempt({ sinceVersion })).toMatchObject({
    message: expect.stringMatching(/is no version of a key/),
  });
});

it("a floor at the end of an epoch is refused, and its write can name the version", async () => {
  await begin();
  const { version } = await done((await program("app")).put("k", 1));
  expect(await attempt({ sinceVersion: 2 ** 33 - 1 })).toMatchObject({
    code: Error_Code.VERSION_MISMATCH,
    version,
  });
});

it.each([
  ["a put", 0.75, (sinceVersion: number) => ({ sinceVersion })],
  ["a put just below the half", 0.499_999_999, (sinceVersion: number) => ({ sinceVersion })],
  [
    "the retry of a create",
    0.75,
    (sinceVersion: number) => ({ sinceVersion, ifVersion: 0, retry: true }),
  ],
  ["a write that makes others void", 0.999_999_999, (voidBelow: number) => ({ voidBelow })],
])(
  "a made-up floor in %s fails no other write, and costs one epoch an hour",
  async (_, share, fieldsOf) => {
    await begin();
    const [sharing, apart] = [await program("sharing"), await program("apart")];
    await done(sharing.put("k", 0));
    const epoch = (): number => scenario.cluster.ring.record.epoch;
    const before = epoch();
    const play = async (round: number): Promise<number> => {
      const operationId = new Uint8Array(16).fill(round);
      await attempt({ ...fieldsOf(Math.floor((epoch() + share) * 2 ** 32)), operationId });
      for (const key of ["k", "k", `shared ${round}`]) await done(sharing.put(key, round));
      await scenario.run(100);
      return (await done(apart.put(`apart ${round}`, round))).version % 2 ** 32;
    };
    for (let round = 1; round <= 10; round++) {
      const used = await play(round);
      if (share > 0.5) expect(used).toBeLessThan(1_000);
    }
    expect(epoch()).toBe(before);
    await doze(scenario, 3_630_000);
    for (let round = 11; round <= 20; round++) await play(round);
    expect(epoch()).toBe(before + 1);
  },
);
