// What the attempts of one write add up to.
import { Error_Code } from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { isWrite } from "../../local/wire/request-kinds.ts";
import type { RoutedRequest } from "../key-request.ts";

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
export function inDoubt({ message, bucket }: RoutedRequest): Failure {
  return failure(
    Error_Code.IN_DOUBT,
    "an attempt at the write was not answered, and a replica may have it",
    {
      required: bucket.w,
      ...(isWrite(message) ? { operationId: message.operationId } : {}),
    },
  );
}
