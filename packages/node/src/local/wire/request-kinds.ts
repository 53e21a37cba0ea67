// The kinds of calls with their requests and answers. All of them follow from the `body` of the messages in proto/.

import type {
  ClientCall,
  GetRangeRequest,
  GetRequest,
  PeerCall,
  PeerReply,
  UpdateRequest,
} from "@coterie/wire";
import { Regions } from "@coterie/wire";

/** The type of each case of a message's body, by its name. */
export type Bodies<Message extends { body: { case: string | undefined; value?: unknown } }> = {
  [Body in Message["body"] as Body["case"] & string]: Body["value"];
};

export type PeerRequests = Bodies<PeerCall>;
export type PeerAnswers = Bodies<PeerReply>;
export type PeerCallKind = keyof PeerRequests;

/** The requests of clients that one node coordinates, and that other nodes forward to it. */
export type RequestKind = Exclude<PeerCallKind & keyof Bodies<ClientCall>, "probe">;
export type AnyWrite = Extract<RequestOf<RequestKind>, { operationId: Uint8Array }>;
/** The writes that a bucket takes which is not linearizable. */
export type DatedWrite = Extract<AnyWrite, { begunAtMs: number }>;
export type RequestOf<Kind extends RequestKind> = PeerRequests[Kind];
export type AnswerOf<Kind extends RequestKind> = PeerAnswers[Kind];

const AWAITED_BY_CLIENTS: ReadonlySet<PeerCall["body"]["case"]> = new Set([
  "merge",
  "read",
  "readRange",
  "readIndex",
  "journal",
  "linearizableKey",
  "linearizableRange",
  "transactionStep",
  "put",
  "get",
  "getRange",
  "delete",
  "update",
  "touch",
  "increment",
  "relayed",
] as const);

/**
 * Whether reads and writes of clients wait for such a call. It keeps its link awake, and its silence causes a probe.
 */
export function isAwaitedByClient(body: PeerCall["body"]): boolean {
  return AWAITED_BY_CLIENTS.has(body.case);
}

/** Whether fallbacks count for the request's quorum. */
export function isSloppy(request: RequestOf<RequestKind>): boolean {
  return "strict" in request && !request.strict && !(isGet(request) && request.monotonic);
}

/** Whether the message is a request that needs its quorum in every region. */
export function isForEachRegion(message: object): boolean {
  return "regions" in message && message.regions === Regions.EACH;
}

export function isGet(request: RequestOf<RequestKind>): request is GetRequest {
  return request.$typeName === "coterie.v1.GetRequest";
}

export function isRange(request: RequestOf<RequestKind>): request is GetRangeRequest {
  return request.$typeName === "coterie.v1.GetRangeRequest";
}

function isUpdate(request: RequestOf<RequestKind>): request is UpdateRequest {
  return request.$typeName === "coterie.v1.UpdateRequest";
}

export function isWrite(request: RequestOf<RequestKind>): request is AnyWrite {
  return !isGet(request) && !isRange(request);
}

/** Unlike `isWrite`, this takes an update that only looks something up for a read. */
export function isRead(
  request: RequestOf<RequestKind>,
): request is GetRequest | GetRangeRequest | UpdateRequest {
  return !isWrite(request) || (isUpdate(request) && request.lookUp);
}
