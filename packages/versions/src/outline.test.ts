import { CodecError } from "@coterie/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { versionSet } from "../test/arbitraries.ts";
import { highestTimestamp } from "./merge.ts";
import { outlineOf } from "./outline.ts";
import { expandTwins } from "./twins.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

test("an outline has the clock, the dots and the highest timestamp of its set", async () => {
  await fc.assert(
    fc.property(versionSet, (set) => {
      const dots = expandTwins(set.siblings).map(({ dot }) => dot);
      const outline = { context: set.context, dots, highestTimestamp: highestTimestamp(set) };
      expect(outlineOf(encodeVersions(set))).toEqual(outline);
    }),
  );
});

test("the same bytes are refused as by decodeVersions", async () => {
  const faultOf = (read: () => unknown): string | undefined => {
    try {
      read();
      return undefined;
    } catch (error) {
      expect(error).toBeInstanceOf(CodecError);
      return (error as CodecError).message;
    }
  };
  await fc.assert(
    fc.property(versionSet, fc.nat(400), fc.nat(255), fc.boolean(), (set, place, to, cut) => {
      const bytes = encodeVersions(set).slice();
      bytes[place % bytes.length] = to;
      const changed = cut ? bytes.subarray(0, place % bytes.length) : bytes;
      const fault = faultOf(() => decodeVersions(changed));
      expect(faultOf(() => outlineOf(changed)) === undefined).toBe(fault === undefined);
    }),
    { numRuns: 1_000 },
  );
});
