import { assert, compareBytes, type NodeId, type RowKey, type Token } from "@coterie/core";
import { encodeRingRecord, type RingRecord } from "@coterie/hash-ring";
import type { TreeId } from "@coterie/merkle-tree";
import {
  type AdoptEraCommand,
  type ClearLinearizableCommand,
  type CollectionAnswer,
  type CollectionQuestion,
  type CommitResult,
  type HintScanResult,
  type KeptHint,
  type LinearizableRead,
  type LinearizableScan,
  type LinearizableScanResult,
  type MerkleAnswer,
  type MerkleQuestion,
  type MetaEntry,
  partitionOfRow,
  partitionRange,
  type ReadCommand,
  type ReadLinearizableCommand,
  type ReadResult,
  type RoundCommand,
  type ScanCommand,
  type ScanResult,
  type ShardMailbox,
  type ShardStats,
  type ShardWrite,
  type Staged,
  shardOfRow,
  type WriteCommand,
} from "@coterie/shard-engine";
import { type Era, FIRST_ERA, type RoundNumber } from "@coterie/versions";
import { StoreFailure } from "../store-failure.ts";

const PROBE = "probe";
/** Partitions that a shard looks at in one go. All its writes wait meanwhile. */
const EMPTY_AT_ONCE = 128;

/** Whether a write is counted towards a quorum. */
const CONFIRMS: Readonly<Record<WriteCommand["type"], boolean>> = {
  mint: true,
  merge: true,
  keepHint: true,
  dropHint: false,
  dropRow: false,
  installRing: false,
  putMeta: false,
  setRecoveryEpoch: false,
  setRecovering: false,
  dropDamaged: false,
  sweepPartition: false,
  closeRound: false,
  collectRows: false,
  adoptEra: false,
  linearizable: true,
  clearLinearizableKeys: false,
  noteDroppedKeys: false,
};

/** The commit of a row. `ringMayBeOld`: its epoch was checked while `NodeStore.distrustRing` was in force. */
export type RowCommit = CommitResult & { readonly ringMayBeOld?: true };

/** A write of a row. */
export interface RowWrite extends ShardWrite {
  readonly committed: Promise<RowCommit>;
}

/** A partition of which this replica may lack data. */
export interface RecoveringPartition {
  readonly partition: number;
  /** Needed to end the recovery: see `NodeStore.endRecovery`. */
  readonly mark: number;
  /** The recovery may end from this ring epoch on. 0 if none is set yet. */
  readonly epoch: number;
}

/** A hint that cannot be delivered, and the shard that keeps it. */
export interface DamagedHint {
  readonly row: RowKey;
  readonly shard: number;
}

/**
 * This node's shards as one store. All access to the disk goes through here. A row lives in shard
 * `partition mod shards`, and the node's own facts in shard 0.
 */
export class NodeStore {
  readonly #shards: readonly ShardMailbox[];
  readonly #eras = new Map<number, Era>();
  #partitions = 1;
  /** Writes that count towards a quorum wait while this is pending. */
  #held: Promise<void> | undefined;
  /** Why writes that count towards a quorum are refused now. */
  #whyRefused: string | undefined;
  /** The partitions whose commits do not count for strict writes: see `distrustRing`. */
  readonly #distrusted = new Set<number>();
  #onCommit: ((committed: Promise<CommitResult>) => void) | undefined;
  #lastStats: readonly ShardStats[] | undefined;

  constructor(shards: readonly ShardMailbox[]) {
    assert(shards.length > 0, "a node has at least one shard");
    this.#shards = shards;
  }

  /** Synchronous if the shard has the row in memory. */
  read(command: ReadCommand): ReadResult | Promise<ReadResult> {
    return this.#shardOf(command.row).read(command);
  }

  /** Reads rows of one partition. */
  scan(command: ScanCommand): Promise<ScanResult> {
    return this.#shardWith(command.partition).scan(command);
  }

  /** Reads what this replica has accepted for a linearizable key. */
  readLinearizableKey(
    command: ReadLinearizableCommand,
  ): LinearizableRead | Promise<LinearizableRead> {
    return this.#shardOf(command.row).readLinearizableKey(command);
  }

  /** Reads linearizable keys of one partition. */
  scanLinearizableKeys(scan: LinearizableScan): Promise<LinearizableScanResult> {
    return this.#shardWith(scan.partition).scanLinearizableKeys(scan);
  }

  /** Deletes linearizable keys of one partition. Throws `StoreFailure`. */
  async clearLinearizableKeys(command: Omit<ClearLinearizableCommand, "type">): Promise<void> {
    await durable(
      this.#shardWith(command.partition).write({ type: "clearLinearizableKeys", ...command }),
    );
  }

