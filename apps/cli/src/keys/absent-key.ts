import type { RawBucket, RawRead } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { receiptToText } from "./receipt.ts";

/**
 * The error for a read that has not found `what`. It says so if the read may have missed a write. In an `lww` bucket, a
 * script that takes the key for absent erases its value with the next put. So if fallbacks have stood in for the
 * primaries that may have it, the read has failed.
 */
export function notFound(
  { name, mode }: Pick<RawBucket, "name" | "mode">,
  { receipt }: Pick<RawRead, "receipt">,
  what: string,
  more = "",
): CliError {
  if (receipt.intersects) return new CliError("not_found", `bucket ${name} has no ${what}${more}`);
  const hasFailed = mode === "lww" && receipt.primaries < receipt.acknowledged.length;
  return new CliError(
    hasFailed ? "unavailable" : "not_found",
    `it is not sure that bucket ${name} has no ${what}, because only ${receiptToText(receipt, "r")} answered${more}`,
  );
}
