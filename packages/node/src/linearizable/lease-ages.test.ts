import { encodeUtf8 } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import type { LinearizableState } from "@coterie/quorum";
import { encodeState } from "@coterie/quorum/internal";
import { encodeRowKey } from "@coterie/shard-engine";
import { beforeEach, expect, test } from "vitest";
import { LEASES_MAX, LeaseAges } from "./lease-ages.ts";

let time: VirtualTime;
let ages: LeaseAges;
beforeEach(() => {
  time = new VirtualTime();
  ages = new LeaseAges(time);
});

const row = (name = "job", bucket = "locks") => encodeRowKey(bucket, encodeUtf8(name));

function held(version: number, operation = "a"): LinearizableState {
  const value = encodeUtf8("{}");
  return {
    content: { value, encoding: "json", writtenAtMs: 1, expiresAtMs: undefined },
    version,
    fence: 0,
    changes: [{ operationId: operation.repeat(32), version }],
    knownAbove: 0,
  };
}

test("a write has its age from its first acceptance, also if a ring change chooses it again", () => {
  ages.noteAccepted(row(), encodeState(held(5)));
  time.advance(1_000);
  ages.noteAccepted(row(), encodeState(held(5)));
  time.advance(1_000);
  expect(ages.ageMsOf("locks", row(), held(5))).toBe(1_800);
});

test("a write that was accepted and never chosen gives no age to another one of the same version", () => {
  ages.noteAccepted(row(), encodeState(held(5, "a")));
  time.advance(60_000);
  expect(ages.ageMsOf("locks", row(), held(5, "b"))).toBe(0);
});

test("a renewal that this replica has missed has the age 0", () => {
  ages.noteAccepted(row(), encodeState(held(5)));
  time.advance(60_000);
  expect(ages.ageMsOf("locks", row(), held(6))).toBe(0);
});

test("keys of other buckets have no age", () => {
  expect(ages.ageMsOf("accounts", row("job", "accounts"), held(5))).toBeUndefined();
});

test("a full table forgets the locks that nobody asks for, and released ones take no room", () => {
  for (const name of ["asked", "forgotten"]) ages.ageMsOf("locks", row(name), held(5));
  time.advance(1_000);
  const [state, released] = [held(5), { ...held(6), content: undefined }];
  const takeMany = (prefix: string, count: number, releases: boolean): void => {
    for (let i = 0; i < count; i++) {
      const each = row(`${prefix}${i}`);
      ages.ageMsOf("locks", each, state);
      if (releases) ages.ageMsOf("locks", each, released);
    }
  };
  takeMany("a", 0.6 * LEASES_MAX, false);
  takeMany("b", 0.6 * LEASES_MAX, true);
  expect(ages.ageMsOf("locks", row("asked"), state)).toBe(900);
  takeMany("c", 0.6 * LEASES_MAX, false);
  expect(ages.ageMsOf("locks", row("asked"), state)).toBe(900);
  expect(ages.ageMsOf("locks", row("forgotten"), state)).toBe(0);
});
