import { BookmarkEntries } from "../bookmarks/bookmark.ts";
import { CoterieError } from "../coterie-error.ts";
import { endable } from "../endable.ts";
import { roundedOf } from "../result.ts";
import { snapshot } from "../values/snapshot.ts";
import { SETTING_NAMES, SETTINGS } from "./bucket-settings.ts";
import { DEFAULT_NAMES, fillIn } from "./call-defaults.ts";
import type { CallDefaults, CallOptions } from "./call-options.ts";
import { checkCallOptions, checkLinearizableOptions, strictOf } from "./option-checks.ts";

const LIMITS = ["signal", "timeoutMs"];
const READ = [...LIMITS, "level", "strict", "regions", "r", "monotonic"];
const BOOKMARK = ["bookmark", "ifBehind"];
const REPEAT = ["operationId", "firstAttempt"];
const WRITE = [...LIMITS, "level", "strict", "regions", "w", ...REPEAT, "bookmark"];
const EXPIRY = ["ttlMs", "expiresAtMs"];
const TOUCH = [...EXPIRY, ...LIMITS, "level", "strict", "regions", "w", "bookmark"];
const CONDITIONS = ["ifVersion", "fence"];
const NOT_IN_BASIS = [...EXPIRY, ...CONDITIONS, "bookmark"];
const RANGE = ["prefix", "after", "afterGroup", "concurrency"];
const BOUNDS = ["from", "to"];
const ORDER = [...BOUNDS, "prefix", "after", "cursor", "reverse", "limit", "bytesMax"];
const PAGE = [...LIMITS, "level", "strict", "regions", "r", ...ORDER];
const CODEC = ["schema", "encoding", "definition", "mode", "defaults", "indexes"];
const WAIT = [...LIMITS, "waitMs", "onWait", "onRenew"];

const READS = {
  get: [...READ, ...BOOKMARK],
  getMany: [...READ, ...BOOKMARK, "concurrency"],
  range: [...PAGE, "bookmark", "onUnreadable"],
  watch: [...READ, "onRetry"],
  watchRange: [...PAGE, "onRetry", "onUnreadable"],
  entries: [...READ, ...BOUNDS, "reverse", ...RANGE, "onUnreadable"],
  keys: [...READ, ...BOUNDS, "reverse", ...RANGE, "limit"],
  clear: [...READ, "w", ...BOUNDS, ...RANGE, "onProgress"],
};
const QUERY = ["equals", ...BOUNDS, "prefix", "reverse", "onUnreadable"];
const queries = (read: readonly string[]) => ({
  "index.range": [...read, ...QUERY, "cursor", "limit", "bytesMax"],
  "index.entries": [...read, ...QUERY],
  "index.ready": [...LIMITS, "onProgress"],
});
const FEED = {
  enableFeed: [...LIMITS, "keepMs"],
  disableFeed: LIMITS,
  feedCursor: LIMITS,
  feed: [...LIMITS, "cursor", "limit", "onRetry", "onUnreadable"],
  consume: [...LIMITS, "from", "prefix", "about", "ttlMs", "onBegin", "onRetry", "onUnreadable"],
};
const ATOMIC = {
  "atomic.put": ["group", "ifVersion", ...EXPIRY],
  "atomic.delete": ["group", "ifVersion"],
  "atomic.check": ["group"],
  "atomic.commit": [...LIMITS, ...REPEAT, "fence", "bookmark"],
};
const DELETE_MANY = [...LIMITS, "level", "strict", "regions", "w", "concurrency", "bookmark"];
const SIBLINGS = {
  bucket: [...CODEC, "regions"],
  ...READS,
  ...queries(READ),
  ...FEED,
  put: [...WRITE, ...EXPIRY],
  putMany: ["concurrency", "bookmark"],
  delete: WRITE,
  deleteMany: DELETE_MANY,
  update: [...WRITE, "r", "monotonic", ...EXPIRY, "keepExpiry", "retries"],
};

/**
 * The options that each call takes, for each kind of bucket. docs/reference/sdk-options.md is generated from it.
 * @public The generator imports it by its name, which knip cannot see.
 */
