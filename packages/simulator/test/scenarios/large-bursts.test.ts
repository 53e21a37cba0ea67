// More large requests for linearizable keys than the links between the nodes can carry in time.
import { CoterieError, type LinearizableBucket } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import { orError } from "../../src/clients/single-writes.ts";
import { Scenario } from "../../src/scenario/scenario.ts";
import { weigh } from "./weigh.ts";

type Files = LinearizableBucket<Uint8Array>;

const VALUE = new Uint8Array(1_000_000);
/** Of all links between the nodes together. */
const BYTES_PER_SECOND = 60_000_000;

let scenario: Scenario;
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);

async function begin(timeoutMs: number): Promise<Files> {
  scenario = await Scenario.begin({ nodes: 3 });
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

it("a transaction moves only a few large values at a time, so that others are served meanwhile", async () => {
  const files = await begin(20_000);
  const atomic = files.atomic();
  for (let i = 0; i < 30; i++) {
    await done(files.put(`${i}`, VALUE));
    atomic.delete(`${i}`);
  }
  let isOver = false;
  const commit = orError(atomic.commit()).finally(() => {
    isOver = true;
  });
  let longestMs = 0;
  while (!isOver) {
    const beganMs = scenario.world.time.monotonicMs();
    await done(orError(files.put("small", new Uint8Array(1))));
    longestMs = Math.max(longestMs, scenario.world.time.monotonicMs() - beganMs);
  }
  expect(await commit).toMatchObject({ kind: "committed" });
  expect(longestMs).toBeLessThan(500);
});
