import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { moment } from "../input/moment.ts";
import type { BackupFacts } from "./backup-directory.ts";
import { markFrom, markUntil } from "./choose-mark.ts";
import type { Mark } from "./log-file.ts";
import { timeOfMark } from "./log-file.ts";
import { markToContinue, RestoreProgress } from "./restore-progress.ts";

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
const history = { marks, gaps: [{ after: marks[3]!, before: marks[4]!, reason: "it was away" }] };
const AT = { flag: "--at" };
const TO = { flag: "--to" };

/** The marks to which the flags in an error lead. */
function advisedBy(choose: typeof markFrom, seconds: number, needs = AT): (number | undefined)[] {
  try {
    choose(history, at(seconds), needs);
  } catch (error) {
    const times = (error as Error).message.matchAll(/--(?:at|to) '([^']+)'/g);
    return Array.from(times, ([, text]) => choose(history, moment(text!), needs)?.step);
  }
  throw new Error("the moment was taken");
}

test("a state has no write from after its moment, and the end of a window has all from before", () => {
  expect([10.5, 11, 510].map((each) => markUntil(history, at(each), AT).step)).toEqual([
    0, 10, 500,
  ]);
  expect(markUntil(history, undefined, AT).step).toBe(500);
  expect([-5, 9, 502].map((each) => markFrom(history, at(each), TO)?.step)).toEqual([
    0,
    10,
    undefined,
  ]);
});

test("a moment outside the backup or in a gap is refused, with times that work", () => {
  expect(advisedBy(markUntil, 0)).toEqual([0]);
  expect(advisedBy(markUntil, 900)).toEqual([500]);
  expect(advisedBy(markUntil, 35)).toEqual([30, 40]);
  expect(advisedBy(markUntil, 200)).toEqual([40, 500]);
  expect(advisedBy(markFrom, 35, TO)).toEqual([30, 40]);
});

test("the time that messages give a mark leads to that mark in each flag", () => {
  for (const mark of marks) {
    const typed = moment(timeOfMark(mark));
    expect(markUntil(history, typed, { ...AT, acceptLoss: true })).toBe(mark);
    expect(markFrom(history, typed, { ...TO, acceptLoss: true })).toBe(mark);
  }
});

test("a mark that lacks a bucket is taken only for other buckets, or with an accepted loss", () => {
  expect(advisedBy(markUntil, 25)).toEqual([10]);
  expect(advisedBy(markFrom, 15, TO)).toEqual([30]);
  for (const needs of [{ buckets: ["notes"] }, { acceptLoss: true }])
    expect(markUntil(history, at(25), { ...AT, ...needs }).step).toBe(20);
});

test("an interrupted restore continues with its own mark, and refuses another one", async () => {
  const parent = mkdtempSync(join(tmpdir(), "coterie-test-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const directory = join(parent, "live");
  const facts = { id: "live", files: [], follows: true } as unknown as BackupFacts;
  const begun = { mark: marks[1]!, typed: "15m ago" };
  await new RestoreProgress({ directory, facts, moment: begun }, "new").save({}, () => {});
  const again = (typed: string | undefined, mark: Mark, cluster = "new", left = marks) =>
    markToContinue(
      { facts, marks: left },
      { directory },
      { typed, mark: () => mark },
      async () => cluster,
    );
  expect(await again("15m ago", marks[3]!)).toBe(marks[1]);
  expect(await again("10:00:11", marks[1]!)).toBe(marks[1]);
  expect(await again(undefined, marks[5]!, "other")).toBeUndefined();
  await expect(again(undefined, marks[5]!)).rejects.toThrow("Continue it with --at");
  await expect(again("15m ago", marks[3]!, "new", marks.slice(2))).rejects.toThrow("no longer has");
});
