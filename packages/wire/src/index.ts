// The functions that create, encode and decode messages must have the same version as the generated code.
export { create, fromBinary, toBinary } from "@bufbuild/protobuf";
export { type FrameCodec, frameCodecOf } from "./frame-codec.ts";
export * from "./gen/coterie/v1/admin_pb.ts";
export * from "./gen/coterie/v1/common_pb.ts";
export * from "./gen/coterie/v1/kv_pb.ts";
export * from "./gen/coterie/v1/membership_pb.ts";
export * from "./gen/coterie/v1/replica_pb.ts";
export {
  commonProtocol,
  PROTOCOL_VERSION,
  PROTOCOLS,
  type ProtocolRange,
  type ProtocolsInHello,
  protocolsInHello,
  whyNoCommonProtocol,
} from "./protocol-version.ts";
export {
  weighChanges,
  weighClientCall,
  weighClientReply,
  weighPeerCall,
  weighPeerReply,
} from "./weights.ts";
