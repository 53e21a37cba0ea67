import { create } from "@bufbuild/protobuf";
import type { Refused, RoundId, SweepPartitionCommand } from "@coterie/shard-engine";
import { hasMissedRound } from "@coterie/versions";
import {
  type CollectionCall,
  type CollectionResult,
  CollectionResultSchema,
  type CollectionRow,
  Refusal,
} from "@coterie/wire";
import type { NodeStore } from "../data-directory/node-store.ts";
import type { Cluster } from "../membership/cluster.ts";
import { roundIdFromWire, rowFromWire } from "../wire/collection-call.ts";
import { eraField } from "../wire/era.ts";
import { refusalToWire } from "../wire/refusal.ts";
import { type EraSync, knowledgeToWire } from "./era-sync.ts";

export interface CollectionParticipantParts {
  readonly store: NodeStore;
  readonly cluster: Cluster;
  readonly eraSync: Pick<EraSync, "knowledge">;
  /** Tries to deliver every hint once. */
  readonly drainHints: () => Promise<unknown>;
  /** Number of partitions of which this node may still have rows that it gave up in a ring change. */
  readonly leftovers: () => number;
}

/** Answers the steps of collection rounds, which this node or another one leads. */
export class CollectionParticipant {
  readonly #parts: CollectionParticipantParts;

  constructor(parts: CollectionParticipantParts) {
    this.#parts = parts;
  }

  answer({ epoch, partition, step }: CollectionCall): Promise<CollectionResult> {
    switch (step.case) {
      case "vote":
        return this.#vote(epoch, partition, step.value.rows);
      case "sweep": {
        const { round, swept, collected, voter } = step.value;
        const actor = voter === "" ? undefined : voter;
        const sweep = { epoch, partition, round: roundIdFromWire(round), swept, collected, actor };
        return this.#sweep({ type: "sweepPartition", ...sweep });
      }
      case "end":
        return this.#closeAndDelete(
          epoch,
          partition,
          roundIdFromWire(step.value.round),
          step.value.rows,
        );
      case "news":
        return this.#erasAndMinters();
      case undefined: {
        // The wire has no reason for this. The round ends whatever the reason is, and its leader reports the detail.
        const detail = "does not know this step: it runs an older release";
        const refused = { type: "refused", reason: "storage", epoch, detail } as const;
        return Promise.resolve(this.#refused(refused, partition));
      }
    }
  }

  async #vote(epoch: number, partition: number, rows: CollectionRow[]): Promise<CollectionResult> {
    const question = { type: "vote" as const, epoch, partition, rows: rows.map(rowFromWire) };
    const answer = await this.#parts.store.answerCollectionQuestion(question);
    if (answer.type === "refused") return this.#refused(answer, partition);
    if (answer.type !== "vote") throw new Error("a shard answered a vote with something else");
    if (answer.recovering) {
      const detail = "it is recovering the partition";
      return create(CollectionResultSchema, { refusal: Refusal.RECOVERING, epoch, detail });
    }
    return create(CollectionResultSchema, {
      epoch,
      holds: [...answer.holds],
      ...eraField(answer.era),
      // Without an actor, nobody can mint here now. The sweep is refused then, as after a restart.
      voter: answer.actor ?? "none",
    });
  }

  /**
   * The shard refuses a sweep while it has hints of the partition. Then the hints are delivered, and the shard is asked
   * once more.
   */
  async #sweep(command: SweepPartitionCommand): Promise<CollectionResult> {
    const { epoch, partition } = command;
    const { store, drainHints, leftovers, cluster } = this.#parts;
    const present = cluster.hasRing ? cluster.ring.record.epoch : 0;
    // `leftovers` counts under the ring of the event loop. The shard may have a newer one, so check the epoch here too.
    if (epoch !== present) {
      const detail = `serves under epoch ${present}`;
      return this.#refused({ type: "refused", reason: "epoch", epoch: present, detail }, partition);
    }
    // Leftovers can bring a deleted key back as hints can, and have no reason of their own on the wire.
    if (leftovers() > 0) {
      const detail = "still holds rows that a ring change took from it";
      return create(CollectionResultSchema, { refusal: Refusal.HINTS, epoch, detail });
    }
    let staged = await store.takeCollectionStep(command);
    if (staged.type === "refused" && staged.reason === "hints") {
      await drainHints();
      staged = await store.takeCollectionStep(command);
    }
    if (staged.type !== "refused") return create(CollectionResultSchema, { epoch });
    if (hasMissedRound(store.eraOf(partition), command))
      await store.adoptClosedRound(partition, command.collected);
    return this.#refused(staged, partition);
  }

  async #closeAndDelete(
    epoch: number,
    partition: number,
    roundId: RoundId,
    rows: CollectionRow[],
  ): Promise<CollectionResult> {
    const command = { type: "collectRows", epoch, partition, round: roundId } as const;
    const staged = await this.#parts.store.takeCollectionStep({
      ...command,
      rows: rows.map(rowFromWire),
    });
    if (staged.type === "refused") return this.#refused(staged, partition);
    if (staged.type !== "collected") throw new Error("a shard closed a round with something else");
    const { deleted, folded, kept } = staged;
    return create(CollectionResultSchema, { epoch, deleted, folded, kept });
  }

  async #erasAndMinters(): Promise<CollectionResult> {
    const { store, cluster, eraSync } = this.#parts;
    // The asker takes these eras as complete for all rings before this epoch. So the epoch is read first: once this
    // node has that ring, it takes part in no round of an older one.
    const epoch = cluster.hasRing ? cluster.ring.record.epoch : 0;
    const knowledge = knowledgeToWire(await eraSync.knowledge());
    const actors = (await store.stats()).flatMap(({ actor }) => actor ?? []);
    await store.refreshEras();
    const eras = [...store.eras].map(([partition, era]) => ({ partition, ...era }));
    return create(CollectionResultSchema, { epoch, eras, actors, ...knowledge });
  }

  #refused(refused: Refused, partition: number): CollectionResult {
    const era = eraField(this.#parts.store.eraOf(partition));
    return create(CollectionResultSchema, { ...refusalToWire(refused), ...era });
  }
}
