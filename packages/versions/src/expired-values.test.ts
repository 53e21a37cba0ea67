import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ACTORS, clockOf, lastWriteSet, versionOf, versionSet } from "../test/arbitraries.ts";
import { causalityOf } from "./causality.ts";
import { withoutExpiredValues } from "./expired-values.ts";
import { hasValue } from "./has-value.ts";
import { mergeVersions, withTwinsApart, withTwinsJoined } from "./merge.ts";
import { live, type VersionSet } from "./version.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

const NOW_MS = 100;

/** The set in which each version has expired that `expired` has, too. */
function expiring(set: VersionSet, expired: VersionSet): VersionSet {
  const dots = clockOf(withTwinsApart(expired).siblings.map(({ dot }) => dot));
  const siblings = withTwinsApart(set).siblings.map((each) => ({
    ...each,
    expiresAtMs: dots.contains(each.dot) ? NOW_MS : undefined,
  }));
  return withTwinsJoined({ ...set, siblings });
}

function observed(set: VersionSet) {
  const values = live(set, NOW_MS).map(({ dot, value }) => ({ dot, value }));
  return { causality: causalityOf(encodeVersions(set)), values };
}

it.each([
  ["siblings", versionSet],
  ["lww", lastWriteSet],
] as const)("an expired set merges alike with and without its values (%s)", async (mode, sets) => {
  const property = fc.property(sets, sets, (a, b) => {
    const [whole, other] = [expiring(a, a), expiring(b, a)];
    fc.pre(hasValue(encodeVersions(whole)));
    const encoded = encodeVersions(withoutExpiredValues(whole, NOW_MS)!);
    expect(hasValue(encoded)).toBe(false);
    const freed = decodeVersions(encoded);
    const expected = observed(mergeVersions(mode, whole, other));
    expect(observed(mergeVersions(mode, freed, other))).toEqual(expected);
    expect(observed(mergeVersions(mode, other, freed))).toEqual(expected);
    expect(withoutExpiredValues(freed, NOW_MS)).toBe(undefined);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it("a set keeps its values until its last twin has expired", () => {
  const dots = [1, 2].map((counter) => ({ actor: ACTORS[0]!, counter }));
  const attempt = { operationId: "a".repeat(32), tombstone: false };
  const siblings = dots.map((dot, i) => versionOf(dot, { ...attempt, expiresAtMs: NOW_MS + i }));
  const set = withTwinsJoined({ context: clockOf(dots), siblings });
  expect(withoutExpiredValues(set, NOW_MS)).toBe(undefined);
  expect(hasValue(encodeVersions(withoutExpiredValues(set, NOW_MS + 1)!))).toBe(false);
});
