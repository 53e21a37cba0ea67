import { type Dot, IntervalClock } from "@coterie/vector-clock";
import type { HybridClock } from "@coterie/versions";
import { decodeVersions, encodeVersions, withoutExpiredValues } from "@coterie/versions";
import { expect, test } from "vitest";
import { outdoneVersion } from "./outdone-version.ts";

const NOW_MS = 1_000;
const CLOCK = { isAhead: ({ wallMs }) => wallMs > NOW_MS } as HybridClock;
const dotOf = (letter: string): Dot => ({ actor: letter.repeat(16), counter: 1 });
const [WRITE, FIRST_TOUCH, TOUCH, PUT] = [dotOf("a"), dotOf("b"), dotOf("c"), dotOf("d")];

function row(dots: { dot: Dot; touchOf?: Dot }, wallMs: number, seen: readonly Dot[]): Uint8Array {
  const version = {
    ...dots,
    timestamp: { wallMs, logical: 0 },
    operationId: dots.dot.actor.repeat(2),
    tombstone: false,
    encoding: "bytes" as const,
    expiresAtMs: 9 * NOW_MS,
    value: new Uint8Array(1),
  };
  return encodeVersions({ context: IntervalClock.of([...seen, dots.dot]), siblings: [version] });
}

test("a touched write is lifted over a put from the future that has not seen it", () => {
  const touched = row({ dot: TOUCH, touchOf: WRITE }, 1, [WRITE]);
  expect(outdoneVersion(touched, row({ dot: PUT }, 2 * NOW_MS, []), CLOCK)?.dot).toEqual(TOUCH);
});

test("a touched write whose dot was folded away is not lifted over the put that replaced it", () => {
  const touched = row({ dot: TOUCH, touchOf: WRITE }, 1, [FIRST_TOUCH]);
  const put = row({ dot: PUT }, 2 * NOW_MS, [FIRST_TOUCH]);
  expect(outdoneVersion(touched, put, CLOCK)).toBeUndefined();
});

test("a put whose expired value was removed does not count as a delete", () => {
  const touched = row({ dot: TOUCH, touchOf: WRITE }, 1, [WRITE]);
  const put = withoutExpiredValues(decodeVersions(row({ dot: PUT }, 2 * NOW_MS, [])), 9 * NOW_MS);
  expect(outdoneVersion(touched, encodeVersions(put!), CLOCK)?.dot).toEqual(TOUCH);
});
