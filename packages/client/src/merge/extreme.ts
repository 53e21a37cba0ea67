import type { MergeFunction } from "../core.ts";
import { withPutRule } from "./put-rule.ts";

/**
 * Keeps the greater value, also if a smaller one is put later. For values that only grow, such as a high-water mark.
 * Commutative, associative and idempotent.
 */
export function max<T extends number | string>(): MergeFunction<T> {
  return keeping((a, b) => a > b);
}

/** Keeps the smaller value, also if a greater one is put later. Commutative, associative and idempotent. */
export function min<T extends number | string>(): MergeFunction<T> {
  return keeping((a, b) => a < b);
}

function keeping<T>(wins: (a: T, b: T) => boolean): MergeFunction<T> {
  const merge: MergeFunction<T> = (a, b) => (wins(a, b) ? a : b);
  return withPutRule(merge, merge);
}
