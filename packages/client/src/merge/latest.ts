import type { MergeFunction } from "../core.ts";
import { canonical } from "./canonical.ts";

/**
 * Keeps the value with the greater `at`, a number or text that the application stores in the value. If both are equal,
 * the canonical text of the values decides. The other value is lost, as with `"lww"`, but here the clock of the
 * application decides. Commutative, associative and idempotent.
 */
export function latestBy<T>(at: (value: T) => number | string): MergeFunction<T> {
  return (a, b) => {
    const [x, y] = [at(a), at(b)];
    if (x !== y) return x > y ? a : b;
    return canonical(a) >= canonical(b) ? a : b;
  };
}
