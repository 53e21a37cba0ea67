import { type ActorId, type DotInterval, IntervalClock } from "@coterie/vector-clock";
import type { Causality } from "./causality.ts";
import { UndoDots } from "./undo.ts";

/** A fold costs a write on every replica, so it must save at least this many intervals. */
const INTERVALS_SAVED_MIN = 8;
/** Its dots have no versions. They count the folds of a row, so that a restore can tell that the row has forgotten. */
const FOLDS: ActorId = "0000000000000000";

/**
 * Shortens the clock of a row. The dots of the current siblings stay, and the last interval of each actor that still
 * mints, because its next dot may extend that one. So do the few dots of undos, by which a repeated undo knows what
 * clients have removed since. Returns undefined if that would save too little.
 *
 * The removed dots belong to replaced versions, which no node can bring back after the collection round. Folding only
 * removes dots, so it cannot make an unseen write look replaced. (Joining several actors into one could.) If a folded
 * and an unfolded clock are merged, the result has all these dots again.
 */
export function foldClock(
  { context, dots }: Causality,
  isLiving: (actor: ActorId) => boolean,
): Causality | undefined {
  const intervals = context.intervals();
  if (intervals.length < INTERVALS_SAVED_MIN) return undefined;
  const kept = intervals.filter(
    ({ actor, to }) =>
      actor === FOLDS ||
      UndoDots.isOfUndo(actor) ||
      (isLiving(actor) && to === context.lastOf(actor)),
  );
  let folded = IntervalClock.ofIntervals(kept);
  const present = dots.filter((dot) => !folded.contains(dot));
  if (intervals.length - kept.length - present.length < INTERVALS_SAVED_MIN) return undefined;
  for (const dot of present) folded = folded.add(dot);
  return { context: folded, dots };
}

/** The dots that count the folds of a row, when it is folded once more. */
export function foldCountAfter(clock: IntervalClock): IntervalClock {
  return IntervalClock.ofIntervals([{ actor: FOLDS, from: 1, to: clock.lastOf(FOLDS) + 1 }]);
}

/** Whether a row was folded after it had the clock `earlier`. */
export function wasFoldedSince(clock: IntervalClock, earlier: IntervalClock): boolean {
  return clock.lastOf(FOLDS) > earlier.lastOf(FOLDS);
}

/** The dots of `clock` that `other` lacks. */
export function clockWithout(clock: IntervalClock, other: IntervalClock): IntervalClock {
  const left: DotInterval[] = [];
  for (const { actor } of clock.entries) {
    const cuts = other.intervals(actor);
    let at = 0;
    for (let { from, to } of clock.intervals(actor)) {
      for (; at < cuts.length && cuts[at]!.from <= to; at++) {
        const cut = cuts[at]!;
        if (cut.from > from) left.push({ actor, from, to: cut.from - 1 });
        from = Math.max(from, cut.to + 1);
        if (cut.to > to) break;
      }
      if (from <= to) left.push({ actor, from, to });
    }
  }
  return IntervalClock.ofIntervals(left);
}

/** Whether a row has seen all these dots, and has none of their versions. Later writes do not change that. */
export function hasReplaced({ context, dots }: Causality, replaced: IntervalClock): boolean {
  return context.descends(replaced) && !dots.some((dot) => replaced.contains(dot));
}
