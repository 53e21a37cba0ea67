import { CodecError } from "@coterie/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { FEATURE_LEVEL } from "./feature-level.ts";
import { decodeRingRecord, encodeRingRecord, type RingRecord, stableRing } from "./ring-record.ts";

const id = fc.stringMatching(/^[A-Za-z0-9][A-Za-z0-9._-]{0,20}$/);
const owner = fc
  .record(
    {
      id,
      weight: fc.integer({ min: 1, max: 100 }),
      zone: fc.string({ unit: "grapheme", maxLength: 10 }),
      seat: id,
    },
    { requiredKeys: ["id", "weight", "zone"] },
  )
  .filter((each) => each.seat !== each.id);
const owners = fc.uniqueArray(owner, { minLength: 1, maxLength: 8, selector: ({ id }) => id });
const flags = {
  id: fc.stringMatching(/^[0-9a-f]{16}$/),
  kind: fc.constantFrom("join", "leave", "replace", "remove", "weight"),
  nodes: fc.array(id, { maxLength: 3 }),
  acceptLoss: fc.boolean(),
  aborting: fc.boolean(),
  paused: fc.boolean(),
};
const change = fc.oneof(
  fc.record(flags),
  fc.record({ ...flags, throttle: fc.integer({ min: 1, max: 2 ** 40 }) }),
);
const shared = {
  epoch: fc.integer({ min: 1, max: 2 ** 32 - 1 }),
  partitions: fc.integer({ min: 0, max: 16 }).map((log) => 2 ** log),
  owners,
  removed: fc.uniqueArray(id, { maxLength: 3 }),
};
const featureLevel = fc.integer({ min: 2, max: FEATURE_LEVEL });
const ring: fc.Arbitrary<RingRecord> = fc.oneof(
  fc.record(shared).map(stableRing),
  fc.record({
    ...shared,
    phase: fc.constantFrom("joining", "switched"),
    next: owners,
    change,
  }),
);
const linearizable = fc.uniqueArray(
  fc.record({
    name: fc.stringMatching(/^[A-Za-z0-9._-]{1,64}$/),
    n: fc.integer({ min: 1, max: 9 }),
  }),
  { minLength: 1, maxLength: 4, selector: ({ name }) => name },
);
const record: fc.Arbitrary<RingRecord> = fc.oneof(
  ring,
  fc.tuple(ring, featureLevel).map(([each, featureLevel]) => ({ ...each, featureLevel })),
  fc.tuple(ring, featureLevel, linearizable).map(([each, featureLevel, linearizable]) => {
    const byName = linearizable.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    return { ...each, featureLevel, linearizable: byName };
  }),
  fc.tuple(ring, featureLevel, linearizable).map(([each, featureLevel, others]) => {
    return { ...each, featureLevel, reserved: others.map(({ name }) => name).sort() };
  }),
);

const STABLE = stableRing({
  epoch: 7,
  partitions: 16,
  owners: ["a", "b", "c"].map((id) => ({ id, weight: 1, zone: "" })),
});
const JOINING: RingRecord = {
  ...STABLE,
  phase: "joining",
  next: [...STABLE.owners, { id: "d", weight: 1, zone: "" }],
  change: {
    id: "0123456789abcdef",
    kind: "join",
    nodes: ["d"],
    acceptLoss: false,
    aborting: false,
    paused: false,
  },
};

