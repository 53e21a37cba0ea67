import { BookmarkEntries } from "../bookmarks/bookmark.ts";
import { CoterieError } from "../coterie-error.ts";
import { endable } from "../endable.ts";
import { snapshot } from "../values/snapshot.ts";
import { SETTING_NAMES, SETTINGS } from "./bucket-settings.ts";
import { DEFAULT_NAMES, fillIn } from "./call-defaults.ts";
import type { CallDefaults, CallOptions } from "./call-options.ts";
import { checkCallOptions, checkLinearizableOptions, refuse, refuseMode } from "./option-checks.ts";

const LIMITS = ["signal", "timeoutMs"];
const READ = [...LIMITS, "level", "strict", "regions", "r", "monotonic"];
const BOOKMARK = ["bookmark", "ifBehind"];
const REPEAT = ["operationId", "firstAttempt"];
const WRITE = [...LIMITS, "level", "strict", "regions", "w", ...REPEAT, "bookmark"];
const EXPIRY = ["ttlMs", "expiresAtMs"];
const TOUCH = [...EXPIRY, ...LIMITS, "level", "strict", "regions", "w", "bookmark"];
const CONDITIONS = ["ifVersion", "fence"];
const INCREMENT = [
  ...LIMITS,
  "min",
  "max",
  "ttlMs",
  "fence",
  ...REPEAT,
  "sinceVersion",
  "bookmark",
];
const NOT_IN_BASIS = [...EXPIRY, ...CONDITIONS, "bookmark"];
const BOUNDS = ["from", "to"];
const SELECTED = [...BOUNDS, "prefix", "groupPrefix"];
const LISTED = [...SELECTED, "after", "afterGroup", "reverse", "limit", "concurrency"];
const ORDER = [...BOUNDS, "prefix", "after", "cursor", "reverse", "limit", "bytesMax"];
const PAGE = [...LIMITS, "level", "strict", "regions", "r", ...ORDER];
const CODEC = ["schema", "encoding", "definition", "mode", "defaults", "indexes"];
const WAIT = [...LIMITS, "waitMs", "onWait", "onRenew"];

