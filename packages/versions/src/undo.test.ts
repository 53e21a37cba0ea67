import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { describe, expect, it } from "vitest";
import { EMPTY_VERSIONS, mergeVersions } from "./merge.ts";
import { mint } from "./mint.ts";
import { touch } from "./touch.ts";
import { UndoDots, undoValues } from "./undo.ts";
import { live, type VersionSet } from "./version.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

const END_MS = 200_000;
const NOW_MS = 900_000;
let count = 0;

describe.each(["siblings", "lww"] as const)("an undo in a bucket with the mode %s", (mode) => {
  /** Replaces all that the set has. Without a value, it deletes. */
  function put(set: VersionSet, wallMs: number, text?: string, expiresAtMs?: number): VersionSet {
    return mint(
      mode,
      { set, lastOwnCounter: undefined },
      {
        dot: { actor: "a".repeat(16), counter: ++count },
        timestamp: { wallMs, logical: 0 },
        requestContext: set.context,
        follows: [],
        operationId: `${count}`.padStart(32, "0"),
        repeated: false,
        tombstone: text === undefined,
        encoding: "utf8",
        expiresAtMs,
        value: encodeUtf8(text ?? ""),
      },
    ).set;
  }

  function undo(before: VersionSet, after: VersionSet, now: VersionSet) {
    const dots = new UndoDots(`${++count}`.padStart(9, "0"));
    const run = { nowMs: NOW_MS, endMs: END_MS, dots };
    const { set, isChangedAgain } = undoValues(mode, { before, after, now }, run);
    return { set: set && decodeVersions(encodeVersions(set)), isChangedAgain };
  }

  const valuesOf = (...sets: VersionSet[]): string[] =>
    live(
      sets.reduce((a, b) => mergeVersions(mode, a, b)),
      NOW_MS,
    ).map(({ value }) => decodeUtf8(value));

  const good = put(EMPTY_VERSIONS, 1_000, "good", 2_000_000);
  const spoiled = put(good, 100_000, "bad", 3_000_000);
  const deleted = put(good, 100_000);
  const LEFT = { set: undefined, isChangedAgain: true };

  it("brings back the value with its expiry, and then has nothing to do", () => {
    const now = mergeVersions(mode, spoiled, undo(good, spoiled, spoiled).set!);
    expect(valuesOf(now)).toEqual(["good"]);
    expect(now.siblings[0]!.expiresAtMs).toBe(2_000_000);
    expect(undo(good, spoiled, now)).toEqual({ set: undefined, isChangedAgain: false });
  });

  it("deletes a key that did not exist, or whose old value has expired since", () => {
    for (const before of [EMPTY_VERSIONS, put(EMPTY_VERSIONS, 1_000, "old", NOW_MS)]) {
      const after = put(before, 100_000, "bad");
      expect(valuesOf(after, undo(before, after, after).set!)).toEqual([]);
    }
  });

  it("brings back a deleted key, also if only some replicas still have the tombstone", () => {
    for (const now of [deleted, EMPTY_VERSIONS])
      expect(valuesOf(deleted, undo(good, EMPTY_VERSIONS, now).set!)).toEqual(["good"]);
  });

  it("leaves a later write alone, also one of the same value, and a later delete", () => {
    for (const now of [put(spoiled, 300_000, "bad"), put(spoiled, 300_000), EMPTY_VERSIONS])
      expect(undo(good, spoiled, now)).toEqual(LEFT);
    expect(undo(good, EMPTY_VERSIONS, put(deleted, 300_000))).toEqual(LEFT);
  });

  it("does not replace a write that its read has missed", () => {
    const later = put(spoiled, 100_001, "later");
    expect(valuesOf(later, undo(good, spoiled, spoiled).set!)).toContain("later");
  });

  it("replaces the write of the window although its read has missed it", () => {
    expect(valuesOf(spoiled, undo(good, spoiled, good).set!)).toEqual(["good"]);
  });

  it("shows one value after two runs at the same time", () => {
    const sets = [1, 2].map(() => undo(good, spoiled, spoiled).set!);
    expect(valuesOf(spoiled, ...sets)).toEqual(["good"]);
  });

  if (mode === "lww")
    it("takes a later touch for a later write", () => {
      const dot = { actor: "b".repeat(16), counter: 1 };
      const touched = touch({ set: spoiled, lastOwnCounter: undefined }, dot, 4_000_000);
      expect(undo(good, spoiled, touched)).toEqual(LEFT);
    });
  else
    it("brings back all concurrent values", () => {
      const both = mergeVersions(mode, good, put(EMPTY_VERSIONS, 2_000, "other"));
      const after = put(both, 100_000, "bad");
      expect(valuesOf(after, undo(both, after, after).set!).sort()).toEqual(["good", "other"]);
    });
});
