import {
  create,
  type ReadLeasedJournal,
  type ReadLeasedJournalResult,
  ReadLeasedJournalResultSchema,
  type ReadNamedRows,
  type ReadNamedRowsResult,
  ReadNamedRowsResultSchema,
  ReadLeasedJournal_Step as Step,
} from "@coterie/wire";
import type { CoreWith } from "../../../cluster/core/core.ts";
import type { PassLoop } from "../../../local/background/pass-loop.ts";
import { StoreFailure } from "../../../local/storage/store-failure.ts";
import { NO_EPOCH, refusalToWire } from "../../../local/wire/refusal.ts";
import type { LeftoverRemover } from "../../../upkeep/ring-changes/leftover-remover.ts";
import type { Followers } from "./followers.ts";

export interface JournalServiceParts extends CoreWith<"store" | "buckets" | "cluster"> {
  readonly followers: Followers;
  readonly journalMaintenance: Pick<PassLoop, "start">;
  readonly leftoverRemover: Pick<LeftoverRemover, "report">;
}

const JOURNAL_BYTES = 1 << 20;
/** An answer has at most twice as much. */
const ROWS_BYTES = 2 << 20;

/** Answers the node that serves a follower, with this node's journals and with the rows that they name. */
export class JournalService {
  readonly #parts: JournalServiceParts;

  constructor(parts: JournalServiceParts) {
    this.#parts = parts;
  }

  async readJournals(request: ReadLeasedJournal): Promise<ReadLeasedJournalResult> {
    const { store, buckets, leftoverRemover } = this.#parts;
    try {
      await this.#lease(request);
    } catch (error) {
      if (!(error instanceof StoreFailure)) throw error;
      const refusal = refusalToWire({ reason: "storage", epoch: NO_EPOCH, detail: error.message });
      return create(ReadLeasedJournalResultSchema, refusal);
    }
    if (request.step === Step.END) return create(ReadLeasedJournalResultSchema);
    const answers = await store.askEachShard("leasedJournal", (shards) => ({
      bytesMax: JOURNAL_BYTES / shards,
      ...request,
      limit: Math.ceil(request.limit / shards),
    }));
    const refusal = answers.find((answer) => answer.type === "refused");
    if (refusal !== undefined) return create(ReadLeasedJournalResultSchema, refusalToWire(refusal));
    const pages = answers.filter((answer) => answer.type === "journalPage");
    return create(ReadLeasedJournalResultSchema, {
      pages,
      hasHints: pages.some(({ hasHints }) => hasHints),
      hasLeftovers: leftoverRemover.report().partitions > 0,
      bucketsDigest: buckets.digest,
    });
  }

  async readRows({ epoch, hints, names }: ReadNamedRows): Promise<ReadNamedRowsResult> {
    // A copy, because a view would take its whole buffer to the shard's thread.
    const question = { epoch, hints, names: new Uint8Array(names) };
    const answers = await this.#parts.store.askEachShard("namedRows", (shards) => ({
      bytesMax: ROWS_BYTES / shards,
      ...question,
    }));
    const refusal = answers.find((answer) => answer.type === "refused");
    if (refusal !== undefined) return create(ReadNamedRowsResultSchema, refusalToWire(refusal));
    const read = answers.filter((answer) => answer.type === "namedRows");
    return create(ReadNamedRowsResultSchema, {
      answers: read.map(({ answer }) => answer),
      answered: Math.min(...read.map(({ answered }) => answered)),
      recovering: read.some(({ recovering }) => recovering),
    });
  }

  /** Begins and ends journals as the request says, and notes the follower. Throws `StoreFailure`. */
  async #lease(request: ReadLeasedJournal): Promise<void> {
    const { store, cluster, followers, journalMaintenance } = this.#parts;
    const { step, follower, linearizable, broken, markMs } = request;
    const isReading = step === Step.UNSPECIFIED;
    if (!linearizable) {
      const noted = step === Step.END ? followers.end(follower) : followers.note(follower, markMs);
      // A disk that takes no writes can still be read.
      await noted.catch((error) => {
        if (!(error instanceof StoreFailure) || !isReading) throw error;
      });
    }
    // Under an older ring, the feature level may not allow such a journal yet.
    const mayBegin =
      request.epoch === cluster.ring.record.epoch && (!isReading || broken.length > 0);
    if (!mayBegin && step !== Step.END) return;
    await store.leaseJournals({
      type: "leaseJournal",
      follower,
      linearizable,
      leaseMs: step === Step.END ? 0 : request.leaseMs,
      inPlaceOf: isReading ? broken : [0],
      refill: step !== Step.BEGIN,
    });
    // The maintenance sees in the statistics that it has work.
    await store.stats();
    journalMaintenance.start();
  }
}
