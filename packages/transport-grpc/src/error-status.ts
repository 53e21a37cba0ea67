import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { Error_Code as Code, ErrorSchema, type Error as Failure } from "@coterie/wire";
import { Metadata, type ServiceError, status as Status, type StatusObject } from "@grpc/grpc-js";

/** The trailer that carries the encoded `coterie.v1.Error`. */
export const ERROR_TRAILER = "coterie-error-bin";
const PUSHBACK_TRAILER = "grpc-retry-pushback-ms";

/** Trailers are headers, and the size of headers is limited. */
const MESSAGE_LENGTH_MAX = 1000;

const statusOf: Record<Code, Status> = {
  [Code.UNSPECIFIED]: Status.INTERNAL,
  [Code.INVALID]: Status.INVALID_ARGUMENT,
  [Code.UNAVAILABLE]: Status.UNAVAILABLE,
  [Code.IN_DOUBT]: Status.DEADLINE_EXCEEDED,
  [Code.OVERLOADED]: Status.RESOURCE_EXHAUSTED,
  [Code.BUCKET_EXISTS]: Status.ALREADY_EXISTS,
  [Code.BUCKET_UNKNOWN]: Status.NOT_FOUND,
  [Code.NOT_READY]: Status.UNAVAILABLE,
  [Code.WRONG_CLUSTER]: Status.FAILED_PRECONDITION,
  [Code.INTERNAL]: Status.INTERNAL,
  [Code.NOT_PRIMARY]: Status.UNAVAILABLE,
  [Code.VERSION_MISMATCH]: Status.ABORTED,
  [Code.BEHIND]: Status.UNAVAILABLE,
  [Code.FENCED]: Status.FAILED_PRECONDITION,
  [Code.OUT_OF_RANGE]: Status.OUT_OF_RANGE,
  [Code.NOT_A_NUMBER]: Status.FAILED_PRECONDITION,
  [Code.CURSOR_EXPIRED]: Status.FAILED_PRECONDITION,
  [Code.FORBIDDEN]: Status.PERMISSION_DENIED,
};

/** The gRPC status of `error`, for clients that do not know `coterie.v1.Error`. The trailers have the whole error. */
export function encodeError(error: Failure): StatusObject {
  const message = asDetails(error.message);
  const metadata = new Metadata();
  metadata.set(ERROR_TRAILER, Buffer.from(toBinary(ErrorSchema, { ...error, message })));
  if (error.code === Code.OVERLOADED && error.retryAfterMs > 0) {
    metadata.set(PUSHBACK_TRAILER, String(error.retryAfterMs));
  }
  return { code: statusOf[error.code] ?? Status.INTERNAL, details: message, metadata };
}

/** A status without an error of the node. It names the compressions, for a client that has used another one. */
export function plainStatus(code: Status, reason: string): StatusObject {
  const metadata = new Metadata();
  metadata.set("grpc-accept-encoding", "identity,deflate,gzip");
  return { code, details: asDetails(reason), metadata };
}

/**
 * Returns the error of a failed call. It comes from the trailer if the node has sent one, and otherwise from what gRPC
 * reports. If no answer came and the request may have been carried out, it is IN_DOUBT. For a read, IN_DOUBT has no
 * meaning.
 */
export function decodeError(error: ServiceError): Failure {
  const [trailer] = error.metadata?.get(ERROR_TRAILER) ?? [];
  return failureOf(error, trailer instanceof Buffer ? trailer : undefined);
}

/** Like `decodeError`, for a status and the content of `ERROR_TRAILER`. `isUntouched`: nothing was carried out. */
export function failureOf(
  error: Pick<StatusObject, "code" | "details"> & { readonly isUntouched?: boolean },
  trailer: Buffer | undefined,
): Failure {
  if (trailer !== undefined) {
    try {
      return fromBinary(ErrorSchema, new Uint8Array(trailer));
    } catch {
      // A trailer that cannot be read counts as none.
    }
  }
  const known = UNTOUCHED.find(([text]) => text.test(error.details));
  const code = error.isUntouched
    ? Code.UNAVAILABLE
    : (known?.[1] ?? MEANINGS[error.code] ?? Code.IN_DOUBT);
  return create(ErrorSchema, { code, message: reasonOf(error) });
}

