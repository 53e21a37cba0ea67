import { CoterieError } from "../coterie-error.ts";
import type { CallDefaults } from "./call-options.ts";
import { checkCallOptions, refuseMode } from "./option-checks.ts";

export const DEFAULT_NAMES: readonly string[] = [
  "strict",
  "level",
  "r",
  "w",
  "regions",
  "timeoutMs",
];

/** A checked copy of `own`, with what it leaves to the `outer` defaults. Undefined if there is no default at all. */
export function joinDefaults(
  own: CallDefaults = {},
  outer?: CallDefaults,
): CallDefaults | undefined {
  refuseMode(own ?? {});
  const given = Object.entries(own ?? {}).filter(([, value]) => value !== undefined);
  const other = given.find(([name]) => !DEFAULT_NAMES.includes(name));
  if (typeof own !== "object" || other !== undefined) {
    const got = typeof own === "object" ? `"${other![0]}"` : String(own);
    throw new CoterieError(
      "INVALID",
      `defaults is an object with any of ${DEFAULT_NAMES.join(", ")}, and got ${got}`,
    );
  }
  if (given.length === 0) return outer;
  const joined = Object.fromEntries(given);
  checkCallOptions(joined);
  if (outer !== undefined) fillIn(joined, outer, DEFAULT_NAMES);
  return joined;
}

/** Adds those defaults to `options` that are among `names`, and that the options leave open. */
export function fillIn(
  options: Record<string, unknown>,
  defaults: CallDefaults,
  names: readonly string[],
): void {
  // In one call, `r` and `w` have priority over `level`. As defaults, they must not undo the level that a call names.
  const hasLevel = options["level"] !== undefined;
  for (const name in defaults) {
    if (names.includes(name) && !(hasLevel && (name === "r" || name === "w")))
      options[name] ??= defaults[name as keyof CallDefaults];
  }
}
