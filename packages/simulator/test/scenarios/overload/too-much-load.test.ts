// A crowd asks for three times what the nodes can do. The nodes are 10 or 20 times slower than real ones.
import { afterEach, expect, it, vi } from "vitest";
import { LinearizableKvClient } from "../../../../client/dist/messages/linearizable-kv-client.js";
import { PeerHealth } from "../../../../peer-session/dist/peer-health.js";
import { Crowd } from "../../../src/clients/crowds/crowd.ts";
import { MIXES } from "../../crowds/calls.ts";
import { CrowdCase, type CrowdCaseOptions } from "../../crowds/crowd-case.ts";
import { longIf } from "../../long-if.ts";

let run: CrowdCase;
afterEach(() => {
  run.close();
  vi.restoreAllMocks();
});

const done = <T>(work: Promise<T>): Promise<T> => run.scenario.world.until(work, 120_000);
const flood = (seconds: number) => run.crowd.openLoop(run.mix, 3 * run.capacity, seconds);

async function begin(options: Partial<CrowdCaseOptions> = {}): Promise<void> {
  run = await CrowdCase.begin({
    calls: "put",
    clients: 8,
    timeoutMs: 5_000,
    slowdown: 20,
    ...options,
  });
}

function parts(name: string) {
  const { world, cluster } = run.scenario;
  return {
    name,
    world,
    cluster,
    random: world.random.fork(),
    storeOptions: { timeoutMs: 5_000, limits: {} },
  };
}

for (const [calls, slowdown] of [
  ["put", 20],
  ["linearizable", 10],
] as const) {
  it(
    `load alone ends no session, makes no node late or suspect, and leaves no hints: ${calls}`,
    longIf(calls !== "put"),
    async () => {
      const seen = new Set<string>();
      let sent = 0;
      await begin({
        calls,
        slowdown,
        onEvent: (_, { type }) => seen.add(type),
        onMessage: ({ work, from }) => {
          seen.add(work);
          if (work === "client" && from.startsWith("app")) sent++;
        },
      });
      seen.clear();
      sent = 0;
      const verdicts = vi.spyOn(PeerHealth.prototype, "judge");
      const ends = vi.spyOn(PeerHealth.prototype, "sessionEnded");
      const outcomes = await done(flood(8));
      await done(run.crowd.drain());
      expect(outcomes.failures["OVERLOADED"]).toBeGreaterThan(8 * run.capacity);
      // The SDKs refuse the surplus themselves.
      expect(sent).toBeLessThan(1.15 * (outcomes.calls - outcomes.failures["OVERLOADED"]!));
      expect(outcomes.shareInDoubt).toBeLessThan(0.005);
      expect(outcomes.successRate(2)).toBeGreaterThan(0.85 * run.capacity);
      expect(["member", "circuit", "hint"].filter((each) => seen.has(each))).toEqual([]);
      expect(verdicts.mock.results.filter(({ value }) => value)).toEqual([]);
      expect(ends).not.toHaveBeenCalled();
    },
  );
}

it("busy nodes have time for the linearizable puts that other nodes coordinate", async () => {
  // Without the ring, as behind a load balancer, most writes come to a node that must forward them.
  vi.spyOn(LinearizableKvClient.prototype, "goesDirect").mockReturnValue(false);
  await begin({ calls: "linearizable", timeoutMs: 1_500 });
  const outcomes = await done(flood(6));
  await done(run.crowd.drain());
  // Seeds give 0.2 to 1 %, which are a few writes.
  expect(outcomes.shareInDoubt).toBeLessThan(0.015);
  expect(outcomes.successRate(2)).toBeGreaterThan(0.85 * run.capacity);
});

it("a node that is no primary gets no calls, which it would forward past the queues of the others", async () => {
  let calls = 0;
  await begin({
    nodes: 4,
    timeoutMs: 2_000,
    onMessage: ({ work }) => void (work === "forward" && calls++),
  });
  calls = 0;
  const outcomes = await done(flood(4));
  await done(run.crowd.drain());
  expect(calls).toBe(0);
  expect(outcomes.shareInDoubt).toBeLessThan(0.005);
});

