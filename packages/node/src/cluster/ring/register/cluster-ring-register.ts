import type { NodeId } from "@coterie/core";
import { assert, epochWarning, LAST_EPOCH, nodesInWords } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import {
  atRunningLevel,
  type NewestRecord,
  type ReplaceOutcome,
  type RingRegister,
} from "@coterie/rebalance";
import {
  givenUpOwners,
  type RingRegisterValue,
} from "../../../local/storage/ring-register-state.ts";
import { featureLevelOf } from "../../peers/feature-levels.ts";
import type { Membership } from "../../peers/membership.ts";
import type { Peers } from "../../peers/peers.ts";
import { type ForceRingRegisterParts, forceRingRegister } from "./force-ring-register.ts";

export interface ClusterRingRegisterParts extends ForceRingRegisterParts {
  readonly self: NodeId;
  readonly peers: Peers;
  readonly membership: Membership;
}

const REGISTER_TIMEOUT_MS = 5_000;
/** How often to try again when another proposer was faster. */
const TRIES_MAX = 8;

/**
 * Reads and replaces the ring record, and keeps the list of *acceptors* beside it: the data directories, one for each
 * owner, whose votes count in the register. `RingRegisterClient` runs CASPaxos for it.
 */
export class ClusterRingRegister implements RingRegister {
  readonly #parts: ClusterRingRegisterParts;

  constructor(parts: ClusterRingRegisterParts) {
    this.#parts = parts;
  }

  async newestRecord(): Promise<NewestRecord> {
    const { ringRegisterClient, installedRing } = this.#parts;
    const current = await ringRegisterClient.read(REGISTER_TIMEOUT_MS);
    if (current.type === "failed" || current.type === "inDoubt")
      return this.#readFailure(current.detail);
    await installedRing.untilInstalled();
    return { type: "ok", record: current.value.record };
  }

