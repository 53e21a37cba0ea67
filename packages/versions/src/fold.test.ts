import { IntervalClock } from "@coterie/vector-clock";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { clockWithout, foldClock } from "./fold.ts";

const dots = fc.array(
  fc.record({
    actor: fc.constantFrom("a".repeat(16), "b".repeat(16)),
    counter: fc.integer({ min: 1, max: 12 }),
  }),
  { maxLength: 24, size: "max" },
);

test("a clock without another one has exactly the dots that the other lacks", async () => {
  await fc.assert(
    fc.property(dots, dots.map(IntervalClock.of), (all, other) => {
      const left = IntervalClock.of(all.filter((dot) => !other.contains(dot)));
      expect(clockWithout(IntervalClock.of(all), other).entries).toEqual(left.entries);
    }),
  );
});

test("of an actor that runs for long, a fold keeps the last interval and the dots of the siblings", () => {
  const actor = "a".repeat(16);
  const intervals = Array.from({ length: 12 }, (_, i) => ({
    actor,
    from: 10 * i + 1,
    to: 10 * i + 5,
  }));
  const present = [23, 115].map((counter) => ({ actor, counter }));
  const context = IntervalClock.ofIntervals(intervals);
  expect(foldClock({ context, dots: present }, () => true)?.context.intervals()).toEqual([
    { actor, from: 23, to: 23 },
    { actor, from: 111, to: 115 },
  ]);
});
