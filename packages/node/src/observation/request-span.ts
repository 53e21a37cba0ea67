import { CodecError, decodeUtf8, listNodeIds, toHex } from "@coterie/core";
import { Error_Code, type Receipt } from "@coterie/wire";
import { type Failure, isFailure } from "../wire/failure.ts";
import type { KeyFields, RequestKey } from "../wire/request-key.ts";
import { type ClientOperation, type RequestLevel, resultOf } from "./answered-request.ts";
import type { Span, SpanFacts, Spans } from "./spans.ts";

/** What the span of a request says about it from the beginning. */
export interface RequestOrigin {
  readonly operation: ClientOperation;
  readonly level: RequestLevel;
  /** Another node has forwarded the request. */
  readonly forwarded: boolean;
  /** The span of the sender, if it records a trace. */
  readonly traceparent: string | undefined;
}

/** Names and keys were not checked yet. Longer ones are cut. */
const SHOWN_MAX = 256;

const OF_THE_CLUSTER: ReadonlySet<Error_Code> = new Set([
  Error_Code.UNAVAILABLE,
  Error_Code.IN_DOUBT,
  Error_Code.OVERLOADED,
  Error_Code.NOT_READY,
  Error_Code.INTERNAL,
]);

/**
 * Begins the span of a request. Undefined if nobody observes it. Keys may be secrets, so they are shown only if the
 * operator allows it.
 */
export function beginRequest(
  spans: Spans,
  { operation, level, forwarded, traceparent }: RequestOrigin,
  request: { readonly bucket: string } & Partial<KeyFields & RequestKey>,
  showKeys: boolean,
): Span | undefined {
  const facts: SpanFacts = { bucket: shortened(request.bucket), level, forwarded };
  if (!showKeys) return spans.begin(operation, facts, traceparent);
  const { key, group } = request.groupedKey ?? request;
  const names = { ...(group && { group: keyText(group) }), ...(key && { key: keyText(key) }) };
  return spans.begin(operation, { ...facts, ...names }, traceparent);
}

/** Ends the span of a request with its answer. Returns the same promise. */
export function endRequest<T extends { readonly $typeName: string }>(
  span: Span,
  answer: Promise<T>,
): Promise<T> {
  answer.then(
    (result) => {
      if ("receipt" in result) span.tell(factsOf(result.receipt as Receipt));
      span.end(resultOf(result), isFailure(result) ? detailOf(result) : undefined);
    },
    (error) => span.end("internal", String(error)),
  );
  return answer;
}

/** Only the failures of the cluster are told in words. The refusal of a request may quote its keys and values. */
function detailOf({ code, message }: Failure): string | undefined {
  return OF_THE_CLUSTER.has(code) ? message : undefined;
}

function factsOf({ required, acknowledged }: Receipt): SpanFacts {
  return { required, acknowledged: listNodeIds(acknowledged) };
}

/** The key as text, or in hexadecimal digits if it is no text. */
function keyText(key: Uint8Array): string {
  try {
    return shortened(decodeUtf8(key));
  } catch (error) {
    if (error instanceof CodecError) return shortened(`0x${toHex(key)}`);
    throw error;
  }
}

function shortened(text: string): string {
  return text.length <= SHOWN_MAX ? text : `${text.slice(0, SHOWN_MAX)}…`;
}
