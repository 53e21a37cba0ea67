import type { Store } from "@coterie/client/core";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
let cursor: string;
let calls: string[] = [];

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const prices = () => store.bucket<number>("prices", { merge: "lww" });
const count = (kind: string): number => calls.filter((each) => each === kind).length;

async function begin(options: ScenarioOptions = {}, keepMs = 3_600_000): Promise<void> {
  scenario = await Scenario.begin({
    onMessage: ({ kind, isReply }) => isReply || calls.push(kind),
    ...options,
  });
  const { world, cluster } = scenario;
  store = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
  await done(prices().enableFeed({ keepMs }));
  cursor = await done(prices().feedCursor());
  calls = [];
}
afterEach(() => scenario.close());

/** Follows the feed in the background. */
function follow() {
  const seen = { states: [] as string[], caughtUp: false, error: "" };
  const loop = async (): Promise<void> => {
    for await (const page of prices().feed({ cursor })) {
      seen.states.push(...page.entries.map(({ key, read }) => `${key} ${read.kind}`));
      seen.caughtUp = page.caughtUp;
    }
  };
  loop().catch(({ code }) => Object.assign(seen, { error: code }));
  return seen;
}

it("idle consumers share their waits, and send nothing while another bucket is written", async () => {
  await begin({ nodes: 3 });
  const all = Array.from({ length: 20 }, follow);
  await scenario.run(1_000);
  expect(count("awaitChange")).toBeLessThanOrEqual(3 * 2);
  calls = [];
  await scenario.via("n1").put("other", "1");
  await scenario.run(20_000);
  expect([count("journal"), count("awaitChange")]).toEqual([0, 0]);
  await done(prices().put("k", 1));
  await scenario.run(100);
  for (const { states } of all) expect(states).toEqual(["k value"]);
});

it("a write wakes the consumer at once, in a group too, and after any time", async () => {
  await begin();
  const { states } = follow();
  for (const [i, idleMs] of [300, 1_400, 55_500, 2_300].entries()) {
    await scenario.run(idleMs);
    await done((i % 2 === 0 ? prices() : prices().group("g")).put(`k${i}`, i));
    await scenario.run(50);
    expect(states.at(-1)).toBe(`k${i} value`);
  }
});

it("a collection wakes the consumer before the shortest journal is trimmed", async () => {
  await begin({ collection: { graceMs: 0, intervalMs: 500 } }, 1_000);
  const seen = follow();
  await done(prices().put("k", 1, { ttlMs: 1_000 }));
  await scenario.run(15_000);
  expect([seen.states[0], seen.states.at(-1), seen.error]).toEqual(["k value", "k absent", ""]);
});

it("a waiting consumer hears that the feed was disabled", async () => {
  await begin();
  const seen = follow();
  await scenario.run(1_000);
  await done(prices().disableFeed());
  await scenario.run(1_500);
  expect(seen.error).toBe("CURSOR_EXPIRED");
});

it("a waiting consumer hears that its node is cut off", async () => {
  await begin();
  const seen = follow();
  await scenario.run(1_000);
  calls = [];
  for (const { id } of scenario.cluster.nodes) scenario.isolate(id);
  await scenario.run(25_000);
  expect(count("readFeed")).toBeGreaterThan(0);
  expect(seen.error).toBe("");
});

it("a consumer that cannot catch up waits too, until an owner returns", async () => {
  await begin();
  scenario.crash("n1", "n2");
  const seen = follow();
  await scenario.run(130_000);
  calls = [];
  while (count("readFeed") === 0) await scenario.run(500);
  await scenario.run(5_000);
  expect([count("journal"), seen.caughtUp]).toEqual([2, false]);
  await scenario.start("n1");
  await scenario.run(5_000);
  expect(seen.caughtUp).toBe(true);
});
