import type { MergeFunction } from "../core.ts";
import { greater } from "./canonical.ts";
import { type PutRule, putRuleOf, withPutRule } from "./put-rule.ts";

/** A merge for each field. */
export type FieldMerges<T> = { readonly [K in keyof T]-?: MergeFunction<Exclude<T[K], undefined>> };

/**
 * Merges objects field by field. If one side lacks a field, the other side's value is used. A field without a merge,
 * which a newer program may have added, keeps one of its values. The result is commutative, associative and idempotent
 * if the merges of the fields are.
 */
export function fields<T extends object>(merges: FieldMerges<T>): MergeFunction<T> {
  const byName = new Map(Object.entries(merges as Record<string, MergeFunction<unknown>>));
  const merge: MergeFunction<T> = (a, b) => {
    const merged = new Map<string, unknown>();
    for (const name of new Set([...byName.keys(), ...Object.keys({ ...a, ...b }).sort()])) {
      const [x, y] = [fieldOf(a, name), fieldOf(b, name)];
      if (x === undefined && y === undefined) continue;
      // Called also if one side lacks the field, because a merge may bring a value into its own form.
      const mergeField = byName.get(name) ?? greater;
      merged.set(name, mergeField(x === undefined ? y : x, y === undefined ? x : y));
    }
    return Object.fromEntries(merged) as T;
  };
  const ruled = [...byName].filter(([, each]) => putRuleOf(each) !== undefined);
  const rule: PutRule<T> = (stored, written) => {
    let result = written;
    for (const [name, each] of ruled) {
      const [x, y] = [fieldOf(stored, name), fieldOf(written, name)];
      const kept = x === undefined || y === undefined ? y : putRuleOf(each)!(x, y);
      if (kept !== y) result = { ...result, [name]: kept };
    }
    return result;
  };
  return withPutRule(merge, ruled.length > 0 ? rule : undefined);
}

/** A field may have the name of a property that every object has. */
function fieldOf(value: object, name: string): unknown {
  return Object.hasOwn(value, name) ? value[name as keyof object] : undefined;
}
