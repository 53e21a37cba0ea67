import { type Dot, IntervalClock } from "@coterie/vector-clock";
import { clockWithout, wasFoldedSince } from "./fold.ts";
import { expandTwins } from "./twins.ts";
import { isOfUndo, newerThan } from "./undo.ts";
import type { Version, VersionSet } from "./version.ts";

/**
 * The saved versions that the present row has not replaced. A version that the row does not know was lost, unless the
 * row was folded since and has a later write that can have replaced it. Versions that the row knows as replaced are
 * left out too, because a round may fold it before they arrive.
 */
export function unreplaced(saved: VersionSet, present: VersionSet): VersionSet {
  const mayHaveForgotten =
    wasFoldedSince(present.context, saved.context) && newerThan(saved, present).some(canReplace);
  const held = IntervalClock.of(dotsOf(present.siblings));
  const isReplaced = (version: Version): boolean =>
    dotsOf([version]).every(
      (dot) => !held.contains(dot) && (mayHaveForgotten || present.context.contains(dot)),
    );
  const replaced = IntervalClock.of(dotsOf(saved.siblings.filter(isReplaced)));
  // With their dots, the rest would delete these versions at a replica that still has them by right.
  return {
    context: clockWithout(saved.context, replaced),
    siblings: saved.siblings.filter(({ dot }) => !replaced.contains(dot)),
  };
}

/** Beside a later entry of a data type, an old one does no harm. Only removals and undos take something away. */
function canReplace(version: Version): boolean {
  return version.encoding !== "entry" || version.tombstone || isOfUndo(version);
}

function dotsOf(siblings: readonly Version[]): Dot[] {
  return expandTwins(siblings).map(({ dot }) => dot);
}
