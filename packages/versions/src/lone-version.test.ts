import { ByteWriter } from "@coterie/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ACTORS, lastWriteSet, setOf, versionOf, versionSet } from "../test/arbitraries.ts";
import { loneVersionOf } from "./lone-version.ts";
import { EMPTY_VERSIONS } from "./merge.ts";
import type { VersionSet } from "./version.ts";
import { encodeVersions } from "./version-codec.ts";

/** The expected result, computed from the set itself. */
function expectedOf({ context, siblings }: VersionSet) {
  const [only, ...others] = siblings;
  if (only === undefined || others.length > 0) return undefined;
  const { timestamp, tombstone, encoding, expiresAtMs, value, repeated, twins, follows } = only;
  if (repeated !== undefined || twins !== undefined || follows !== undefined) return undefined;
  if (only.writtenAtMs !== undefined) return undefined;
  const writer = new ByteWriter();
  context.encode(writer);
  return { encodedContext: writer.finish(), timestamp, tombstone, encoding, expiresAtMs, value };
}

test("a single version is read without decoding the set, and all other sets must be decoded", async () => {
  let lone = 0;
  await fc.assert(
    fc.property(fc.oneof(versionSet, lastWriteSet), (set) => {
      const read = loneVersionOf(encodeVersions(set));
      expect(read).toEqual(expectedOf(set));
      if (read !== undefined) lone++;
    }),
    { numRuns: 400 },
  );
  expect(lone).toBeGreaterThan(20);
});

test("a version that was sent more than once or follows another, and bytes that are no version, are not read this way", () => {
  const dot = { actor: ACTORS[0]!, counter: 2 };
  const { context } = setOf([dot], EMPTY_VERSIONS.context.add(dot));
  const alone = (over: object) =>
    loneVersionOf(encodeVersions({ context, siblings: [{ ...versionOf(dot), ...over }] }));
  expect(alone({})).toMatchObject({ encoding: versionOf(dot).encoding });
  expect(alone({ repeated: true })).toBeUndefined();
  expect(alone({ follows: ["0".repeat(32)] })).toBeUndefined();
  expect(loneVersionOf(encodeVersions(EMPTY_VERSIONS))).toBeUndefined();
});