export const OPTION_TABLE = {
  siblings: SIBLINGS,
  merged: {
    ...SIBLINGS,
    bucket: [...CODEC, "regions", "merge"],
    put: [...SIBLINGS.put, "basis"],
    delete: [...WRITE, "basis"],
    touch: TOUCH,
  },
  typed: {
    bucket: ["type", "definition", "recreate", "regions", "defaults"],
    ...READS,
    ...FEED,
    delete: [...WRITE, "seen"],
    deleteMany: DELETE_MANY,
    update: [...WRITE, "seen", "ttlMs"],
  },
  linearizable: {
    bucket: CODEC,
    get: [...LIMITS, ...BOOKMARK],
    watch: [...LIMITS, "onRetry"],
    getMany: [...LIMITS, ...BOOKMARK, "concurrency"],
    range: [...LIMITS, ...ORDER, "bookmark", "onUnreadable"],
    watchRange: [...LIMITS, ...ORDER, "onRetry", "onUnreadable"],
    entries: [...LIMITS, ...BOUNDS, "reverse", ...RANGE, "onUnreadable"],
    keys: [...LIMITS, ...BOUNDS, "reverse", ...RANGE, "limit"],
    clear: [...LIMITS, ...BOUNDS, ...RANGE, "onProgress"],
    ...queries(LIMITS),
    ...FEED,
    ...ATOMIC,
    transact: [...LIMITS, "operationId", "fence", "bookmark"],
    "tx.get": ["group"],
    "tx.expiresAtMs": ["group"],
    "tx.put": ["group", ...EXPIRY, "keepExpiry"],
    "tx.delete": ["group"],
    put: [...LIMITS, ...REPEAT, ...CONDITIONS, ...EXPIRY, "bookmark"],
    delete: [...LIMITS, ...REPEAT, ...CONDITIONS, "bookmark"],
    update: [...LIMITS, "operationId", "fence", ...EXPIRY, "keepExpiry", "bookmark"],
  },
  // `RawBucket` refuses those that do not fit the mode which the bucket turns out to have.
  raw: {
    bucket: ["defaults"],
    ...READS,
    ...queries(READ),
    ...FEED,
    put: [...WRITE, ...CONDITIONS, ...EXPIRY],
    delete: [...WRITE, ...CONDITIONS],
    touch: TOUCH,
    ...ATOMIC,
  },
  store: {
    connect: [
      ...["timeoutMs", "connectTimeoutMs", "callsMax", "discover", "failFast"],
      ...["onWarning", "tracer", "name", "limits", "region", "zone", "failover", "defaults"],
    ],
    definition: SETTING_NAMES.filter((name) => name !== "indexes"),
    bookmark: ["bytesMax"],
    callQueue: LIMITS,
    dropBucket: [...LIMITS, "keepSettings"],
    alterBucket: [
      ...LIMITS,
      ...SETTING_NAMES.filter((name) => SETTINGS[name].canChange),
      ...["addIndexes", "dropIndexes", "n", "mode"],
    ],
    lock: [...WAIT, "ttlMs", "about"],
    "lease.take": [...LIMITS, "waitMs", "onWait", "ttlMs", "about"],
    lease: LIMITS,
    election: ["ttlMs"],
    campaign: WAIT,
    leader: LIMITS,
    follow: ["signal"],
  },
};

export type Kind = keyof typeof OPTION_TABLE;
type Call = { [K in Kind]: keyof (typeof OPTION_TABLE)[K] }[Kind];

const LIKE_BOUND =
  /^((start|end)(_?(key|at|after|before))?|before|until|since|[lg]te?|cursor|next)$/i;
const LIKE_EXPIRY = /^(ttl.*|expir.*|keep_?(ttl|expiry)|ex|px)$/i;
/** In seconds, these times are in the years 2001 to 5138. Lower ones, such as 1, may be meant to expire a value. */
const LIKE_SECONDS = { min: 1e9, max: 1e11 };

