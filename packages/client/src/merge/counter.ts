import type { MergeFunction } from "../core.ts";

/**
 * A counter that is right also after conflicts (the PN-counter of Shapiro et al. 2011). Each writer adds only to
 * its own two sums, and the merge takes the greater of each. A writer is one process at a time that counts through
 * `update` of one bucket object. If two writers share a name, counts are lost. After a restart the process must
 * take another name, or first read with `strict: true`. Otherwise a read that has missed its last write would
 * let it count from an old sum.
 *
 * If an update ends as `IN_DOUBT`, its sum may be stored now, later or never. Take another name for the next count, and
 * repeat that update with the `operationId` of the error. Under the same name, the next update can write the same sum,
 * and two counts become one. Without the id, the repeated update can count twice.
 */
export interface Counter {
  readonly [writer: string]: readonly [up: number, down: number];
}

/** Commutative, associative and idempotent. Sums only grow, so the greater one is the newer one. */
export const counter: MergeFunction<Counter> = (a, b) => {
  const merged = new Map(Object.entries(a));
  for (const [writer, [up, down]] of Object.entries(b)) {
    const [ours, oursDown] = merged.get(writer) ?? NOTHING;
    merged.set(writer, [Math.max(up, ours), Math.max(down, oursDown)]);
  }
  return Object.fromEntries(merged);
};

const NOTHING = [0, 0] as const;

/** Returns the counter after `writer` has added `amount`, which can be negative. */
export function count(counter: Counter | undefined, writer: string, amount: number): Counter {
  const sumsOf = new Map(Object.entries(counter ?? {}));
  const [up, down] = sumsOf.get(writer) ?? NOTHING;
  const sums: readonly [number, number] = amount >= 0 ? [up + amount, down] : [up, down - amount];
  return Object.fromEntries(sumsOf.set(writer, sums));
}

/** Returns the value of the counter. */
export function total(counter: Counter | undefined): number {
  return Object.values(counter ?? {}).reduce((sum, [up, down]) => sum + up - down, 0);
}
