// For the other packages of Coterie. These names may change in any release.
export type { Stuck } from "./recovery.ts";
