import type { MergeFunction } from "../core.ts";

/** A merge for each field. */
export type FieldMerges<T> = { readonly [K in keyof T]-?: MergeFunction<Exclude<T[K], undefined>> };

/**
 * Merges objects field by field. If one side lacks a field, the other side's value is used. The result is commutative,
 * associative and idempotent if the merges of the fields are.
 */
export function fields<T extends object>(merges: FieldMerges<T>): MergeFunction<T> {
  return (a, b) => {
    const merged: Partial<T> = {};
    for (const name of Object.keys(merges) as (keyof T)[]) {
      // A field may have the name of a property that every object has.
      const [x, y] = [a, b].map((side) => (Object.hasOwn(side, name) ? side[name] : undefined));
      if (x === undefined && y === undefined) continue;
      // Called also if one side lacks the field, because a merge may bring a value into its own form.
      merged[name] = merges[name](
        (x === undefined ? y : x) as never,
        (y === undefined ? x : y) as never,
      );
    }
    return merged as T;
  };
}
