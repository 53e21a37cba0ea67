// The requests of clients that one node coordinates, and that other nodes forward to it.
import type {
  DeleteRequest,
  DeleteResponse,
  GetRequest,
  GetResponse,
  PeerCall,
  PeerReply,
  PutRequest,
  PutResponse,
  UpdateRequest,
  UpdateResponse,
} from "@coterie/wire";
import type { Failure } from "./failure.ts";

/** Each kind of request with its response. */
interface RequestKinds {
  put: [PutRequest, PutResponse];
  get: [GetRequest, GetResponse];
  delete: [DeleteRequest, DeleteResponse];
  update: [UpdateRequest, UpdateResponse];
}

export type RequestKind = keyof RequestKinds;
type WriteKind = Exclude<RequestKind, "get">;
export type RequestOf<Kind extends RequestKind> = RequestKinds[Kind][0];
export type AnswerOf<Kind extends RequestKind> = RequestKinds[Kind][1];

type CallBodies = { [K in RequestKind]: (value: RequestOf<K>) => PeerCall["body"] };

const CALL_BODIES: CallBodies = {
  put: (value) => ({ case: "put", value }),
  get: (value) => ({ case: "get", value }),
  delete: (value) => ({ case: "delete", value }),
  update: (value) => ({ case: "update", value }),
};

/** The body of a call that hands a request on to another node. */
export function callBody<Kind extends RequestKind>(
  kind: Kind,
  request: RequestOf<Kind>,
): PeerCall["body"] {
  return CALL_BODIES[kind](request);
}

/** The answer in the reply to such a call. Undefined if this node does not understand the reply. */
export function answerIn<Kind extends RequestKind>(
  kind: Kind,
  body: PeerReply["body"],
): AnswerOf<Kind> | Failure | undefined {
  if (body.case !== kind && body.case !== "error") return undefined;
  return body.value as AnswerOf<Kind> | Failure;
}

/** Whether fallbacks count for the request's quorum. */
export function isSloppy(request: RequestOf<RequestKind>): boolean {
  return !request.strict && !("monotonic" in request && request.monotonic);
}

export function isGet(request: RequestOf<RequestKind>): request is GetRequest {
  return "r" in request;
}

export function isWrite(request: RequestOf<RequestKind>): request is RequestOf<WriteKind> {
  return "operationId" in request;
}
