import type { RingRecord } from "@coterie/hash-ring";
import { ownersIn, regionsOf } from "@coterie/hash-ring/internal";

/** Whether some region has no cell, although it could begin to form two now. */
export function couldRegroup({ owners, phase }: RingRecord, defaultN: number): boolean {
  if (phase !== "stable") return false;
  return regionsOf(owners)
    .map((region) => ownersIn(owners, region))
    .some((all) => all.length >= 2 * Math.max(3, defaultN) && !all.some(({ cell }) => cell));
}