it("a frozen node is passed while the other two are busy", async () => {
  await begin({ calls: "get" });
  await done(flood(5));
  run.scenario.machine("n3").pause();
  const verdicts = vi.spyOn(PeerHealth.prototype, "judge");
  const flooding = flood(3);
  // Calls take half a second here.
  await run.scenario.run(1_000);
  expect(verdicts.mock.results.some(({ value }) => value)).toBe(true);
  const outcomes = await done(flooding);
  await done(run.crowd.drain());
  // Its session would end only after 2.5 s.
  expect(Object.keys(outcomes.failures)).toEqual(["OVERLOADED"]);
  expect(outcomes.successRate(1)).toBeGreaterThan(0.5 * run.capacity);
});

it("a lock is renewed and a consumer keeps its place in a program whose calls are refused", async () => {
  await begin({ calls: "linearizable", slowdown: 10 });
  const store = run.crowd.stores[0]!;
  const jobs = store.bucket<number>("jobs", { mode: "lww" });
  await done(jobs.put("first", 0));
  await done(jobs.enableFeed());
  // A sixth of this time, which a renewal gets at first, is too short for the busy nodes.
  const lock = await done(store.lock("leader", { ttlMs: 3_000 }));
  const [handled, troubles]: [string[], unknown[]] = [[], []];
  const stop = new AbortController();
  const options = { signal: stop.signal, onRetry: (error: unknown) => troubles.push(error) };
  const consuming = jobs.consume("worker", ({ key }) => void handled.push(key), options);
  await run.scenario.run(3_000);
  const flooding = flood(12);
  const keys = Array.from({ length: 8 }, (_, i) => `job${i}`);
  for (const key of keys) {
    await done(jobs.put(key, 1).catch(options.onRetry));
    await run.scenario.run(500);
  }
  expect((await done(flooding)).failures["OVERLOADED"]).toBeGreaterThan(run.capacity);
  expect({ isLost: lock.signal.aborted, handled, troubles }).toEqual({
    isLost: false,
    handled: ["first", ...keys],
    troubles: [],
  });
  stop.abort();
  await done(Promise.allSettled([consuming, lock.release(), run.crowd.drain()]));
});

it.each([false, true])(
  "a quiet client of the same bucket is never refused (the crowd ignores its window: %s)",
  async (ignoresWindow) => {
    await begin({ ignoresWindow });
    const quiet = await Crowd.start({ ...parts("quiet"), clients: 1 });
    const flooding = flood(8);
    await run.scenario.run(3_000);
    const own = await done(quiet.openLoop(MIXES.put, 10, 4));
    const others = await done(flooding);
    await done(Promise.all([quiet.drain(), run.crowd.drain()]));
    expect(own.failures).toEqual({});
    expect(others.successRate(2)).toBeGreaterThan(0.4 * run.capacity);
    // A client that ignores its window still hedges, and a busy node may refuse to confirm such a write.
    expect(others.shareInDoubt).toBeLessThan(ignoresWindow ? 0.02 : 0.001);
    quiet.close();
  },
);

it("no call fails when all nodes pause for two seconds under the usual load", async () => {
  const events = new Set<string>();
  await begin({ onEvent: (_, { type }) => events.add(type) });
  events.clear();
  expect((await run.pause()).failures).toEqual({});
  expect(events).not.toContain("circuit");
});

it.each(["put", "linearizable"] as const)(
  "a single node keeps its capacity: %s",
  { tags: "long" },
  async (calls) => {
    await begin({ calls, nodes: 1, replicasDefault: 1 });
    const outcomes = await done(flood(6));
    await done(run.crowd.drain());
    expect(outcomes.shareInDoubt).toBeLessThan(0.005);
    expect(outcomes.successRate(2)).toBeGreaterThan(0.85 * run.capacity);
  },
);