/** Properties that look like a condition, such as those of a lock or a read, with the real condition and advice. */
const LIKE_CONDITIONS: readonly (readonly [RegExp, string, string])[] = [
  [
    /^(fenc(e|ing)|lock)?_?token$|^lock$/i,
    "fence",
    "The write would not be fenced: pass { fence: lock.token }",
  ],
  [
    /^(expected_?)?version$/i,
    "ifVersion",
    "The version would not be compared: pass { ifVersion: read.version } to put or delete",
  ],
];

/**
 * Options without which a call would do something else than its caller relies on, also by the names that other stores
 * have for them. Each has the advice for its refusal.
 */
const NEVER_IGNORED: readonly (readonly [RegExp, string])[] = [
  [
    /^(if_?(version|match|none_?match|absent|(not)?_?exists)|fence|cas|nx|xx)$/i,
    'The conditions ifVersion and fence belong to put and delete in a bucket with { mode: "linearizable" }',
  ],
  [/^(basis|seen)$/, "Without it, the call could replace other values than you expect"],
  [
    LIKE_EXPIRY,
    "An expiry is ttlMs or expiresAtMs of a put, or { definition: { ttlMs } } of a bucket. Changes of data types take only ttlMs",
  ],
  [
    /^(regions|each_?region)$/i,
    'A quorum in every region is { regions: "each" } of a read, a write or a bucket that is not linearizable',
  ],
  [
    /^book_?marks?$/i,
    "Only range and the calls that name their keys take a bookmark, such as get and put",
  ],
  [/^(abort_?)?signal$/i, "It would not end the call"],
];

/** Options of a put that mean nothing to these calls. */
const IDLE_OPTIONS: Partial<Record<Call, readonly string[]>> = {
  get: [...EXPIRY, "fence"],
  getMany: EXPIRY,
  keys: [...EXPIRY, "fence"],
  entries: [...EXPIRY, "fence"],
  clear: EXPIRY,
  delete: EXPIRY,
};

/** Every public call takes its options through a gate, before it waits for anything. */
export class OptionGate {
  readonly #kind: Kind;
  readonly #calls: Partial<Record<Call, readonly string[]>>;
  readonly warn: (sentence: string) => void;
  readonly #defaults: (() => CallDefaults | undefined) | undefined;

  /** Each call gets those of the `defaults` that it has as options. */
  constructor(
    kind: Kind,
    warn: (sentence: string) => void,
    defaults?: () => CallDefaults | undefined,
  ) {
    this.#defaults = defaults;
    this.#kind = kind;
    this.#calls = OPTION_TABLE[kind];
    this.warn = warn;
  }

  /**
   * Returns a copy of the options that the call takes, so that the caller may change its object. Throws a
   * `CoterieError` for another option that must not be ignored, and warns of the rest. `surplus` has the arguments
   * after the options. Callers pass one if they expect a basis before the options, as in a bucket with siblings.
   */
  take<Options extends object>(call: Call, given: Options, surplus?: readonly unknown[]): Options {
    if (surplus?.[0] !== undefined) this.#checkSurplus(call, surplus[0]);
    const names = this.#calls[call]!;
    if (typeof given !== "object" || given === null || "aborted" in given) {
      throw new CoterieError(
        "INVALID",
        `${this.#nameOf(call)} takes its options as an object, such as { ${names[0]} }, and got ${String(given)}`,
      );
    }
    if (given instanceof BookmarkEntries)
      throw new CoterieError("INVALID", "a bookmark is one of the options: write { bookmark }");
    const taken: Record<string, unknown> = {};
    for (const name in given) {
      const value = given[name];
      if (value === undefined) continue;
      if (names.includes(name)) taken[name] = copyOfOption(name, value);
      else if (name !== "mode" || !names.includes("strict"))
        this.#refuseOrWarn(call, name, given as Record<string, unknown>);
    }
    if (Object.getPrototypeOf(given) !== Object.prototype) {
      // The loop above does not see the getters of a class.
      for (const name of names) taken[name] ??= copyOfOption(name, given[name as keyof Options]);
    }
    if ((given as Record<string, unknown>)["mode"] !== undefined && names.includes("strict"))
      taken["strict"] = strictOf(given as Record<string, unknown>);
    const defaults = this.#defaults?.();
    if (defaults !== undefined) fillIn(taken, defaults, names);
    const { expiresAtMs } = taken;
    if (typeof expiresAtMs === "number" && expiresAtMs > 0 && expiresAtMs < LIKE_SECONDS.max) {
      const fact =
        "expiresAtMs is before 1974, so the value expires at once. It counts milliseconds since 1970: multiply seconds by 1000, or give a duration as ttlMs";
      if (expiresAtMs >= LIKE_SECONDS.min) throw new CoterieError("INVALID", fact);
      this.warn(fact);
    }
    return taken as Options;
  }

