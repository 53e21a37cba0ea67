// The id of an attempt ends with a hash of its leader's id. So whoever meets an intent knows whom it waits for, and the
// stored form needs no field for that. A wrong match only closes an attempt early, which is always safe.
import { encodeUtf8, type NodeId, type Random, randomBytes, toHex, xxh64 } from "@coterie/core";
import type { Attempt } from "../linearizable/transaction-marks.ts";

export function newAttemptId(random: Random, leader: NodeId): string {
  return toHex(randomBytes(random, 12)) + markOf(leader);
}

/** False for the attempts of earlier releases, whose ids are all random. */
export function isLedBy({ id }: Attempt, node: NodeId): boolean {
  return id.endsWith(markOf(node));
}

function markOf(node: NodeId): string {
  return xxh64(encodeUtf8(node)).low.toString(16).padStart(8, "0");
}
