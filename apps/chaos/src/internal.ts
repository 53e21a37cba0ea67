// For the other packages of Coterie. These names may change in any release.
export { RegionNetwork } from "./network/region-network.ts";
