import type { Compared, Comparison } from "@coterie/anti-entropy";
import { type Ballot, compareBallots } from "@coterie/caspaxos";
import { inLanes, type NodeId } from "@coterie/core";
import { type Layout, layoutName, layoutsOf } from "@coterie/hash-ring/internal";
import type { LinearizableCoordinator, LinearizableKey, ReplicaCallOptions } from "@coterie/quorum";
import { detailOf } from "@coterie/quorum/internal";
import type { ScannedLinearizableKey } from "@coterie/shard-engine";
import { create, ScanLinearizableKeysSchema } from "@coterie/wire";
import type { CoreWith } from "../cluster/core/core.ts";
import { pagesAt } from "../cluster/ring/installed/ask-in-epoch.ts";
import type { Obstacle } from "../local/background/obstacle.ts";
import type { ClusterLinearizableReplicas } from "./cluster-linearizable-replicas.ts";
import { ballotFromWire } from "./linearizable-messages.ts";
import { BALLOTS_AT_ONCE, digestOf, keyOf, scanWholePartition } from "./partition-keys.ts";

export interface LinearizableComparisonParts
  extends CoreWith<"peers" | "ringGossip" | "cluster" | "store"> {
  readonly linearizableReplicas: Pick<ClusterLinearizableReplicas, "readAccepted" | "vote">;
  readonly linearizableCoordinator: Pick<LinearizableCoordinator, "chooseAgain">;
}

/** The linearizable keys of one partition and layout, and the peer with which they are compared. */
export type KeyComparison = Comparison & Layout;

/** `pull` takes what is newer at the peer. `both` also sends it what is newer here. */
type Direction = "pull" | "both";
type Keys = readonly ScannedLinearizableKey[];

/** When a comparison last succeeded, and why it has failed since. An interruption by a new epoch is no failure here. */
interface Agreement {
  readonly sinceMs: number;
  readonly failure?: string;
  /** The other node, if it was down at the failure. */
  readonly absent?: NodeId | undefined;
}

const CALL_TIMEOUT_MS = 3_000;
/** Keys that are copied at a time. */
const LANES = 8;
const OFFERS_MAX = 3;
const NOTHING_COPIED = { differed: false, pulled: 0, pushed: 0 } as const;

/**
 * Compares linearizable keys with another primary by their ballots, and copies the newer states. These keys have no
 * hints. So this is how a replica gets a write that it has missed, unless somebody uses the key again.
 */
export class LinearizableComparison {
  readonly #parts: LinearizableComparisonParts;
  #agreements = new Map<string, Agreement>();
  #copiedKeys = 0;

  constructor(parts: LinearizableComparisonParts) {
    this.#parts = parts;
  }

  get copiedKeys(): number {
    return this.#copiedKeys;
  }

