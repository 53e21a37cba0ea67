import type { LinearizableWriteOptions } from "../call-options.ts";
import { CoterieError, type ErrorCode, stacklessError } from "../coterie-error.ts";

/** The options that say whether a write may repeat an earlier call. */
export type RepeatOptions = Pick<LinearizableWriteOptions, "operationId" | "firstAttempt">;

/**
 * These errors also hold for an earlier call of the same write: the write itself is wrong, or a linearizable key knows
 * that it was never carried out. That is not so if one replica has refused because of what it holds.
 */
const TRUE_OF_ALL: ReadonlySet<ErrorCode> = new Set([
  "INVALID",
  "SCHEMA",
  "MODE_MISMATCH",
  "VERSION_MISMATCH",
  "FENCED",
]);

/** The error of a call that has done nothing, if an earlier call of the same write may have been carried out. */
export function errorOfRepeat(error: CoterieError, operationId: string): CoterieError {
  const { code, message, refusal, required, received, retryAfterMs, retryable } = error;
  if (error.inDoubt || (TRUE_OF_ALL.has(code) && !refusal?.byReplica)) return error;
  return stacklessError(
    code === "UNAVAILABLE" ? "IN_DOUBT" : code,
    `${message}. But an earlier call with operationId "${operationId}" may have been carried out: ${retryable ? "call again, which is safe, or read" : "read the key to see"}`,
    {
      operationId,
      inDoubt: true,
      retryable,
      refusal,
      required,
      received,
      retryAfterMs,
      cause: error,
    },
  );
}

/** The error of a linearizable write without a version above 0, whose id this client has not used before. */
export function errorOfUnknownId(error: CoterieError): CoterieError {
  const message = `${error.message}. If no call had used this operationId before, pass { firstAttempt: true }`;
  return new CoterieError(error.code, message, { ...error, cause: error.cause });
}

/** The message of an error without its advice to repeat the write. For calls that consist of many writes. */
export function withoutRepeat({ message }: CoterieError): string {
  return message.replace(/: call again( with operationId "\w+")?, which is safe, or read$/, "");
}

/**
 * For calls that take an operation id only to end a doubt. After any other failure they begin anew, so their error must
 * not have an id that they would refuse.
 */
export function withoutOperationId(error: CoterieError): CoterieError {
  if (error.inDoubt || error.operationId === undefined) return error;
  const { cause } = error;
  return new CoterieError(error.code, error.message, { ...error, cause, operationId: undefined });
}
