import { assert, type NodeId } from "@coterie/core";
import { RingView } from "@coterie/hash-ring";
import { stableRing } from "@coterie/hash-ring/internal";
import { RULES } from "./rings.ts";
import type { Setting } from "./setting.ts";

const ring = stableRing({
  epoch: 1,
  partitions: 1,
  owners: ["a", "b", "c", "d"].map((id) => ({ id, weight: 1, zone: "" })),
});

/** Three of the four owners have the one partition. When one of them leaves, the fourth owner gains it. */
const [leaver, second, third] = new RingView(ring).ownersRing(RULES.n).primaries(0) as [
  NodeId,
  NodeId,
  NodeId,
];
const gainer = ring.owners.map(({ id }) => id).find((id) => ![leaver, second, third].includes(id));
assert(gainer !== undefined, "three of four owners have the partition");

/** One owner leaves, while a client writes and then reads. */
export const LEAVE: Setting = {
  ring,
  nodes: [leaver, second, third, gainer],
  changes: [{ kind: "leave", nodes: [leaver] }],
  aborts: 0,
  history: "write",
  alike: [second, third],
};

/** The same, and the change may be aborted. */
export const ABORTED: Setting = { ...LEAVE, aborts: 1 };

/** One owner leaves, while a client writes, deletes and reads. */
export const DELETED: Setting = { ...LEAVE, history: "write, delete" };

/** The gainer has an old copy of a value that was deleted and collected while it did not own the partition. */
export const LEFTOVER: Setting = { ...LEAVE, history: "collected", ghostAt: gainer };

/** The gainer has no room, so the owners that stay scan in its place. */
export const FULL: Setting = { ...LEAVE, fullAt: gainer, already: ["begins"] };

/** The change may be aborted, and begins a second time. */
export const AGAIN: Setting = {
  ...ABORTED,
  changes: [...LEAVE.changes, ...LEAVE.changes],
};

/** One of three owners leaves, so that there are fewer than N. Then another node joins. */
export const SHRUNK: Setting = {
  ring: stableRing({ ...ring, owners: ring.owners.slice(0, 3) }),
  nodes: ["a", "b", "c", "d"],
  changes: [
    { kind: "leave", nodes: ["a"] },
    { kind: "join", nodes: ring.owners.slice(3) },
  ],
  aborts: 0,
  history: "write",
  alike: ["b", "c"],
};

const five = stableRing({
  ...ring,
  owners: ["a", "b", "c", "d", "e"].map((id) => ({ id, weight: 1, zone: "" })),
});
const [first, other, stayer] = new RingView(five).ownersRing(RULES.n).primaries(0) as [
  NodeId,
  NodeId,
  NodeId,
];
const gainers = five.owners
  .map(({ id }) => id)
  .filter((id) => ![first, other, stayer].includes(id));

/** Two of three primaries leave at once, so that two nodes gain the partition. */
export const TWO_LEAVE: Setting = {
  ring: five,
  nodes: [first, other, stayer, ...gainers],
  changes: [{ kind: "leave", nodes: [first, other] }],
  aborts: 0,
  history: "write",
  alike: gainers as [NodeId, NodeId],
};

/** A disk is lost while a client writes and then reads. No owner joins or leaves. */
export const LOST: Setting = {
  ring: stableRing({ ...ring, owners: ring.owners.slice(0, 3) }),
  nodes: ["a", "b", "c"],
  changes: [],
  aborts: 0,
  losses: 1,
  history: "write",
  alike: ["b", "c"],
};

/** A disk is lost during a ring change that moves no data: the weight of an owner changes. */
export const LOST_IN_STEPS: Setting = {
  ...LOST,
  changes: [{ kind: "weight", node: "a", weight: 2 }],
};

/** A disk is lost while one owner leaves. */
const LOST_IN_CHANGE: Setting = { ...LEAVE, losses: 1 };

/** The owner that leaves loses its disk, after the change has begun. */
export const LEAVER_LOST: Setting = { ...LOST_IN_CHANGE, lossAt: leaver, already: ["begins"] };

/** The gainer loses its disk. */
export const GAINER_LOST: Setting = { ...LEAVER_LOST, lossAt: gainer };

/** An owner that stays loses its disk. */
export const STAYER_LOST: Setting = { ...LEAVER_LOST, lossAt: second, alike: undefined };
