// The nodes that run have no majority and refuse a call. Its next attempt waits for a connection to a dead node.
import { expect, onTestFinished, test } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const TIMEOUT_MS = 30_000;

const OUTAGES = {
  "n2 has started": { begin: (s: Scenario) => s.crash("n2"), end: (s: Scenario) => s.start("n2") },
  "n3 has started": { begin: (s: Scenario) => s.crash("n2"), end: (s: Scenario) => s.start("n3") },
  "a cut has healed": {
    begin: (s: Scenario) => s.splitNetwork(["n1"], ["n2"]),
    end: (s: Scenario) => s.heal(),
  },
};
const CASES = ["a linearizable get", "a strict put"].flatMap((call) =>
  Object.entries(OUTAGES).map(([name, outage]) => [call, name, outage] as const),
);

test.each(CASES)("%s succeeds when a majority is back, because %s", async (call, _, outage) => {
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
  scenario.crash("n3");
  outage.begin(scenario);
  await scenario.run(10_000);
  let isDone = false;
  const made = call === "a strict put" ? plain.put("k", 2, { strict: true }) : exact.get("k");
  made.then(
    () => (isDone = true),
    () => {},
  );
  await scenario.run(1_000);
  expect(isDone).toBe(false);
  await outage.end(scenario);
  await scenario.run(10_000);
  expect(isDone).toBe(true);
});
