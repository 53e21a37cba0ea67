import { bytesEqual, compareBytes, inLanes, toHex } from "@coterie/core";
import { type RepeatedOperations, readContextToken } from "@coterie/versions";
import type { GetRangeRequest, GetRangeResponse, KeyCount, RangeEntry } from "@coterie/wire";
import { NOTHING } from "../attempts/key-fields.ts";
import { CoterieError } from "../coterie-error.ts";
import type { ReadOptions } from "../options/call-options.ts";
import { type Key, keyBytes } from "../values/key.ts";
import type { RawRead, RawSibling } from "../values/raw-value.ts";
import { receiptOf, siblingOf } from "./key-messages.ts";

/** Selects keys by their order. */
export interface KeyBounds {
  /** This key and higher ones, in both directions. */
  readonly from?: Key | undefined;
  /** Keys below this one, in both directions. */
  readonly to?: Key | undefined;
}

/** Options of one `GetRange`. */
export interface PageOptions extends ReadOptions, KeyBounds {
  readonly prefix?: Key | undefined;
  readonly after?: Key | undefined;
  readonly reverse?: boolean | undefined;
  readonly limit?: number | undefined;
  /** The reads need no values. */
  readonly keysOnly?: boolean | undefined;
  readonly countOnly?: boolean | undefined;
}

/** The answer to one `GetRange`. It may be short or empty, and still have a `next`. */
export interface RawPage {
  readonly entries: readonly { readonly key: Uint8Array; readonly read: RawRead }[];
  readonly next: Uint8Array | undefined;
  readonly count: KeyCount | undefined;
}

type Bound = "from" | "to" | "prefix" | "after";

export const LIMITS = { usual: 100, max: 1_000 };
export const GETS_AT_ONCE = 16;

/** The fields of a request that say what to read. Throws a `CoterieError`. */
export function rangeFields(
  options: PageOptions,
): Pick<
  GetRangeRequest,
  "$typeName" | Bound | "reverse" | "limit" | "keysOnly" | "countOnly" | "r"
> {
  const { limit, reverse = false, keysOnly = false, countOnly, r = 0 } = options;
  if (limit !== undefined && !(Number.isInteger(limit) && limit >= 1 && limit <= LIMITS.max)) {
    const advice = "entries() reads any number of keys";
    throw new CoterieError(
      "INVALID",
      `the limit of a page is a whole number from 1 to ${LIMITS.max}, not the ${typeof limit} ${limit}: ${advice}`,
    );
  }
  for (const [name, flag] of Object.entries({ reverse, keysOnly })) {
    if (typeof flag !== "boolean")
      throw new CoterieError("INVALID", `${name} is true or false, not a ${typeof flag}`);
  }
  return {
    $typeName: "coterie.v1.GetRangeRequest",
    from: boundOf(options, "from"),
    to: boundOf(options, "to"),
    prefix: boundOf(options, "prefix"),
    after: boundOf(options, "after"),
    reverse,
    limit,
    keysOnly,
    countOnly,
    r,
  };
}

/** Nodes take an empty bound for none. But no key is below the empty one, so such a `to` must select nothing. */
function boundOf(options: PageOptions, name: Bound): Uint8Array {
  const bound = options[name];
  if (bound === undefined) return NOTHING;
  if (bound?.length === 0 && name !== "after") return name === "to" ? Uint8Array.of(0) : NOTHING;
  try {
    return keyBytes(bound);
  } catch (cause) {
    throw new CoterieError("INVALID", `"${name}" is no key: ${(cause as Error).message}`, {
      cause,
    });
  }
}

/**
 * Adds the repeated writes of a key to its context. Undefined if it has not seen the acknowledged attempt of each. Then
 * only a get, which names them to the node, can tell whether it has seen another attempt.
 */
export function followingAll(
  retried: RepeatedOperations,
  key: string,
  context: Uint8Array,
): Uint8Array | undefined {
  const ids = retried.of(key);
  if (ids.length === 0) return context;
  const following = retried.follow(key, context);
  const follows = readContextToken(following)?.follows ?? [];
  return ids.every((id) => follows.includes(toHex(id))) ? following : undefined;
}

const UNREAD: RawSibling = Object.freeze({
  bytes: NOTHING,
  encoding: "bytes",
  writtenAtMs: 0,
  expiresAtMs: undefined,
});

/** With `keysOnly`, each sibling is empty. */
export function siblingsOfEntry({ siblings, siblingCount }: RangeEntry): RawSibling[] {
  return siblingCount ? new Array<RawSibling>(siblingCount).fill(UNREAD) : siblings.map(siblingOf);
}

/** Reads an answer. Keys that are too large for a page, or get no context from `contextFor`, are read with `get`. */
export async function pageOf(
  answer: GetRangeResponse,
  contextFor: (key: Uint8Array, context: Uint8Array) => Uint8Array | undefined,
  get: (key: Uint8Array) => Promise<RawRead>,
): Promise<RawPage> {
  const receipt = receiptOf(answer.receipt);
  const entries = answer.entries.map((entry) => {
    const { key, context, tooLarge, version } = entry;
    const own = tooLarge ? undefined : contextFor(key, context);
    const read: RawRead = { siblings: siblingsOfEntry(entry), context: own ?? context, receipt };
    return {
      key,
      read: version === undefined ? read : { version, ...read },
      isByGet: own === undefined,
    };
  });
  const open = entries.filter(({ isByGet }) => isByGet);
  await inLanes(
    open,
    () => GETS_AT_ONCE,
    async (entry) => {
      entry.read = await get(entry.key);
    },
  );
  return {
    entries: entries.filter(({ isByGet, read }) => !isByGet || read.siblings.length > 0),
    next: answer.next.length > 0 ? answer.next : undefined,
    count: answer.count,
  };
}

/**
 * Reads those of `keys` with `get` that lie in the part of the range which a page covers, and corrects the page. The
 * replicas that have answered it may lack such a key, or still have it after its delete.
 */
export async function withKeys(
  page: RawPage,
  options: PageOptions,
  keys: readonly Uint8Array[],
  get: (key: Uint8Array) => Promise<RawRead>,
): Promise<RawPage> {
  const { from, to, prefix, after, reverse, limit = LIMITS.usual } = rangeFields(options);
  const compare = (a: Uint8Array, b: Uint8Array): number =>
    reverse ? compareBytes(b, a) : compareBytes(a, b);
  const isCovered = (key: Uint8Array): boolean =>
    compareBytes(key, from) >= 0 &&
    (to.length === 0 || compareBytes(key, to) < 0) &&
    bytesEqual(key.subarray(0, prefix.length), prefix) &&
    (after.length === 0 || compare(key, after) > 0) &&
    (page.next === undefined || compare(key, page.next) <= 0);
  const byKey = new Map(page.entries.map((entry) => [toHex(entry.key), entry]));
  const correct = async (key: Uint8Array): Promise<void> => {
    byKey.set(toHex(key), { key, read: await get(key) });
  };
  await inLanes(keys.filter(isCovered), () => GETS_AT_ONCE, correct);
  const live = [...byKey.values()].filter(({ read }) => read.siblings.length > 0);
  const entries = live.sort((a, b) => compare(a.key, b.key)).slice(0, limit);
  return { ...page, entries, next: live.length > limit ? entries.at(-1)!.key : page.next };
}