  /** Whether this kind of bucket has the call. */
  has(call: Call): boolean {
    return call in this.#calls;
  }

  /** Looks for an expiry or a condition that a call got as a part of its basis, and not among its options. */
  checkBasis(call: Call, basis: unknown, taken: object): void {
    if (typeof basis !== "object" || basis === null) return;
    for (const name of NOT_IN_BASIS) {
      if ((basis as Record<string, unknown>)[name] === undefined || name in taken) continue;
      // A read tells its own expiry.
      if (name === "expiresAtMs" && ("value" in basis || "siblings" in basis)) continue;
      const fact = `${this.#nameOf(call)} does not use "${name}" in its basis. Options are the argument after the basis`;
      // A record that holds a context may have such a field of its own.
      if (!("context" in basis)) throw new CoterieError("INVALID", fact);
      this.warn(fact);
    }
  }

  /** For a call that lists. It takes the options now, and its first step throws if they are refused. */
  list<Options extends CallOptions, Item>(
    call: Call,
    given: Options,
    list: (options: Options) => AsyncGenerator<Item, void, undefined>,
  ): AsyncGenerator<Item, void, undefined> {
    try {
      const taken = this.take(call, given);
      checkCallOptions(taken);
      return endable(taken.signal || undefined, (signal) => list({ ...taken, signal }));
    } catch (error) {
      return failing(error);
    }
  }

  #checkSurplus(call: Call, surplus: unknown): void {
    const fact = `${this.#nameOf(call)} does not use an argument after its options. Pass one object with any of ${this.#calls[call]!.join(", ")}`;
    for (const [name, value] of Object.entries(surplus ?? {})) {
      const isNeeded = name === "operationId" || whyNotIgnored(call, name) !== undefined;
      if (isNeeded && value !== undefined) throw new CoterieError("INVALID", fact);
    }
    this.warn(fact);
  }

  #refuseOrWarn(call: Call, name: string, given: Record<string, unknown>): void {
    // A linearizable call is strict in any case.
    if (this.#kind === "linearizable" && call !== "bucket" && name !== "strict")
      checkLinearizableOptions({ [name]: given[name] });
    const fact = `${this.#nameOf(call)} has no option "${name}"`;
    const more = call === "putMany" ? ", and each entry takes those of put" : "";
    const known = `Its options are ${this.#calls[call]!.join(", ")}${more}`;
    // Programs pass one object to a put and to the calls beside it, and must go on working.
    const isOfPut = IDLE_OPTIONS[call]?.includes(name) && this.#calls.put?.includes(name);
    const advice = isOfPut
      ? undefined
      : (whyNotIgnored(call, name) ?? this.#missingCondition(call, name, given));
    if (advice !== undefined) throw new CoterieError("INVALID", `${fact}. ${advice}. ${known}`);
    const isDefault = (call === "connect" || call === "bucket") && DEFAULT_NAMES.includes(name);
    const instead = isDefault ? ` For all calls, pass { defaults: { ${name}: … } }.` : "";
    this.warn(`${fact}, and ignores it.${instead} ${known}`);
  }

  #missingCondition(call: Call, name: string, given: Record<string, unknown>): string | undefined {
    if (!this.#calls[call]!.some((each) => CONDITIONS.includes(each))) return undefined;
    return LIKE_CONDITIONS.find(
      ([like, real]) => like.test(name) && given[real] === undefined,
    )?.[2];
  }

  #nameOf(call: Call): string {
    if (this.#kind === "store" || call.includes(".")) return call;
    const bucket =
      this.#kind === "merged" ? "a bucket with lww or a merge function" : `a ${this.#kind} bucket`;
    return call === "bucket" ? bucket : `${call} in ${bucket}`;
  }
}

