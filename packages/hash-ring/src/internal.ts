// For the other packages of Coterie. These names may change in any release.
export { fairParts } from "./bounds.ts";
export { cellsOf, isSoundCell } from "./cells.ts";
export { whyBadRegionName, whyNoClusterRing, whyTooFewOwners } from "./cluster-ring.ts";
export { FEATURE_LEVEL } from "./feature-level.ts";
export { ALL_REGIONS, type Layout, layoutName, layoutOfBucket, layoutsOf } from "./homes.ts";
export { keyToken } from "./key-token.ts";
export { ownersIn, regionsOf } from "./owner.ts";
export {
  decodeRingRecord,
  encodeRingRecord,
  hasSeveralRegions,
  oldAndNewOwners,
  stableRing,
} from "./ring-record.ts";
