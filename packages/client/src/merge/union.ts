import type { MergeFunction } from "../core.ts";
import { canonical, greater } from "./canonical.ts";

/** A `MergeFunction` of lists. The values of the bucket may be readonly or not. */
export type ListMerge<I> = (a: readonly I[], b: readonly I[]) => I[];

/**
 * Keeps the items of both lists, each once, in canonical order. Items are equal if their JSON is. Additions of both
 * sides are kept. An item that one side has removed comes back if the other side still has it, like in the shopping
 * cart of the Dynamo paper (§4.4). Commutative, associative and idempotent.
 */
export function union<I>(): ListMerge<I> {
  return (a, b) => itemsOf([...a, ...b], canonical, (item) => item);
}

/**
 * Like `union`, for items with an identity. If both sides have an item with the same `id`, `merge` makes one of the
 * two. Default: the greater one in canonical order, which is arbitrary but the same everywhere. Commutative,
 * associative and idempotent if `merge` is.
 */
export function unionBy<I>(
  id: (item: I) => string,
  merge: MergeFunction<I> = greater,
): ListMerge<I> {
  return (a, b) => itemsOf([...a, ...b], id, merge);
}

function itemsOf<I>(items: readonly I[], id: (item: I) => string, merge: MergeFunction<I>): I[] {
  const byId = new Map<string, I>();
  for (const item of items) {
    const name = id(item);
    const known = byId.get(name);
    byId.set(name, known === undefined ? item : merge(known, item));
  }
  return [...byId].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, item]) => item);
}
