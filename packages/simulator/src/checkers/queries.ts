// The promise of a query. It knows nothing of terms and entries: it compares the fields of values as a user would.

export type Field = string | number;

/** A value of the clients that query. Its `id` names the write. */
export interface IndexedValue {
  readonly id: number;
  readonly [field: string]: Field | readonly Field[] | undefined;
}

/** A put or a delete of one key. Times are virtual. */
export interface IndexedWrite {
  /** Undefined for a delete. */
  readonly value: IndexedValue | undefined;
  readonly isStrict: boolean;
  /** In wall time. Infinity if it does not expire. */
  readonly expiresAtMs: number;
  readonly beganMs: number;
  acknowledgedMs?: number;
  /** It has failed, and nothing was written. */
  isRefused?: true;
  /** Whether it takes the place of another write wherever the two meet. Undefined: that is not known. */
  replaces(other: IndexedWrite): boolean | undefined;
}

export interface Query {
  readonly fields: readonly string[];
  readonly equals: readonly Field[];
  readonly from?: Field | undefined;
  readonly to?: Field | undefined;
  readonly reverse: boolean;
  readonly strict: boolean;
}

/** All pages of a query that has just ended. */
export interface AnsweredQuery extends Query {
  readonly beganMs: number;
  /** In wall time. A value that expires up to `surelyMs` must be hidden, and one after `perhapsMs` must not. */
  readonly expired: { readonly surelyMs: number; readonly perhapsMs: number };
  /** False: a later page has failed. */
  readonly isWhole: boolean;
  /** It has read all entries at once, so no key can have moved past it. */
  readonly isOnePage: boolean;
  readonly matches: readonly { readonly key: string; readonly values: readonly IndexedValue[] }[];
}

type Fault = readonly [key: string, detail: string];
type Tuple = readonly Field[];

/** Where a value stands in the order of a query. Undefined if it does not match. */
export function placeOf(value: IndexedValue, query: Query): Tuple | undefined {
  const { fields, equals, from, to } = query;
  let tuples: Tuple[] = [[]];
  for (const field of fields) {
    const items = [value[field] ?? []].flat();
    tuples = tuples.flatMap((tuple) => items.map((item) => [...tuple, item]));
  }
  const matches = (tuple: Tuple): boolean =>
    equals.every((each, i) => tuple[i] === each) &&
    (from === undefined || tuple[equals.length]! >= from) &&
    (to === undefined || tuple[equals.length]! < to);
  return tuples.filter(matches).sort((a, b) => compare(a, b, query))[0];
}

function compare(a: Tuple, b: Tuple, { reverse }: Query): number {
  const at = a.findIndex((field, i) => field !== b[i]);
  return at < 0 ? 0 : a[at]! < b[at]! === reverse ? 1 : -1;
}

/** Returns the first key for which a query breaks its promise, and a sentence. */
export function faultOfQuery(
  query: AnsweredQuery,
  writesByKey: ReadonlyMap<string, readonly IndexedWrite[]>,
): Fault | undefined {
  const isSeen = ({ isStrict, acknowledgedMs = Infinity }: IndexedWrite): boolean =>
    query.strict && isStrict && acknowledgedMs < query.beganMs;
  const isOwed = (write: IndexedWrite, all: readonly IndexedWrite[]): boolean =>
    isSeen(write) &&
    write.expiresAtMs > query.expired.perhapsMs &&
    all.every((other) => other === write || other.isRefused || other.replaces(write) === false);
  const isMatch = ({ value, expiresAtMs }: IndexedWrite): boolean =>
    value !== undefined && expiresAtMs > query.expired.perhapsMs && !!placeOf(value, query);
  const shown = new Set<string>();
  let last: Tuple | undefined;
  for (const { key, values } of query.matches) {
    const all = writesByKey.get(key) ?? [];
    const writes = values.map(({ id }) => all.find(({ value }) => value?.id === id));
    if (writes.some((write) => write === undefined || write.isRefused))
      return [key, "it has a value that was never written to it"];
    if (writes.some((write) => all.some((other) => isSeen(other) && other.replaces(write!))))
      return [key, "it has a value that an acknowledged write has replaced"];
    if (writes.some((write) => write!.expiresAtMs <= query.expired.surelyMs))
      return [key, "it has a value that has expired"];
    const places = values.flatMap((value) => [placeOf(value, query)].filter((place) => !!place));
    if (places.length === 0) return [key, "none of its values matches"];
    const state = `${key} ${values.map(({ id }) => id).sort()}`;
    if (shown.has(state)) return [key, "it comes twice with the same values"];
    shown.add(state);
    const ahead = places.filter((place) => !last || compare(last, place, query) <= 0);
    [last] = ahead.sort((a, b) => compare(a, b, query));
    if (last === undefined) return [key, "it is out of order"];
  }
  for (const [key, all] of query.isWhole ? writesByKey : []) {
    if (query.matches.some((match) => match.key === key)) continue;
    const owed = all.find((each) => isMatch(each) && isOwed(each, all));
    if (owed !== undefined)
      return [key, `its acknowledged value ${owed.value!.id} matches, and is missing`];
    const hasMatchedSince = (write: IndexedWrite): boolean =>
      all.every((other) => other.isRefused || write.replaces(other) || isMatch(other));
    if (query.isOnePage && all.some((write) => isSeen(write) && hasMatchedSince(write)))
      return [key, "it matches before and after its edits, and is missing"];
  }
  return undefined;
}
