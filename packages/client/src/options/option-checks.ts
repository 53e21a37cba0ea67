import { TIMEOUT_MS_MAX } from "@coterie/peer-session";
import { CoterieError } from "../coterie-error.ts";
import type { Merge } from "./bucket-options.ts";
import type {
  IncrementOptions,
  LinearizablePutOptions,
  PutOptions,
  ReadOptions,
  WriteOptions,
} from "./call-options.ts";

// Options that do not fit into a message or a timer are refused here, with their name. Types are not checked at run
// time, and numbers are often computed.

/** More replicas than any bucket has. */
const REPLICAS_MAX = 255;
/** The last time that a `Date` can represent. */
const EXPIRY_MS_MAX = 8.64e15;

/** The longest time to live, as in the nodes. */
const TTL_MS_MAX = 3_155_760_000_000;

const LEVELS: readonly unknown[] = ["one", "quorum", "all"];
const MODES: readonly unknown[] = ["sloppy", "strict"];
const ENCODINGS: readonly unknown[] = ["json", "utf8", "bytes"];

/** Checks the options of any call. Throws a `CoterieError` that names the option, its value, and what is allowed. */
export function checkCallOptions(options: ReadOptions & WriteOptions & PutOptions): void {
  const { timeoutMs, r, w, expiresAtMs, ttlMs, level, strict, regions, signal } = options;
  if (signal && typeof signal.addEventListener !== "function") {
    refuse("signal", signal, "an AbortSignal, such as the `signal` of an AbortController");
  }
  if (timeoutMs !== undefined) checkDuration("timeoutMs", timeoutMs);
  if (r !== undefined) checkCount("r", r, 1, REPLICAS_MAX);
  if (w !== undefined) checkCount("w", w, 1, REPLICAS_MAX);
  if (expiresAtMs !== undefined) checkCount("expiresAtMs", expiresAtMs, 0, EXPIRY_MS_MAX);
  if (ttlMs !== undefined) {
    checkTtl("ttlMs", ttlMs);
    if (expiresAtMs !== undefined) refuse("ttlMs", ttlMs, "left out where expiresAtMs is given");
  }
  if (level !== undefined && !LEVELS.includes(level)) refuse("level", level, "one, quorum or all");
  const { ifBehind = "fail" } = options;
  if (ifBehind !== "fail" && ifBehind !== "return") refuse("ifBehind", ifBehind, "fail or return");
  if (strict !== undefined && typeof strict !== "boolean")
    refuse("strict", strict, "true or false");
  if (regions !== undefined && regions !== "local" && regions !== "each")
    refuse("regions", regions, "local or each");
}

/** Refuses `mode` in a call or in defaults. If it were ignored, a call that is meant to be strict would be sloppy. */
export function refuseMode(options: object): void {
  const { mode } = options as { readonly mode?: unknown };
  if (mode === undefined) return;
  const advice =
    mode === "sloppy"
      ? "For a sloppy quorum, pass { strict: false }"
      : "For a strict quorum, pass { strict: true }";
  refuse("mode", mode, `left out of a call. ${advice}`);
}

/**
 * Options of other buckets. A linearizable one refuses them, because a call that asked fewer replicas would break its
 * promise.
 */
const QUORUM_OPTIONS = ["r", "w", "level", "strict", "mode", "regions", "monotonic"] as const;

/** Checks the options of a call for a linearizable key. Throws like `checkCallOptions`. */
export function checkLinearizableOptions(options: LinearizablePutOptions): void {
  checkCallOptions(options);
  checkConditions(options);
}

/** The part of `checkLinearizableOptions` that `checkCallOptions` lacks. */
export function checkConditions(options: LinearizablePutOptions): void {
  const { ifVersion, fence } = options;
  if (ifVersion !== undefined) checkCount("ifVersion", ifVersion, 0, Number.MAX_SAFE_INTEGER);
  if (fence !== undefined) checkCount("fence", fence, 1, Number.MAX_SAFE_INTEGER);
  for (const name of QUORUM_OPTIONS) {
    const value = (options as Readonly<Record<string, unknown>>)[name];
    if (value === undefined) continue;
    refuse(name, value, "left out: in a linearizable bucket, each call needs a majority");
  }
}

/** Checks the numbers of an increment. Throws like `checkCallOptions`. */
export function checkIncrement(by: number, options: IncrementOptions): void {
  const safe = Number.MAX_SAFE_INTEGER;
  const { min = -safe, max = safe, sinceVersion } = options;
  checkCount("by", by, -safe, safe);
  checkCount("min", min, -safe, safe);
  checkCount("max", max, min, safe);
  if (sinceVersion === undefined) return;
  checkCount("sinceVersion", sinceVersion, 0, safe);
  if (options.operationId === undefined)
    refuse("sinceVersion", sinceVersion, "left out where no operationId is given");
}

