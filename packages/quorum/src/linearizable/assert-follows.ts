import { assert } from "@coterie/core";
import type { LinearizableState } from "./linearizable-state.ts";
import { compareTickets } from "./transaction-marks.ts";

/** What holds between the state of a key and the one that a change or a step of a transaction makes of it. */
export function assertFollows(before: LinearizableState, after: LinearizableState): void {
  const isSame = after.version === before.version;
  assert(isSame || after.version > before.version, "the version of a key never falls");
  assert(!isSame || after.content === before.content, "a new value has a new version");
  assert(after.fence >= before.fence, "the fence of a key never falls");
  if (before.intent !== undefined && after.intent !== undefined) {
    assert(after.intent.attempt.id === before.intent.attempt.id, "no intent replaces another");
    assert(isSame, "nothing passes an intent");
  }
  if (before.closed !== undefined) {
    const staysClosed = after.closed && compareTickets(after.closed, before.closed) >= 0;
    assert(staysClosed, "an attempt that was closed stays closed");
  }
}
