import type { ShardIndexes } from "../indexes/shard-indexes.ts";
import type { ShardJournals } from "../journal/shard-journals.ts";
import type { FurtherChecks } from "../leaves/scrub.ts";
import { checkMetaEntry } from "../meta/meta-space.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import { partitionOfRow, partitionRange } from "../row-format/row-key.ts";
import { entriesOf, successor } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import type { DamageHandler } from "./damage-handler.ts";

const SPACES = ["linearizableKeys", "hints", "meta", "journal", "indexEntries"] as const;
const FIRST_KEY = new Uint8Array(0);
/** A step over large values ends early. All writes of the shard wait while it runs. */
const STEP_BYTES = 1 << 20;

/** The part of the scrub that reads all that is no row, and verifies each checksum. */
export class OtherSpaces implements FurtherChecks {
  readonly #meta: ShardMeta;
  readonly #journals: ShardJournals;
  readonly #indexes: ShardIndexes;
  readonly #damage: DamageHandler;
  /** The index of the space that is being read, and the next key in it. */
  #space = 0;
  #from: Uint8Array = FIRST_KEY;

  constructor(
    meta: ShardMeta,
    journals: ShardJournals,
    indexes: ShardIndexes,
    damage: DamageHandler,
  ) {
    this.#meta = meta;
    this.#journals = journals;
    this.#indexes = indexes;
    this.#damage = damage;
  }

  get hasEnded(): boolean {
    return this.#space === SPACES.length;
  }

  get entries(): number {
    // An audit reads each entry and its row.
    const { indexes = [] } = this.#indexes.stats;
    return indexes.reduce((sum, { entries }) => sum + 2 * entries, this.#meta.linearizableKeys);
  }

  rewind(): void {
    this.#begin(0);
    this.#journals.rewindCheck();
    this.#indexes.audit.rewind();
  }

  step(transaction: OrderedTransaction, entriesMax: number): void {
    let [entries, bytes] = [0, 0];
    for (let space = SPACES[this.#space]; space !== undefined; space = SPACES[this.#space]) {
      if (space === "journal") {
        if (this.#journals.checkSome(transaction, entriesMax)) return;
      } else if (space === "indexEntries") {
        if (this.#indexes.audit.step(transaction, entriesMax)) return;
      } else {
        for (const { key, value } of entriesOf(transaction, space, this.#from, undefined)) {
          if (space === "meta") checkMetaEntry(transaction, { key, value });
          else if (decodeFoundRow(key, value) === undefined) this.#damage.noteDamaged(space, key);
          this.#from = successor(key);
          bytes += value.length;
          if (++entries >= entriesMax || bytes >= STEP_BYTES) return;
        }
      }
      this.#begin(this.#space + 1);
    }
  }

  skip(): void {
    const { partitions } = this.#meta;
    const hasPartitions =
      SPACES[this.#space] === "linearizableKeys" || SPACES[this.#space] === "hints";
    const { to } = partitionRange(partitionOfRow(this.#from, partitions), partitions);
    if (hasPartitions && to !== undefined) this.#from = to;
    else this.#begin(this.#space + 1);
  }

  #begin(space: number): void {
    this.#space = space;
    this.#from = FIRST_KEY;
  }
}
