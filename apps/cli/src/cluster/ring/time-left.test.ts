import { create, type RingChangeState, RingChangeStateSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { leftInWords, TimeLeft } from "./time-left.ts";

function joining(copied: number, others: Partial<RingChangeState> = {}): RingChangeState {
  const state = { id: "c1", phase: "joining", copied, toCopy: 1_000, ...others };
  return create(RingChangeStateSchema, state as Omit<RingChangeState, "$typeName">);
}

test("the time left follows the recent speed, not the speed at the start", () => {
  const left = new TimeLeft();
  left.see(joining(0), 0);
  expect(left.secondsLeft(joining(0))).toBeUndefined();
  left.see(joining(10), 10_000);
  expect(left.secondsLeft(joining(10))).toBe(990);
  for (let s = 11; s <= 30; s++) left.see(joining(10 + (s - 10) * 20), s * 1_000);
  expect(left.secondsLeft(joining(410))).toBe(30);
});

test("there is no time left to show for a change that copies nothing", () => {
  const left = new TimeLeft();
  left.see(joining(0), 0);
  left.see(joining(500), 1_000);
  expect(left.secondsLeft(joining(500, { paused: true }))).toBeUndefined();
  expect(left.secondsLeft(joining(500, { aborting: true }))).toBeUndefined();
  expect(left.secondsLeft(joining(500, { phase: "switched" }))).toBeUndefined();
  left.see(joining(0, { id: "c2" }), 2_000);
  expect(left.secondsLeft(joining(0, { id: "c2" }))).toBeUndefined();
});

test("the time left has the unit that a person would use", () => {
  const said = [undefined, 12, 600, 14_000].map(leftInWords);
  expect(said).toEqual(["", ", about 12 s left", ", about 10 min left", ", about 4 h left"]);
});