const listings = (read: readonly string[]) => ({
  entries: [...read, ...LISTED, "onUnreadable"],
  keys: [...read, ...LISTED],
  groups: [...read, "prefix", "after", "reverse", "limit"],
  count: [...read, ...SELECTED, "onProgress"],
  size: [...read, ...SELECTED, "onProgress"],
});
const READS = {
  get: [...READ, ...BOOKMARK],
  getMany: [...READ, ...BOOKMARK, "concurrency"],
  range: [...PAGE, "groupPrefix", "afterGroup", "bookmark", "onUnreadable"],
  watch: [...READ, "onRetry"],
  watchRange: [...PAGE, "onRetry", "onUnreadable"],
  ...listings(READ),
  clear: [...READ, "w", ...SELECTED, "concurrency", "onProgress"],
};
const QUERY = ["equals", ...BOUNDS, "prefix", "reverse", "onUnreadable"];
const queries = (read: readonly string[]) => ({
  "index.range": [...read, ...QUERY, "cursor", "limit", "bytesMax"],
  "index.entries": [...read, ...QUERY],
  "index.count": [...read, "equals", ...BOUNDS, "prefix", "onProgress"],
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
const PUT_MANY = [...LIMITS, "concurrency", "bookmark", "onProgress"];
const DELETE_MANY = [...PUT_MANY, "level", "strict", "regions", "w"];
const SIBLINGS = {
  bucket: [...CODEC, "regions"],
  ...READS,
  ...queries(READ),
  ...FEED,
  put: [...WRITE, ...EXPIRY],
  putMany: PUT_MANY,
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
    range: [...LIMITS, ...ORDER, "groupPrefix", "afterGroup", "bookmark", "onUnreadable"],
    watchRange: [...LIMITS, ...ORDER, "onRetry", "onUnreadable"],
    ...listings(LIMITS),
    clear: [...LIMITS, ...SELECTED, "concurrency", "onProgress"],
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
    putMany: [...PUT_MANY, "fence"],
    deleteMany: [...PUT_MANY, "fence"],
    update: [...LIMITS, "operationId", "fence", ...EXPIRY, "keepExpiry", "bookmark"],
    increment: INCREMENT,
  },
  // `RawBucket` refuses those that do not fit the mode which the bucket turns out to have.
  raw: {
    bucket: ["defaults"],
    ...READS,
    range: [...READS.range, "keysOnly"],
    ...queries(READ),
    ...FEED,
    put: [...WRITE, ...CONDITIONS, ...EXPIRY],
    delete: [...WRITE, ...CONDITIONS],
    touch: TOUCH,
    increment: INCREMENT,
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
type CallName = { [K in Kind]: keyof (typeof OPTION_TABLE)[K] }[Kind];

/**
 * The options that a call refuses if they are undefined or empty, where they are more than `groupPrefix`. A variable
 * that is not set must not select the groups of all tenants, or let `clear` delete more.
 */
const NEVER_EMPTY: Partial<Record<CallName, readonly string[]>> = {
  groups: ["prefix"],
  clear: SELECTED,
};

/** An `expiresAtMs` below this is a duration, or counts seconds. Only 1 is meant: it lets a value expire at once. */
const EXPIRY_MS_MIN = 1e11;

/**
 * What to pass in place of an option that a call lacks, and in which kinds of bucket, if not in all. The first row that
 * fits counts. A lock or a read that is passed as the options has some of these names.
 */
const ADVICE: readonly (readonly [RegExp, string, Kind[]?])[] = [
  [/^token$/, "To protect a linearizable write with a lock, pass { fence: lock.token }"],
  [/^version$/, "To compare the version of a linearizable key, pass { ifVersion: read.version }"],
  [
    /^context$/,
    "To replace what a read has seen, pass it as the basis, if the call has one. Otherwise leave it out",
  ],
  [
    /^after/,
    "Only range, keys and entries begin after a key. To leave out the lower keys, pass from",
  ],
  [/^group$/, "For the keys of a group, call bucket.group(name) first"],
  [
    /^(ifVersion|fence)$/,
    'Conditions belong to put and delete in a bucket with { mode: "linearizable" }. In a transaction, fence belongs to commit or transact',
  ],
  [
    /^keepExpiry$/,
    "To keep an expiry, use update, or put with the expiresAtMs of a read",
    ["siblings", "merged", "linearizable"],
  ],
  [/^(ttl|expir|maxAge)/, "An expiry is ttlMs or expiresAtMs of a put", ["linearizable", "raw"]],
  [
    /^(ttl|expir|maxAge|keepExpiry)/,
    "A data type expires by the ttlMs of a change, or { definition: { ttlMs } } of its bucket",
    ["typed"],
  ],
  [
    /^(ttl|expir|maxAge)/,
    "An expiry is ttlMs or expiresAtMs of a put, or { definition: { ttlMs } } of a bucket",
  ],
];

/** Every public call takes its options through a gate, before it waits for anything. */
export class OptionGate {
  readonly #kind: Kind;
  readonly #calls: Partial<Record<CallName, readonly string[]>>;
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
   * `CoterieError` for any other option. `surplus` has the arguments after the options. Callers pass one if they
   * expect a basis before the options, as in a bucket with siblings.
   */
  take<Options extends object>(
    call: CallName,
    given: Options,
    surplus?: readonly unknown[],
  ): Options {
    const names = this.#calls[call]!;
    if (surplus?.[0] !== undefined) {
      throw new CoterieError(
        "INVALID",
        `${this.#nameOf(call)} takes no argument after its options. Pass one object with any of ${names.join(", ")}`,
      );
    }
    if (typeof given !== "object" || given === null || "aborted" in given) {
      throw new CoterieError(
        "INVALID",
        `${this.#nameOf(call)} takes its options as an object, such as { ${names[0]} }, and got ${String(given)}`,
      );
    }
    if (given instanceof BookmarkEntries)
      throw new CoterieError("INVALID", "a bookmark is one of the options: write { bookmark }");
    if ("mode" in given && names.includes("strict")) refuseMode(given);
    if ("groupPrefix" in given || call in NEVER_EMPTY) checkNotEmpty(call, names, given);
    const taken: Record<string, unknown> = {};
    for (const name in given) {
      const value = given[name];
      // Whoever passes a `group` to `clear` does not mean all groups.
      if (value === undefined && !(name === "group" && call === "clear")) continue;
      if (names.includes(name)) taken[name] = copyOfOption(name, value);
      else this.#checkOther(call, name, given as Record<string, unknown>);
    }
    if (Object.getPrototypeOf(given) !== Object.prototype) {
      // The loop above does not see the getters of a class.
      for (const name of names) taken[name] ??= copyOfOption(name, given[name as keyof Options]);
    }
    const defaults = this.#defaults?.();
    if (defaults !== undefined) fillIn(taken, defaults, names);
    const { expiresAtMs } = taken;
    if (typeof expiresAtMs === "number" && expiresAtMs > 1 && expiresAtMs < EXPIRY_MS_MIN) {
      const advice = "multiply seconds by 1000, or give a duration as ttlMs";
      refuse(
        "expiresAtMs",
        expiresAtMs,
        `a time after 1973, in milliseconds since 1970: ${advice}`,
      );
    }
    return taken as Options;
  }

  /** Whether this kind of bucket has the call. */
  has(call: CallName): boolean {
    return call in this.#calls;
  }

  /** Looks for an expiry or a condition that a call got as a part of its basis, and not among its options. */
  checkBasis(call: CallName, basis: unknown, taken: object): void {
    if (typeof basis !== "object" || basis === null) return;
    for (const name of NOT_IN_BASIS) {
      if ((basis as Record<string, unknown>)[name] === undefined || name in taken) continue;
      // A read tells its own expiry.
      if (name === "expiresAtMs" && ("value" in basis || "siblings" in basis)) continue;
      const fact = `${this.#nameOf(call)} does not use "${name}" in its basis. Options are the argument after the basis`;
      throw new CoterieError("INVALID", fact);
    }
  }

  /** For a call that lists. It takes the options now, and its first step throws if they are refused. */
  list<Options extends CallOptions, Item>(
    call: CallName,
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

  /** Refuses an option that the call does not have. Only `strict: true` may pass: linearizable calls are strict. */
  #checkOther(call: CallName, name: string, given: Record<string, unknown>): void {
    if (this.#kind === "linearizable") {
      if (name === "strict" && given[name] === true && call !== "bucket") return;
      checkLinearizableOptions({ [name]: given[name] });
    }
    const isDefault = (call === "connect" || call === "bucket") && DEFAULT_NAMES.includes(name);
    const names = this.#calls[call]!;
    const unknown = Object.keys(given).filter(
      (each) => !names.includes(each) && given[each] !== undefined,
    );
    const advice = isDefault
      ? `For all calls, pass { defaults: { ${name}: … } }`
      : ADVICE.find(
          ([like, , kinds]) =>
            (kinds?.includes(this.#kind) ?? true) && unknown.some((each) => like.test(each)),
        )?.[1];
    const more = call === "putMany" ? ", and each entry takes those of put" : "";
    throw new CoterieError(
      "INVALID",
      `${this.#nameOf(call)} has no option "${name}". Its options are ${names.join(", ")}${more}${advice ? `. ${advice}` : ""}`,
    );
  }

  #nameOf(call: CallName): string {
    if (this.#kind === "store" || call.includes(".")) return call;
    const bucket =
      this.#kind === "merged" ? "a bucket with lww or a merge function" : `a ${this.#kind} bucket`;
    return call === "bucket" ? bucket : `${call} in ${bucket}`;
  }
}

function copyOfOption(name: string, value: unknown): unknown {
  if (name === "operationId" && value !== undefined && typeof value !== "string") {
    throw new CoterieError("INVALID", "an operationId is a string of 32 hexadecimal digits");
  }
  const isCallback =
    name === "onRetry" || name === "onUnreadable" || name === "onBegin" || name === "onProgress";
  if (isCallback && value !== undefined && typeof value !== "function")
    throw new CoterieError("INVALID", `${name} is a function, not a ${typeof value}`);
  if (typeof value !== "object" || value === null) return value;
  if (name === "equals" || name === "indexes" || name === "addIndexes") return snapshot(value);
  if (name !== "basis" && name !== "seen")
    return ArrayBuffer.isView(value) ? snapshot(value) : value;
  return { context: snapshot((value as { readonly context?: unknown }).context) };
}

async function* failing(error: unknown): AsyncGenerator<never, void, undefined> {
  yield Promise.reject(error);
}

function checkNotEmpty(call: CallName, names: readonly string[], given: object): void {
  for (const name of NEVER_EMPTY[call] ?? ["groupPrefix"]) {
    const bound = (given as Record<string, ArrayLike<unknown> | undefined>)[name];
    if (names.includes(name) && name in given && (bound === undefined || bound?.length === 0))
      refuse(name, bound && "", "a name or its beginning. To go without this bound, leave it out");
  }
}
