// For the other packages of Coterie. These names may change in any release.

export { Fifo } from "./fifo.ts";
export { LatenessJudge } from "./lateness-judge.ts";
export { LARGE_BYTES, neededMs, transferMs } from "./limits.ts";
export { type PeerHealth, STATUS, type Status } from "./peer-health.ts";
export type { OpenCall } from "./session-server.ts";
export { Tick } from "./tick.ts";