function whyNotIgnored(call: Call, name: string): string | undefined {
  if (name === "mode" && call === "bucket") return "A bucket has either a type or a mode";
  if (name === "operationId" && ["putMany", "deleteMany"].includes(call)) {
    return "A repeated call would write again";
  }
  if (/^(atomic|tx)\.(?!commit)/.test(call) && ["fence", "operationId"].includes(name))
    return `It belongs to the whole transaction: pass it to ${call.startsWith("atomic") ? "commit" : "transact"}`;
  if (name === "ifVersion" && /^(transact|tx\.|atomic\.c)/.test(call))
    return "A version belongs to put or delete of atomic. transact checks the versions of the keys that it has read";
  if (name === "group" && ["transact", "atomic.commit"].includes(call))
    return "The transaction would use other keys: begin it with bucket.group(name), or pass the group with each key";
  if (name === "indexes" && call !== "alterBucket")
    return "Indexes are an option of store.bucket, for a bucket of JSON values. Data types have none";
  if (call === "dropBucket") return "The call would drop the whole bucket";
  if (call === "enableFeed") return "The time for which a feed keeps changes is keepMs";
  if (call === "consume" && /^(cursor|from.*|since|start.*|.*prefix.*|group)$/i.test(name))
    return 'A consumer takes all keys of its bucket or group, unless it has a prefix or { from: "now" }. To choose a cursor, use feed';
  if (call === "alterBucket") return "Only r, w, ttlMs and the indexes can change";
  if (name === "group" && ["clear", "delete", "deleteMany"].includes(call)) {
    return `The call would delete other keys: write bucket.group(name).${call}(…)`;
  }
  if (name === "limit" && call === "clear") return "The call would delete more keys than that";
  if (["clear", "range", "watchRange"].includes(call) && LIKE_BOUND.test(name))
    return "The bounds in a group are from (inclusive), to (exclusive), prefix and after";
  if (call === "clear" && name === "reverse") return "With it, after would select other keys";
  // To a read, `maxAge` would be the limit of a cache, and there is none.
  const meant =
    /^max_?age/i.test(name) && ["put", "putMany", "update", "touch", "definition"].includes(call)
      ? "ttl"
      : name;
  if (
    ["lock", "lease.take", "lease", "election", "campaign"].includes(call) &&
    LIKE_EXPIRY.test(name)
  ) {
    return "The time after which others take over is ttlMs of the lock or election, in milliseconds";
  }
  const advice = NEVER_IGNORED.find(([pattern]) => pattern.test(meant))?.[1];
  // Any other name in a query may be meant as a condition, such as `email` or `where`.
  if (advice === undefined && /^index\.(range|entries)/.test(call) && name !== "strict")
    return "The query would find other keys. It selects by equals, from (inclusive), to (exclusive) and prefix";
  return advice;
}

function copyOfOption(name: string, value: unknown): unknown {
  if (name === "operationId" && value !== undefined && typeof value !== "string") {
    throw new CoterieError("INVALID", "an operationId is a string of 32 hexadecimal digits");
  }
  const isCallback = name === "onRetry" || name === "onUnreadable" || name === "onBegin";
  if (isCallback && value !== undefined && typeof value !== "function")
    throw new CoterieError("INVALID", `${name} is a function, not a ${typeof value}`);
  if (typeof value !== "object" || value === null) return value;
  if (name === "equals" || name === "indexes" || name === "addIndexes") return snapshot(value);
  if (name !== "basis" && name !== "seen")
    return ArrayBuffer.isView(value) ? snapshot(value) : value;
  const context = snapshot((value as { readonly context?: unknown }).context);
  const roundedNumbers = roundedOf(value);
  return roundedNumbers === undefined ? { context } : { context, roundedNumbers };
}

async function* failing(error: unknown): AsyncGenerator<never, void, undefined> {
  yield Promise.reject(error);
}
