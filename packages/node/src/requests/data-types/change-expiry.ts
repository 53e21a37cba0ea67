// When the changes of an update expire. The node that takes the update from its client decides that.
import { countOf } from "@coterie/data-types";
import type { Change, UpdateRequest } from "@coterie/wire";
import type { ClockCheck } from "../../cluster/peers/clock-check.ts";
import { isRemoval } from "./data-type-changes.ts";

/**
 * Returns the changes, each with its expiry.
 *
 * An entry lives for `ttlMs` from the beginning of its call, so a late copy of the request does not bring it back.
 *
 * An increment expires at the end of the window in which it arrives. Windows are the multiples of `ttlMs`, so that all
 * nodes have the same ones without asking one another. A node with a wrong clock goes by the other clocks. Otherwise
 * its increments could count against a limit for hours.
 */
export function withExpiries(
  { changes, begunAtMs, clientWallMs }: UpdateRequest,
  ttlMs: number,
  clockCheck: Pick<ClockCheck, "startOfTtl" | "likeliestMs">,
): Change[] {
  const entryEndMs = clockCheck.startOfTtl(begunAtMs, clientWallMs) + ttlMs;
  const windowEndMs = (Math.floor(clockCheck.likeliestMs / ttlMs) + 1) * ttlMs;
  return changes.map((change) => {
    // What a removal has noted of a counter expires with the tallies that it takes.
    if (isRemoval(change) || change.act.case === "count") return change;
    const expiresAtMs = change.act.case === "increment" ? windowEndMs : entryEndMs;
    return Object.assign({}, change, { expiresAtMs });
  });
}

/**
 * The time for which the value after an update is told. If the update has counted in a window, it is a time in that
 * window, although this node's clock may be a little before it or after it.
 */
export function timeOfValue({ changes, ttlMs }: UpdateRequest, nowMs: number): number {
  const { act, expiresAtMs } = changes.at(-1)!;
  if (act.case !== "count" || expiresAtMs === undefined || ttlMs === undefined) return nowMs;
  if (countOf(act.value).type !== "tally") return nowMs;
  return Math.min(Math.max(nowMs, expiresAtMs - ttlMs), expiresAtMs - 1);
}
