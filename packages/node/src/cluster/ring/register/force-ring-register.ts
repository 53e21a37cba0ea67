import { founders } from "@coterie/caspaxos";
import { type NodeId, type Random, randomBytes, toHex } from "@coterie/core";
import {
  atRunningLevel,
  forceRing,
  type ReplaceOutcome,
  type RingReports,
} from "@coterie/rebalance";
import {
  acceptorSetsOf,
  type RingRegisterValue,
} from "../../../local/storage/ring-register-state.ts";
import { StoreFailure } from "../../../local/storage/store-failure.ts";
import type { KnownProcesses } from "../../peers/known-processes.ts";
import type { InstalledRing } from "../installed/installed-ring.ts";
import type { RingGossip } from "../installed/ring-gossip.ts";
import type { RingRegisterClient } from "./ring-register-client.ts";

export interface ForceRingRegisterParts {
  readonly processes: Pick<KnownProcesses, "acceptorOf">;
  readonly installedRing: InstalledRing;
  readonly ringGossip: Pick<RingGossip, "agreeWith" | "spread">;
  readonly ringRegisterClient: RingRegisterClient;
  readonly random: Random;
  /** See `RingReportPoller.poll`. */
  readonly reports: () => Promise<RingReports>;
}

/** How long the register may take to answer, before and after it is forced. */
const READ_TIMEOUT_MS = 5_000;

/**
 * Starts a new ring register with the remaining owners, as the next generation. Nodes that know it ignore older ones.
 * This is the last resort when a majority is gone for good, or when every directory is a restored copy, whose acceptors
 * must not answer. It also ends the conflict after both sides of a network partition have forced a ring: the side that
 * is asked wins.
 *
 * With a majority, there is only one use for it: a ring change that waits for owners that are gone. Then the
 * register stays, and goes on without them.
 */
export async function forceRingRegister(
  {
    processes,
    installedRing,
    ringGossip,
    ringRegisterClient,
    random,
    reports,
  }: ForceRingRegisterParts,
  gone: readonly NodeId[],
): Promise<ReplaceOutcome> {
  const alive = await ringRegisterClient.read(READ_TIMEOUT_MS);
  const isAlive = alive.type === "ok" || alive.type === "outdated";
  if (isAlive && installedRing.rivals.size === 0) {
    if (gone.length > 0 && alive.value.record.change !== undefined) {
      const answering = new Set((await reports()).keys());
      const given = await giveUpOwners(alive.value, ringRegisterClient, gone, answering);
      await installedRing.untilInstalled();
      return given;
    }
    return {
      type: "refused",
      reason: "a majority of the owners answers, so nothing has to be forced",
    };
  }
  const answering = new Set((await reports()).keys());
  // Continues with the newest ring that any remaining node knows.
  await Promise.all([...answering].map((id) => ringGossip.agreeWith(id)));
  const { generation, value } = installedRing.state!;
  const epoch = Math.max(value.record.epoch, ...installedRing.rivals.values());
  const verdict = forceRing({ ...value.record, epoch }, gone, answering);
  if (verdict.type === "refused") return verdict;
  const record = atRunningLevel(verdict.record);
  const acceptors = new Map<NodeId, string>();
  for (const { id } of [...record.owners, ...record.next]) {
    const acceptor = gone.includes(id) ? undefined : processes.acceptorOf(id);
    if (acceptor !== undefined) acceptors.set(id, acceptor);
  }
  const origin = toHex(randomBytes(random, 8));
  const forced = { version: value.version + 1, record, acceptors, origin };
  const membership = founders(acceptorSetsOf(forced));
  try {
    await installedRing.adopt({ generation: generation + 1, value: forced, membership });
  } catch (error) {
    if (!(error instanceof StoreFailure)) throw error;
    return { type: "inDoubt", reason: `the disk of this node failed: ${error.message}` };
  }
  await ringGossip.spread();
  const revived = await ringRegisterClient.read(READ_TIMEOUT_MS);
  if (revived.type === "ok" || revived.type === "outdated") return { type: "done", record };
  return {
    type: "inDoubt",
    reason: `the remaining owners do not know of it yet: ${revived.detail}`,
  };
}

async function giveUpOwners(
  value: RingRegisterValue,
  ringRegisterClient: RingRegisterClient,
  gone: readonly NodeId[],
  answering: ReadonlySet<NodeId>,
): Promise<ReplaceOutcome> {
  const verdict = forceRing(value.record, gone, answering);
  if (verdict.type === "refused") return verdict;
  const record = atRunningLevel({ ...value.record, epoch: value.record.epoch + 1 });
  const acceptors = new Map([...value.acceptors].filter(([id]) => !gone.includes(id)));
  const swap = await ringRegisterClient.swap(value, { record, acceptors }, READ_TIMEOUT_MS);
  if (swap.type === "ok") return { type: "done", record };
  if (swap.type === "outdated")
    return { type: "failed", reason: "the ring has just changed: try again" };
  return { type: swap.type, reason: swap.detail };
}
