import { expect, test } from "vitest";
import { waitsForRingChange } from "./error-words.ts";

test("a reason counts, whatever the message says", () => {
  expect(waitsForRingChange({ reason: "RING_CHANGING", message: "later" })).toBe(true);
  expect(waitsForRingChange({ message: "a ring change is in progress" })).toBe(false);
});
