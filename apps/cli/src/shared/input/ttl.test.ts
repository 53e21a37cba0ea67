import * as fc from "fast-check";
import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";
import { ttl, ttlToText } from "./ttl.ts";

test("a duration is shown as somebody would type it, and never rounded", async () => {
  expect([500, 1_500, 90_000, 1_800_000, 86_400_000].map(ttlToText)).toEqual([
    "500ms",
    "1500ms",
    "90s",
    "30m",
    "1d",
  ]);
  const unit = fc.constantFrom("ms", "s", "m", "h", "d");
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 999_999 }), unit, (count, name) => {
      const ms = ttl(`${count}${name}`);
      expect(ttl(ttlToText(ms))).toBe(ms);
    }),
  );
});

test("a new bucket is shown with its time to live, however short that is", async () => {
  const { stdout } = await askScriptedNode(["bucket", "create", "blinks", "--ttl", "500ms"], {
    createBucket: async ({ bucket }) => ({ bucket: bucket!, existed: true }),
  });
  expect(stdout).toMatch(/puts live 500ms$/m);
});
