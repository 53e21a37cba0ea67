import type { IntervalClock } from "@coterie/vector-clock";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { versionSet } from "../test/arbitraries.ts";
import { mergeVersions, withTwinsApart } from "./merge.ts";
import { JoinedParts, partOfVersions } from "./part.ts";
import type { VersionSet } from "./version.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

const merge = (a: VersionSet, b: VersionSet): VersionSet => mergeVersions("siblings", a, b);

/** Room for one or two of the versions that the tests generate. */
const bytesMax = fc.integer({ min: 0, max: 140 });

function partsOf(set: VersionSet, most: number): VersionSet[] {
  const parts: VersionSet[] = [];
  const joined = new JoinedParts();
  for (let more = true; more;) {
    const part = partOfVersions(encodeVersions(set), joined.have, most);
    joined.add(part.versions);
    parts.push(decodeVersions(part.versions));
    more = part.more;
  }
  return parts;
}

describe("parts of a version set", () => {
  test("a set that fits into one message is one part", async () => {
    await fc.assert(
      fc.property(versionSet, (set) => {
        const encoded = encodeVersions(set);
        const { versions, more } = partOfVersions(encoded, new JoinedParts().have, encoded.length);
        expect(versions).toBe(encoded);
        expect(more).toBe(false);
      }),
    );
  });

  test("merged in their order, they come to the set, wherever they are merged into", async () => {
    await fc.assert(
      fc.property(versionSet, versionSet, bytesMax, (set, other, most) => {
        expect(partsOf(set, most).reduce(merge)).toEqual(set);
        expect(partsOf(set, most).reduce(merge, other)).toEqual(merge(other, set));
      }),
      { numRuns: 500 },
    );
  });

  test("if a replica already has some versions, the others are enough", async () => {
    await fc.assert(
      fc.property(versionSet, versionSet, bytesMax, (set, other, most) => {
        let held = other;
        for (let more = true; more;) {
          const part = partOfVersions(encodeVersions(set), held.context, most);
          held = merge(held, decodeVersions(part.versions));
          more = part.more;
        }
        expect(held).toEqual(merge(other, set));
      }),
      { numRuns: 500 },
    );
  });

  test("no existing version is removed before the last part has come", async () => {
    await fc.assert(
      fc.property(versionSet, versionSet, bytesMax, (set, other, most) => {
        const some = partsOf(set, most).slice(0, -1).reduce(merge, other);
        const present = withTwinsApart(some).siblings.map(({ dot }) => dot);
        for (const { dot } of withTwinsApart(other).siblings) expect(present).toContainEqual(dot);
      }),
      { numRuns: 500 },
    );
  });

  test("a set that changes while its parts are fetched ends as it was at the last part", async () => {
    await fc.assert(
      fc.property(versionSet, versionSet, bytesMax, (before, news, most) => {
        const after = merge(before, news);
        const joined = new JoinedParts();
        const fetch = (set: VersionSet, have: IntervalClock): boolean => {
          const { versions, more } = partOfVersions(encodeVersions(set), have, most);
          joined.add(versions);
          return more;
        };
        if (fetch(before, joined.have)) {
          while (fetch(after, joined.have));
          expect(decodeVersions(joined.versions)).toEqual(after);
        }
      }),
      { numRuns: 500 },
    );
  });
});
