export { compareRings, type RingChange } from "./compare-rings.ts";
export { HashRing, type HashRingOptions } from "./hash-ring.ts";
export type { Owner, OwnerInput } from "./owner.ts";
export { partitionOf } from "./partition.ts";
export { Ring, type RingOptions } from "./ring.ts";
export type { LinearizableBucket, RecordedChange, RingRecord } from "./ring-record.ts";
export { RingView } from "./ring-view.ts";