  /** Notes that another replica has dropped deleted linearizable keys. Throws `StoreFailure`. */
  async noteDroppedKeys(partition: number, before: number): Promise<void> {
    const note = { type: "noteDroppedKeys", partition, before } as const;
    await durable(this.#shardWith(partition).write(note));
  }

  /** Answers a question of a collection round about committed rows of one partition. */
  answerCollectionQuestion(question: CollectionQuestion): Promise<CollectionAnswer> {
    return this.#shardWith(question.partition).collection(question);
  }

  /** Takes a step of a collection round in one partition: sweep, close or delete. */
  takeCollectionStep(command: RoundCommand): Promise<Staged> {
    return this.#changeEra(command);
  }

  /** Takes over the era of rows that this node copies, or of another owner. See `EraGuard.adopt`. */
  adoptEra(era: Omit<AdoptEraCommand, "type">): Promise<Staged> {
    return this.#changeEra({ type: "adoptEra", ...era });
  }

  /** Called when this node has heard that a collection round was closed, and that it may have missed it. */
  adoptClosedRound(partition: number, lastClosed: RoundNumber): Promise<Staged> {
    return this.adoptEra({ partition, swept: lastClosed, collected: lastClosed });
  }

  async #changeEra(command: RoundCommand | AdoptEraCommand): Promise<Staged> {
    const write = this.#shardWith(command.partition).write(command);
    const staged = await write.staged;
    if (staged.type === "refused") return staged;
    const committed = await write.committed;
    await this.refreshEras();
    if (committed.type === "committed") return staged;
    const { detail } = committed;
    return { type: "refused", reason: "storage", detail, epoch: 0 };
  }

  /**
   * The era of a partition, as far as the event loop knows it. It is never later than the shard's own, so a request
   * that gets it now never looks younger than it is.
   */
  eraOf(partition: number): Era {
    return this.#eras.get(partition) ?? FIRST_ERA;
  }

  /** The eras of all partitions that were ever swept. */
  get eras(): ReadonlyMap<number, Era> {
    return this.#eras;
  }

  /** Reads the eras from the shards. */
  async refreshEras(): Promise<void> {
    for (const { eras } of await this.stats()) {
      for (const [partition, swept, collected] of eras) {
        this.#eras.set(partition, { swept, collected });
      }
    }
  }

  /** Returns hints of all shards, one shard after the other. `next` continues where a slice ended. */
  async hints(
    from: Uint8Array | undefined,
    limit: number,
  ): Promise<{
    hints: readonly KeptHint[];
    damaged: readonly DamagedHint[];
    next: Uint8Array | undefined;
  }> {
    // The first byte of the cursor is the number of the shard. The rest is the shard's own cursor.
    const shard = from?.[0] ?? 0;
    const inner = from === undefined || from.length === 1 ? undefined : from.subarray(1);
    const isLast = shard + 1 === this.#shards.length;
    const nextShard = isLast ? undefined : Uint8Array.of(shard + 1);
    const result = await this.#shards[shard]!.hints({ from: inner, limit });
    if (result.type === "refused") return { hints: [], damaged: [], next: nextShard };
    const { hints } = result;
    const damaged = (result.damaged ?? []).map((row) => ({ row, shard }));
    if (result.next !== undefined) {
      return { hints, damaged, next: Uint8Array.of(shard, ...result.next) };
    }
    return { hints, damaged, next: nextShard };
  }

  /** Drops a damaged hint. Its key may be damaged, too, and then does not say in which shard it is. */
  dropDamagedHint({ row, shard }: DamagedHint): void {
    this.#shards[shard]!.write({ type: "dropHint", row, versions: new Uint8Array() });
  }