  /**
   * Compare-and-set on the ring record: reads the register, lets `decide` make the next record, and writes that one if
   * the register is still the same. If another node was faster, it begins again with that node's record. Every
   * step also ends a feature level at which no node serves.
   *
   * `isUrgent`: over long links, the first try saves the read and uses the installed record. `decide` must be pure.
   */
  async replaceRecord(
    decide: Parameters<RingRegister["replaceRecord"]>[0],
    isUrgent = false,
  ): Promise<ReplaceOutcome> {
    const { ringRegisterClient, installedRing } = this.#parts;
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const installed = { type: "ok", value: installedRing.state!.value } as const;
      const maySkipRead = isUrgent && tries === 0 && ringRegisterClient.travelMs > 0;
      const current =
        maySkipRead && decide(installed.value.record).type === "accepted"
          ? installed
          : await ringRegisterClient.read(REGISTER_TIMEOUT_MS);
      if (current.type === "failed" || current.type === "inDoubt") {
        return this.#readFailure(current.detail);
      }
      const verdict = decide(current.value.record);
      if (verdict.type === "refused") {
        // Wait until the record that was read is installed, so that the caller sees the ring behind the refusal.
        await installedRing.untilInstalled();
        return verdict;
      }
      const record = atRunningLevel(verdict.record);
      assertStep(current.value.record, record);
      if (record.epoch > LAST_EPOCH) return { type: "failed", reason: epochWarning(record.epoch)! };
      const acceptors = this.#acceptorsOf(record, current.value);
      // A joiner that was given up has no acceptor either, and must not keep its change from ending.
      const known = oldAndNewOwners(current.value.record);
      const unknownJoiner = record.next.find(({ id }) => !acceptors.has(id) && !known.includes(id));
      if (unknownJoiner !== undefined) {
        return {
          type: "failed",
          reason: `${unknownJoiner.id} is not a known member: start it and try again`,
        };
      }
      const missing = neverStarted(current.value.record, record, acceptors);
      if (missing.length > 0) {
        return { type: "failed", reason: whyNeverStarted(missing) };
      }
      const swap = await ringRegisterClient.swap(
        current.value,
        { record, acceptors },
        REGISTER_TIMEOUT_MS,
      );
      if (swap.type === "failed") return { type: "failed", reason: swap.detail };
      if (swap.type === "inDoubt") return { type: "inDoubt", reason: swap.detail };
      if (swap.type === "ok") {
        // The client of the register has begun to install and spread the record (`onChosen` in `connectRingRegister`).
        await installedRing.untilInstalled();
        return { type: "done", record };
      }
    }
    return {
      type: "failed",
      reason: "another request changes the ring at the same time: try again",
    };
  }

  /** Names `ring force` only if owners are unreachable or have other disks. It is no cure for a full or slow disk. */
  #readFailure(detail: string): { readonly type: "failed"; readonly reason: string } {
    const { self, installedRing, peers, processes } = this.#parts;
    const { record, acceptors } = installedRing.state!.value;
    const silent = oldAndNewOwners(record)
      .filter((id) => id !== self && !peers.isUp(id))
      .sort();
    const renewed = [...acceptors.keys()].filter(
      (id) => processes.acceptorOf(id) !== acceptors.get(id),
    );
    let reason = `too few owners answer: ${detail}`;
    const voteless = oldAndNewOwners(record).filter(
      (id) => !acceptors.has(id) && !silent.includes(id),
    );
    if (voteless.length > 0) reason += `. ${nodesInWords(voteless)} joined too late to get a vote`;
    if (silent.length > 0) {
      reason += `. Start ${nodesInWords(silent)}, or repair the network. For owners that are lost for ever, see \`coterie ring force ${silent.join(" ")}\``;
    } else if (renewed.length > 0) {
      reason += `. The data of ${nodesInWords(renewed)} was lost or restored, see \`coterie ring force\``;
    }
    return { type: "failed", reason };
  }

  /** Whether these nodes have enough of the acceptors for a step. A new or restored disk has another acceptor. */
  async hasMajority(nodes: readonly NodeId[]): Promise<boolean> {
    const { installedRing, processes } = this.#parts;
    const { membership, value } = installedRing.state!;
    const present = new Set(nodes.map((id) => processes.acceptorOf(id)));
    if (membership.sets.some((set) => 2 * set.filter((id) => present.has(id)).length <= set.length))
      return false;
    if (oldAndNewOwners(value.record).every((id) => nodes.includes(id))) return true;
    // A step that the loss has interrupted may need other acceptors. Only a read shows that.
    return (await this.newestRecord()).type === "ok";
  }

  force(gone: readonly NodeId[]): Promise<ReplaceOutcome> {
    return forceRingRegister(this.#parts, gone);
  }

  /** Makes new owners acceptors of the register, and replaces the acceptors of owners that have lost their disks. */
  async renewAcceptors(value: RingRegisterValue): Promise<"upToDate" | "mayHaveChanged"> {
    const acceptors = this.#acceptorsOf(value.record, value);
    const isCurrent =
      acceptors.size === value.acceptors.size &&
      [...acceptors].every(([id, acceptor]) => value.acceptors.get(id) === acceptor);
    if (isCurrent) return "upToDate";
    await this.#parts.ringRegisterClient.swap(
      value,
      { record: value.record, acceptors },
      REGISTER_TIMEOUT_MS,
    );
    return "mayHaveChanged";
  }

  /**
   * The acceptors of all owners. An owner that has none yet gets one if it is alive. An acceptor is replaced only while
   * its owner is connected: what this node remembers of a disconnected owner may be older than the register.
   */
  #acceptorsOf({ owners, next }: RingRecord, known: RingRegisterValue): Map<NodeId, string> {
    const { processes, membership, self, installedRing, peers } = this.#parts;
    const acceptors = new Map<NodeId, string>();
    const givenUp = givenUpOwners(known);
    for (const { id } of [...owners, ...next]) {
      const before = known.acceptors.get(id);
      const isAlive = membership.stateOf(id) === "alive" && !installedRing.rivals.has(id);
      // Gossip can call a lost owner alive for many seconds. A vote for it would undo `ring force`.
      const mayGetVote = isAlive && (!givenUp.has(id) || peers.isUp(id));
      const isPresent = id === self || (before === undefined ? mayGetVote : peers.isUp(id));
      const acceptor = (isPresent ? processes.acceptorOf(id) : undefined) ?? before;
      if (acceptor !== undefined) acceptors.set(id, acceptor);
    }
    return acceptors;
  }
}

/** What holds for each step of the ring, whoever has decided on it. */
function assertStep(before: RingRecord, after: RingRecord): void {
  assert(after.epoch > before.epoch, "one epoch has one record");
  assert(after.partitions === before.partitions, "the number of partitions stays");
  assert(featureLevelOf(after) >= featureLevelOf(before), "the feature level never falls");
  assert((after.phase === "stable") === (after.change === undefined), "a change has a phase");
  assert(before.phase !== "stable" || after.phase !== "switched", "new owners join first");
  const keepsOwners =
    after.owners.length === before.owners.length &&
    after.owners.every(({ id }, at) => id === before.owners[at]!.id);
  assert(keepsOwners || before.phase === "switched", "owners change only after the switch");
}

/**
 * Returns the owners of the first ring that no node has met yet, and that would stay owners. The change must wait for
 * them (rule 13 in docs/internals/ring-changes.md).
 *
 * In epoch 1, an owner that starts with an empty disk is known to be new, and serves at once. In a later epoch it looks
 * like an owner that has lost its disk, and must first recover from the others. If several owners had to do so, each
 * would wait for the others for ever.
 */
function neverStarted(
  before: RingRecord,
  after: RingRecord,
  acceptors: ReadonlyMap<NodeId, string>,
): readonly NodeId[] {
  if (before.epoch !== 1) return [];
  const staying = after.next.length > 0 ? after.next : after.owners;
  return staying.map(({ id }) => id).filter((id) => !acceptors.has(id));
}

function whyNeverStarted(nodes: readonly NodeId[]): string {
  const [one, ...more] = nodes;
  return more.length === 0
    ? `${one} was never started: start it, or remove it from the ring`
    : `${nodesInWords(nodes)} were never started: start them, or remove them from the ring`;
}
