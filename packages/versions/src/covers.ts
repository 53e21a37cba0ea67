import type { CausalContext } from "./context-token.ts";
import { compareTimestamps } from "./hlc-timestamp.ts";

type State = Pick<CausalContext, "context" | "timestamp">;

/**
 * Whether a state of a key includes all that a client has seen. The whole clock counts: a replica can have an actor's
 * last dot and lack an earlier sibling. In `lww` the timestamp decides, because the writes that have lost make no
 * difference. There the clock only tells a write from its touches, and from others of the same timestamp.
 */
export function covers(state: State, seen: State, isLww: boolean): boolean {
  const order = isLww ? compareTimestamps(state.timestamp, seen.timestamp) : 0;
  return order !== 0 ? order > 0 : state.context.descends(seen.context);
}
