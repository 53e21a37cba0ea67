import { expect, test } from "vitest";
import { FairQueue, type Queued } from "./fair-queue.ts";

const CROWD = Array.from({ length: 32 }, (_, index) => `busy-${index}`);

class Fixture {
  readonly queue = new FairQueue<Queued>();
  nowMs = 0;

  push(from: string, count = 1): void {
    for (let pushed = 0; pushed < count; pushed++)
      this.queue.push({ origin: { from }, permits: 1, untilMs: 1e9 }, this.nowMs);
  }

  /** The connections that get the next turns. */
  take(count: number): (string | undefined)[] {
    return Array.from({ length: count }, () => this.queue.shift()?.origin.from);
  }

  /** Gives each connection so many turns. */
  serve(origins: readonly string[], count: number): void {
    for (const from of origins) this.push(from, count);
    this.take(origins.length * count);
  }
}

test("connections that want more than they can get have equal shares", () => {
  const f = new Fixture();
  for (const [index, from] of CROWD.entries()) f.push(from, 20 + 10 * index);
  const turns = f.take(10 * CROWD.length);
  expect(CROWD.map((from) => turns.filter((each) => each === from).length)).toEqual(
    CROWD.map(() => 10),
  );
});

test("a quiet client does not wait for a round of the crowd", () => {
  const f = new Fixture();
  f.serve(CROWD, 10);
  f.serve(["quiet"], 5);
  for (const from of [...CROWD, "quiet"]) f.push(from);
  expect(f.take(2)).toContain("quiet");
});

test("a stream of new connections leaves half of the turns to the round", () => {
  const f = new Fixture();
  f.serve(["old"], 100);
  for (const from of ["a", "b", "c", "old"]) f.push(from);
  const turns = CROWD.flatMap((from) => {
    f.push(from, 2);
    return f.take(1);
  });
  expect(turns.slice(0, 8)).toContain("old");
});

test("a client that was busy a minute ago counts as quiet", () => {
  const f = new Fixture();
  f.serve(["was busy"], 1_000);
  f.nowMs += 60_000;
  f.serve(CROWD, 10);
  for (const from of [...CROWD, "was busy"]) f.push(from);
  expect(f.take(2)).toContain("was busy");
});
