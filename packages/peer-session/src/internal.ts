// For the other packages of Coterie. These names may change in any release.

export { LatenessJudge } from "./lateness-judge.ts";
export type { Responsiveness } from "./responsiveness.ts";
