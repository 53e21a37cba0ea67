// A linearizable write has ended in doubt, and its attempt sleeps at a frozen node.
import type { LinearizableBucket } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { create, Encoding, type PutRequest, PutRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

type Bucket = LinearizableBucket<string>;

let scenario: Scenario;
let onMessage: ScenarioOptions["onMessage"];
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);

async function program(name: string): Promise<Bucket> {
  const { world, cluster } = scenario;
  const parts = { name, world, cluster, random: world.random, storeOptions: { timeoutMs: 9_000 } };
  return (await SdkProcess.start(parts)).store.bucket<string>("drafts", { mode: "linearizable" });
}

/** A busy program, whose writes go straight to the coordinator of their key. "k" is absent, and that node is frozen. */
async function begin(options: ScenarioOptions = {}) {
  onMessage = undefined;
  scenario = await Scenario.begin({ nodes: 3, onMessage: (each) => onMessage?.(each), ...options });
  const bucket = await program("app");
  const { coordinator } = (await done(bucket.delete("k"))).receipt;
  let beside = "";
  for (let i = 0; i < 10 || beside === ""; i++) {
    const { receipt } = await done(bucket.put(`other ${i}`, ""));
    if (receipt.coordinator === coordinator) beside = `other ${i}`;
  }
  await done(bucket.get("k"));
  const frozen = scenario.machine(coordinator!);
  frozen.pause();
  return { bucket, frozen, beside };
}

async function finalValue(bucket: Bucket, frozen: { resume(): void }): Promise<string> {
  frozen.resume();
  await scenario.run(3_000);
  const read = await done(bucket.get("k"));
  return read.kind === "value" ? read.value : "absent";
}

const EARLIER: Record<
  string,
  (bucket: Bucket, signal: AbortSignal, beside: string) => Promise<unknown>
> = {
  put: (bucket, signal) => bucket.put("k", "older", { signal }),
  create: (bucket, signal) => bucket.put("k", "older", { signal, ifVersion: 0 }),
  delete: (bucket, signal) => bucket.delete("k", { signal }),
  commit: (bucket, signal, beside) =>
    bucket.atomic().put(beside, "").put("k", "older").commit({ signal }),
};
const LATER: Record<string, [(bucket: Bucket) => Promise<unknown>, string]> = {
  "a put": [(bucket) => bucket.put("k", "newer"), "newer"],
  "a delete": [(bucket) => bucket.delete("k"), "absent"],
  "an update": [(bucket) => bucket.update("k", () => "newer"), "newer"],
  "a commit, as its second key": [
    (bucket) => bucket.atomic().put("first", "").put("k", "newer").commit(),
    "newer",
  ],
};
const PAIRS = Object.keys(EARLIER).flatMap((earlier) =>
  Object.keys(LATER).map((later) => ({ earlier, later })),
);

it.each(PAIRS)("an aborted $earlier loses against $later", async ({ earlier, later }) => {
  const { bucket, frozen, beside } = await begin();
  const abort = new AbortController();
  const givenUp = orError(EARLIER[earlier]!(bucket, abort.signal, beside));
  await scenario.run(10);
  const [write, value] = LATER[later]!;
  // The caller does not wait for the rejection.
  abort.abort();
  await done(write(bucket));
  expect(await givenUp).toMatchObject({ code: "ABORTED", inDoubt: true });
  expect(await finalValue(bucket, frozen)).toBe(value);
});

it("an aborted put with an id of its own loses against the put of another program", async () => {
  const { bucket, frozen } = await begin();
  frozen.resume();
  const abort = new AbortController();
  const own = { operationId: "ab".repeat(16), firstAttempt: true, signal: abort.signal };
  onMessage = ({ from, kind }) => {
    if (from === "app" && kind === "put") frozen.pause();
  };
  const givenUp = orError(bucket.put("k", "older", own));
  await scenario.run(20);
  abort.abort();
  expect(await givenUp).toMatchObject({ code: "ABORTED", inDoubt: true });
  await done((await program("next")).put("k", "newer"));
  expect(await finalValue(bucket, frozen)).toBe("newer");
});

it("a put that has timed out loses against the next one", async () => {
  const { bucket, frozen } = await begin();
  const { network } = scenario.world;
  const others = scenario.cluster.nodes.filter((node) => node !== frozen);
  for (const { clientAddress } of others) network.hold("app", clientAddress);
  expect(await done(orError(bucket.put("k", "older", { timeoutMs: 900 })))).toMatchObject({
    code: "IN_DOUBT",
  });
  for (const { clientAddress } of others) network.break("app", clientAddress);
  for (const { clientAddress } of others) network.release("app", clientAddress);
  await done(bucket.put("k", "newer"));
  expect(await finalValue(bucket, frozen)).toBe("newer");
});

it("a write that another store has made void is sent anew, and its caller notices nothing", async () => {
  const { bucket, frozen } = await begin();
  frozen.resume();
  const put = {
    bucket: "drafts",
    key: encodeUtf8("k"),
    value: encodeUtf8('""'),
    encoding: Encoding.JSON,
  };
  const voidAll = async (): Promise<void> => {
    const voidBelow = (await done(bucket.put("k", "before"))).version + 1_000;
    await done(
      frozen.storageNode!.clients.serve("put", create(PutRequestSchema, { ...put, voidBelow })),
    );
  };
  await voidAll();
  await done(bucket.atomic().put("first", "").put("k", "committed").commit());
  expect(await done(bucket.get("k"))).toMatchObject({ value: "committed" });
  await voidAll();
  await done(bucket.put("k", "put"));
  expect(await done(bucket.get("k"))).toMatchObject({ value: "put" });
});

it("a put that its key cannot tell of is not applied by a coordinator with a longer memory", async () => {
  const { bucket, frozen } = await begin();
  frozen.resume();
  const { version: sinceVersion } = await done(bucket.put("k", "first"));
  const attempt = (
    node: typeof frozen,
    fields: Partial<Pick<PutRequest, "retry" | "operationId" | "sinceVersion">>,
  ) => {
    const put = {
      bucket: "drafts",
      key: encodeUtf8("k"),
      value: encodeUtf8('"older"'),
      encoding: Encoding.JSON,
    };
    const ids = { sinceVersion, operationId: new Uint8Array(16).fill(7), ...fields };
    return done(
      node.storageNode!.clients.serve("put", create(PutRequestSchema, { ...put, ...ids })),
    );
  };
  for (let i = 0; i < 8; i++) await done(bucket.put("k", `${i}`));
  // A write with an old floor makes the coordinator keep a history.
  await attempt(frozen, {
    operationId: new Uint8Array(16).fill(6),
    sinceVersion: sinceVersion - 1,
  });
  for (let i = 0; i < 4; i++) await done(bucket.put("k", `${i}`));
  frozen.pause();
  await scenario.run(1_000);
  const other = scenario.cluster.nodes.find((node) => node !== frozen)!;
  expect(await attempt(other, { retry: true })).toMatchObject({ cannotTell: true });
  // The error advises this. It is another program, which knows nothing of the doubt.
  await done((await program("next")).update("k", () => "newer"));
  frozen.resume();
  await scenario.run(3_000);
  await attempt(frozen, {});
  expect(await finalValue(bucket, frozen)).toBe("newer");
});
