import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BackupError } from "../model/backup-error.ts";
import type { Mark } from "../model/mark.ts";
import { APART_MS, type MarkNeeds, Timeline } from "./timeline.ts";

const START_MS = Date.parse("2026-03-01T10:00:00Z");
const at = (seconds: number) => ({ text: `${seconds}`, ms: START_MS + seconds * 1_000 });
/** Each mark takes a second. That at 20 lacks a bucket, a gap is recorded before 40, and then none comes for long. */
const marks = [0, 10, 20, 30, 40, 500].map(
  (seconds): Mark => ({
    step: seconds,
    firstMs: at(seconds).ms + 0.5,
    secondMs: at(seconds + 1).ms - 0.5,
    epoch: 1,
    incompleteBuckets: seconds === 20 ? ["carts"] : [],
  }),
);
const timeline = new Timeline(marks, [{ after: marks[3]!, before: marks[4]!, cause: "compared" }]);
const AT: MarkNeeds = { role: "at" };
const TO: MarkNeeds = { role: "to" };

/** The steps of the marks that a refusal names. */
function advisedBy(choice: "until" | "from", seconds: number, needs = AT): number[] {
  try {
    timeline[choice](at(seconds), needs);
  } catch (error) {
    const steps = JSON.stringify((error as BackupError).fault).matchAll(
      /(?<!"mark":\{)"step":(\d+)/g,
    );
    return Array.from(steps, ([, step]) => Number(step));
  }
  throw new Error("the moment was taken");
}

test("a state has no write from after its moment, and the end of a window has all from before", () => {
  expect([10.5, 11, 510].map((each) => timeline.until(at(each), AT).step)).toEqual([0, 10, 500]);
  expect(timeline.until(undefined, AT).step).toBe(500);
  expect([1, 9].map((each) => timeline.from(at(each), TO).step)).toEqual([0, 10]);
  expect(advisedBy("from", 502, TO)).toEqual([500]);
});

test("a moment outside the backup or in a gap is refused, with times that work", () => {
  expect(advisedBy("until", 0)).toEqual([0]);
  expect(advisedBy("until", 900)).toEqual([500]);
  expect(advisedBy("until", 35)).toEqual([30, 40]);
  expect(advisedBy("until", 200)).toEqual([40, 500]);
  expect(advisedBy("from", 35, TO)).toEqual([30, 40]);
});

test("the time that messages give a mark leads to that mark in each flag", () => {
  for (const mark of marks) {
    const typed = { text: "", ms: Math.ceil(mark.secondMs) };
    expect(timeline.until(typed, { ...AT, acceptLoss: true })).toBe(mark);
    expect(timeline.from(typed, { ...TO, acceptLoss: true })).toBe(mark);
  }
});

test("a mark that lacks a bucket is taken only for other buckets, or with an accepted loss", () => {
  expect(advisedBy("until", 25)).toEqual([10]);
  expect(advisedBy("from", 15, TO)).toEqual([30]);
  for (const needs of [{ buckets: ["notes"] }, { acceptLoss: true }])
    expect(timeline.until(at(25), { ...AT, ...needs }).step).toBe(20);
});

test("whatever the clocks do, each mark can be named, and no time leads to a mark that is far from it", async () => {
  const jump = fc.constantFrom(3, 3, 3, 0, -1, -10, 50, 70, -100, 7_200);
  const steps = fc.array(fc.tuple(jump, fc.constantFrom(0, 0, 1, 40, 7_200, -100)), {
    minLength: 1,
  });
  await fc.assert(
    fc.property(steps, fc.integer({ min: -80, max: 80 }), (drawn, off) => {
      let secondMs = START_MS;
      const all = drawn.map(([by, lag], step): Mark => {
        secondMs += by * 1_000;
        return { step, firstMs: secondMs - lag * 1_000, secondMs, epoch: 1, incompleteBuckets: [] };
      });
      const line = new Timeline(all, []);
      for (const mark of all) {
        const { step } = mark;
        const name = line.named(mark).sharesTime
          ? { text: "", step }
          : { text: "", ms: mark.secondMs };
        expect([line.until(name, AT).step, line.from(name, TO).step]).toEqual([step, step]);
        const time = { text: "", ms: mark.secondMs + off * 1_000 + 1 };
        for (const choice of ["until", "from"] as const) {
          try {
            const found = line[choice](time, AT);
            const [inner, outer] =
              choice === "until"
                ? [time.ms - found.secondMs, time.ms - found.firstMs]
                : [found.firstMs - time.ms, found.secondMs - time.ms];
            expect(inner).toBeGreaterThanOrEqual(0);
            expect(outer).toBeLessThanOrEqual(APART_MS);
          } catch (error) {
            if (!(error instanceof BackupError)) throw error;
          }
        }
      }
    }),
    { seed: 1, numRuns: 500 },
  );
});
