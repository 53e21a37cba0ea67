import type { MergeFunction } from "../core.ts";

/**
 * Keeps the greater value. For values that only grow, such as a high-water mark. Commutative, associative and
 * idempotent.
 */
export function max<T extends number | string>(): MergeFunction<T> {
  // biome-ignore lint/complexity/useMathMinMax: text is compared, too.
  return (a, b) => (a >= b ? a : b);
}

/** Keeps the smaller value. Commutative, associative and idempotent. */
export function min<T extends number | string>(): MergeFunction<T> {
  // biome-ignore lint/complexity/useMathMinMax: text is compared, too.
  return (a, b) => (a <= b ? a : b);
}
