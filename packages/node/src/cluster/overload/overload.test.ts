import { fraction, SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { Error_Code, type Error as Failure } from "@coterie/wire";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isFailure } from "../../local/wire/failure.ts";
import { OverloadGate } from "./overload-gate.ts";

const DONE = { $typeName: "done" };

interface Counts {
  inTime: number;
  late: number;
  refused: number;
}

/** A node on virtual time that does one thing after the other behind its gate. */
class Server {
  readonly time = new VirtualTime();
  readonly gate = new OverloadGate(this.time, this.time, {
    noteCall: () => {},
    busy: () => {
      const queueMs = this.#freeMs - this.time.monotonicMs();
      return queueMs > 20 ? { what: "the server", queueMs } : undefined;
    },
    backlogMs: () => 0,
  });
  readonly refusals: Failure[] = [];
  perSecond: number;
  #freeMs = 0;

  constructor(perSecond: number) {
    this.perSecond = perSecond;
  }

  async ask(timeoutMs: number, counts: Counts, from = ""): Promise<void> {
    const beganMs = this.time.monotonicMs();
    const cost = {
      bucketName: "b",
      permits: 1,
      bytes: 100,
      deadlineMs: beganMs + timeoutMs,
      origin: { from },
    };
    const answer = await this.gate.pass(cost, () => this.#work());
    if (isFailure(answer)) {
      counts.refused++;
      this.refusals.push(answer);
    } else if (this.time.monotonicMs() - beganMs <= timeoutMs) counts.inTime++;
    else counts.late++;
  }

  /** Sends requests at random moments, at this rate and for this time, whatever happens to earlier ones. */
  async offer(perSecond: number, forMs: number, timeoutMs: number, seed = 1): Promise<Counts> {
    const counts = { inTime: 0, late: 0, refused: 0 };
    const random = new SeededRandom(seed);
    for (let ms = 0; ms < forMs; ms++) {
      const mean = perSecond / 1_000;
      let count = Math.floor(mean) + (fraction(random) < mean % 1 ? 1 : 0);
      if (fraction(random) < 0.1) count *= 2;
      for (; count > 0; count--) void this.ask(timeoutMs, counts);
      await this.time.run(1);
    }
    return counts;
  }

  #work(): Promise<typeof DONE> {
    const monotonicMs = this.time.monotonicMs();
    this.#freeMs = Math.max(monotonicMs, this.#freeMs) + 1_000 / this.perSecond;
    return new Promise((resolve) => {
      this.time.after(this.#freeMs - monotonicMs, () => resolve(DONE));
    });
  }
}

async function expectAsManyAsInTime(
  capacity: number,
  times: number,
  timeoutMs: number,
  seed: number,
): Promise<void> {
  const server = new Server(capacity);
  const offered = times * capacity;
  const onset = await server.offer(offered, 2 * timeoutMs, timeoutMs, seed);
  expect(onset.late).toBe(0);
  const { inTime, late, refused } = await server.offer(offered, 6_000, timeoutMs, seed);
  expect(late).toBe(0);
  // Requests that still run at the end are neither in time nor late yet.
  expect(inTime).toBeGreaterThan(0.9 * (6 - timeoutMs / 2_000) * capacity);
  expect(refused).toBeGreaterThan((times - 1) * capacity);
}

test("under three times its capacity, the node accepts about as many requests as it can answer in time", () =>
  expectAsManyAsInTime(500, 3, 1_000, 1));

test("under any load, the node accepts about as many requests as it can answer in time", {
  tags: "long",
}, async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 500, max: 2_000 }),
      fc.double({ min: 1.3, max: 6, noNaN: true }),
      fc.integer({ min: 500, max: 3_000 }),
      fc.integer({ min: 1, max: 1_000 }),
      expectAsManyAsInTime,
    ),
    { numRuns: 4, endOnFailure: true },
  );
});

test("a node that becomes three times slower accepts fewer requests within seconds", async () => {
  const server = new Server(3_000);
  await server.offer(9_000, 2_000, 1_000);
  server.perSecond = 1_000;
  await server.offer(9_000, 4_000, 1_000);
  const { inTime, late } = await server.offer(9_000, 3_000, 1_000);
  expect(late).toBe(0);
  // 500 requests still run at the end.
  expect(inTime).toBeGreaterThan(2_400);
});

test("after a burst, nothing is refused", async () => {
  const server = new Server(1_000);
  expect((await server.offer(5_000, 3_000, 1_000)).refused).toBeGreaterThan(5_000);
  await server.time.run(1_000);
  expect(await server.offer(800, 3_000, 1_000)).toMatchObject({ late: 0, refused: 0 });
});

test.each([400, 1_700, 6_000])(
  "512 clients at one node (of 1,024 at three, unevenly spread) that wait for their answers are never refused where %d are done a second",
  async (capacity) => {
    const server = new Server(capacity);
    const counts = { inTime: 0, late: 0, refused: 0 };
    let isOver = false;
    const client = async (): Promise<void> => {
      while (!isOver && counts.refused === 0) await server.ask(5_000, counts);
    };
    const clients = Array.from({ length: 512 }, client);
    await server.time.run(5_000);
    isOver = true;
    await server.time.run(5_000);
    await Promise.all(clients);
    expect(counts).toMatchObject({ late: 0, refused: 0 });
  },
);

test("a burst after a quiet hour is no overload: the clients' own rate is not the node's", async () => {
  const server = new Server(2_000);
  await server.offer(10, 3_000, 1_000);
  const counts = { inTime: 0, late: 0, refused: 0 };
  for (let i = 0; i < 900; i++) void server.ask(1_000, counts);
  await server.time.run(1_000);
  expect(counts).toEqual({ inTime: 900, late: 0, refused: 0 });
});

test("a client that floods the node makes only its own requests wait", async () => {
  const server = new Server(1_000);
  const counts = { inTime: 0, late: 0, refused: 0 };
  for (let i = 0; i < 2_000; i++) void server.ask(5_000, counts, "flood");
  await server.time.run(200);
  const quiet = { inTime: 0, late: 0, refused: 0 };
  void server.ask(5_000, quiet, "quiet");
  await server.time.run(150);
  expect([quiet.inTime, counts.inTime < 500]).toEqual([1, true]);
});

test("a refusal names a time to ask again that grows with the queue", async () => {
  const [short, long] = [new Server(1_000), new Server(1_000)];
  await short.offer(2_000, 2_000, 300);
  await long.offer(2_000, 4_000, 4_000);
  expect(short.refusals.at(-1)).toMatchObject({ code: Error_Code.OVERLOADED, retryAfterMs: 100 });
  expect(short.refusals.at(-1)!.message).toMatch(/for a request that has 300 ms/);
  expect(long.refusals.at(-1)!.retryAfterMs).toBeGreaterThan(300);
});
