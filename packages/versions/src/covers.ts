import { compareStamps } from "@coterie/hybrid-clock";
import type { CausalContext } from "./context-token.ts";

type State = Pick<CausalContext, "context" | "stamp">;

/**
 * Whether a state of a key includes all that a client has seen. The whole clock counts: a replica can have an actor's
 * last dot and lack an earlier sibling. In `lww` the stamp counts too, because a write that lost at once has no dot.
 */
export function covers(state: State, seen: State, isLww: boolean): boolean {
  if (isLww && compareStamps(state.stamp, seen.stamp) < 0) return false;
  return state.context.descends(seen.context);
}
