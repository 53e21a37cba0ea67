// biome-ignore-all assist/source/organizeImports: it would undo the layout of the lists
// A new message for clients is added here. All other new messages are imported from `@coterie/wire/internal`.

// The functions that create, encode and decode messages must have the same version as the generated code.
export { create, fromBinary, toBinary } from "@bufbuild/protobuf";
export { type FrameCodec, frameCodecOf } from "./frame-codec.ts";
// biome-ignore format: a long list of generated names
export {
  AdminService, type AmendRingChangeRequest, AmendRingChangeRequest_Order, AmendRingChangeRequest_OrderSchema,
  AmendRingChangeRequestSchema, type AmendRingChangeResponse, AmendRingChangeResponseSchema, type BackupGap,
  BackupGapSchema, type BackupPage, BackupPageSchema, type BackUpRequest, BackUpRequestSchema, type BackUpResponse,
  BackUpResponseSchema, type BackupRow, BackupRowSchema, type BeginRingChangeRequest, BeginRingChangeRequestSchema,
  type BeginRingChangeResponse, BeginRingChangeResponseSchema, type CreateBucketRequest, CreateBucketRequestSchema,
  type CreateBucketResponse, CreateBucketResponseSchema, type DrainHintsRequest, DrainHintsRequestSchema,
  type DrainHintsResponse, DrainHintsResponseSchema, type ExplainKeyRequest, ExplainKeyRequestSchema,
  type ExplainKeyResponse, ExplainKeyResponseSchema, file_coterie_v1_admin, type FinalizeUpgradeRequest,
  FinalizeUpgradeRequestSchema, type FinalizeUpgradeResponse, FinalizeUpgradeResponseSchema, type FoundClusterRequest,
  FoundClusterRequestSchema, type FoundClusterResponse, FoundClusterResponseSchema, type GetRepairRequest,
  GetRepairRequestSchema, type GetRepairResponse, GetRepairResponseSchema, type GetRingChangeRequest,
  GetRingChangeRequestSchema, type GetRingChangeResponse, GetRingChangeResponseSchema, type GetRingRequest,
  GetRingRequestSchema, type GetRingResponse, GetRingResponseSchema, type GetStatusRequest, GetStatusRequestSchema,
  type GetStatusResponse, GetStatusResponseSchema, type HintCount, HintCountSchema, type HintView, HintViewSchema,
  type JoinRing, JoinRingSchema, type LeaveRing, LeaveRingSchema, type ListBucketsRequest, ListBucketsRequestSchema,
  type ListBucketsResponse, ListBucketsResponseSchema, type ListHintsRequest, ListHintsRequestSchema,
  type ListHintsResponse, ListHintsResponseSchema, type ListUsersRequest, ListUsersRequestSchema,
  type ListUsersResponse, ListUsersResponseSchema, type NodePlan, NodePlanSchema, type NodeStatus, NodeStatusSchema,
  type OwnerShare, OwnerShareSchema, type PlacementPlan, PlacementPlanSchema, type PlanClusterBackupRequest,
  PlanClusterBackupRequestSchema, type PlanClusterBackupResponse, PlanClusterBackupResponseSchema,
  type ReadClusterBackupRequest, ReadClusterBackupRequestSchema, type ReadClusterBackupResponse,
  ReadClusterBackupResponseSchema, type RemoveNodes, RemoveNodesSchema, type RepairRequest, RepairRequestSchema,
  type RepairResponse, RepairResponseSchema, type ReplaceOwner, type ReplaceOwners, ReplaceOwnerSchema,
  ReplaceOwnersSchema, type ReplicaView, ReplicaViewSchema, type RestoreRowsRequest, RestoreRowsRequestSchema,
  type RestoreRowsResponse, RestoreRowsResponseSchema, type RingBlocker, RingBlockerSchema, type RingChangeState,
  RingChangeStateSchema, type RingPlan, RingPlanSchema, type SetLogLevelRequest, SetLogLevelRequestSchema,
  type SetLogLevelResponse, SetLogLevelResponseSchema, type SetUserRequest, SetUserRequestSchema, type SetUserResponse,
  SetUserResponseSchema, type ShowBucketRequest, ShowBucketRequestSchema, type ShowBucketResponse,
  ShowBucketResponseSchema, type VersionView, VersionViewSchema, type WeighOwner, WeighOwnerSchema,
} from "./gen/coterie/v1/admin_pb.ts";
// biome-ignore format: a long list of generated names
export {
  type Bucket, BucketMode, BucketModeSchema, BucketSchema, Encoding, EncodingSchema, type Error, Error_Code,
  Error_CodeSchema, ErrorSchema, file_coterie_v1_common, Level, LevelSchema, type NodeLogLevel, NodeLogLevelSchema,
  type Receipt, ReceiptSchema, type RepairState, RepairStateSchema, type User, UserSchema,
} from "./gen/coterie/v1/common_pb.ts";
// biome-ignore format: a long list of generated names
export {
  type Change, ChangeSchema, type ClientCall, ClientCallSchema, type ClientHello, ClientHelloSchema, type ClientReply,
  ClientReplySchema, type ConnectRequest, ConnectRequestSchema, type ConnectResponse, ConnectResponseSchema,
  type DeleteRequest, DeleteRequestSchema, type DeleteResponse, DeleteResponseSchema, file_coterie_v1_kv,
  type GetRequest, GetRequestSchema, type GetResponse, GetResponseSchema, type GetTopologyRequest,
  GetTopologyRequestSchema, type GetTopologyResponse, GetTopologyResponseSchema, KvService, type ListKeysRequest,
  ListKeysRequestSchema, type ListKeysResponse, ListKeysResponseSchema, type NodeAddress, NodeAddressSchema, type Owner,
  OwnerSchema, type PutRequest, PutRequestSchema, type PutResponse, PutResponseSchema, type ServerHello,
  ServerHelloSchema, type Sibling, SiblingSchema, type UpdateRequest, UpdateRequestSchema, type UpdateResponse,
  UpdateResponseSchema, WriteEffect, WriteEffectSchema,
  type GetRangeRequest, GetRangeRequestSchema, type GetRangeResponse, GetRangeResponseSchema,
  type RangeEntry, RangeEntrySchema,
  type FeedEntry, FeedEntrySchema,
  type ReadFeedRequest, ReadFeedRequestSchema, type ReadFeedResponse, ReadFeedResponseSchema,
  type TouchRequest, TouchRequestSchema, type TouchResponse, TouchResponseSchema,
  type AtLeast, AtLeastSchema,
} from "./gen/coterie/v1/kv_pb.ts";
// biome-ignore format: a long list of generated names
export {
  type BucketSync, BucketSyncSchema, file_coterie_v1_membership, type JoinRequest, JoinRequestSchema, type JoinResponse,
  JoinResponseSchema, type SwimMessage, SwimMessageSchema, type SwimReceived, SwimReceivedSchema, type UserSync,
  UserSyncSchema,
} from "./gen/coterie/v1/membership_pb.ts";
// biome-ignore format: a long list of generated names
export {
  type AcceptedKey, AcceptedKeySchema, type CollectionCall, CollectionCallSchema, type CollectionEnd,
  CollectionEndSchema, type CollectionNews, CollectionNewsSchema, type CollectionResult, CollectionResultSchema,
  type CollectionRow, CollectionRowSchema, type CollectionSweep, CollectionSweepSchema, type CollectionVote,
  CollectionVoteSchema, type CompareRoots, type CompareRootsResult, CompareRootsResultSchema, CompareRootsSchema,
  type Era, EraSchema, type ExchangeLeaves, type ExchangeLeavesResult, ExchangeLeavesResultSchema, ExchangeLeavesSchema,
  type ExchangeRequest, ExchangeRequestSchema, type ExchangeResponse, ExchangeResponseSchema, type ExplainRow,
  type ExplainRowResult, ExplainRowResultSchema, ExplainRowSchema, file_coterie_v1_replica, type KeyBallot,
  KeyBallotSchema, type LeafRange, LeafRangeSchema, type Life, LifeSchema, type Lineage, LineageSchema,
  type LinearizableCall, LinearizableCallSchema, type LinearizableResult, LinearizableResultSchema, LinearizableStep,
  LinearizableStepSchema, type LogLevelCall, LogLevelCallSchema, type MergeRow, type MergeRowResult,
  MergeRowResultSchema, MergeRowSchema, type NodeHello, NodeHelloSchema, type NodeReport, type NodeReportRequest,
  NodeReportRequestSchema, NodeReportSchema, type PartitionEra, PartitionEraSchema, type PeerCall, PeerCallSchema,
  type PeerReply, PeerReplySchema, type ReadRow, type ReadRowResult, ReadRowResultSchema, ReadRowSchema, Refusal,
  RefusalSchema, type RegisterCall, RegisterCallSchema, type RegisterReply, RegisterReplySchema, type RepairCall,
  RepairCallSchema, ReplicaService, type RingReport, type RingReport_Hints, RingReport_HintsSchema,
  type RingReport_Line, RingReport_LineSchema, type RingReport_Rules, RingReport_RulesSchema, type RingReportRequest,
  RingReportRequestSchema, RingReportSchema, type RingSync, RingSyncSchema, type RowClock, RowClockSchema,
  type ScanLinearizableKeys, type ScanLinearizableKeysResult, ScanLinearizableKeysResultSchema,
  ScanLinearizableKeysSchema, type ScanRows, type ScanRowsResult, ScanRowsResultSchema, ScanRowsSchema,
} from "./gen/coterie/v1/replica_pb.ts";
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
