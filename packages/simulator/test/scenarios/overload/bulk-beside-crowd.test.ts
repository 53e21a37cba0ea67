// The calls of `coterie import`, `export` and `bucket clear`, while a crowd asks the same bucket for too much.
import { mapConcurrently } from "@coterie/client/core";
import { sleep } from "@coterie/core";
import { expect, it, onTestFinished } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { CrowdCase } from "../../crowds/crowd-case.ts";

const KEYS = Array.from({ length: 100 }, (_, i) => `bulk${i}`).sort();

it("bulk work writes, lists and deletes every key beside a crowd that asks for three times the capacity", async () => {
  const run = await CrowdCase.begin({ calls: "put", clients: 4, timeoutMs: 2_000, slowdown: 30 });
  onTestFinished(() => run.close());
  const { world, cluster } = run.scenario;
  const done = <T>(work: Promise<T>): Promise<T> => world.until(work, 300_000);
  const storeOptions = { timeoutMs: 5_000, limits: {} };
  const parts = { name: "job", world, cluster, random: world.random, storeOptions };
  const { store } = await SdkProcess.start(parts);
  const bucket = store.bucket<number>("plain", { mode: "lww" });
  let isCrowded = true;
  void run.crowd.openLoop(run.mix, 3 * run.capacity, 300).then(() => {
    isCrowded = false;
  });
  await done(sleep(world.time, 3_000));
  const work = async (): Promise<string[]> => {
    const queue = store.callQueue("plain");
    const put = (key: string) =>
      queue.run(() => bucket.put(key, 1), { sentBytes: 1, isRepeatable: true });
    for await (const _ of mapConcurrently(KEYS, 256, put));
    const listed: string[] = [];
    for await (const { key } of bucket.entries({ prefix: "bulk" })) listed.push(key);
    return listed.sort();
  };
  expect(await done(work())).toEqual(KEYS);
  expect(await done(bucket.clear({ prefix: "bulk" }))).toBe(KEYS.length);
  expect(isCrowded).toBe(true);
});
