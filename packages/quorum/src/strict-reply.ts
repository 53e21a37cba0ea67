import type { ReplicaWrite } from "./replicas.ts";

const UNCOUNTED: ReplicaWrite = {
  type: "lost",
  reason:
    "it has lost data, and counts for strict writes again when it reaches a majority of the owners",
};

/**
 * What a reply is worth to a strict write. A recovering replica counts like any other, with one exception: if it has
 * lost its disk, it may have forgotten that the key has moved to other nodes (docs/decisions/0025). It has the write,
 * but does not count.
 */
export function forStrictQuorum(reply: ReplicaWrite): ReplicaWrite {
  return reply.type === "durable" && reply.ringMayBeOld ? UNCOUNTED : reply;
}
