import type { IntervalClock } from "@coterie/vector-clock";
import { followedBy } from "./follows.ts";

/** What a client has seen of a key. Its next write replaces these versions. */
export interface Seen {
  /** Their dots. */
  readonly context: IntervalClock;
  /** Those of their operations that may arrive again under other dots (`Version.follows`), the latest first. */
  readonly follows: readonly string[];
}

/** What both have seen. If they follow too many operations together, the oldest ones of `earlier` are forgotten. */
export function joinSeen(earlier: Seen, later: Seen): Seen {
  return {
    context: earlier.context.join(later.context),
    follows: followedBy([], [...later.follows, ...earlier.follows]),
  };
}