  /** Returns hints of one partition in the order of their rows. `from` is a row, or undefined to begin. */
  async hintsOf(
    partition: number,
    from: Uint8Array | undefined,
    limit: number,
  ): Promise<HintScanResult> {
    const range = partitionRange(partition, this.#partitions);
    const result = await this.#shardWith(partition).hints({ from: from ?? range.from, limit });
    if (result.type === "refused") return result;
    const { to } = range;
    const isWithin = (row: RowKey): boolean => to === undefined || compareBytes(row, to) < 0;
    const { damaged = [], next } = result;
    return {
      type: "hints",
      hints: result.hints.filter(({ row }) => isWithin(row)),
      damaged: damaged.filter(isWithin),
      next: next !== undefined && isWithin(next) ? next : undefined,
    };
  }

  /** Writes one row. */
  write(command: Extract<WriteCommand, { row: RowKey }>): RowWrite {
    const write =
      this.#held === undefined || !CONFIRMS[command.type]
        ? this.#writeNow(command)
        : afterwards(this.#held.then(() => this.#writeNow(command)));
    this.#onCommit?.(write.committed);
    return write;
  }

  #writeNow(command: Extract<WriteCommand, { row: RowKey }>): RowWrite {
    if (this.#whyRefused !== undefined && CONFIRMS[command.type]) {
      return refusedWrite(this.#whyRefused);
    }
    const write = this.#shardOf(command.row).write(command);
    if (this.#distrusted.size === 0) return write;
    const partition = partitionOfRow(command.row, this.#partitions);
    return this.#distrusted.has(partition) ? underOldRing(write) : write;
  }

  /** Holds back later writes that count towards a quorum, until `until` has settled. */
  holdWrites(until: Promise<void>): void {
    const release = (): void => {
      this.#held = undefined;
    };
    this.#held = until.then(release, release);
  }

  /** Refuses later writes that count towards a quorum, so that other nodes take them at once. Undefined: no longer. */
  refuseWrites(why: string | undefined): void {
    this.#whyRefused = why;
  }

  /** Marks later commits in these partitions with `ringMayBeOld`, until `trustRing` or the end of their recovery. */
  distrustRing(partitions: Iterable<number>): void {
    for (const partition of partitions) this.#distrusted.add(partition);
  }

  get isRingDistrusted(): boolean {
    return this.#distrusted.size > 0;
  }

  /** To be called when the newest ring of a majority is installed. */
  trustRing(): void {
    this.#distrusted.clear();
  }

  /** Passes each later write of a row to `watch`, which can time it. */
  watchCommits(watch: (committed: Promise<CommitResult>) => void): void {
    this.#onCommit = watch;
  }

  /** Makes the ring durable on every shard. From then on, rows are found by its number of partitions. */
  async installRing(self: NodeId, record: RingRecord): Promise<void> {
    this.#partitions = record.partitions;
    await this.#onEveryShard({ type: "installRing", self, record: encodeRingRecord(record) });
  }

  /** Marks every partition as one that may lack data. The replica then counts for no read quorum. */
  async markAllRecovering(): Promise<void> {
    await this.#onEveryShard({ type: "setRecovering", partition: "all", recovering: true });
  }

  /** The partitions of which this replica may lack data, ascending. */
  async recoveringPartitions(): Promise<readonly RecoveringPartition[]> {
    const shards = await this.stats();
    return shards
      .flatMap(({ recoveringPartitions, recoveryEpochs, recoveryMark: mark }) =>
        recoveringPartitions.map((partition, i) => ({
          partition,
          mark,
          epoch: recoveryEpochs[i]!,
        })),
      )
      .sort((a, b) => a.partition - b.partition);
  }

  /**
   * Lets these recoveries end in this epoch or a later one, unless more data was lost since they were read. Throws
   * `StoreFailure`.
   */
  async setRecoveryEpoch(epoch: number, partitions: readonly RecoveringPartition[]): Promise<void> {
    await Promise.all(
      [...this.#marksOf(partitions)].map(([shard, mark]) =>
        durable(shard.write({ type: "setRecoveryEpoch", epoch, mark })),
      ),
    );
  }

  /**
   * Lets the partition count for reads again. Throws `StoreFailure` if damage was found since the mark was given, or if
   * the disk fails.
   */
  async endRecovery(partition: number, mark: number): Promise<void> {
    const command = { type: "setRecovering", partition, recovering: false, mark } as const;
    await durable(this.#shardWith(partition).write(command));
    this.#distrusted.delete(partition);
  }

  /**
   * Lets all partitions count for reads again. `partitions` are all that were recovering. Throws `StoreFailure` as
   * `endRecovery` does.
   */
  async endAllRecovery(partitions: readonly RecoveringPartition[]): Promise<void> {
    const command = { type: "setRecovering", partition: "all", recovering: false } as const;
    await Promise.all(
      [...this.#marksOf(partitions)].map(([shard, mark]) =>
        durable(shard.write({ ...command, mark })),
      ),
    );
  }

  /** The partitions in which damaged rows were found and not yet overwritten, ascending. */
  async suspectPartitions(): Promise<readonly number[]> {
    const shards = await this.stats();
    return shards.flatMap(({ suspectPartitions }) => suspectPartitions).sort((a, b) => a - b);
  }

  /** Deletes the damaged rows of one partition, which then has to recover. Throws `StoreFailure`. */
  async dropDamaged(partition: number): Promise<void> {
    await durable(this.#shardWith(partition).write({ type: "dropDamaged", partition }));
  }

  /** Answers a question about the Merkle leaves of one partition. */
  merkle(question: Exclude<MerkleQuestion, { type: "roots" | "empty" }>): Promise<MerkleAnswer> {
    return this.#shardWith(question.of.partition).merkle(question);
  }

  /**
   * The roots of these trees, in the same order. Undefined if the shard is still adding up rows, or does not answer.
   */
  async roots(epoch: number, trees: readonly TreeId[]): Promise<readonly (Token | undefined)[]> {
    const roots: (Token | undefined)[] = trees.map(() => undefined);
    const byShard = this.#shards.map(() => [] as number[]);
    for (const [at, { partition }] of trees.entries())
      byShard[partition % byShard.length]!.push(at);
    await Promise.all(
      byShard.map(async (indices, shard) => {
        if (indices.length === 0) return;
        const ofShard = indices.map((at) => trees[at]!);
        const answer = await this.#shards[shard]!.merkle({ type: "roots", epoch, of: ofShard });
        if (answer.type !== "roots") return;
        for (const [i, at] of indices.entries()) roots[at] = answer.roots[i];
      }),
    );
    return roots;
  }

  /**
   * Finds the partitions of which this node has neither rows nor linearizable keys nor hints, and which had no
   * collection round and are not recovering. None if the node's ring has another epoch, or if the disk fails.
   */
  async emptyPartitions(epoch: number, partitions: readonly number[]): Promise<number[]> {
    const answers = this.#shards.map(async (mailbox, shard) => {
      const empty: number[] = [];
      const own = partitions.filter((partition) => partition % this.#shards.length === shard);
      for (let at = 0; at < own.length; at += EMPTY_AT_ONCE) {
        const asked = own.slice(at, at + EMPTY_AT_ONCE);
        const answer = await mailbox.merkle({ type: "empty", epoch, partitions: asked });
        if (answer.type === "empty") empty.push(...answer.partitions);
      }
      return empty;
    });
    return (await Promise.all(answers)).flat();
  }

  async meta(prefix: string): Promise<readonly MetaEntry[]> {
    const result = await this.#shards[0]!.meta(prefix);
    if (result.type === "refused") throw new StoreFailure(result.detail);
    return result.entries;
  }

  /** Writes a fact of the node. Undefined deletes it. */
  async putMeta(key: string, value: Uint8Array | undefined): Promise<void> {
    await durable(this.#shards[0]!.write({ type: "putMeta", key, value }));
  }

  /** Commits a few bytes on every shard, to find out whether the disk takes writes. Throws `StoreFailure`. */
  async probe(): Promise<void> {
    await this.#onEveryShard({ type: "putMeta", key: PROBE, value: new Uint8Array() });
  }

  /** Waits for the threads of the shards, so it takes as long as a commit takes. */
  async stats(): Promise<readonly ShardStats[]> {
    this.#lastStats = await Promise.all(this.#shards.map((shard) => shard.stats()));
    return this.#lastStats;
  }

  /** What `stats` returned last. Undefined if it never did. */
  get lastStats(): readonly ShardStats[] | undefined {
    return this.#lastStats;
  }

  async close(): Promise<void> {
    await Promise.all(this.#shards.map((shard) => shard.close()));
  }

  #marksOf(recovering: readonly RecoveringPartition[]): ReadonlyMap<ShardMailbox, number> {
    return new Map(recovering.map(({ partition, mark }) => [this.#shardWith(partition), mark]));
  }

  #shardWith(partition: number): ShardMailbox {
    return this.#shards[partition % this.#shards.length]!;
  }

  #shardOf(row: RowKey): ShardMailbox {
    return this.#shards[shardOfRow(row, this.#partitions, this.#shards.length)]!;
  }

  async #onEveryShard(command: WriteCommand): Promise<void> {
    await Promise.all(this.#shards.map((shard) => durable(shard.write(command))));
  }
}

function underOldRing({ staged, committed }: ShardWrite): RowWrite {
  return { staged, committed: committed.then((commit) => ({ ...commit, ringMayBeOld: true })) };
}

function afterwards(write: Promise<RowWrite>): RowWrite {
  return {
    staged: write.then(({ staged }) => staged),
    committed: write.then(({ committed }) => committed),
  };
}

function refusedWrite(detail: string): ShardWrite {
  return {
    staged: Promise.resolve({ type: "refused", reason: "recovering", detail, epoch: 0 }),
    committed: Promise.resolve({ type: "failed", kind: "refused", detail }),
  };
}

async function durable(write: ShardWrite): Promise<void> {
  const staged = await write.staged;
  if (staged.type === "refused") throw new StoreFailure(staged.detail);
  const committed: CommitResult = await write.committed;
  if (committed.type === "failed") throw new StoreFailure(committed.detail);
}
