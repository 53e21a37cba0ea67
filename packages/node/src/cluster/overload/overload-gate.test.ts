import { VirtualTime } from "@coterie/core/testing";
import { Error_Code } from "@coterie/wire";
import { expect, test } from "vitest";
import { OverloadGate, type RequestCost } from "./overload-gate.ts";

const DONE = { $typeName: "done" };
/** A deadline for requests in tests that are not about deadlines. */
const LONG_MS = 1_000_000;
/** Two claims of this size fill a gate. */
const HALF_BYTES = 64 * 1024 * 1024;

const SMALL = { bucketName: "b", permits: 1, bytes: 0, deadlineMs: Number.MAX_SAFE_INTEGER };

/** A gate with requests that end when the test says so. */
class Fixture {
  readonly time = new VirtualTime();
  /** The buckets of the requests that have begun. */
  readonly begun: string[] = [];
  readonly gate: OverloadGate;
  readonly #ends: (() => void)[] = [];

  /** How long work waits for the event loop. 0: nothing is busy. */
  queueMs = 20;
  backlogMs = 0;

  constructor(requestsMax?: number) {
    const load = {
      noteCall: () => {},
      busy: () => (this.queueMs > 0 ? { what: "the loop", queueMs: this.queueMs } : undefined),
      backlogMs: () => this.backlogMs,
    };
    this.gate = new OverloadGate(this.time, this.time, load, requestsMax);
  }

