import type { CoterieError } from "@coterie/client";
import { ADVICE_IF_SILENT } from "@coterie/client/core";
import { timeToText } from "@coterie/core";
import { CliError, type ErrorCode } from "../../cli-error.ts";

const CODES: Readonly<Record<CoterieError["code"], ErrorCode>> = {
  UNAVAILABLE: "unavailable",
  IN_DOUBT: "in_doubt",
  OVERLOADED: "overloaded",
  INVALID: "invalid",
  SCHEMA: "internal",
  UNREADABLE: "invalid",
  MODE_MISMATCH: "bucket_exists",
  VERSION_MISMATCH: "version_mismatch",
  BEHIND: "behind",
  FENCED: "fenced",
  OUT_OF_RANGE: "out_of_range",
  NOT_A_NUMBER: "invalid",
  CURSOR_EXPIRED: "cursor_expired",
  LOCKED: "locked",
  LOCK_LOST: "internal",
  WRONG_CLUSTER: "wrong_cluster",
  FORBIDDEN: "forbidden",
  ABORTED: "unavailable",
  CLOSED: "unavailable",
};

/** Codes of nodes that are more precise than those of the SDK. */
const REFUSALS: Readonly<Record<string, ErrorCode>> = {
  NOT_READY: "not_ready",
  BUCKET_UNKNOWN: "bucket_unknown",
  INTERNAL: "internal",
  UNSPECIFIED: "internal",
};

/** What to do if no node answers. */
export const CLUSTER_ADVICE =
  "`npx coterie dev` starts a local cluster; for another one, check --cluster or COTERIE_CLUSTER";

const OVERLOAD_ADVICE =
  "Try again, or give a longer --timeout-ms. `coterie status` names the busiest bucket";

/** The message of an error of the SDK. Its advice is replaced by that for users of the command line. */
function messageOf(
  { code, message, reason, operationId, inDoubt }: CoterieError,
  ifInDoubt: string,
): string {
  if (code === "UNREADABLE") return `${message}. --field names a field of a map`;
  if (code === "OVERLOADED" && !inDoubt) return `${message}. ${OVERLOAD_ADVICE}`;
  if (reason !== message && code === "MODE_MISMATCH") return `${reason}. Take another name`;
  if (reason !== message && operationId !== undefined) return `${reason}: ${ifInDoubt}`;
  // biome-ignore lint/plugin: the SDK exports these words, so that a program can give its own advice
  return message.replace(ADVICE_IF_SILENT, CLUSTER_ADVICE);
}

/**
 * Turns an error of the SDK into the error that ends a command. This is the only place where outcomes become exit
 * codes. Most commands take no operation id, so to run one again after a doubt is another write.
 */
export function cliErrorOf(
  error: CoterieError,
  message?: string,
  ifInDoubt = "read the key before you write it again. A read may still come before the write",
): CliError {
  const { code, inDoubt, refusal, required = 0, received, retryAfterMs = 0, operationId } = error;
  const precise = REFUSALS[refusal?.code ?? ""] ?? CODES[code];
  const { version, value, expiresAtMs, mismatches } = error;
  const facts = {
    ...(version === undefined ? {} : { version }),
    ...(value === undefined ? {} : { value }),
    ...(expiresAtMs === undefined ? {} : { expiresAt: timeToText(expiresAtMs) }),
    ...(mismatches && { mismatches }),
    ...(required > 0 ? { required, received } : {}),
    ...(retryAfterMs > 0 ? { retryAfterMs } : {}),
    ...(inDoubt && operationId !== undefined ? { operationId } : {}),
  };
  const sentence = message ?? messageOf(error, ifInDoubt);
  // The refusal of a node can list commands, one on each line.
  const hasLines = refusal !== undefined;
  return new CliError(inDoubt ? "in_doubt" : precise, sentence, facts, { cause: error, hasLines });
}
