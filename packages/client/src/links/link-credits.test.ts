import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { LinkCredits } from "./link-credits.ts";

const LATENCY_MS = 100;

/** A node whose hello names two credits. Calls are named by their bucket and a number, as "a1". */
class Fixture {
  readonly time = new VirtualTime();
  readonly credits: LinkCredits;
  readonly begun: string[] = [];
  readonly left: string[] = [];

  constructor(callsMax = 1_024) {
    const ports = { clock: this.time, timers: this.time, random: new SeededRandom(1) };
    this.credits = new LinkCredits({ ...ports, callsMax, latencyMs: () => LATENCY_MS });
    this.credits.begin(2, this.nowMs);
  }

  get nowMs(): number {
    return this.time.monotonicMs();
  }

  call(names: string, sinceMs = this.nowMs): void {
    for (const name of names.split(" ")) {
      const bucket = name[0]!;
      const begin = (): void => {
        this.begun.push(name);
        this.credits.callBegan(bucket);
      };
      const wake = (news: string) =>
        news === "begin" ? begin() : this.left.push(`${name} ${news}`);
      if (this.credits.waitMs(bucket, this.nowMs) === 0) begin();
      else this.credits.enter(bucket, { sinceMs, timeoutMs: 1_000, wake }, this.nowMs);
    }
  }

  /** Returns the calls that begin because of the reply. */
  reply(bucket: string, credits?: number, window = credits): string[] {
    this.begun.length = 0;
    this.credits.tell(window, this.nowMs);
    this.credits.callEnded(bucket, { credits }, this.nowMs);
    return this.begun.splice(0);
  }
}

test("a bucket has the credits of the hello until a reply names others, or none", () => {
  const f = new Fixture();
  f.call("a1 a2 a3 a4 a5 a6");
  expect(f.begun).toEqual(["a1", "a2"]);
  expect(f.reply("a", 3)).toEqual(["a3", "a4"]);
  expect(f.reply("a", 1)).toEqual([]);
  expect(f.reply("a")).toEqual(["a5", "a6"]);
});

test("a bucket without calls has the credits of the hello again", () => {
  const f = new Fixture();
  f.call("a1");
  f.reply("a");
  f.call("a2 a3 a4");
  expect(f.begun).toEqual(["a2", "a3"]);
});

test("the credits of a busy bucket do not limit another one", () => {
  const f = new Fixture();
  f.call("a1 a2 a3 b1 b2 b3 b4");
  expect(f.reply("a", 1)).toEqual([]);
  expect(f.reply("b", 1_024, 1)).toEqual(["b3", "b4"]);
});

test("a quiet bucket does not pause between its calls because a busy one must", () => {
  const f = new Fixture();
  f.call("b1");
  f.reply("b", 1_024, 0.1);
  f.call("b2");
  expect(f.begun).toEqual(["b2"]);
});

test("a reply that names no credits has those of its frame", () => {
  const f = new Fixture();
  f.call("a1 a2 a3 a4");
  expect(f.reply("a", undefined, 2)).toEqual(["a3"]);
});

test("in a full session, the bucket with fewer running calls gets the next place", () => {
  const f = new Fixture(2);
  f.call("a1 a2 a3 b1");
  expect(f.reply("a")).toEqual(["b1"]);
});

test("the oldest call goes first, also one that comes back, until it has used up most of its time", async () => {
  const f = new Fixture();
  f.call("a1 a2 a3 a4");
  f.call("a0", f.nowMs - 100);
  await f.time.run(300);
  f.call("a5 a6");
  expect([...f.reply("a", 2), ...f.reply("a", 2)]).toEqual(["a0", "a3"]);
  await f.time.run(400);
  expect([...f.reply("a", 2), ...f.reply("a", 2)]).toEqual(["a6", "a5"]);
});

test("below one credit, calls pause, also the first one of a session, until a frame says otherwise", async () => {
  const f = new Fixture();
  f.credits.tell(0.2, f.nowMs);
  f.call("a1 a2");
  await f.time.run(3.9 * LATENCY_MS);
  expect(f.begun).toEqual([]);
  await f.time.run(0.2 * LATENCY_MS);
  expect(f.begun).toEqual(["a1"]);
  expect(f.reply("a", 0.2)).toEqual([]);
  f.credits.tell(undefined, f.nowMs);
  expect(f.begun).toEqual(["a2"]);
});

test("a refusal pauses only its own bucket", async () => {
  const f = new Fixture();
  f.credits.noteRefusal("a", f.nowMs + 200);
  f.call("a1 b1");
  expect(f.begun).toEqual(["b1"]);
  await f.time.run(200);
  expect(f.begun).toEqual(["b1", "a1"]);
});

test("a line sheds its newest call, and the calls of a line that dissolves choose again", () => {
  const f = new Fixture();
  f.credits.noteRefusal("a", f.nowMs + 200);
  f.call("a1 a2 a3");
  f.credits.lines[0]!.shed();
  f.credits.dissolve();
  expect(f.left).toEqual(["a3 shed", "a1 look", "a2 look"]);
  expect(f.time.nextMs).toBe(Number.POSITIVE_INFINITY);
});
