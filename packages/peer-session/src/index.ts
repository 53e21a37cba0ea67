// In version 0.1.0, `Capacity` was a part of this package.
export { Capacity } from "@coterie/core";
export type { CallResult } from "./call-table.ts";
export type { CircuitState } from "./circuit.ts";
export type { InFrame, OutFrame } from "./deprecated.ts";
export {
  LINK_LIMITS,
  type LinkLimits,
  SERVER_LIMITS,
  type ServerLimits,
  TIMEOUT_MS_MAX,
} from "./limits.ts";
export { type LinkState, PeerLink, type PeerLinkOptions } from "./peer-link.ts";
export type {
  AnyCall,
  AnyReply,
  Channel,
  ChannelEvents,
  Dialer,
  Listener,
  RequestFrame,
  ResponseFrame,
} from "./ports.ts";
export {
  type CallContext,
  type Greeting,
  type Rejection,
  type Session,
  SessionServer,
  type SessionServerOptions,
} from "./session-server.ts";
