import { assert, ByteReader, ByteWriter, fromHex, toHex } from "@coterie/core";
import { type Era, FIRST_ERA } from "@coterie/versions";
import type { RoundId } from "../commands/collection-commands.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { listMeta, putMeta } from "./meta-space.ts";

/**
 * The key is `era/<partition>`. The value has `swept`, `lastClosed`, and the id of the round whose sweep was answered
 * last.
 */
const ERA = "era/";

const NO_ROUND: RoundId = "0".repeat(16);

interface StoredEra {
  readonly era: Era;
  readonly roundId: RoundId;
}

const NEVER_SWEPT: StoredEra = { era: FIRST_ERA, roundId: NO_ROUND };

/**
 * Stores the eras of a shard's partitions. Reads see the eras of the last commit. Writes see those of their own
 * transaction, so a merge in the same batch as a sweep is judged by the new era.
 */
export class EraStore {
  readonly #committed = new Map<number, StoredEra>();
  readonly #staged = new Map<number, StoredEra>();

  constructor(transaction: OrderedTransaction) {
    for (const { key, value } of listMeta(transaction, ERA)) {
      const reader = new ByteReader(value);
      const era = { swept: reader.varint(), lastClosed: reader.varint() };
      this.#committed.set(Number(key.slice(ERA.length)), { era, roundId: toHex(reader.raw(8)) });
    }
  }

  /** The era at the last commit. Undefined if the partition was never swept. */
  committed(partition: number): Era | undefined {
    return this.#committed.get(partition)?.era;
  }

  /** The eras at the last commit of all partitions that were ever swept: [partition, swept, collected]. */
  get list(): readonly (readonly [number, number, number])[] {
    return [...this.#committed].map(([partition, { era }]) => [
      partition,
      era.swept,
      era.lastClosed,
    ]);
  }

  /** The era in the open transaction. */
  current(partition: number): Era {
    return this.#currentOf(partition).era;
  }

  /** The same as answers name it: undefined if the partition was never swept. */
  currentIfSwept(partition: number): Era | undefined {
    const era = this.current(partition);
    return era.swept === 0 ? undefined : era;
  }

  /** The round whose sweep was answered last, in the open transaction. */
  currentRoundId(partition: number): RoundId {
    return this.#currentOf(partition).roundId;
  }

  stage(transaction: OrderedTransaction, partition: number, era: Era, roundId = NO_ROUND): void {
    const { swept, lastClosed } = era;
    const before = this.current(partition);
    assert(swept >= before.swept && lastClosed >= before.lastClosed, "an era never goes back");
    assert(lastClosed <= swept, "a round is swept before it is closed");
    const value = new ByteWriter(24).varint(swept).varint(lastClosed).raw(fromHex(roundId)!);
    putMeta(transaction, ERA + partition, value.finish());
    this.#staged.set(partition, { era: { swept, lastClosed }, roundId });
  }

  /** Cancels the round of the last sweep by forgetting its id, so that its close is refused. `swept` stays as it is. */
  voidRound(transaction: OrderedTransaction, partition: number): void {
    const { era, roundId } = this.#currentOf(partition);
    if (roundId !== NO_ROUND) this.stage(transaction, partition, era, NO_ROUND);
  }

  /** Called when the transaction has ended. */
  afterTransaction(committed: boolean): void {
    if (this.#staged.size === 0) return;
    if (committed)
      for (const [partition, stored] of this.#staged) this.#committed.set(partition, stored);
    this.#staged.clear();
  }

  #currentOf(partition: number): StoredEra {
    return this.#staged.get(partition) ?? this.#committed.get(partition) ?? NEVER_SWEPT;
  }
}
