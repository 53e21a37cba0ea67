import { durationMsOf } from "@coterie/core";
import { InvalidArgumentError } from "commander";

export { durationToText as ttlToText } from "@coterie/core";

/** Parses `90s`, `15m`, `12h` or `30d` into milliseconds. */
export function ttl(text: string): number {
  const ms = durationMsOf(text);
  if (ms) return ms;
  throw new InvalidArgumentError("It is not a duration above zero, such as 90s, 15m, 12h or 30d.");
}
