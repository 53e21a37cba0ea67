import { InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { momentMsOf } from "@coterie/core";

const EXAMPLE = "2030-01-31T12:00:00Z";

/** `--expires-at`, for a command that also has `--ttl`. Its value is in milliseconds since the Unix epoch. */
export function expiresAtOption(): Option<"--expires-at <time>", undefined, undefined, number> {
  return new Option("--expires-at <time>", `time at which the value expires: ${EXAMPLE}`)
    .argParser(timeMs)
    .conflicts("ttl");
}

function timeMs(text: string): number {
  const ms = momentMsOf(text);
  if (ms === undefined)
    throw new InvalidArgumentError(`It is not a time with its zone, such as ${EXAMPLE}.`);
  // To the SDK, 0 means that the value never expires.
  return ms || 1;
}
