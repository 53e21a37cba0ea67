import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { LargeRequests } from "./large-requests.ts";

/** Requests that end when the test says so. At first, two of the usual size fill the node. */
class Fixture {
  readonly time = new VirtualTime();
  readonly events: string[] = [];
  readonly #requests = new LargeRequests(this.time, this.time, { longestRoundTripMs: 0 });
  readonly #ends: (() => void)[] = [];

  ask(name: string, { bucket = "b", places = 64, timeoutMs = 10_000 } = {}): void {
    const nowMs = this.time.monotonicMs();
    const turn = {
      places,
      untilMs: nowMs + timeoutMs / 2,
      begin: (leave: () => void) => {
        this.events.push(name);
        this.#ends.push(leave);
      },
      refuse: () => void this.events.push(`${name} is refused`),
    };
    this.#requests.enter(bucket, turn, nowMs + timeoutMs);
  }

  get running(): number {
    return this.#ends.length;
  }

  endOldest(): void {
    this.#ends.shift()!();
  }
}

test("a request that is larger than all places runs alone, and later ones do not pass it", () => {
  const f = new Fixture();
  f.ask("first");
  f.ask("huge", { places: 6_000 });
  f.ask("last");
  expect(f.events).toEqual(["first"]);
  f.endOldest();
  expect(f.events).toEqual(["first", "huge"]);
  f.endOldest();
  expect(f.events).toEqual(["first", "huge", "last"]);
});

test("a bucket does not wait for the whole backlog of another one", () => {
  const f = new Fixture();
  for (const name of ["1", "2", "3", "4", "5"]) f.ask(name);
  f.ask("other", { bucket: "other" });
  for (let i = 0; i < 3; i++) f.endOldest();
  expect(f.events).toEqual(["1", "2", "3", "other", "4"]);
});

test("more requests run while they end promptly, up to a limit, and fewer when they do not", () => {
  const f = new Fixture();
  for (let i = 0; i < 100; i++) f.ask(`${i}`, { timeoutMs: 100_000 });
  for (let i = 0; i < 50; i++) f.endOldest();
  expect(f.running).toBe(8);
  for (let i = 0; i < 20; i++) {
    f.time.advance(300);
    f.endOldest();
  }
  expect(f.running).toBe(2);
});

test("a request that has waited for half of its time is refused, and lets the next one in", () => {
  const f = new Fixture();
  f.ask("first");
  f.ask("huge", { places: 6_000, timeoutMs: 1_000 });
  f.ask("last");
  f.time.advance(500);
  expect(f.events).toEqual(["first", "huge is refused", "last"]);
});

test("a request whose turn comes too late for the usual time of a request is refused", () => {
  const f = new Fixture();
  f.ask("1");
  f.ask("2");
  f.time.advance(4_000);
  f.ask("hasty", { timeoutMs: 1_000 });
  f.ask("patient");
  f.endOldest();
  expect(f.events).toEqual(["1", "2", "hasty is refused", "patient"]);
  f.endOldest();
  f.time.advance(1_000);
  f.ask("hasty, after a pause", { timeoutMs: 1_000 });
  expect(f.events.at(-1)).toBe("hasty, after a pause");
});
