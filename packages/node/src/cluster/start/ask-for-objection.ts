import { bytesEqual, type NodeId, sleep } from "@coterie/core";
import type { Core } from "../core/core.ts";
import { FAR_HANDSHAKE_MS } from "../peers/peers.ts";

/** How long the original of a copy has to come back. Enough for a restart, not for a repair of the machine. */
const RETURN_WAIT_MS = 5_000;
/**
 * Members that are away for longer are not waited for, so that a node that has moved can serve again without an
 * operator.
 */
const WAIT_MS = 60_000;
const ASK_MS = 500;

export interface AskForObjectionParts
  extends Pick<Core, "self" | "cluster" | "peers" | "clock" | "timers"> {
  readonly onWaiting: (reason: string) => void;
  readonly isStopped: () => boolean;
}

/**
 * Asks the others whether this process may run under its node id. The process has a new address, so it has moved or
 * runs on a copy of the directory. It may run if a majority of the other owners answers, none of them knows a newer
 * life, and no other process of this id has come back meanwhile. Otherwise, returns the objection.
 */
export async function askForObjection(
  addresses: readonly string[],
  owners: readonly NodeId[],
  { self, cluster, peers, clock, timers, onWaiting, isStopped }: AskForObjectionParts,
): Promise<string | undefined> {
  const others = owners.filter((id) => id !== self);
  const startMs = clock.monotonicMs();
  const needed = Math.floor(others.length / 2) + 1;
  if (addresses.length === 0 || others.length === 0) return undefined;
  onWaiting(
    `this node listens elsewhere than before, so it asks for ${RETURN_WAIT_MS / 1000} s whether another process of its id has come back, and waits up to ${WAIT_MS / 1000} s until ${needed} other owner(s) answer`,
  );
  for (;;) {
    // Read before the others are asked, because answers from before a pause of this process are old.
    const passedMs = clock.monotonicMs() - startMs;
    const all = new Set(addresses.flatMap((each) => [each, ...peers.addressesBehind(each)]));
    const hellos = await Promise.all(
      [...all].map((each) => peers.helloAt(each, ASK_MS + FAR_HANDSHAKE_MS)),
    );
    if (isStopped()) return undefined;
    const members = hellos.filter(
      (theirs) => theirs !== undefined && bytesEqual(theirs.clusterId, cluster.clusterId),
    );
    const refused = members.find((theirs) => theirs?.refused && !theirs.wentBack);
    if (refused !== undefined && (refused.superseded || passedMs >= RETURN_WAIT_MS)) {
      return refused.refused!.message;
    }
    const agreed = new Set(members.map((theirs) => theirs!.nodeId));
    const isEnough = others.filter((id) => agreed.has(id)).length >= needed;
    if (passedMs >= (isEnough ? RETURN_WAIT_MS : WAIT_MS)) return undefined;
    await sleep(timers, ASK_MS);
  }
}
