export { compareRings, type RingChange } from "./compare-rings.ts";
export { FEATURE_LEVEL } from "./feature-level.ts";
export { HashRing, type HashRingOptions } from "./hash-ring.ts";
export { keyToken } from "./key-token.ts";
export type { Owner, OwnerInput } from "./owner.ts";
export { partitionOf } from "./partition.ts";
export { Ring, type RingOptions } from "./ring.ts";
export {
  decodeRingRecord,
  encodeRingRecord,
  type LinearizableBucket,
  oldAndNewOwners,
  type RecordedChange,
  type RingRecord,
  stableRing,
} from "./ring-record.ts";
export { RingView } from "./ring-view.ts";
