// For the other packages of Coterie. These names may change in any release.
export { groupsOf, inRegions } from "./quorum-tally.ts";
export type { Found, Wanted } from "./read/wider-read.ts";
export { receiptOf } from "./receipt.ts";
export type { RegionPlacement } from "./replicas.ts";
export { Relay } from "./write/relay.ts";
