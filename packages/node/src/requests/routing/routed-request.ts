import type { RowKey } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import type { Era } from "@coterie/versions";
import { Error_Code } from "@coterie/wire";
import type { Span } from "../../observation/spans.ts";
import { type Failure, failure, isFailure } from "../../wire/failure.ts";
import { isWrite, type RequestKind, type RequestOf } from "../../wire/request-kinds.ts";

/** The bucket, row and deadline of a request, and when it came. `whyInvalidRequest` has accepted it. */
export interface RequestTarget {
  readonly bucket: Bucket;
  readonly row: RowKey;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /**
   * The era of the row's partition at the node that received the client's request, at that moment. Undefined if not
   * known.
   */
  readonly era: Era | undefined;
  /** Set when no primary can be reached, so that a fallback may coordinate. */
  readonly mayBeFallback?: boolean;
  /** The span of the request, if it is observed. */
  readonly span?: Span | undefined;
}

/** A request on its way to its coordinator, and what its attempts have shown so far. */
export interface RoutedRequest<Kind extends RequestKind = RequestKind> {
  readonly kind: Kind;
  readonly request: RequestOf<Kind>;
  readonly target: RequestTarget;
  /** An attempt got no answer, and may have been carried out. */
  readonly isInDoubt: boolean;
}

/** A routed request whose `kind` tells the compiler the type of its `request`. */
export type AnyRoutedRequest = { [Kind in RequestKind]: RoutedRequest<Kind> }[RequestKind];

/** A request that no node was asked for yet. */
export function routedRequest<Kind extends RequestKind>(
  kind: Kind,
  request: RequestOf<Kind>,
  target: RequestTarget,
): RoutedRequest<Kind> {
  return { kind, request, target, isInDoubt: false };
}

/**
 * Turns the last attempt's answer into the answer to the request. A refusal counts only for its own attempt. If an
 * earlier attempt got no answer, the request is in doubt. `NOT_PRIMARY` stays, because the request is routed again.
 */
export function afterAttempts<Answer extends { readonly $typeName: string }>(
  answer: Answer | Failure,
  routed: RoutedRequest,
): Answer | Failure {
  const isRefused =
    isFailure(answer) &&
    answer.code !== Error_Code.IN_DOUBT &&
    answer.code !== Error_Code.NOT_PRIMARY;
  return isRefused && routed.isInDoubt ? inDoubt(routed) : answer;
}

/** The answer to a write if one attempt got no answer and no other node has carried it out. */
export function inDoubt({ request, target }: RoutedRequest): Failure {
  return failure(
    Error_Code.IN_DOUBT,
    "an attempt at the write was not answered, and a replica may have it",
    {
      required: target.bucket.w,
      ...(isWrite(request) ? { operationId: request.operationId } : {}),
    },
  );
}

export function partitionUnder(row: RowKey, { record }: RingView): number {
  return partitionOfRow(row, record.partitions);
}
