import type { RowKey } from "@coterie/core";
import { causalityOf } from "@coterie/versions";
import type { MerkleAnswer, MerkleQuestion } from "../commands/merkle-question.ts";
import { isRefused } from "../commands/refusal.ts";
import {
  type ReadCommand,
  type ReadResult,
  rowRead,
  type ScanCommand,
  type ScannedRow,
  type ScanResult,
} from "../commands/shard-commands.ts";
import { answerMerkle, leafRange } from "../leaves/answer-merkle.ts";
import type { DamagedRows } from "../leaves/damaged-rows.ts";
import type { MerkleLeaves } from "../leaves/merkle-leaves.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { partitionIfPrimary, ringOfEpoch } from "../ring/ring-check.ts";
import { getRow } from "../row-format/held-row.ts";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import { partitionRange } from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/** Reads committed rows, one by one or a partition at a time, and answers questions about their Merkle leaves. */
export class CommittedRows {
  readonly #meta: ShardMeta;
  readonly #leaves: MerkleLeaves;
  readonly #damagedRows: DamagedRows;
  readonly #eraStore: EraStore;

  constructor(meta: ShardMeta, eraStore: EraStore, leaves: MerkleLeaves, damagedRows: DamagedRows) {
    this.#meta = meta;
    this.#eraStore = eraStore;
    this.#leaves = leaves;
    this.#damagedRows = damagedRows;
  }

  read(transaction: OrderedTransaction, command: ReadCommand): ReadResult {
    const partition = partitionIfPrimary(this.#meta, command);
    if (isRefused(partition)) return partition;
    const held = getRow(transaction, command.rowKey);
    if (held.state === "damaged") this.noteDamaged(command.rowKey, partition);
    const versions = held.stored?.versions;
    const causality = versions !== undefined && command.want === "causality";
    return rowRead(
      causality ? causalityOf(versions) : versions,
      held.state === "damaged" || this.#meta.isCommittedAsRecovering(partition),
      this.#meta.epoch,
      this.#eraStore.committed(partition),
    );
  }

  /**
   * The next rows of a partition. This node need not own it, because leftovers of a ring change are scanned as well.
   */
  scan(transaction: OrderedTransaction, command: ScanCommand): ScanResult {
    const shardRing = ringOfEpoch(this.#meta, command.epoch);
    if (isRefused(shardRing)) return shardRing;
    const { partition, leaves } = command;
    const range =
      leaves === undefined
        ? partitionRange(partition, this.#meta.partitions)
        : leafRange(this.#leaves, partition, leaves.from, leaves.to);
    const slice = scanRows(transaction, range, command);
    for (const rowKey of slice.damaged) this.noteDamaged(rowKey, partition);
    return {
      type: "rows",
      rows: slice.rows,
      suspects: slice.damaged.length,
      next: slice.next,
      recovering: slice.damaged.length > 0 || this.#meta.isCommittedAsRecovering(partition),
      epoch: this.#meta.epoch,
      era: this.#eraStore.committed(partition),
    };
  }

  merkle(transaction: OrderedTransaction, question: MerkleQuestion): MerkleAnswer {
    const shardRing = ringOfEpoch(this.#meta, question.epoch);
    if (isRefused(shardRing)) return shardRing;
    if (question.type === "empty") {
      const partitions = question.partitions.filter((each) => this.#isEmpty(transaction, each));
      return { type: "empty", partitions };
    }
    return answerMerkle(
      transaction,
      this.#leaves,
      question,
      (rowKey) => this.#damagedRows.add(rowKey),
      (partition) =>
        this.#meta.isCommittedAsRecovering(partition) ||
        this.#damagedRows.in(partition, this.#meta.partitions).length > 0,
    );
  }

  #isEmpty(transaction: OrderedTransaction, partition: number): boolean {
    if (this.#meta.isCommittedAsRecovering(partition)) return false;
    if (this.#eraStore.committed(partition) !== undefined) return false;
    if (this.#meta.droppedBefore(transaction, partition) > 0) return false;
    const { from, to } = partitionRange(partition, this.#meta.partitions);
    return (["rows", "linearizableKeys", "hints"] as const).every(
      (space) => transaction.range(space, from, to, 1).length === 0,
    );
  }

  /**
   * Remembers a damaged row. If it is a new one, the sums of its partition still include it, so the partition is read
   * again.
   */
  noteDamaged(rowKey: RowKey, partition: number): void {
    if (this.#damagedRows.add(rowKey)) this.#leaves.doubt(partition);
  }
}

const BYTES_MAX = 1 << 20;
/** A slice without values reads them all the same, and the shard's writes wait meanwhile. */
const READ_BYTES_MAX = 4 << 20;
/** One slice passes over this many rows that are damaged or of another N. All others wait for the shard meanwhile. */
const PASSED_MAX = 4_096;

interface ScanSlice {
  readonly rows: readonly ScannedRow[];
  /** The keys of damaged rows, which are left out. */
  readonly damaged: readonly Uint8Array[];
  /** Where the next slice starts. Undefined if this was the last. */
  readonly next: Uint8Array | undefined;
}

/**
 * Reads the next rows of a range, at most `limit` of them and about 1 MiB. There may be none, and still a next slice.
 */
function scanRows(
  transaction: OrderedTransaction,
  range: { readonly from: Uint8Array; readonly to: Uint8Array | undefined },
  { from, limit, want, leaves }: ScanCommand,
): ScanSlice {
  const rows: ScannedRow[] = [];
  const damaged: Uint8Array[] = [];
  let bytes = 0;
  let readBytes = 0;
  let passed = 0;
  for (const { key, value } of entriesOf(transaction, "rows", from ?? range.from, range.to)) {
    const isLarge = bytes >= BYTES_MAX || readBytes >= READ_BYTES_MAX;
    if (rows.length >= limit || isLarge || passed + damaged.length >= PASSED_MAX) {
      return { rows, damaged, next: key };
    }
    const stored = decodeFoundRow(key, value);
    if (stored === undefined) {
      damaged.push(key);
      continue;
    }
    if (leaves !== undefined && stored.n !== leaves.n) {
      passed++;
      continue;
    }
    const versions = want === "causality" ? causalityOf(stored.versions) : stored.versions;
    rows.push({ rowKey: key, versions });
    bytes += key.length + versions.length;
    readBytes += value.length;
  }
  return { rows, damaged, next: undefined };
}
