import { create } from "@bufbuild/protobuf";
import { Error_Code, ErrorSchema, type Error as Failure } from "./gen/coterie/v1/common_pb.ts";

/**
 * A node keeps this many bytes of answers that one client has not read. Beyond that, it drops large answers. The SDK
 * has up to 1,024 calls in flight at a node, and each may read a value of 1 MiB.
 */
export const UNREAD_BYTES_MAX: number = 1024 * 1024 * 1024;

const RETRY_AFTER_MS = 1_000;

/** Stands in for an answer that was dropped. The request has run, so a write may have been applied. */
export function unreadFailure(request: object | undefined): Failure {
  const mayWrite = request !== undefined && ("operationId" in request || "writes" in request);
  return create(ErrorSchema, {
    code: mayWrite ? Error_Code.IN_DOUBT : Error_Code.OVERLOADED,
    message:
      "the answer was dropped, because the client has too many unread ones: read faster, or send fewer calls at once",
    retryAfterMs: RETRY_AFTER_MS,
  });
}
