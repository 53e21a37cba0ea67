import { create } from "@bufbuild/protobuf";
import type { RoundCommand, SweepCommand } from "@coterie/shard-engine";
import { hasMissedRound } from "@coterie/versions";
import { type CollectionCall, type CollectionResult, CollectionResultSchema } from "@coterie/wire";
import type { ClockCheck } from "../../cluster/peers/clock-check.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { eraField, fieldsOfEra } from "../../local/wire/era.ts";
import { type PeerRefusal, refusalToWire } from "../../local/wire/refusal.ts";
import { type CollectionRequest, collectionRequestOf } from "./collection-call.ts";
import type { EraSync } from "./era-sync.ts";

export interface CollectionParticipantParts {
  readonly store: Pick<
    NodeStore,
    "adoptClosedRound" | "ask" | "eraOf" | "eras" | "refreshEras" | "stats" | "takeCollectionStep"
  >;
  readonly cluster: Pick<Cluster, "hasRing" | "ring">;
  readonly clockCheck: Pick<ClockCheck, "clusterMs">;
  readonly eraSync: Pick<EraSync, "knowledge">;
  /** Tries to deliver every hint once. */
  readonly drainHints: () => Promise<unknown>;
  /** Number of partitions of which this node may still have rows that it gave up in a ring change. */
  readonly leftovers: () => number;
}

/**
 * Answers the steps of collection rounds at this node, whichever node leads them. The shard does most of the work
 * (`ShardCollector`). This class adds what only the whole node knows or can do: it checks for leftovers, and delivers
 * hints.
 */
export class CollectionParticipant {
  readonly #parts: CollectionParticipantParts;

  constructor(parts: CollectionParticipantParts) {
    this.#parts = parts;
  }

  answer(call: CollectionCall): Promise<CollectionResult> {
    const request = collectionRequestOf(call);
    switch (request.type) {
      case "vote":
        return this.#vote(request);
      case "sweep":
        return this.#sweep(request);
      case "close":
      case "delete":
        return this.#closeOrDelete(request);
      case "erasAndLivingActors":
        return this.#erasAndLivingActors();
      case "unknown": {
        const { epoch, partition } = call;
        const detail = "does not know this step: it runs an older release";
        return Promise.resolve(this.#refused({ reason: "unknownStep", epoch, detail }, partition));
      }
    }
  }

  /** Says for each row whether this node has the same versions as the leader. A recovering node refuses to vote. */
  async #vote(question: Extract<CollectionRequest, { type: "vote" }>): Promise<CollectionResult> {
    const { epoch, partition } = question;
    const { store, clockCheck } = this.#parts;
    const { clusterMs } = clockCheck;
    const answer = await store.ask(partition, "collection", { ...question, clusterMs });
    if (answer.type === "refused") return this.#refused(answer, partition);
    if (answer.type !== "vote") throw new Error("a shard answered a vote with something else");
    if (answer.recovering) {
      const detail = "it is recovering the partition";
      return this.#refused({ reason: "recovering", epoch, detail }, partition);
    }
    return create(CollectionResultSchema, {
      epoch,
      holds: [...answer.holds],
      ...eraField(answer.era),
      // `actor` comes back with the sweep, which checks that the actor is still the same. A shard without an actor
      // (after a commit in doubt) sends "none", and so fails that check.
      actor: answer.actor ?? "none",
    });
  }

  /**
   * Checks that this node has no leftovers, and lets the shard check the rest. If the shard has hints of the partition,
   * they are delivered, and it is asked once more.
   */
  async #sweep(command: SweepCommand): Promise<CollectionResult> {
    const { epoch, partition, lastClosed } = command;
    const { store, drainHints, leftovers, cluster } = this.#parts;
    const ownEpoch = cluster.hasRing ? cluster.ring.record.epoch : 0;
    // The shard checks the epoch too, but it may be ahead of the event loop. `leftovers()` is computed here, for the
    // ring of the event loop, so that ring must be the ring of the round.
    if (epoch !== ownEpoch) {
      const detail = `serves under epoch ${ownEpoch}`;
      return this.#refused({ reason: "epoch", epoch: ownEpoch, detail }, partition);
    }
    // A leftover may be an old value of a deleted key. The node knows only how many partitions have leftovers, not
    // which, so any leftover stops the sweep. `leftovers()` is also at least 1 until the node has checked under this
    // ring.
    if (leftovers() > 0) {
      const detail = "still holds rows that a ring change took from it";
      return this.#refused({ reason: "leftovers", epoch, detail }, partition);
    }
    let staged = await store.takeCollectionStep(command);
    if (staged.type === "refused" && staged.reason === "hints") {
      await drainHints();
      staged = await store.takeCollectionStep(command);
    }
    if (staged.type !== "refused") return create(CollectionResultSchema, { epoch });
    // If the sweep shows that this node has missed an earlier round, it discards the partition and recovers it.
    if (hasMissedRound(store.eraOf(partition), lastClosed))
      await store.adoptClosedRound(partition, lastClosed);
    return this.#refused(staged, partition);
  }

  /** The shard does all the work of these two steps (`ShardCollector`). */
  async #closeOrDelete(command: RoundCommand): Promise<CollectionResult> {
    const { epoch, partition } = command;
    const staged = await this.#parts.store.takeCollectionStep(command);
    if (staged.type === "refused") return this.#refused(staged, partition);
    if (staged.type !== "collected") return create(CollectionResultSchema, { epoch });
    const { deleted, folded, kept } = staged;
    return create(CollectionResultSchema, { epoch, deleted, folded, kept });
  }

  /** Says which rounds this node knows to be closed, and which actors may still mint here. `EraSync` asks this. */
  async #erasAndLivingActors(): Promise<CollectionResult> {
    const { store, cluster, eraSync } = this.#parts;
    // Read the epoch first, then the eras. The asker relies on the eras containing all rounds of earlier epochs. In the
    // other order, this node could close a round and install the next ring between the two reads, and would report the
    // new epoch without that round.
    const epoch = cluster.hasRing ? cluster.ring.record.epoch : 0;
    const { knowsEras, hasEverKnownEras: knewEras } = await eraSync.knowledge();
    const actors = (await store.stats()).flatMap(({ actor }) => actor ?? []);
    await store.refreshEras();
    const eras = [...store.eras].map(([partition, era]) => ({ partition, ...fieldsOfEra(era) }));
    return create(CollectionResultSchema, { epoch, eras, actors, knowsEras, knewEras });
  }

  #refused(refused: PeerRefusal, partition: number): CollectionResult {
    const era = eraField(this.#parts.store.eraOf(partition));
    return create(CollectionResultSchema, { ...refusalToWire(refused), ...era });
  }
}
