// For the other packages of Coterie. These names may change in any release.
export { fairParts } from "./bounds.ts";
export { cellsOf, isSoundCell } from "./cells.ts";
export { whyBadRegionName, whyNoClusterRing, whyTooFewOwners } from "./cluster-ring.ts";
export { ALL_REGIONS, type Layout, layoutName, layoutOfBucket, layoutsOf } from "./homes.ts";
export { ownersIn, regionsOf } from "./owner.ts";
export { hasSeveralRegions } from "./ring-record.ts";
