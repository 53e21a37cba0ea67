import { type Clock, CodecError, decodeUtf8, listNodeIds, toHex } from "@coterie/core";
import { Error_Code, type Receipt } from "@coterie/wire";
import { type Failure, isFailure } from "../wire/failure.ts";
import type { KeyFields, RequestKey } from "../wire/request-key.ts";
import {
  type AnsweredRequest,
  type ClientOperation,
  type RequestLevel,
  resultOf,
} from "./answered-request.ts";
import type { Span, SpanFacts, Spans } from "./spans.ts";

interface RequestObserversParts {
  readonly clock: Clock;
  /** Observes the requests of clients. Those that other nodes forward are not among them. */
  readonly onRequest: ((request: AnsweredRequest) => void) | undefined;
  /** Observes how single requests are carried out. */
  readonly spans: Spans | undefined;
  /** Whether `spans` learns the keys of requests. Keys may be secrets. */
  readonly showKeys: boolean;
}

type Named = { readonly bucket: string } & Partial<KeyFields & RequestKey>;
type Answer = { readonly $typeName: string };

/** Who has sent a request. `traceparent` is the span of the sender, if it records a trace. */
interface Sender {
  readonly traceparent?: string | undefined;
  readonly forwarded?: object;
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

/** Tells metrics and traces about requests. */
export class RequestObservers {
  readonly #parts: RequestObserversParts;

  constructor(parts: RequestObserversParts) {
    this.#parts = parts;
  }

  begin(
    operation: ClientOperation,
    level: RequestLevel,
    request: Named,
    sender: Sender,
    beganMs: number,
  ): ObservedRequest {
    const { onRequest, spans, showKeys } = this.#parts;
    const forwarded = sender.forwarded !== undefined;
    const span = spans?.begin(
      operation,
      { bucket: shortened(request.bucket), level, forwarded, ...(showKeys && namesOf(request)) },
      sender.traceparent,
    );
    return new ObservedRequest(operation, level, beganMs, span, forwarded ? undefined : onRequest);
  }

  /** Observes a request whose work returns a promise. */
  async observe<T extends Answer>(
    operation: ClientOperation,
    level: RequestLevel,
    request: Named,
    traceparent: string | undefined,
    work: () => Promise<T>,
  ): Promise<T> {
    const { clock } = this.#parts;
    const observed = this.begin(operation, level, request, { traceparent }, clock.monotonicMs());
    try {
      const answer = await work();
      observed.end(answer, clock.monotonicMs());
      return answer;
    } catch (error) {
      observed.fail(error, clock.monotonicMs());
      throw error;
    }
  }
}

/** Times are monotonic. */
class ObservedRequest {
  /** Undefined if nobody traces the request. */
  readonly span: Span | undefined;
  readonly #operation: ClientOperation;
  readonly #level: RequestLevel;
  readonly #beganMs: number;
  readonly #onRequest: RequestObserversParts["onRequest"];

  constructor(
    operation: ClientOperation,
    level: RequestLevel,
    beganMs: number,
    span: Span | undefined,
    onRequest: RequestObserversParts["onRequest"],
  ) {
    this.span = span;
    this.#operation = operation;
    this.#level = level;
    this.#beganMs = beganMs;
    this.#onRequest = onRequest;
  }

  end(answer: Answer, endMs: number): void {
    const result = resultOf(answer);
    this.#count(result, endMs);
    if (this.span === undefined) return;
    if ("receipt" in answer) this.span.tell(factsOf(answer.receipt as Receipt));
    this.span.end(result, isFailure(answer) ? detailOf(answer) : undefined);
  }

  fail(error: unknown, endMs: number): void {
    this.#count("internal", endMs);
    this.span?.end("internal", String(error));
  }

  #count(result: AnsweredRequest["result"], endMs: number): void {
    const tookMs = endMs - this.#beganMs;
    this.#onRequest?.({ operation: this.#operation, level: this.#level, result, tookMs });
  }
}

function namesOf(request: Named): SpanFacts {
  const { key, group } = request.groupedKey ?? request;
  return { ...(group && { group: keyText(group) }), ...(key && { key: keyText(key) }) };
}

/** Only the failures of the cluster are told in words. The refusal of a request may quote its keys and values. */
function detailOf({ code, message }: Failure): string | undefined {
  return OF_THE_CLUSTER.has(code) ? message : undefined;
}

function factsOf({ required, acknowledged }: Receipt): SpanFacts {
  return { required, acknowledged: listNodeIds(acknowledged) };
}

/** The key as text, or in hexadecimal digits if it is no text. */
export function keyText(key: Uint8Array): string {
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
