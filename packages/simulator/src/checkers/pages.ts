/** What the clients know of a key that is put once, and deleted at most once. Times are virtual. */
export interface KeyLife {
  /** Undefined: the put was not acknowledged. */
  put?: Acknowledged;
  isDeleteSent?: true;
  deleted?: Acknowledged;
}

export interface Acknowledged {
  readonly atMs: number;
  /** The W of a strict write. 0 for a sloppy one. */
  readonly copies: number;
  readonly epoch: number;
  readonly regions?: readonly string[];
}

/** The bounds of a range. An empty one is absent. */
export interface Bounds {
  readonly from: string;
  readonly to: string;
  readonly prefix: string;
  readonly after: string;
  readonly reverse: boolean;
}

/** A page that has just been answered. */
export interface AnsweredPage extends Bounds {
  readonly limit: number;
  readonly keys: readonly string[];
  readonly next: string;
  /** Whether a get with the options of the page would have to see this write. */
  mustSee(write: Acknowledged): boolean;
}

/**
 * Checks the promise of a page: keys come in order and once, and for each key from its start to its cursor it shows
 * what a get could have shown. Returns the first key for which that does not hold, and a sentence.
 */
export function faultOfPage(
  page: AnsweredPage,
  lives: ReadonlyMap<string, KeyLife>,
): readonly [key: string, detail: string] | undefined {
  const { from, to, prefix, after, next, keys } = page;
  const precedes = (a: string, b: string): boolean => (page.reverse ? a > b : a < b);
  const isCovered = (key: string): boolean =>
    key >= from &&
    (to === "" || key < to) &&
    key.startsWith(prefix) &&
    (after === "" || precedes(after, key)) &&
    (next === "" || !precedes(next, key));
  if (next !== "" && !isCovered(next)) return [next, "the cursor is outside the range"];
  for (const [at, key] of keys.entries()) {
    const life = lives.get(key);
    if (life === undefined) return [key, "it was never put into this group"];
    if (!isCovered(key) || at >= page.limit)
      return [key, "it is beyond the bounds, the cursor or the limit"];
    if (at > 0 && !precedes(keys[at - 1]!, key)) return [key, "it is out of order"];
    if (life.deleted && page.mustSee(life.deleted))
      return [key, "it is back after an acknowledged delete"];
  }
  for (const [key, { put, isDeleteSent }] of lives) {
    const isOwed = put !== undefined && !isDeleteSent && page.mustSee(put);
    if (isOwed && isCovered(key) && !keys.includes(key))
      return [key, "its acknowledged put is missing"];
  }
  return undefined;
}