  /**
   * The comparison that has not succeeded for the longest time. If it failed because a node was down, and that node is
   * back, no failure is reported: the next attempt can be minutes away.
   */
  get mostOverdue(): { readonly ageMs: number; readonly failure: string | undefined } {
    const monotonicMs = this.#parts.clock.monotonicMs();
    let oldest: Agreement = { sinceMs: monotonicMs };
    for (const each of this.#agreements.values()) if (each.sinceMs < oldest.sinceMs) oldest = each;
    const { sinceMs, failure, absent } = oldest;
    const isBack = absent !== undefined && this.#parts.peers.isUp(absent);
    return { ageMs: monotonicMs - sinceMs, failure: isBack ? undefined : failure };
  }

  /** Comparisons come and go with rings. A new one ages from now on. */
  onRing(): void {
    const fresh = { sinceMs: this.#parts.clock.monotonicMs() };
    const names = this.list().map(nameOf);
    this.#agreements = new Map(names.map((name) => [name, this.#agreements.get(name) ?? fresh]));
  }

  /** All comparisons of this node: one for each layout, partition and other primary. */
  list(): KeyComparison[] {
    const { self, cluster } = this.#parts;
    if (!cluster.hasRing) return [];
    const { ring } = cluster;
    const all: KeyComparison[] = [];
    for (const layout of layoutsOf(ring.record)) {
      for (let partition = 0; partition < ring.record.partitions; partition++) {
        const primaries = ring.atHome(layout.home).readGroups(partition, layout.n)[0]!;
        if (!primaries.includes(self)) continue;
        for (const peer of primaries) if (peer !== self) all.push({ ...layout, partition, peer });
      }
    }
    return all;
  }

  async compare(comparison: KeyComparison, direction: Direction): Promise<Compared> {
    const { self, cluster, store } = this.#parts;
    const { peer: _, ...place } = comparison;
    const { epoch } = cluster.ring.record;
    const ours = await scanWholePartition(store, { ...place, epoch, want: "ballot" });
    if (ours.type === "keys") return this.compareKeys(comparison, direction, epoch, ours.keys);
    return {
      ...NOTHING_COPIED,
      comparison,
      failure: `${self} cannot read its own linearizable keys: ${ours.detail}`,
    };
  }

  /** The same for keys that the caller has read in `epoch`. `theirs` is what the peer had, if it has answered. */
  async compareKeys(
    comparison: KeyComparison,
    direction: Direction,
    epoch: number,
    ours: Keys,
  ): Promise<Compared & { readonly theirs?: Keys }> {
    const { self, clock, cluster } = this.#parts;
    const { peer, n } = comparison;
    const beganMs = clock.monotonicMs();
    const theirs = await this.#keysAtPeer(comparison, epoch, ours);
    if ("reason" in theirs) {
      if (!theirs.otherRing) this.#note(comparison, beganMs, theirs.reason);
      return { ...NOTHING_COPIED, comparison, failure: theirs.reason };
    }
    let failure: Obstacle | undefined;
    const copyAll = async (keys: Keys, from: NodeId, to: NodeId): Promise<number> => {
      let copied = 0;
      await inLanes(keys, LANES, async ({ rowKey, ballot }) => {
        if (to === self && (await this.#hasMeanwhile({ rowKey, n }, ballot, epoch))) return;
        const obstacle = failure ?? (await this.#copy({ rowKey, n }, epoch, from, to));
        if (obstacle === undefined) copied++;
        failure ??= obstacle;
      });
      this.#copiedKeys += copied;
      return copied;
    };
    const pulled = await copyAll(newerKeys(theirs, ours), peer, self);
    const pushed = direction === "both" ? await copyAll(newerKeys(ours, theirs), self, peer) : 0;
    if (failure === undefined || epoch === cluster.ring.record.epoch)
      this.#note(comparison, beganMs, failure);
    return { comparison, failure, differed: pulled + pushed > 0, pulled, pushed, theirs };
  }

  /** Whether this replica has got the state from another one since its keys were read. */
  async #hasMeanwhile(key: LinearizableKey, ballot: Ballot, epoch: number): Promise<boolean> {
    const { self, clock, linearizableReplicas } = this.#parts;
    const call = { epoch, deadlineMs: clock.monotonicMs() + CALL_TIMEOUT_MS };
    const held = await linearizableReplicas.readAccepted(self, key, "ballot", call);
    return held.type === "accepted" && !isNewer(ballot, held.accepted?.ballot);
  }

  #note(comparison: KeyComparison, beganMs: number, failure: Obstacle | undefined): void {
    const last = this.#agreements.get(nameOf(comparison));
    if (last === undefined) return;
    const { peer } = comparison;
    const absent = this.#parts.peers.isUp(peer) ? undefined : peer;
    const next = failure
      ? { ...last, failure: `${peer}: ${failure}`, absent }
      : { sinceMs: beganMs };
    this.#agreements.set(nameOf(comparison), next);
  }

  async #keysAtPeer(
    { peer, ...place }: KeyComparison,
    epoch: number,
    ours: Keys,
  ): Promise<Keys | { readonly reason: Obstacle; readonly otherRing?: true }> {
    if (!this.#parts.peers.isUp(peer)) return { reason: "it does not answer" };
    const all: ScannedLinearizableKey[] = [];
    const digest = digestOf(ours);
    const pages = pagesAt(this.#parts, peer, "scanLinearizableKeys", (from) => {
      const asked = { ...place, epoch, from, ballots: true, limit: BALLOTS_AT_ONCE };
      return create(ScanLinearizableKeysSchema, from.length === 0 ? { digest, ...asked } : asked);
    });
    for await (const page of pages) {
      if (page.type !== "answer") return page;
      if (page.value.same) return ours;
      for (const { rowKey, ballot, state } of page.value.keys) {
        if (ballot !== undefined) all.push({ rowKey, ballot: ballotFromWire(ballot), state });
      }
    }
    return all;
  }

  /**
   * Offers one replica what another one has accepted, as a proposal that arrives late (rule 8 of
   * `LINEARIZABLE_RULES`). A replica that was cut off may have promised a higher ballot to a round that never ended.
   * It takes the state only from a round above that promise.
   */
  async #copy(
    key: LinearizableKey,
    epoch: number,
    from: NodeId,
    to: NodeId,
  ): Promise<Obstacle | undefined> {
    const {
      self,
      clock,
      store,
      linearizableReplicas: replicas,
      linearizableCoordinator,
    } = this.#parts;
    const call = (): ReplicaCallOptions => ({
      epoch,
      deadlineMs: clock.monotonicMs() + CALL_TIMEOUT_MS,
    });
    for (let offers = 0; offers < OFFERS_MAX; offers++) {
      const read = await replicas.readAccepted(from, key, "state", call());
      if (read.type !== "accepted") return detailOf(read);
      const proposal = read.accepted;
      if (proposal === undefined) return undefined;
      const reply = await replicas.vote(to, key, { type: "accept", proposal }, call());
      if (reply.type !== "outvoted") return "reason" in reply ? detailOf(reply) : undefined;
      // A promise does not exclude the copy of a ballot of an older epoch. That saves the round.
      if (to === self)
        await store.write({ type: "linearizable", step: "copy", epoch, ...key, ...proposal })
          .committed;
      const held = await replicas.readAccepted(to, key, "ballot", call());
      if (held.type !== "accepted") return detailOf(held);
      if (!isNewer(proposal.ballot, held.accepted?.ballot)) return undefined;
      await linearizableCoordinator.chooseAgain(key, reply.promised.counter, call().deadlineMs);
    }
    return `${to} has promised a later round for a linearizable key, and no majority completes one`;
  }
}

function newerKeys(keys: Keys, than: Keys): Keys {
  if (keys === than) return [];
  const held = new Map(than.map((each) => [keyOf(each), each.ballot]));
  return keys.filter((each) => isNewer(each.ballot, held.get(keyOf(each))));
}

function isNewer(ballot: Ballot, than: Ballot | undefined): boolean {
  return than === undefined || compareBallots(ballot, than) > 0;
}

function nameOf(comparison: KeyComparison): string {
  return `${comparison.partition}/${layoutName(comparison)}/${comparison.peer}`;
}
