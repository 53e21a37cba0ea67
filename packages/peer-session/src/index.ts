export type { CallResult } from "./call-table.ts";
export type { CircuitState } from "./circuit.ts";
export { Fifo } from "./fifo.ts";
export { LatenessJudge } from "./lateness-judge.ts";
export {
  LARGE_BYTES,
  LINK_LIMITS,
  type LinkLimits,
  neededMs,
  SERVER_LIMITS,
  TIMEOUT_MS_MAX,
  transferMs,
} from "./limits.ts";
export { type PeerHealth, STATUS, type Status } from "./peer-health.ts";
export { type LinkState, PeerLink, type PeerLinkOptions } from "./peer-link.ts";
export type { Channel, ChannelEvents, Dialer, Listener } from "./ports.ts";
export type { OpenCall } from "./session-server.ts";
export {
  type Rejection,
  type Session,
  SessionServer,
  type SessionServerOptions,
} from "./session-server.ts";
export { Tick } from "./tick.ts";
