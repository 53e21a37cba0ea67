import { sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { Error_Code } from "@coterie/wire";
import { expect, test } from "vitest";
import { OverloadGate, type RequestCost } from "./overload-gate.ts";

const DONE = { $typeName: "done" };
/** A deadline for requests in tests that are not about deadlines. */
const LONG_MS = 1_000_000;
/** Two claims of this size fill a gate. */
const HALF_BYTES = 64 * 1024 * 1024;

const SMALL = { bucket: "b", kind: "put", permits: 1, bytes: 0, timeoutMs: LONG_MS };

/** A gate with requests that end when the test says so. */
class Fixture {
  readonly time = new VirtualTime();
  /** The buckets of the requests that have begun. */
  readonly begun: string[] = [];
  readonly gate: OverloadGate;
  readonly #ends: (() => void)[] = [];

  constructor(requestsMax?: number) {
    this.gate = new OverloadGate(this.time, this.time, requestsMax);
  }

  hold(count: number, bytes = 0, more: Partial<RequestCost> = {}) {
    return Array.from({ length: count }, () =>
      this.gate.pass({ ...SMALL, bytes, ...more }, () => {
        this.begun.push(more.bucket ?? "b");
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

test("a later step and a quiet bucket pass the requests that wait", async () => {
  const f = new Fixture();
  f.hold(200);
  expect(f.begun.splice(0)).toHaveLength(64);
  f.hold(1, 0, { bucket: "quiet" });
  expect(f.begun.splice(0)).toEqual(["quiet"]);
  const [step] = f.hold(1, 0, { origin: { from: "", goesFirst: true } });
  await f.end(66);
  expect(await step).toBe(DONE);
});

test("a client that has got less than the others may have more calls running", async () => {
  const f = new Fixture();
  f.hold(64);
  for (const [from, count] of Object.entries({ busy: 100, other: 100, quiet: 10 }))
    f.hold(count, 0, { origin: { from, knowsWindow: true } });
  await f.end(100);
  const busy = f.gate.windowOf("busy")!;
  expect([f.gate.windowOf("other"), f.gate.windowOf("quiet")]).toEqual([busy, 2 * busy]);
});

test("a quiet bucket also passes at a node that is full with few requests", () => {
  const time = new VirtualTime();
  const gate = new OverloadGate(time, time, undefined, { slownessMs: 300, backlogMs: 300 });
  const begun: string[] = [];
  for (const bucket of [...Array(100).fill("busy"), "quiet"])
    void gate.pass({ ...SMALL, bucket }, () => new Promise<typeof DONE>(() => begun.push(bucket)));
  expect(begun).toEqual([...Array(16).fill("busy"), "quiet"]);
});

test("requests that wait for a silent node give their permits back", async () => {
  const f = new Fixture();
  f.hold(100);
  await f.time.run(1_100);
  expect(f.begun).toHaveLength(100);
});

test("a request is refused when it has waited for half of its time", async () => {
  const f = new Fixture();
  f.hold(64);
  let outcome: unknown;
  void f.hold(1, 0, { timeoutMs: 80 })[0]!.then((answer) => (outcome = answer));
  await f.time.run(41);
  expect(outcome).toMatchObject({ code: Error_Code.OVERLOADED });
  expect([f.begun.length, f.gate.requests]).toEqual([64, 64]);
});

test.each([
  ["a slow disk", () => 200, 0, 1_000],
  ["its load", (running: number) => 1 + running, 0, 64],
  ["a lack of CPU time", () => 300, 150, 16],
])(
  "a node that is slow because of %s runs many requests, or few",
  async (_, tookMs, backlogMs, expected) => {
    const time = new VirtualTime();
    const gate = new OverloadGate(time, time, undefined, { slownessMs: backlogMs, backlogMs });
    let running = 0;
    const work = async () => {
      await sleep(time, tookMs(++running));
      running--;
      return DONE;
    };
    let isOver = false;
    const lane = async () => {
      while (!isOver) await gate.pass(SMALL, work);
    };
    void lane();
    await time.run(500);
    for (let i = 1; i < 1_000; i++) void lane();
    await time.run(4_000);
    expect(running).toBeGreaterThan(0.9 * expected);
    expect(running).toBeLessThanOrEqual(1.1 * expected);
    isOver = true;
  },
);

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
  const tried = f.hold(1, 0, { timeoutMs: 300 });
  await f.end();
  expect(await tried[0]).toBe(DONE);
});

test("of a crowd without windows, what would wait long is refused at once, and later for longer than its timeout", async () => {
  const f = await slowGate();
  const flood = (knowsWindow: boolean) =>
    ["a", "b", "c", "d"].flatMap((from) =>
      f.hold(100, 0, { origin: { from, knowsWindow }, timeoutMs: 5_000 }),
    );
  flood(true);
  expect(f.gate.heldBack.get("b")?.refused).toBe(0);
  expect(await flood(false).at(-1)).toMatchObject({ code: Error_Code.OVERLOADED });
  for (let i = 0; i < 2; i++) {
    await f.time.run(600);
    flood(false);
  }
  const last = flood(false);
  expect(await last.at(-1)).toMatchObject({ retryAfterMs: 12_500 });
  // The three oldest connections keep the node busy meanwhile.
  expect(await last[299]).toMatchObject({ retryAfterMs: expect.toSatisfy((ms) => ms <= 5_000) });
  const quiet = f.hold(1, 0, { origin: { from: "quiet" } });
  await f.end();
  expect(await quiet[0]).toBe(DONE);
});

test("a node is at its capacity after two seconds of waiting requests, and until none has waited for five", async () => {
  const f = new Fixture();
  const burstsEvery = async (pauseMs: number, count: number): Promise<number> => {
    for (let i = 0; i < count; i++) {
      f.hold(500);
      await f.end();
      await f.time.run(pauseMs);
    }
    return f.gate.atCapacityMs;
  };
  expect(await burstsEvery(1_500, 4)).toBe(0);
  expect(await burstsEvery(500, 5)).toBe(2_000);
  expect(await burstsEvery(4_000, 2)).toBe(6_500);
  await f.time.run(1_500);
  expect(f.gate.atCapacityMs).toBe(0);
});

test("a node whose requests take long runs fewer of them, and more again when they are quick", async () => {
  const f = new Fixture();
  const begunAfter = async (tookMs: number): Promise<number> => {
    for (let round = 0; round < 8; round++) {
      f.hold(64);
      await f.time.run(tookMs);
      await f.end(16);
    }
    await f.end();
    f.begun.length = 0;
    f.hold(100);
    const begun = f.begun.length;
    await f.end();
    return begun;
  };
  await begunAfter(1);
  expect(await begunAfter(400)).toBeLessThan(64);
  expect(await begunAfter(1)).toBeGreaterThanOrEqual(64);
});

test("after a stall, a node begins few requests, and refuses those whose clients have given up", async () => {
  const time = new VirtualTime();
  const gate = new OverloadGate(time, time, undefined, { slownessMs: 2_000, backlogMs: 2_000 });
  let begun = 0;
  const pass = (timeoutMs: number) =>
    gate.pass({ ...SMALL, timeoutMs }, () => new Promise<typeof DONE>(() => begun++));
  for (let i = 0; i < 64; i++) void pass(5_000);
  const late = pass(1_000);
  await time.run(20);
  expect([begun, await late]).toMatchObject([16, { code: Error_Code.OVERLOADED }]);
});
