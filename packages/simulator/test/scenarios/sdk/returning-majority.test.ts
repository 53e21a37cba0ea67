// Two of three nodes are down. The third refuses a call, whose next attempt waits for a connection to a dead node.
import { expect, onTestFinished, test } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const TIMEOUT_MS = 30_000;

test.each([
  ["a linearizable get", "n2"],
  ["a linearizable get", "n3"],
  ["a strict put", "n2"],
  ["a strict put", "n3"],
])("%s succeeds when a majority is back, because %s has started", async (call, back) => {
  const scenario = await Scenario.begin({ nodes: 3, timeoutMs: TIMEOUT_MS });
  onTestFinished(() => scenario.close());
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: TIMEOUT_MS, limits: {} };
  const { store } = await SdkProcess.start({
    name: "app",
    world,
    cluster,
    random: world.random,
    storeOptions,
  });
  const exact = store.bucket<number>("exact", { mode: "linearizable" });
  const plain = store.bucket<number>("plain", { mode: "lww" });
  await world.until(Promise.all([exact.put("k", 1), plain.put("k", 1)]), TIMEOUT_MS);
  scenario.crash("n2", "n3");
  await scenario.run(3_000);
  let isDone = false;
  const made = call === "a strict put" ? plain.put("k", 2, { strict: true }) : exact.get("k");
  made.then(
    () => (isDone = true),
    () => {},
  );
  await scenario.run(1_000);
  expect(isDone).toBe(false);
  await scenario.start(back);
  await scenario.run(3_000);
  expect(isDone).toBe(true);
});
