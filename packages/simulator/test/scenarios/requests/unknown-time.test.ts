// After a power failure, two of five owners are back first. They cannot tell the time.
import { type CoterieError, type Store, set } from "@coterie/client/core";
import type { NodeId } from "@coterie/core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const BRIEF = { ttlMs: 5_000 };
const LONG = { ttlMs: 3_600_000 };
const SOON = { timeoutMs: 500 };
const indexes = { byUser: ["user"] } as const;
const ADA = { user: "ada" };
let scenario: Scenario;
let store: Store;
let version: number;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const lww = () => store.bucket<typeof ADA, typeof indexes>("lww", { mode: "lww", indexes });
const exact = () =>
  store.bucket<typeof ADA, typeof indexes>("exact", { mode: "linearizable", indexes });
const typed = () => store.bucket("typed", { type: set<string>() });
const cursors = { lww: "", exact: "" };

async function program(address: NodeId): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000 };
  const options = {
    name: `at-${address}`,
    world,
    cluster,
    random: world.random,
    address,
    storeOptions,
  };
  return (await SdkProcess.start(options)).store;
}

async function first<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item;
  return undefined;
}

/** A feed outlasts failures, unless this throws. */
function onRetry(error: CoterieError): never {
  throw error;
}

beforeAll(async () => {
  // With one partition, all keys have the same primaries.
  scenario = await Scenario.begin({ partitions: 1, collection: { graceMs: 1e9, intervalMs: 1e9 } });
  const nodes = scenario.nodesOf("any");
  store = await program(nodes[0]!);
  for (const bucket of [lww(), exact()]) {
    await done<unknown>(bucket.put("lasting", { user: "bob" }));
    await done<unknown>(bucket.put("alive", { user: "bob" }, LONG));
    await done(bucket.enableFeed());
    cursors[bucket.name as "lww" | "exact"] = await done(bucket.feedCursor());
    await done<unknown>(bucket.put("expired", ADA, BRIEF));
    await done<unknown>(bucket.group("g").put("expired", ADA, BRIEF));
  }
  await done(lww().put("replaced", ADA, BRIEF));
  version = (await done(exact().get("expired"))).version;
  await done(typed().update("expired", (items) => items.add("ada"), BRIEF));
  await scenario.run(1_000);
  store.close();
  scenario.crash(...nodes);
  await scenario.run(10_000);
  await scenario.start(nodes[0]!, nodes[1]!);
  await scenario.run(10_000);
  store = await program(nodes[0]!);
});
afterAll(() => scenario.close());

it.each<[string, () => Promise<unknown>]>([
  ["a get", () => lww().get("expired", SOON)],
  ["a touch", () => lww().touch("expired", { ...LONG, ...SOON })],
  ["an update", () => lww().update("expired", (value) => value, { ...LONG, ...SOON })],
  ["a range", () => lww().group("g").range(SOON)],
  ["a listing", () => first(lww().keys({ prefix: "exp", ...SOON }))],
  [
    "a query",
    () =>
      lww()
        .index("byUser")
        .range({ equals: ["ada"], ...SOON }),
  ],
  ["a watch", () => first(lww().watch("expired", { onRetry, ...SOON }))],
  ["a feed", () => first(lww().feed({ cursor: cursors.lww, onRetry }))],
  ["a data type", () => typed().get("expired", SOON)],
  [
    "the value after a change",
    async () => (await typed().updateAndGet("expired", (items) => items.add("bob"))).value,
  ],
  ["a linearizable get", () => exact().get("expired", SOON)],
  ["a linearizable range", () => exact().group("g").range(SOON)],
  [
    "a linearizable query",
    () =>
      exact()
        .index("byUser")
        .range({ equals: ["ada"], ...SOON }),
  ],
  ["a linearizable feed", () => first(exact().feed({ cursor: cursors.exact, onRetry }))],
  ["a put with its version", () => exact().put("expired", ADA, { ifVersion: version, ...SOON })],
  ["a put if absent", () => exact().put("expired", ADA, { ifVersion: 0, ...SOON })],
  ["a check", () => exact().atomic().check("expired", version).put("new", ADA).commit(SOON)],
  ["a commit", () => exact().atomic().put("expired", ADA, { ifVersion: version }).commit(SOON)],
])("an expired value does not pass for alive: %s", async (_, call) => {
  const outcome = await done(call().then(JSON.stringify, String));
  expect(outcome ?? "").toMatch(/(whether a value|what) has expired/);
});

it("values that no known clock calls expired are read and written", async () => {
  for (const bucket of [lww(), exact()]) {
    for (const key of ["lasting", "alive"]) {
      await done<unknown>(bucket.update(key, (value) => ({ user: `${value?.user}by` })));
      expect(await done<unknown>(bucket.get(key))).toMatchObject({ value: { user: "bobby" } });
    }
  }
  await done(lww().put("replaced", ADA));
  expect(await done(lww().get("replaced"))).toMatchObject({ value: ADA });
  expect(await done(lww().touch("alive", LONG))).toBe(true);
});

it("the values are gone when a third owner is back", async () => {
  await scenario.start(scenario.nodesOf("any")[3]!);
  await scenario.run(10_000);
  for (const bucket of [lww(), exact()])
    expect(await done<unknown>(bucket.get("expired"))).toMatchObject({ kind: "absent" });
});