describe("a ring record", () => {
  test("comes back from its bytes with owners and removed nodes by id, however they were ordered", async () => {
    await fc.assert(
      fc.property(record, (written) => {
        const bytes = encodeRingRecord(written);
        const byId = <T extends { id: string }>(list: readonly T[]): T[] =>
          list.toSorted((a, b) => (a.id < b.id ? -1 : 1));
        const sorted = {
          ...written,
          owners: byId(written.owners),
          next: byId(written.next),
          removed: written.removed.toSorted(),
        };
        expect(decodeRingRecord(bytes)).toEqual(sorted);
        const reversed = {
          ...sorted,
          owners: sorted.owners.toReversed(),
          next: sorted.next.toReversed(),
          removed: sorted.removed.toReversed(),
        };
        expect(encodeRingRecord(reversed)).toEqual(bytes);
      }),
      { numRuns: 100 },
    );
  });

  test("has the format of release 0.1.0 until the feature level is raised", () => {
    const first = encodeRingRecord(STABLE);
    expect(first[0]).toBe(3);
    expect(encodeRingRecord({ ...STABLE, featureLevel: 1 })).toEqual(first);
    const raised = encodeRingRecord({ ...STABLE, featureLevel: 2 });
    expect([...raised]).toEqual([4, 2, ...first.subarray(1)]);
  });

  test("has no part for linearizable buckets if there are none", () => {
    const none = encodeRingRecord({ ...STABLE, featureLevel: 2 });
    expect(encodeRingRecord({ ...STABLE, featureLevel: 2, linearizable: [] })).toEqual(none);
    const some = encodeRingRecord({
      ...STABLE,
      featureLevel: 2,
      linearizable: [{ name: "a", n: 3 }],
    });
    expect([...some]).toEqual([...none, 1, 1, "a".charCodeAt(0), 3]);
    expect(() => decodeRingRecord(some.with(some.length - 1, 0))).toThrow(CodecError);
  });

  test.each([
    { nextGeneration: 2 },
    { feeds: [{ name: "a", generation: 1, n: 3, keepMs: 2 ** 34, firstEpoch: 2 }] },
    {
      linearizable: [
        { name: "a", n: 3 },
        { name: "b", n: 1, generation: 300 },
      ],
    },
    { nextGeneration: 1, linearizable: [{ name: "a", n: 3 }], reserved: ["b"] },
  ])("keeps the generations and feeds of buckets: %j", (buckets) => {
    const withGenerations = { ...STABLE, featureLevel: 3, ...buckets };
    expect(decodeRingRecord(encodeRingRecord(withGenerations))).toEqual(withGenerations);
  });

  test("of an unknown feature level is refused, and the message names the level", () => {
    const later = encodeRingRecord({ ...STABLE, featureLevel: FEATURE_LEVEL + 1 });
    expect(() => decodeRingRecord(later)).toThrow(
      `feature level ${FEATURE_LEVEL + 1}, and this version knows levels up to ${FEATURE_LEVEL}`,
    );
    expect(() => decodeRingRecord(later)).toThrow(CodecError);
  });

  test("is refused if it is truncated, too long, of another format or inconsistent", () => {
    const stable = encodeRingRecord(STABLE);
    const joining = encodeRingRecord(JOINING);
    const raised = encodeRingRecord({ ...STABLE, featureLevel: 2 });
    const cuts = [stable, joining, raised].flatMap((bytes) => [
      ...Array.from({ length: bytes.length }, (_, i) => bytes.subarray(0, i)),
      Uint8Array.of(...bytes, 0),
    ]);
    const bad = [
      ...cuts,
      stable.with(0, 1),
      stable.with(0, 5),
      raised.with(1, 1),
      stable.with(1, 0),
      stable.with(2, 15),
      stable.with(3, 9),
      stable.with(6, "c".charCodeAt(0)),
      stable.with(6, "/".charCodeAt(0)),
      stable.with(7, 101),
      encodeRingRecord({ ...STABLE, owners: [] }),
      encodeRingRecord({ ...STABLE, next: STABLE.owners }),
      encodeRingRecord({ ...JOINING, next: [] }),
      encodeRingRecord({ ...JOINING, change: undefined }),
      encodeRingRecord({ ...STABLE, change: JOINING.change }),
      encodeRingRecord({ ...STABLE, removed: ["x", "x"] }),
      joining.with(joining.length - 5, 6),
      joining.with(joining.length - 4, 8),
    ];
    for (const each of bad) expect(() => decodeRingRecord(each)).toThrow(CodecError);
  });
});
