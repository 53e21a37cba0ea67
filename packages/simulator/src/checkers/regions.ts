import type { ReadRecord, WriteRecord } from "../history/history.ts";

type Call = ReadRecord | WriteRecord;

/**
 * Whether the quorums of two successful calls are in a common region. A call that asked for `each` meets every other
 * one, whatever its receipt says, also in a region that has joined or left in between.
 */
export function shareRegion(earlier: Call, later: Call): boolean {
  if (earlier.regions === "each" || later.regions === "each") return true;
  const [first, second] = [earlier.receipts[0]?.regions, later.receipts[0]?.regions];
  if (first === undefined || second === undefined) return true;
  return first.some((region) => second.includes(region));
}