  hold(
    count: number,
    bytes = 0,
    {
      bucket = "b",
      timeoutMs = LONG_MS,
      ...more
    }: Partial<RequestCost & { bucket: string; timeoutMs: number }> = {},
  ) {
    const deadlineMs = this.time.monotonicMs() + timeoutMs;
    return Array.from({ length: count }, () =>
      this.gate.pass({ ...SMALL, bucketName: bucket, deadlineMs, bytes, ...more }, () => {
        this.begun.push(bucket);
        return new Promise<typeof DONE>((resolve) => this.#ends.push(() => resolve(DONE)));
      }),
    );
  }

  /** Ends so many requests, those that begin meanwhile included. */
  async end(count = Number.POSITIVE_INFINITY): Promise<void> {
    for (let ended = 0; ended < count && this.#ends.length > 0; ended++) {
      this.#ends.shift()!();
      await this.time.run(0);
    }
  }
}

test("requests above the limit are refused at once, with the time after which to try again", async () => {
  const f = new Fixture(100);
  const taken = f.hold(100);
  const [refused] = await Promise.all(f.hold(1));
  expect(refused).toMatchObject({ code: Error_Code.OVERLOADED, retryAfterMs: 100 });
  expect(f.gate.heldBack.get("b")?.refused).toBe(1);
  await f.end();
  expect(new Set(await Promise.all(taken))).toEqual(new Set([DONE]));
  expect(f.gate.requests).toBe(0);
  const later = f.hold(1);
  await f.end();
  expect(await Promise.all(later)).toEqual([DONE]);
});

test("the bytes of requests are limited as well, and freed afterwards", async () => {
  const f = new Fixture();
  const taken = f.hold(2, HALF_BYTES);
  expect(await f.hold(1, 1)[0]).toMatchObject({ code: Error_Code.OVERLOADED });
  await f.end();
  await Promise.all(taken);
  const later = f.hold(2, HALF_BYTES);
  await f.end();
  expect(await Promise.all(later)).toEqual([DONE, DONE]);
});

test("a later step and a quiet bucket pass the requests that wait, and a forwarded one does not wait", async () => {
  const f = new Fixture();
  f.hold(200);
  expect(f.begun.splice(0)).toHaveLength(64);
  f.hold(1, 0, { bucket: "quiet" });
  f.hold(1, 0, { bucket: "step", origin: { from: "", priority: "begun" } });
  f.hold(1, 0, { bucket: "forwarded", origin: { from: "", priority: "forwarded" } });
  await f.end(4);
  expect(f.begun).toEqual(["forwarded", "step", "b", "quiet"]);
});

test("a full gate sheds a request of the busy bucket for one of a quiet bucket", async () => {
  const f = new Fixture(100);
  const busy = f.hold(100);
  const [quiet] = f.hold(1, 0, { bucket: "quiet" });
  expect(f.gate.requests).toBe(100);
  await f.end();
  expect(await quiet).toBe(DONE);
  expect((await Promise.all(busy)).filter((answer) => answer !== DONE)).toHaveLength(1);
});

test("only the clients of the busy bucket get fewer credits, and only while it is busy", async () => {
  const f = new Fixture();
  for (const from of ["a", "b"]) f.hold(200, 0, { origin: { from, knowsCredits: true } });
  f.hold(5, 0, { bucket: "quiet", origin: { from: "c", knowsCredits: true } });
  await f.time.run(50);
  expect(f.gate.creditsOf("b")).toBeLessThan(64);
  expect(f.gate.creditsOf("quiet")).toBe(1_024);
  await f.end();
  await f.time.run(1_000);
  expect([f.gate.creditsOf("b"), f.time.nextMs]).toEqual([undefined, Number.POSITIVE_INFINITY]);
});

test("while nothing is busy, all requests begin within some ticks, however long they take", async () => {
  const f = new Fixture();
  f.queueMs = 0;
  const answers = f.hold(2_000, 0, { timeoutMs: 30 });
  await f.time.run(150);
  expect(f.begun).toHaveLength(2_000);
  await f.time.run(5_000);
  expect([f.gate.heldBack.size, f.gate.atCapacity]).toEqual([0, undefined]);
  await f.end();
  expect(new Set(await Promise.all(answers))).toEqual(new Set([DONE]));
});

test("a request is refused when it has waited for half of its time", async () => {
  const f = new Fixture();
  f.hold(64);
  let outcome: unknown;
  void f.hold(1, 0, { timeoutMs: 80 })[0]!.then((answer) => (outcome = answer));
  await f.time.run(51);
  expect(outcome).toMatchObject({ code: Error_Code.OVERLOADED });
  expect([f.begun.length, f.gate.requests]).toEqual([64, 64]);
});

test.each([
  [20, 64],
  [80, 32],
  [1_000, 16],
])("once work waits for %d ms, a node that ran many requests runs %d", async (queueMs, running) => {
  const f = new Fixture();
  f.queueMs = 0;
  f.hold(1_000);
  await f.time.run(200);
  f.queueMs = queueMs;
  await f.time.run(2_000);
  f.hold(1_000);
  await f.end(1_000);
  expect(f.begun).toHaveLength(1_000 + running);
});

test.each([
  { limit: "requests", bytes: 0, taken: 500 },
  { limit: "bytes", bytes: HALF_BYTES / 8, taken: 8 },
])("one key leaves room for others under the limit of $limit", async ({ bytes, taken }) => {
  const f = new Fixture(1_000);
  for (let burst = 0; burst < 2; burst++) {
    const hot = f.hold(1_000, bytes, { keySlot: 1 });
    expect(f.gate.requests).toBe(taken);
    const [other] = f.hold(1, bytes, { keySlot: 2 });
    await f.end();
    await Promise.all(hot);
    expect(await other).toBe(DONE);
  }
});

test("a request that fails frees its place, whether it fails at once or later", async () => {
  const { gate } = new Fixture();
  const claim = SMALL;
  const later = gate.pass(claim, () => Promise.reject(new Error("later")));
  await expect(later).rejects.toThrow("later");
  const atOnce = gate.pass(claim, () => {
    throw new Error("at once");
  });
  await expect(atOnce).rejects.toThrow("at once");
  expect(gate.requests).toBe(0);
});

/** A gate that runs 64 requests, and has seen them take 400 ms. */
async function slowGate(): Promise<Fixture> {
  const f = new Fixture();
  f.hold(64);
  await f.time.run(400);
  await f.end();
  f.hold(40);
  return f;
}

test("a busy node begins no request that it cannot end in time, and an idle one tries", async () => {
  const f = await slowGate();
  expect(await f.hold(1, 0, { timeoutMs: 300 })[0]).toMatchObject({ code: Error_Code.OVERLOADED });
  await f.end();
  await f.time.run(600);
  const tried = f.hold(1, 0, { timeoutMs: 300 });
  await f.end();
  expect(await tried[0]).toBe(DONE);
});

test("a crowd without credits is refused at once what would wait long, and for longer as the overload lasts", async () => {
  const f = await slowGate();
  const flood = (knowsCredits: boolean) =>
    ["a", "b", "c", "d"].flatMap((from) => f.hold(100, 0, { origin: { from, knowsCredits } }));
  flood(true);
  expect(f.gate.requests).toBe(440);
  const first = await flood(false).at(-1);
  await f.time.run(2_000);
  expect([first, await flood(false).at(-1)]).toMatchObject([
    { code: Error_Code.OVERLOADED, retryAfterMs: expect.toSatisfy((ms) => ms < 1_000) },
    { retryAfterMs: 10_000 },
  ]);
  const quiet = f.hold(1, 0, { origin: { from: "quiet" } });
  await f.end();
  expect(await quiet[0]).toBe(DONE);
});

test("a client with credits is asked to pause for half a second at most, however long the queue is", async () => {
  const f = await slowGate();
  const origin = { from: "a", knowsCredits: true };
  f.hold(2_000, 0, { origin });
  expect(await f.hold(1, 0, { origin, timeoutMs: 10 })[0]).toMatchObject({ retryAfterMs: 500 });
});

test("soon after something was busy, the running requests at most double in the time of one request", async () => {
  const f = await slowGate();
  f.hold(2_000, 0, { origin: { from: "a", knowsCredits: true } });
  await f.time.run(20);
  f.queueMs = 0;
  f.begun.length = 0;
  await f.time.run(300);
  expect(f.begun.length).toBeLessThan(128);
  expect(f.gate.creditsOf("b")).toBeLessThan(256);
  await f.time.run(2_000);
  expect(f.begun.length).toBeGreaterThan(1_900);
});

test("a node is at its capacity once requests have waited for two seconds, and only while something is busy", async () => {
  const f = new Fixture();
  f.hold(500);
  await f.end(10);
  await f.time.run(1_900);
  expect(f.gate.atCapacity).toBeUndefined();
  await f.time.run(600);
  expect(f.gate.atCapacity).toEqual({ forMs: 2_490, busy: "the loop", busiestBucket: "b" });
  f.queueMs = 0;
  await f.time.run(1_100);
  expect(f.gate.atCapacity).toBeUndefined();
});

test("after a stall, a node begins few requests, and refuses those whose clients have given up", async () => {
  const f = new Fixture();
  f.queueMs = f.backlogMs = 2_000;
  f.hold(64, 0, { timeoutMs: 5_000 });
  const [late] = f.hold(1, 0, { timeoutMs: 1_000 });
  expect([f.begun.length, await late]).toMatchObject([16, { code: Error_Code.OVERLOADED }]);
});

test("a crowd of requests for other regions waits at a gate of its own, which reports that and limits no credits", async () => {
  const f = new Fixture();
  const far = f.gate.forEachRegion;
  const origin = { from: "a", knowsCredits: true };
  for (let i = 0; i < 500; i++)
    void far.pass({ ...SMALL, origin }, () => new Promise<never>(() => {}));
  await f.time.run(2_500);
  f.hold(1);
  expect([f.begun.length, f.gate.atCapacity?.busy, far.creditsOf("b")]).toEqual([
    1,
    "the loop",
    undefined,
  ]);
});

test("thousands of waiting requests that end at once do not fill the stack", async () => {
  const f = new Fixture();
  f.hold(64);
  let ended = 0;
  for (let i = 0; i < 8_000; i++) {
    const begin = (): void => {
      ended++;
      f.gate.leave(ticket, true, f.time.monotonicMs());
    };
    const ticket = { ...SMALL, held: 0, beganMs: 0, begin, finish: () => {} };
    f.gate.admit(ticket, f.time.monotonicMs());
  }
  await f.end();
  expect([ended, f.gate.requests]).toEqual([8_000, 0]);
});

/** A gate whose requests need only the event loop, for a millisecond each. No timer fires while they run. */
function gateOfOneReplica() {
  const time = new VirtualTime();
  let spentMs = 0;
  const clock = { nowMs: () => time.nowMs(), monotonicMs: () => time.monotonicMs() + spentMs };
  const busy = () => ({ what: "the loop", queueMs: 5, isOwn: true as const });
  const gate = new OverloadGate(clock, time, { noteCall: () => {}, busy, backlogMs: () => 0 });
  const done: string[] = [];
  const ask = (bucketName: string, permits: number) =>
    gate.pass(
      { ...SMALL, bucketName, permits, origin: { from: bucketName, knowsCredits: true } },
      async () => {
        await undefined;
        spentMs++;
        done.push(bucketName);
        return DONE;
      },
    );
  /** Lets the work of this turn end, and then the timers fire. */
  const turn = async () => {
    await new Promise(setImmediate);
    time.step();
  };
  return { gate, done, ask, turn };
}

test("requests that end in the turn of their begin leave the event loop to others, and count as load", async () => {
  const { gate, done, ask, turn } = gateOfOneReplica();
  const pages = Array.from({ length: 5_000 }, () => ask("pages", 32));
  await turn();
  const quiet = ask("quiet", 1);
  while (done.length < 4_000) await turn();
  expect(done.slice(0, 30)).toContain("quiet");
  expect(gate.atCapacity).toMatchObject({ busy: "the loop", busiestBucket: "pages" });
  expect(gate.creditsOf("pages")).toBeLessThan(64);
  while (gate.requests > 0) await turn();
  expect(new Set(await Promise.all([...pages, quiet]))).toEqual(new Set([DONE]));
});

test("a client whose requests fill whole turns gets credits for two turns", async () => {
  const { gate, done, ask, turn } = gateOfOneReplica();
  let asked = 0;
  while (done.length < 10_000) {
    for (; asked - done.length < (gate.creditsOf("pages") ?? 1_024); asked++) void ask("pages", 32);
    await turn();
  }
  // A turn is full after about 15 requests. As many more must wait, so that the next one is full too.
  expect(gate.creditsOf("pages")).toBeGreaterThan(30);
  expect(gate.creditsOf("pages")).toBeLessThan(64);
});

test("a request that waits takes the permits that its work is known to need when it begins", async () => {
  const f = new Fixture();
  let permits = 1;
  f.hold(200, 0, { permitsNow: () => permits });
  expect(f.begun.splice(0)).toHaveLength(64);
  permits = 32;
  await f.end(64);
  expect(f.begun).toHaveLength(2);
});
