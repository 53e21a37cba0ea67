/// <reference lib="esnext.temporal" />
import { InvalidArgumentError, Option } from "@commander-js/extra-typings";

const EXAMPLE = "2030-01-31T12:00:00Z";

/** `--expires-at`, for a command that also has `--ttl`. Its value is in milliseconds since the Unix epoch. */
export function expiresAtOption(): Option<"--expires-at <time>", undefined, undefined, number> {
  return new Option("--expires-at <time>", `time at which the value expires: ${EXAMPLE}`)
    .argParser(timeMs)
    .conflicts("ttl");
}

function timeMs(text: string): number {
  try {
    // To the SDK, 0 means that the value never expires.
    return Temporal.Instant.from(text).epochMilliseconds || 1;
  } catch {
    throw new InvalidArgumentError(`It is not a time with its zone, such as ${EXAMPLE}.`);
  }
}
