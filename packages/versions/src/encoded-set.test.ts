import { CodecError, fraction, SeededRandom } from "@coterie/core";
import { type Dot, IntervalClock } from "@coterie/vector-clock";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  ACTORS,
  lastWriteSet,
  operation,
  setOf,
  versionOf,
  versionSet,
} from "../test/arbitraries.ts";
import { causalityOf } from "./causality.ts";
import { EncodedSet, mergeEncoded } from "./encoded-set.ts";
import { withoutExpiredValues } from "./expired-values.ts";
import { hasLiveValue, hasValue } from "./has-value.ts";
import { EMPTY_VERSIONS, mergeVersions, withTwinsApart } from "./merge.ts";
import { mint } from "./mint.ts";
import { isLive, type Mode, type Version, type VersionSet } from "./version.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

function merge(mode: Mode, a: Uint8Array, b: Uint8Array): Uint8Array {
  return mergeEncoded(mode, new EncodedSet(a), new EncodedSet(b)).bytes;
}

/** The result as text, or that the bytes are refused. */
function outcomeOf(work: () => Uint8Array): string {
  try {
    return work().join();
  } catch (error) {
    if (error instanceof CodecError) return "refused";
    throw error;
  }
}

/** Like `versionOf`, and some versions follow an operation or are touches. All have one of two timestamps. */
function richVersionOf(dot: Dot): Version {
  return versionOf(dot, {
    timestamp: { wallMs: 1_000, logical: dot.counter % 4 === 0 ? 1 : 0 },
    ...(dot.counter % 4 === 1 && { follows: [operation(dot.counter % 6)] }),
    ...(dot.counter % 3 === 2 && { touchOf: { actor: ACTORS[2]!, counter: 1 } }),
  });
}

/** Encoded sets, some with versions that another one follows, with a folded clock, or without their expired values. */
function encodedSets(mode: Mode): fc.Arbitrary<Uint8Array> {
  const sets = fc.oneof(versionSet, lastWriteSet, lastWriteSet);
  return fc.tuple(sets, fc.nat(3)).map(([drawn, how]) => {
    const dots = withTwinsApart(drawn).siblings.map(({ dot }) => dot);
    const context = how === 0 ? IntervalClock.of(dots) : drawn.context;
    const set: VersionSet = { context, siblings: dots.map(richVersionOf) };
    const isFreed = how === 1 && mode !== "types";
    return encodeVersions((isFreed && withoutExpiredValues(set, 9_000)) || set);
  });
}

describe.each(["siblings", "lww", "types"] as const)("in %s", (mode) => {
  const ours = encodedSets(mode).map((bytes) => encodeVersions(decodeVersions(bytes)));
  const expected = (a: Uint8Array, b: Uint8Array): Uint8Array =>
    encodeVersions(mergeVersions(mode, decodeVersions(a), decodeVersions(b)));

  test("encoded sets merge to the bytes of the decoded merge, and a row that gains nothing stays", async () => {
    await fc.assert(
      fc.property(ours, encodedSets(mode), fc.boolean(), (a, drawn, descends) => {
        const b = descends ? expected(drawn, a) : drawn;
        const merged = merge(mode, a, b);
        expect(merged.join()).toBe(expected(a, b).join());
        const decoded = decodeVersions(a);
        expect(merged === a).toBe(mergeVersions(mode, decoded, decodeVersions(b)) === decoded);
      }),
      { numRuns: 800 },
    );
  });

  test("damaged bytes are refused exactly if they cannot be decoded", async () => {
    // With data types, damage to a version that both have goes unseen.
    const rows = mode === "types" ? fc.constant(EncodedSet.EMPTY.bytes) : ours;
    await fc.assert(
      fc.property(rows, encodedSets(mode), fc.nat(400), fc.nat(300), (a, sound, place, to) => {
        const b =
          to > 255 ? sound.slice(0, place % sound.length) : sound.with(place % sound.length, to);
        expect(outcomeOf(() => merge(mode, a, b))).toBe(outcomeOf(() => expected(a, b)));
      }),
      { numRuns: 500 },
    );
  });

  test("a set that replaces the row is taken as it was sent", () => {
    const [one, two] = [1, 2].map((counter) => ({ actor: ACTORS[0]!, counter })) as [Dot, Dot];
    const a = encodeVersions(setOf([one], IntervalClock.of([one])));
    const later = versionOf(two, { timestamp: { wallMs: 5_000, logical: 0 } });
    const b = encodeVersions({ context: IntervalClock.of([one, two]), siblings: [later] });
    expect(merge(mode, a, b)).toBe(b);
  });
});

test("the causality of an encoded set, and whether it has a value, are found without decoding it", async () => {
  await fc.assert(
    fc.property(versionSet, fc.integer({ min: 2_000, max: 2_070 }), (set, nowMs) => {
      const bytes = encodeVersions(set);
      const { siblings } = withTwinsApart(set);
      expect(new EncodedSet(bytes).causality).toEqual(causalityOf(bytes));
      expect(hasValue(bytes)).toBe(siblings.some(({ tombstone }) => !tombstone));
      expect(hasLiveValue(bytes, nowMs)).toBe(siblings.some((each) => isLive(each, nowMs)));
    }),
    { numRuns: 500 },
  );
});

test.each([1, 2, 3, 4, 5])("encoded rows merge exactly as decoded ones do (seed %d)", (seed) => {
  const random = new SeededRandom(seed);
  const below = (limit: number): number => Math.floor(fraction(random) * limit);
  const rows = [EMPTY_VERSIONS, EMPTY_VERSIONS, EMPTY_VERSIONS];
  for (let counter = 1; counter <= 300; counter++) {
    // Ids repeat, so that there are twins and followed versions.
    const someId = (): string => (counter + below(8)).toString(16).padStart(32, "0");
    const at = below(3);
    const set = rows[at]!;
    const tombstone = below(4) === 0;
    const seen = set.siblings.filter(() => below(20) === 0);
    rows[at] = mint(
      "types",
      { set, lastOwnCounter: undefined },
      {
        dot: { actor: `${at + 1}`.repeat(16), counter },
        timestamp: { wallMs: counter, logical: 0 },
        requestContext: IntervalClock.of(seen.map(({ dot }) => dot)),
        follows: below(5) === 0 ? [someId()] : [],
        operationId: someId(),
        repeated: below(5) === 0,
        tombstone,
        encoding: "entry",
        expiresAtMs: undefined,
        value: new Uint8Array(tombstone ? 0 : below(3)).fill(counter),
      },
    ).set;
    const to = below(3);
    const [ours, theirs] = [rows[to]!, rows[below(3)]!];
    const [a, b] = [encodeVersions(ours), encodeVersions(theirs)];
    rows[to] = mergeVersions("types", ours, theirs);
    const merged = merge("types", a, b);
    expect(merged.join()).toBe(encodeVersions(rows[to]).join());
    expect(merged === a).toBe(rows[to] === ours);
    expect(() => merge("types", a, b.subarray(0, -1))).toThrow(CodecError);
  }
});
