// For the other packages of Coterie. These names may change in any release.
export { whyBadRegionName, whyNoClusterRing, whyTooFewOwners } from "./cluster-ring.ts";
export { ownersIn, regionsOf } from "./owner.ts";
