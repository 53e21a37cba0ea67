// For the other packages of Coterie. These names may change in any release.

export { INTERVAL_MS } from "./anti-entropy.ts";
export type { Stuck } from "./recovery.ts";
