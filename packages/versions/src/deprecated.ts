// Names in version 0.1.0. Programs of that version still work with them. Our own code does not use them.
import { type Era, hasMissedRound, predatesClosedRound } from "./era.ts";
import type { MintedSet, RowToMint } from "./mint.ts";

/** @deprecated Use `MintedSet`. */
export type Minted = MintedSet;

/** @deprecated Use `RowToMint`. */
export type OwnedRow = RowToMint;

/** @deprecated Use `predatesClosedRound`. */
export function isOutdated(theirs: Era, ours: Era): boolean {
  return predatesClosedRound(theirs, ours);
}

/** @deprecated Use `hasMissedRound`. */
export function isBehind(ours: Era, theirs: Era): boolean {
  return hasMissedRound(ours, theirs.collected);
}
