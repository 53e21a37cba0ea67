import type { MergeFunction } from "../core.ts";
import { greater } from "./canonical.ts";
import { withPutRule } from "./put-rule.ts";

/**
 * Keeps the value with the greater `at`, a number or text that the application stores in the value. That also holds if
 * the other value is put later. If both are equal, a put replaces the value, and among concurrent values the canonical
 * text decides. The other value is lost, as with `"lww"`, but here the clock of the application decides. Commutative,
 * associative and idempotent.
 */
export function latestBy<T>(at: (value: T) => number | string): MergeFunction<T> {
  const merge: MergeFunction<T> = (a, b) => {
    const [x, y] = [at(a), at(b)];
    if (x !== y) return x > y ? a : b;
    return greater(a, b);
  };
  return withPutRule(merge, (stored, written) => (at(stored) > at(written) ? stored : written));
}
