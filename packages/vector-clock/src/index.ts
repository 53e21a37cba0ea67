export { type ActorId, drawActor } from "./actor.ts";
export type { ClockEntry } from "./bounds.ts";
export type { Dot } from "./dot.ts";
export { type DotInterval, IntervalClock } from "./interval-clock.ts";
export type { LastOwnCounter } from "./last-own-counter.ts";
export {
  EMPTY_SET,
  mergeSiblings,
  type PutBasis,
  putSibling,
  type SiblingSet,
} from "./sibling-set.ts";
export { type CausalOrder, type VectorEntry, VersionVector } from "./version-vector.ts";
export { Versioned, type VersionedJSON, type WriteOptions } from "./versioned.ts";
