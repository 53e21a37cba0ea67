import { expect, test } from "vitest";
import type { BackupError } from "../model/backup-error.ts";
import type { Mark } from "../model/mark.ts";
import { type MarkNeeds, Timeline } from "./timeline.ts";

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
  expect([-5, 9, 502].map((each) => timeline.from(at(each), TO)?.step)).toEqual([0, 10, undefined]);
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