/**
 * The meaning of a status that came without the node's own error. It was made by grpc-js, by HTTP/2 or by something on
 * the way, mostly after the request had left. Only a status that is made before a request is handed on says that
 * nothing was done.
 */
const MEANINGS: Readonly<Record<Status, Code>> = {
  [Status.OK]: Code.INTERNAL, // never an error
  [Status.CANCELLED]: Code.IN_DOUBT, // one of the ends reset the stream
  [Status.UNKNOWN]: Code.IN_DOUBT, // a handler threw, or the answer had no status
  [Status.INVALID_ARGUMENT]: Code.INVALID, // the request could not be read
  [Status.DEADLINE_EXCEEDED]: Code.IN_DOUBT,
  [Status.NOT_FOUND]: Code.BUCKET_UNKNOWN,
  [Status.ALREADY_EXISTS]: Code.BUCKET_EXISTS,
  [Status.PERMISSION_DENIED]: Code.INVALID, // 403, or a connection that is not secure enough
  [Status.RESOURCE_EXHAUSTED]: Code.IN_DOUBT, // ENHANCE_YOUR_CALM is a reset, which may follow the work
  [Status.FAILED_PRECONDITION]: Code.WRONG_CLUSTER,
  [Status.ABORTED]: Code.IN_DOUBT,
  [Status.OUT_OF_RANGE]: Code.INVALID,
  [Status.UNIMPLEMENTED]: Code.INTERNAL, // another version, or no node at all
  [Status.INTERNAL]: Code.IN_DOUBT, // a reset, a handler that threw, or an answer that cannot be read
  [Status.UNAVAILABLE]: Code.IN_DOUBT, // the connection broke during the call, or a proxy answered 502 to 504
  [Status.DATA_LOSS]: Code.IN_DOUBT,
  [Status.UNAUTHENTICATED]: Code.INVALID,
};

/** Texts of grpc-js that say that the request has changed nothing. It has no codes for that. */
const UNTOUCHED: readonly (readonly [RegExp, Code])[] = [
  [/^(No connection established|Name resolution failed)/, Code.UNAVAILABLE],
  [/^(Channel closed before call started|Failed to start HTTP\/2 stream)/, Code.UNAVAILABLE],
  [/^Deadline exceeded (?!.*previous attempts).*[Ww]aiting for [\w ]+$/, Code.UNAVAILABLE],
  [/^Request message serialization failure/, Code.INVALID],
  // The request or its answer is too large. Only the answer to a read can be, so no write was carried out.
  [/ larger than /, Code.INVALID],
];

/** The cause of a gRPC failure as one sentence, without the text that grpc-js puts around it. */
export function reasonOf(error: Pick<StatusObject, "code" | "details">): string {
  const late = /^Deadline exceeded after ([\d.]+)s/.exec(error.details)?.[1];
  if (late !== undefined) return `no answer within ${late} s`;
  const cause = /Last error: (?:Error: )?(.*?)(?: \(\d{4}-[^)]*\))?\. Resolution note: /.exec(
    error.details,
  )?.[1];
  return cause || error.details || `gRPC status ${Status[error.code] ?? error.code}`;
}

/**
 * Makes a text fit for a status. It must not be too long, and it must be well-formed, because grpc-js throws on lone
 * surrogates.
 */
function asDetails(text: string): string {
  const cut = text.length > MESSAGE_LENGTH_MAX ? `${text.slice(0, MESSAGE_LENGTH_MAX)}…` : text;
  return cut.replace(/\p{Surrogate}/gu, "\ufffd");
}
