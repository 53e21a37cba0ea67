export { decodeMessage, encodeMessage } from "./codec.ts";
export type { SwimConfig } from "./config.ts";
export type { Effect, MemberChange } from "./effects.ts";
export type { MemberRecord, MemberState } from "./member-record.ts";
export type { Message, MessageBody, Peer } from "./messages.ts";
export { Swim } from "./swim.ts";
export type { SwimOptions } from "./swim-options.ts";
