// For `coterie dev`, which need not load the simulator and its checkers.
export { RegionNetwork } from "./network/region-network.ts";
