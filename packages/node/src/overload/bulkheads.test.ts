import { sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { isFailure } from "../wire/failure.ts";
import { Bulkheads } from "./bulkheads.ts";
import { OverloadGate, type RequestCost } from "./overload-gate.ts";

/** A shared node that does the work of two places in a millisecond, in order of arrival. */
class Server {
  readonly time = new VirtualTime();
  readonly gate: OverloadGate;
  #freeMs = 0;

  constructor(requestsMax?: number) {
    const bulkheads = new Bulkheads(this.time, this.time);
    bulkheads.noteUse("other");
    this.gate = new OverloadGate(this.time, () => 0, requestsMax, bulkheads);
  }

  /** Returns the time that the request took, which is infinite if it was refused. `idleMs` replaces its work. */
  async ask(bucket: string, cost: Partial<RequestCost> = {}, idleMs?: number): Promise<number> {
    const beganMs = this.time.monotonicMs();
    const answer = await this.gate.pass(
      { bucket, bytes: 0, timeoutMs: 1_000, ...cost },
      async () => {
        await sleep(this.time, idleMs ?? this.#workMs(cost.places ?? 1));
        return { $typeName: "done" };
      },
    );
    return isFailure(answer) ? Number.POSITIVE_INFINITY : this.time.monotonicMs() - beganMs;
  }

  /** Each load is a function that is called once a millisecond. Returns the times of the requests of each. */
  async offer(forMs: number, ...loads: ((ms: number) => Promise<number>[])[]): Promise<number[][]> {
    const calls = loads.map((): Promise<number>[] => []);
    for (let ms = 0; ms < forMs; ms++) {
      for (const [i, load] of loads.entries()) calls[i]!.push(...load(ms));
      await this.time.run(1);
    }
    await this.time.run(5_000);
    return Promise.all(calls.map((each) => Promise.all(each)));
  }

  #workMs(places: number): number {
    this.#freeMs = Math.max(this.time.monotonicMs(), this.#freeMs) + places / 2;
    return this.#freeMs - this.time.monotonicMs();
  }
}

const many = <T>(length: number, call: () => T): T[] => Array.from({ length }, call);
const served = (times: number[] = []): number => times.filter(Number.isFinite).length;

test.each([400, 8_192])(
  "a quiet bucket is served promptly beside an overload, with a limit of %d requests",
  async (requestsMax) => {
    const server = new Server(requestsMax);
    const [busy, quiet] = await server.offer(
      2_000,
      () => many(6, () => server.ask("busy")),
      (ms) => (ms % 10 === 0 ? [server.ask("quiet", { timeoutMs: 100 })] : []),
    );
    expect(served(quiet)).toBe(200);
    // At first, the busy bucket looks like a usual load.
    expect(Math.max(...quiet!.slice(25))).toBeLessThan(50);
    expect(served(busy)).toBeGreaterThan(3_800);
    expect([...server.gate.heldBack]).toMatchObject([["busy", { refused: 12_000 - served(busy) }]]);
  },
);

test("two busy buckets get the same work done, whatever they offer and whatever a request costs", async () => {
  const server = new Server();
  const [puts, scans] = await server.offer(
    4_000,
    () => many(3, () => server.ask("puts")),
    () => [server.ask("scans", { places: 16 })],
  );
  expect((16 * served(scans)) / served(puts)).toBeCloseTo(1, 0);
});

test.each([
  { ahead: "requests that hang", count: 128, cost: {}, withinMs: 300 },
  { ahead: "one long scan", count: 1, cost: { places: 2_000 }, withinMs: 5 },
  { ahead: "the backlog of a key", count: 500, cost: { keySlot: 1, isBatched: true }, withinMs: 5 },
])("a bucket goes on behind $ahead", async ({ count, cost, withinMs }) => {
  const server = new Server();
  many(count, () => server.ask("busy", cost, 3_000));
  const [times] = await server.offer(1, () => [server.ask("busy")]);
  expect(times![0]).toBeLessThan(withinMs);
});

test("a node that answers promptly gives a bucket more places", async () => {
  const server = new Server();
  const [times] = await server.offer(300, () => many(30, () => server.ask("busy", {}, 10)));
  expect(times!.at(-1)).toBeLessThan(12);
});

test("after an overload, a usual load waits for no turn", async () => {
  const server = new Server();
  const [, usual] = await server.offer(
    2_000,
    (ms) => many(ms === 0 ? 3_000 : 1, () => server.ask("busy", {}, 40)),
    (ms) => many(ms === 1_900 ? 80 : 0, () => server.ask("busy", {}, 40)),
  );
  expect(Math.max(...usual!)).toBeLessThan(42);
});

test("only the last 20 buckets that were held back are named, and no invalid name", async () => {
  const server = new Server(0);
  const names = Array.from({ length: 30 }, (_, i) => `b${i}`);
  for (const name of [...names, "", "x".repeat(5_000)]) await server.ask(name);
  expect([...server.gate.heldBack.keys()]).toEqual(names.slice(10));
});
