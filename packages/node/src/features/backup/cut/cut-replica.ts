import type { Timer } from "@coterie/core";
import { bucketIdsOf, refused } from "@coterie/shard-engine";
import {
  type CutResult,
  CutResultSchema,
  create,
  type HoldAccepts,
  type ReadLeasedJournal,
  type ReadSnapshot,
} from "@coterie/wire";
import type { Core } from "../../../cluster/core/core.ts";
import { ballotToWire } from "../../../linearizable/linearizable-messages.ts";
import { StoreFailure } from "../../../local/storage/store-failure.ts";
import { refusalToWire } from "../../../local/wire/refusal.ts";

/** A snapshot that nobody reads for this long is forgotten. */
const IDLE_MS = 30_000;

/** This node's part in one cut. */
interface Part {
  /** Ends the hold. Undefined once it has ended. */
  release: (() => void) | undefined;
  /** Ends the hold when its lease is over, and later the snapshot. */
  timer: Timer;
}

/**
 * This node as a member of cuts. It alone decides when its lease is over, and it keeps all this in memory. So no clock,
 * pause or restart can make it confirm a hold during which it has accepted something.
 */
export class CutReplica {
  readonly #parts: Pick<Core, "self" | "store" | "timers">;
  readonly #cuts = new Map<string, Part>();

  constructor(parts: Pick<Core, "self" | "store" | "timers">) {
    this.#parts = parts;
  }

  /** Holds back the accepts of some buckets, and answers when all shards have a snapshot of them. */
  async hold(id: string, request: HoldAccepts): Promise<CutResult> {
    const { store, timers } = this.#parts;
    const bucketIds = request.buckets.flatMap(({ name, generation }) =>
      bucketIdsOf(name, generation),
    );
    const release = this.#cuts.has(id) ? undefined : store.acceptHolds.hold(bucketIds);
    if (release === undefined) return refusal("another backup takes a cut of the bucket");
    this.#cuts.set(id, { release, timer: timers.after(request.leaseMs, () => this.release(id)) });
    const result = await this.#takeSnapshot(id, bucketIds, request.journal!);
    if (result.members.length === 0 || !this.#cuts.has(id)) this.end(id);
    return result;
  }

  /** Lets the writers go on, and tells whether they were held until now. */
  release(id: string): CutResult {
    const part = this.#cuts.get(id);
    const wasHeld = part?.release !== undefined;
    if (wasHeld) {
      part.release!();
      part.release = undefined;
      this.#keep(id, part);
    }
    return create(CutResultSchema, { wasHeld });
  }

  async read(id: string, { rows, withStates }: ReadSnapshot): Promise<CutResult> {
    const part = this.#cuts.get(id);
    if (part !== undefined && part.release === undefined) this.#keep(id, part);
    const read = await this.#parts.store.readSnapshot({ id, rows, withStates });
    if (read.type === "refused") return create(CutResultSchema, refusalToWire(read));
    const keys = read.keys.map(({ ballot, ...key }) =>
      ballot === undefined ? key : { ballot: ballotToWire(ballot), ...key },
    );
    return create(CutResultSchema, { keys });
  }

  end(id: string): CutResult {
    this.release(id);
    this.#cuts.get(id)?.timer.cancel();
    this.#cuts.delete(id);
    void this.#parts.store.askEachShard("endSnapshot", () => id);
    return create(CutResultSchema);
  }

  stop(): void {
    for (const id of this.#cuts.keys()) this.end(id);
  }

  /** The journals are asked first. So the snapshot has all that they name, also if the hold has ended meanwhile. */
  async #takeSnapshot(
    id: string,
    bucketIds: string[],
    journal: ReadLeasedJournal,
  ): Promise<CutResult> {
    const { self, store } = this.#parts;
    try {
      // Shards read before they write. This write waits for the accepts that have passed before the hold.
      await store.maintainJournals(false);
    } catch (error) {
      if (error instanceof StoreFailure) return refusal(error.message);
      throw error;
    }
    const ends = await store.askEachShard("leasedJournal", () => ({ bytesMax: 0, ...journal }));
    const { epoch } = journal;
    const begun = await store.askEachShard("beginSnapshot", () => ({ id, epoch, bucketIds }));
    const failed = [...ends, ...begun].find((answer) => answer.type === "refused");
    if (failed !== undefined) return create(CutResultSchema, refusalToWire(failed));
    const pages = ends.filter((answer) => answer.type === "journalPage");
    const member = {
      node: self,
      counts: pages.every(({ end }) => end !== undefined),
      journals: pages.map((page) => page.journal),
      ends: pages.map(({ after }) => after),
      recovering: begun.flatMap((answer) => ("recovering" in answer ? answer.recovering : [])),
    };
    return create(CutResultSchema, { members: [member] });
  }

  #keep(id: string, part: Part): void {
    part.timer.cancel();
    part.timer = this.#parts.timers.after(IDLE_MS, () => this.end(id));
  }
}

function refusal(detail: string): CutResult {
  return create(CutResultSchema, refusalToWire(refused("invalid", detail)));
}
