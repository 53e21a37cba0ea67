// More large requests for linearizable keys than the links between the nodes can carry in time.
import { setImmediate } from "node:timers/promises";
import { CoterieError, type LinearizableBucket } from "@coterie/client/core";
import { expect, it, onTestFinished } from "vitest";
import { DEADLINE_MS, transactionsAt } from "../../../explore/transactions/caller.ts";
import type { Key } from "../../../explore/transactions/setting.ts";
import { ask, contentOf, FIRST_STORE, placeOf } from "../../../explore/transactions/store.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { weigh } from "../weigh.ts";

type Files = LinearizableBucket<Uint8Array>;

const VALUE = new Uint8Array(1_000_000);
/** Of all links between the nodes together. */
const BYTES_PER_SECOND = 60_000_000;

let scenario: Scenario;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);

async function begin(timeoutMs: number): Promise<Files> {
  scenario = await Scenario.begin({ nodes: 3, seed: 2 });
  onTestFinished(() => scenario.close());
  const { world, cluster } = scenario;
  const options = { name: "app", storeOptions: { timeoutMs } };
  const { store } = await SdkProcess.start({ world, cluster, random: world.random, ...options });
  const files = store.bucket("files", { mode: "linearizable", encoding: "bytes" });
  await done(files.put("first", VALUE));
  const addresses = cluster.nodes.map(({ address }) => address);
  const routes = addresses.flatMap((from) => addresses.map((to) => [from, to] as const));
  world.network.narrow(routes, BYTES_PER_SECOND, weigh);
  return files;
}

it.each<[string, number, (files: Files, key: string) => Promise<unknown>]>([
  [
    "transactions",
    20,
    (files, key) => files.atomic().put(key, VALUE).put(`${key}+`, VALUE).commit(),
  ],
  ["puts", 60, (files, key) => files.put(key, VALUE)],
])("a burst of large %s is served or refused without doubt", async (_, count, write) => {
  const files = await begin(1_500);
  const keys = Array.from({ length: count }, (_, i) => `${i}`);
  const outcomes = await done(Promise.all(keys.map((key) => orError(write(files, key)))));
  const errors = outcomes.filter((outcome) => outcome instanceof CoterieError);
  expect(errors.filter(({ inDoubt }) => inDoubt).map(({ message }) => message)).toEqual([]);
  expect(errors.length).toBeGreaterThan(0);
  expect(errors.length).toBeLessThan(0.75 * count);
  await scenario.run(3_000);
  const refused = keys.filter((_, i) => outcomes[i] instanceof CoterieError);
  for (const key of refused) expect(await done(files.get(key))).toMatchObject({ version: 0 });
});

it.each([
  ["deletes", { content: undefined, fence: undefined }],
  ["checks", undefined],
])("a transaction that %s large keys works on a few large values at a time", async (_, write) => {
  const state = { ...FIRST_STORE.states.a!, content: { ...contentOf("")!, value: VALUE } };
  const running: number[] = [];
  let open = 0;
  const transactions = transactionsAt(1, async (key, question) => {
    running.push(++open);
    await setImmediate();
    open--;
    return ask({ epoch: 1, states: { ...FIRST_STORE.states, [key]: state } }, key, question).answer
      .outcome;
  });
  const keys = Array.from({ length: 40 }, (_, i) => ({
    ...placeOf(`${i}` as Key),
    ifVersion: state.version,
    write: i === 0 ? { content: undefined, fence: undefined } : write,
  }));
  const transaction = { keys, operationId: "1".repeat(32), retry: false, sinceEpoch: 1 };
  expect(await transactions.commit(transaction, DEADLINE_MS)).toMatchObject({ type: "committed" });
  while (open > 0) await setImmediate();
  expect(running.length).toBeGreaterThanOrEqual(40);
  expect(Math.max(...running)).toBe(8);
});
