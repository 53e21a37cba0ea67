import { IntervalClock } from "@coterie/vector-clock";
import { encodeContextToken, readContextToken } from "@coterie/versions";
import { expect, test } from "vitest";
import type { ValueRead } from "../result.ts";
import { LastSeen, lastingBasis } from "./last-seen.ts";

const KEY = { bucket: "names", id: "k" };
const token = (counter: number, wallMs: number) =>
  encodeContextToken(
    {
      context: IntervalClock.EMPTY.add({ actor: "a1b2c3d4e5f60718", counter }),
      timestamp: { wallMs, logical: 0 },
      follows: [],
    },
    { high: 0, low: 0 },
  );

test("an older answer that comes late does not lower what a client has seen", () => {
  const seen = new LastSeen();
  seen.keep(KEY, token(2, 2_000));
  seen.keep(KEY, token(1, 1_000));
  const { timestamp, context } = readContextToken(seen.of(KEY)!.context)!;
  expect(timestamp.wallMs).toBe(2_000);
  expect(context.intervals()).toMatchObject([{ from: 1, to: 2 }]);
  seen.keep(KEY, token(3, 3_000));
  expect(seen.of(KEY)!.context).toEqual(token(3, 3_000));
});

test("the context of a key that is written among others and never read stays short", async () => {
  const seen = new LastSeen();
  const actor = "a1b2c3d4e5f60718";
  const tokenOf = (context: IntervalClock, wallMs: number) =>
    encodeContextToken(
      { context, timestamp: { wallMs, logical: 0 }, follows: [] },
      { high: 0, low: 0 },
    );
  let longest = 0;
  for (let counter = 2; counter < 3_200; counter += 2) {
    const basis = seen.of(KEY) && readContextToken(seen.of(KEY)!.context)!.context;
    const written = (basis ?? IntervalClock.EMPTY).add({ actor, counter });
    const all = IntervalClock.ofIntervals([{ actor, from: 1, to: counter }]);
    seen.keepWritten(KEY, tokenOf(written, counter), async () => ({
      context: tokenOf(all, counter),
    }));
    await Promise.resolve();
    longest = Math.max(longest, seen.of(KEY)!.context.length);
  }
  expect(longest).toBeLessThan(2_500);
});

test("what is remembered of a key does not keep the whole message in memory", () => {
  const context = token(1, 1_000);
  // Buffers are what many transports give.
  for (const message of [new Uint8Array(1 << 20), Buffer.alloc(1 << 20)]) {
    message.set(context, 100);
    const view = message.subarray(100, 100 + context.length);
    const seen = new LastSeen();
    seen.keep(KEY, view);
    const read = { kind: "value", value: "large", context: view } as ValueRead<string>;
    for (const kept of [seen.of(KEY)!, lastingBasis(read)]) {
      expect(kept).toEqual({ context });
      expect((kept as ValueRead<string>).context.buffer.byteLength).toBe(context.length);
    }
  }
  expect(lastingBasis("unseen")).toBe("unseen");
});
