// The functions that create, encode and decode messages must have the same version as the generated code.
export { create, fromBinary, toBinary } from "@bufbuild/protobuf";
export { keyOfCall } from "./call-key.ts";
export * from "./consumer-records.ts";
export {
  type Reason,
  type Reasoned,
  waitsForRingChange,
  withoutCursorAdvice,
  withoutNothingDone,
} from "./error-words.ts";
export { encodeFrame, frameCodecOf } from "./frame-codec.ts";
export * from "./gen/coterie/v1/admin_pb.ts";
export * from "./gen/coterie/v1/common_pb.ts";
export * from "./gen/coterie/v1/kv_pb.ts";
export * from "./gen/coterie/v1/membership_pb.ts";
export * from "./gen/coterie/v1/replica_pb.ts";
export { isLeaseBucket, LEASE_BUCKETS, QUEUE_PREFIX } from "./lease-buckets.ts";
export { isLongPoll } from "./long-poll.ts";
export { checkFrameLimits, checkMessageLimits, MESSAGE_BYTES_MAX } from "./message-limits.ts";
export { NAME_FAULTS, nameFaultIn } from "./name-faults.ts";
export { NODE_METADATA } from "./node-metadata.ts";
export {
  commonIdlePace,
  commonProtocol,
  IDLE_HEARTBEAT_MS,
  PROTOCOL_VERSION,
  protocolsInHello,
  whyNoCommonProtocol,
} from "./protocol-version.ts";
export { UNREAD_BYTES_MAX, unreadFailure } from "./unread-answer.ts";
export {
  weighChanges,
  weighClientCall,
  weighClientReply,
  weighCommit,
  weighEntry,
  weighPage,
  weighPeerCall,
  weighPeerReply,
} from "./weights.ts";
