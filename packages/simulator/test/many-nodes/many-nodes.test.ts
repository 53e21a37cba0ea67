// @module-tag long
import { expect, test } from "vitest";
import { simulateLarge } from "./simulate-large.ts";

test("nine owners in three zones serve through a rolling restart, a lost zone and growth", async () => {
  const { violations, story } = await simulateLarge(2, 9);

  expect(violations).toEqual([]);
  expect(story.map(({ what }) => what).sort()).toEqual([
    "grew from 9 to 10 owners",
    expect.stringMatching(/^lost zone .: [34] dead, [1-4] replaced$/),
    expect.stringMatching(/^restarted (9|10) of \1 owners$/),
  ]);
  for (const { calls, ok } of story) expect(ok).toBeGreaterThan(calls / 2);
}, 180_000);
