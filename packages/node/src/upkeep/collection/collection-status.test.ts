import { expect, test } from "vitest";
import { CollectionStatus, TombstoneCount } from "./collection-status.ts";

const scope = { partition: 7, n: 3 };
const tombstone = {
  rowKey: Uint8Array.of(1),
  causality: new Uint8Array(),
  folded: undefined,
  changedAtMs: 0,
};

test("an operator is told how much of the grace period is left", () => {
  expect(new CollectionStatus().whyKept(scope, 1_200)).toBe(
    "deleted; 2 s of grace are left, then it is collected",
  );
});

test("the reason for a blocked round stands until a round of the same scope succeeds", () => {
  const status = new CollectionStatus();
  const done = { type: "collected", roundNumber: 1, deleted: 1, folded: 0 } as const;
  status.noteRound(
    scope,
    { type: "blocked", at: "sweep", by: [{ node: "n2", reason: "it is down" }] },
    1,
  );
  status.noteRound({ ...scope, n: 5 }, done, 2);
  expect(status.whyKept(scope, 0)).toContain("blocked at the sweep: n2: it is down");
  status.noteRound(scope, done, 3);
  expect(status.whyKept(scope, 0)).toBe("deleted; the next pass of collection takes it");
});

test("each tombstone that stays is counted once, also while its rows cannot be read", () => {
  const status = new CollectionStatus();
  const first = new TombstoneCount();
  status.countTombstones(
    first,
    scope,
    { due: [tombstone, tombstone, tombstone], tombstones: 9, inGrace: 4 },
    { deleted: 2 },
  );
  status.endPass(first);
  expect(status.waiting).toEqual({ grace: 4, queued: 2, unequal: 1, ring_change: 0, blocked: 0 });
  const second = new TombstoneCount();
  status.countTombstones(second, scope, undefined, { deleted: 0 });
  status.endPass(second);
  expect([status.facts.tombstones, status.waiting.blocked]).toEqual([7, 7]);
});

test("the reason also stands if the blocked round was only to fold clocks", () => {
  const status = new CollectionStatus();
  const due = [{ ...tombstone, folded: Uint8Array.of(1) }];
  status.noteRound(
    scope,
    { type: "blocked", at: "vote", by: [{ node: "n2", reason: "it is down" }] },
    1,
  );
  status.countTombstones(
    new TombstoneCount(),
    scope,
    { due, tombstones: 0, inGrace: 0 },
    "blocked",
  );
  expect(status.whyKept(scope, 0)).toContain("n2: it is down");
});
