import { LOWEST_RUNNING_LEVEL, nodesInWords, sleep } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { raiseToRunningLevel } from "@coterie/rebalance";
import type { CoreWith } from "../core/core.ts";
import { releaseOf } from "../peers/feature-levels.ts";

export interface UntilRaisedParts
  extends CoreWith<"cluster" | "readiness" | "ringRegister" | "peers"> {
  readonly onWaiting: (reason: string) => void;
  readonly isStopped: () => boolean;
}

const PAUSE_MS = 300;
const WAITS = `this node has data of an older release, and serves when a majority of the owners has agreed to raise the feature level to ${LOWEST_RUNNING_LEVEL}`;

/**
 * Raises the ring of an older release to the lowest feature level at which nodes serve. Resolves when such a ring is in
 * force here, or the node is stopped.
 *
 * The raise is a step of the ring register like any other, so all nodes may propose it. Without a majority, an operator
 * must start owners or give them up. Each step that the operator takes raises the level too.
 */
export async function untilRaised(parts: UntilRaisedParts): Promise<void> {
  const { self, timers, cluster, readiness, ringRegister, peers, onWaiting, isStopped } = parts;
  const isOver = (): boolean => cluster.isRaised || isStopped();
  if (isOver()) return;
  readiness.awaitRaise();
  onWaiting(WAITS);
  while (!isOver()) {
    const present = [self, ...peers.up()];
    // A proposal without a majority would hold up the operator's `ring force` until it times out.
    const outcome = (await ringRegister.hasMajority(present))
      ? await ringRegister.replaceRecord(raiseToRunningLevel)
      : { type: "failed", reason: whyNoMajority(parts, present) };
    if (isOver()) return;
    if ("reason" in outcome) onWaiting(`${WAITS}: ${outcome.reason}`);
    await sleep(timers, PAUSE_MS);
  }
}

function whyNoMajority({ cluster }: UntilRaisedParts, present: readonly string[]): string {
  const absent = oldAndNewOwners(cluster.ring.record)
    .filter((id) => !present.includes(id))
    .sort();
  const cure = "`coterie ring status` names the next step";
  return absent.length === 0
    ? `too many owners have lost or restored their data, and ${cure}`
    : `start ${nodesInWords(absent)} with release ${releaseOf(cluster.featureLevel)}. If owners are lost for ever, ${cure}`;
}
