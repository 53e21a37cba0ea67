import { Error_Code, Level } from "@coterie/wire";
import { isFailure } from "../wire/failure.ts";
import type { RequestKind } from "../wire/request-kinds.ts";

export type ClientOperation =
  Exclude<RequestKind, "getRange"> | "get_range" | "list_keys" | "query_index" | "commit";

/** How many replicas the client asked for. `number`: it named R or W. `default`: the bucket decides. */
export type RequestLevel = "one" | "quorum" | "all" | "number" | "default";

/** `ok`, or the kind of the failure. */
type RequestResult = "ok" | (typeof RESULTS)[Error_Code];

/** A request that a client sent to this node, and that this node has answered. */
export interface AnsweredRequest {
  readonly operation: ClientOperation;
  readonly level: RequestLevel;
  readonly result: RequestResult;
  /** From the moment at which the request was decoded until its answer was ready. */
  readonly tookMs: number;
}

const RESULTS = {
  [Error_Code.UNSPECIFIED]: "internal",
  [Error_Code.INVALID]: "invalid",
  [Error_Code.UNAVAILABLE]: "unavailable",
  [Error_Code.IN_DOUBT]: "in_doubt",
  [Error_Code.OVERLOADED]: "overloaded",
  [Error_Code.BUCKET_EXISTS]: "bucket_exists",
  [Error_Code.BUCKET_UNKNOWN]: "bucket_unknown",
  [Error_Code.NOT_READY]: "not_ready",
  [Error_Code.WRONG_CLUSTER]: "wrong_cluster",
  [Error_Code.INTERNAL]: "internal",
  [Error_Code.NOT_PRIMARY]: "unavailable",
  [Error_Code.VERSION_MISMATCH]: "version_mismatch",
  [Error_Code.FENCED]: "fenced",
  [Error_Code.OUT_OF_RANGE]: "out_of_range",
  [Error_Code.NOT_A_NUMBER]: "invalid",
  [Error_Code.BEHIND]: "behind",
  [Error_Code.CURSOR_EXPIRED]: "invalid",
  [Error_Code.FORBIDDEN]: "forbidden",
} as const;

/** The result of a request with this answer. */
export function resultOf(answer: { readonly $typeName: string }): RequestResult {
  return isFailure(answer) ? (RESULTS[answer.code] ?? "internal") : "ok";
}

/** `replicas`: the R or W that the request names, or 0. */
export function requestLevelOf(replicas: number, level: Level): RequestLevel {
  if (replicas > 0) return "number";
  switch (level) {
    case Level.ONE:
      return "one";
    case Level.QUORUM:
      return "quorum";
    case Level.ALL:
      return "all";
    default:
      return "default";
  }
}
