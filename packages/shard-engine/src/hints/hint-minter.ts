import { type Clock, listNodeIds, type Random } from "@coterie/core";
import type { HybridClock } from "@coterie/versions";
import { isRefused, type Refused } from "../commands/refusal.ts";
import type { MintCommand, Minted } from "../commands/shard-commands.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { addToRow, mintedOf } from "../rows/add-to-row.ts";
import type { RowLimits } from "../rows/add-write-to-row.ts";
import { DotMinter } from "../rows/dot-minter.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import type { HintGuard, HintStore } from "./hint-store.ts";

export interface HintMinterParts {
  readonly meta: ShardMeta;
  readonly hints: HintStore;
  readonly eraStore: EraStore;
  readonly eraGuard: HintGuard;
  readonly random: Random;
  readonly clock: Pick<Clock, "nowMs">;
  /** The clock that timestamps rows as well. */
  readonly hybridClock: HybridClock;
  readonly limits: RowLimits;
}

/**
 * Mints writes to keys whose primaries cannot be reached. This node knows only the row's hint. So it adds the new
 * version to the hint, and keeps it there until every primary has it. A second write then sees the first.
 *
 * Invariant: hints have an actor of their own. In a clock, an interval may be extended only over dots that are not
 * writes to the same key. But a node that gains or loses the partition writes the same key to its row and to its hint.
 */
export class HintMinter {
  readonly #parts: HintMinterParts;
  #minter: DotMinter | undefined;

  constructor(parts: HintMinterParts) {
    this.#parts = parts;
  }

  mint(transaction: OrderedTransaction, command: MintCommand): Minted | Refused {
    const { hints, eraStore, eraGuard, hybridClock, limits } = this.#parts;
    const place = hints.placeIfMayKeep(transaction, command, eraGuard);
    if (isRefused(place)) return place;
    const { ring, partition } = place;
    const { rowKey, bucket } = command;
    const held = hints.held(transaction, rowKey);
    const stored = held && { ...held, n: bucket.n };
    const minter = this.#openMinter(transaction);
    const written = addToRow(command, stored, { minter, hybridClock, limits });
    if (written.type === "refused") return written;
    const { dot, versions } = written;
    const isUnchanged = written.type === "unchanged";
    const full = hints.put(transaction, rowKey, {
      intendedFor: listNodeIds(ring.allPrimaries(partition, bucket.n)),
      versions,
      ownDot: isUnchanged && held !== undefined ? held.ownDot : dot,
    });
    if (full !== undefined) return full;
    return mintedOf(written, false, eraStore.currentIfSwept(partition));
  }

  /**
   * To be called when the transaction has ended. If it failed, its dots may be stored on other nodes, so their actor
   * mints no more.
   */
  afterTransaction(committed: boolean): void {
    if (!committed) this.#minter = undefined;
  }

  #openMinter(transaction: OrderedTransaction): DotMinter {
    if (this.#minter === undefined) {
      this.#minter = new DotMinter(this.#parts.random);
      const { meta, clock } = this.#parts;
      meta.stageActor(transaction, this.#minter.actor, clock.nowMs());
    }
    return this.#minter;
  }
}
