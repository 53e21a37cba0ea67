import { sleep } from "@coterie/core";
import { expect, test } from "vitest";
import { Fixture } from "../test/fixture.ts";

const IDLE_MS = 60_000;

/** A session that has carried nothing for ten seconds. Calls say what they are: "upkeep", "slow" or "poll". */
async function idle({
  paceMs = IDLE_MS,
  failOver = false,
  inFlightMax = 100,
} = {}): Promise<Fixture> {
  const f = new Fixture({
    link: {
      failOver,
      idleHeartbeatMs: () => paceMs,
      isUpkeep: ({ say }) => say.includes("upkeep"),
      isLongPoll: ({ say }) => say.includes("poll"),
    },
  });
  f.serve({
    bounds: { inFlightMax },
    idleHeartbeatMs: () => paceMs,
    handle: async ({ say }) => {
      if (say.includes("slow")) await sleep(f.time, 20_000);
      return { id: 0, say: "done" };
    },
  });
  await f.up();
  await f.time.run(10_000);
  return f;
}

/** The frames that the link and the server send in this time. */
async function framesIn(f: Fixture, ms: number): Promise<number[]> {
  f.frames.length = 0;
  f.arrivals = 0;
  await f.time.run(ms);
  return [f.frames.length, f.arrivals];
}

test("an idle session stays open with heartbeats at the agreed pace", async () => {
  const f = await idle();
  expect(await framesIn(f, 10 * IDLE_MS)).toEqual([10, 10]);
  expect(f.states).toHaveLength(2);
});

test("without an agreed pace, both ends send two heartbeats a second", async () => {
  expect(await framesIn(await idle({ paceMs: 0 }), 10_000)).toEqual([20, 20]);
});

test("a request wakes both ends for five seconds", async () => {
  const f = await idle();
  f.call("get");
  await f.time.run(100);
  expect(await framesIn(f, 4_000)).toEqual([8, 8]);
  await f.time.run(2_000);
  expect(await framesIn(f, 30_000)).toEqual([0, 0]);
});

test.each(["upkeep", "slow upkeep poll"])("%s costs no heartbeat", async (say) => {
  const f = await idle();
  f.call(say, 30_000);
  expect(await framesIn(f, 30_000)).toEqual([1, 1]);
});

test.each([
  ["slow upkeep", 100],
  ["slow upkeep", 1],
  ["upkeep", 1],
])("the session outlasts %s if the server stops reading at %i calls", async (say, inFlightMax) => {
  const f = await idle({ inFlightMax });
  const called = f.call(say, 30_000);
  await f.time.run(2 * IDLE_MS);
  expect(called.outcome).toBe("done");
  expect(f.states).toHaveLength(2);
});

test.each(["get", "upkeep"])(
  "%s finds out in four seconds that an idle peer is gone",
  async (say) => {
    const f = await idle();
    f.network.hang("a", "b");
    const called = f.call(say, 30_000);
    await f.time.run(3_990);
    expect(called.outcome).toBe("pending");
    await f.time.run(20);
    expect(called.outcome).toBe("lost: b was silent for 4000 ms");
  },
);

test("a long poll keeps the session awake while it waits", async () => {
  const f = await idle();
  const called = f.call("slow poll", 30_000);
  await f.time.run(12_000);
  f.network.hang("a", "b");
  await f.time.run(4_010);
  expect(called.outcome).toMatch(/^lost/);
});

test("a link that fails over sends no call to a peer that vanished while it was idle", async () => {
  const f = await idle({ failOver: true });
  f.network.hang("a", "b");
  const called = f.call("put", 30_000);
  await f.time.run(4_010);
  expect(called.outcome).toMatch(/^notSent/);
});

test("a link that fails over does not wait for the next regular heartbeat", async () => {
  const f = await idle({ failOver: true });
  f.call("upkeep");
  await f.time.run(10);
  const called = f.call("put");
  await f.time.run(10);
  expect(called.outcome).toBe("done");
});

test("both ends give up an idle session whose heartbeat is missing", async () => {
  const f = await idle();
  const [session] = f.server.sessions;
  f.network.hang("a", "b");
  await f.time.run(IDLE_MS);
  expect(f.states[2]).toMatch(/^down/);
  expect(f.server.sessions).not.toContain(session);
});

test("a link whose peer limits it bears a longer silence, but not after a long pause", async () => {
  for (const [pauseMs, state] of [
    [1_000, "up"],
    [20_000, "down"],
  ] as const) {
    const f = new Fixture({ link: { failOver: true, idleHeartbeatMs: () => IDLE_MS } });
    await f.serve({ idleHeartbeatMs: () => IDLE_MS, window: () => 1 }).up();
    await f.time.run(pauseMs);
    f.network.hold("b", "a");
    f.call("get", 30_000);
    await f.time.run(4_020);
    expect(f.link.state).toBe(state);
  }
});

test("a call that has waited in a link that fails over is not sent without time for an answer", async () => {
  const f = await idle({ failOver: true });
  f.network.hold("b", "a");
  const result = f.call("put", 2_000);
  await f.time.run(1_600);
  f.network.release("b", "a");
  await f.time.run(100);
  expect(result.outcome).toMatch(/^notSent/);
  // No frame has said that the session is idle, so the heartbeats must go on until one does.
  await f.time.run(10_000);
  expect(f.states).toHaveLength(2);
});