/** Checks how a linearizable bucket is opened. Throws like `checkCallOptions`. */
export function checkLinearizableBucket(options: {
  readonly defaults?: LinearizablePutOptions | undefined;
  readonly merge?: unknown;
}): void {
  const { merge, defaults } = options;
  checkLinearizableOptions(defaults ?? {});
  if (merge !== undefined)
    refuse("merge", merge, "left out: in a linearizable bucket, there are no concurrent values");
}

/** A shorter lease would be lost by ordinary delays. */
const LEASE_MS_MIN = 100;

/** Checks the options of a lock. Throws like `checkCallOptions`. */
export function checkLockOptions(options: {
  readonly ttlMs?: number | undefined;
  readonly waitMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
}): void {
  const { ttlMs, waitMs, timeoutMs } = options;
  if (ttlMs !== undefined) checkCount("ttlMs", ttlMs, LEASE_MS_MIN, TIMEOUT_MS_MAX);
  if (waitMs !== undefined && !(waitMs >= 0)) refuse("waitMs", waitMs, "0 or more milliseconds");
  if (timeoutMs !== undefined) checkDuration("timeoutMs", timeoutMs);
}

export function checkName(name: string, value: unknown, expected: string): void {
  if (typeof value !== "string" || value === "") refuse(name, value, expected);
}

/** Checks the name of a consumer or an index. */
export function checkIdentifier(name: string, value: unknown): void {
  if (typeof value !== "string" || !/^[\w.-]{1,64}$/.test(value))
    refuse(name, value, "1 to 64 characters of A-Z a-z 0-9 . _ -");
}

export function checkReplicas(name: string, value: number): void {
  checkCount(name, value, 0, REPLICAS_MAX);
}

export function checkEncoding(encoding: unknown, hasIndexes: boolean): void {
  if (hasIndexes && encoding !== "json")
    refuse("encoding", encoding, "json, because only JSON values have fields for indexes");
  if (ENCODINGS.includes(encoding)) return;
  refuse("encoding", encoding, "json (any JSON value), utf8 (text) or bytes (a Uint8Array)");
}

/** Returns the merge of a bucket that is not linearizable, if its options `merge` and `mode` are valid and agree. */
export function mergeOf<T>({
  merge,
  mode,
}: {
  readonly merge?: unknown;
  readonly mode?: unknown;
}): Merge<T> | undefined {
  if (mode !== undefined && mode !== "lww" && mode !== "siblings") {
    const instead = MODES.includes(mode)
      ? `For all calls of the bucket, pass { defaults: { strict: ${mode === "strict"} } }`
      : "A bucket with data types is opened with its type, such as { type: set() }";
    refuse("mode", mode, `"siblings", "lww" or "linearizable". ${instead}`);
  }
  if (mode !== undefined && merge !== undefined && (mode === "lww") !== (merge === "lww"))
    refuse("mode", mode, "left out, because `merge` asks for another one");
  if (mode === "lww") return "lww";
  if (merge === undefined || merge === "lww" || typeof merge === "function") {
    return merge as Merge<T> | undefined;
  }
  return refuse(
    "merge",
    merge,
    `"lww" (the last write wins) or a function that makes one value of two; without a merge, reads show siblings`,
  );
}

/** Checks a limit, which may be infinite. */
export function checkBound(name: string, value: number, min: number): void {
  const isWhole = Number.isSafeInteger(value) || value === Number.POSITIVE_INFINITY;
  if (!isWhole || value < min) refuse(name, value, `a whole number from ${min} on, or Infinity`);
}

export function checkDuration(name: string, value: number): void {
  if (typeof value === "number" && value > 0 && value <= TIMEOUT_MS_MAX) return;
  refuse(name, value, `a number of milliseconds above 0, up to ${TIMEOUT_MS_MAX} (24 days)`);
}

export function checkTtl(name: string, value: number): void {
  if (Number.isInteger(value) && value > 0 && value <= TTL_MS_MAX) return;
  refuse(name, value, `a whole number of milliseconds above 0, up to ${TTL_MS_MAX} (100 years)`);
}

function checkCount(name: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  refuse(name, value, `a whole number from ${min} to ${max}`);
}

export function refuse(name: string, value: unknown, expected: string): never {
  throw new CoterieError("INVALID", `${name} is ${inWords(value)}; it must be ${expected}`);
}

function inWords(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (Array.isArray(value)) return value.length === 0 ? "an empty list" : "a list";
  const isPlain = Object.prototype.toString.call(value) === "[object Object]";
  return isPlain ? "an object" : String(value);
}
