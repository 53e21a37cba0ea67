import { assert, type Clock, type NodeId, type RowKey, type Token } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { encodeRingRecord } from "@coterie/hash-ring/internal";
import type { TreeId } from "@coterie/merkle-tree/internal";
import {
  type AdoptEraCommand,
  type AnswerTo,
  type ClearLinearizableCommand,
  type CollectableRow,
  type CommitResult,
  type DropRowCommand,
  type IndexCommand,
  type IndexScan,
  type LinearizableRead,
  type LinearizableScan,
  type LinearizableScanResult,
  type MerkleAnswer,
  type MerkleQuestion,
  type MetaEntry,
  partitionOfRow,
  promisedRead,
  promisedWrite,
  type QuestionKind,
  type QuestionOf,
  type RangeQuestion,
  type ReadCommand,
  type ReadLinearizableCommand,
  type ReadListener,
  type ReadResult,
  type RoundCommand,
  refused,
  type ScanCommand,
  type ScanResult,
  type ShardMailbox,
  type ShardStats,
  type Staged,
  shardOfRow,
  type WriteCommand,
} from "@coterie/shard-engine";
import { type Era, FIRST_ERA, type RoundNumber } from "@coterie/versions";
import { AcceptHolds } from "./accept-holds.ts";
import { CommitListeners } from "./commit-listeners.ts";
import {
  firstRowOf,
  QuorumWriteGate,
  type RowCommand,
  type RowCommit,
  type RowListener,
  type RowWrite,
} from "./quorum-write-gate.ts";
import { StoreFailure } from "./store-failure.ts";
import { StoredHints } from "./stored-hints.ts";
import { WorkFollower, type WorkWatch } from "./work-follower.ts";

const PROBE = "probe";
/** Partitions that a shard looks at in one go. All its writes wait meanwhile. */
const EMPTY_AT_ONCE = 128;

/** A partition of which this replica may lack data. */
export interface RecoveringPartition {
  readonly partition: number;
  /** Needed to end the recovery: see `NodeStore.endRecovery`. */
  readonly mark: number;
  /** The recovery may end from this ring epoch on. 0 if none is set yet, `EPOCH_OF_SKIP` if nothing was lost. */
  readonly epoch: number;
}

/**
 * This node's shards as one store. All access to the disk goes through here. A row lives in shard
 * `partition mod shards`, and the node's own facts in shard 0.
 */
export class NodeStore {
  readonly writeGate: QuorumWriteGate;
  readonly acceptHolds = new AcceptHolds();
  readonly hints: StoredHints;
  readonly commits = new CommitListeners();
  readonly #shards: readonly ShardMailbox[];
  readonly #eras = new Map<number, Era>();
  #partitions = 1;
  #follower: WorkFollower | undefined;
  #lastStats: readonly ShardStats[] | undefined;

  constructor(shards: readonly ShardMailbox[]) {
    assert(shards.length > 0, "a node has at least one shard");
    this.#shards = shards;
    for (const shard of shards) shard.watchBatches(this.commits);
    this.writeGate = new QuorumWriteGate({
      write: this.#toShard.bind(this),
      partitionOf: (rowKey) => partitionOfRow(rowKey, this.#partitions),
    });
    this.hints = new StoredHints(shards, () => this.#partitions);
  }

  /** Passes a write of a row, a hint or a page to its shard. It is carried out in the shard's next batch. */
  writeFor(command: RowCommand, listener: RowListener): void {
    this.writeGate.pass(command, listener);
  }

  /** Like `writeFor`, for background work. */
  write(command: RowCommand): RowWrite {
    return promisedWrite<RowCommand, RowCommit>(this, command);
  }

  #toShard(command: RowCommand, listener: RowListener): void {
    const queue = this.acceptHolds.queueOf(command);
    if (queue !== undefined) {
      queue.push(() => this.#toShard(command, listener));
      return;
    }
    // Behind the gate and the holds, because the time that a write waits there says nothing about the disk.
    const shard = this.#shardOf(firstRowOf(command));
    const follower = this.#follower;
    const isFollowed = follower?.isFollowing.write === false;
    shard.writeFor(command, isFollowed ? follower.write(shard, listener) : listener);
  }

  /** Deletes rows of one partition in one commit. Throws `StoreFailure`. */
  async dropRows(writes: readonly DropRowCommand[]): Promise<void> {
    if (writes.length > 0) await durable(this, { type: "page", writes });
  }

  /** Reads a committed row. Returns it if the event loop has it in memory. If not, the listener hears it. */
  readFor(command: ReadCommand, listener: ReadListener): ReadResult | undefined {
    const shard = this.#shardOf(command.rowKey);
    return this.#follower?.isFollowing.read === false
      ? this.#follower.read(shard, shard.readFor, command, listener)
      : shard.readFor(command, listener);
  }

  /** Like `readFor`, for background work. */
  read(command: ReadCommand): ReadResult | Promise<ReadResult> {
    return promisedRead((listener) => this.readFor(command, listener));
  }

  /** Reads the live rows at the start of a range of a group. */
  readRange(question: RangeQuestion, { n }: { readonly n: number }): Promise<AnswerTo<"range">> {
    // Copies, because a view would take its whole buffer to the shard's thread.
    const rowKey = new Uint8Array(question.rowKey);
    const from = new Uint8Array(question.from);
    const to = new Uint8Array(question.to);
    return this.#askFollowed(this.#shardOf(rowKey), "range", {
      bucket: { n },
      ...question,
      rowKey,
      from,
      to,
    });
  }

  /** Reads rows of one partition. */
  scan(command: ScanCommand): Promise<ScanResult> {
    return this.#shardWith(command.partition).scan(command);
  }

  /** Asks the shard of a partition about what it has committed. */
  ask<K extends QuestionKind>(
    partition: number,
    kind: K,
    question: QuestionOf<K>,
  ): Promise<AnswerTo<K>> {
    return this.#shardWith(partition).ask(kind, question);
  }

  /** From now on, `watch` hears of some of the reads and writes of rows that have to wait for their shards. */
  followWork(clock: Pick<Clock, "monotonicMs">, watch: WorkWatch): void {
    this.#follower = new WorkFollower(this.#shards, clock, watch);
  }

  /** How long a recent range or scan has waited for its shard so far. 0 if it has its answer. */
  questionWaitMs(monotonicMs: number): number {
    return this.#follower?.questionWaitMs(monotonicMs) ?? 0;
  }

  #askFollowed<K extends QuestionKind>(
    shard: ShardMailbox,
    kind: K,
    question: QuestionOf<K>,
  ): Promise<AnswerTo<K>> {
    const answer = shard.ask(kind, question);
    if (this.#follower?.isFollowing.question === false) this.#follower.question(shard, answer);
    return answer;
  }

  /** Makes the ring durable on every shard. From then on, rows are found by its number of partitions. */
  async installRing(self: NodeId, record: RingRecord): Promise<void> {
    this.#partitions = record.partitions;
    await this.#onEveryShard({ type: "installRing", self, record: encodeRingRecord(record) });
  }

  // Collection rounds and eras.

  /** Takes a step of a collection round in one partition: sweep, close or delete. */
  takeCollectionStep(command: RoundCommand): Promise<Staged> {
    return this.#changeEra(command);
  }

  /** Turns expired rows into tombstones. If the disk fails, they stay as they are. */
  async removeExpiredValues(partition: number, rows: readonly CollectableRow[]): Promise<void> {
    const write = promisedWrite(this.#shardWith(partition), {
      type: "removeExpiredValues",
      partition,
      rows,
    });
    if ((await write.staged).type !== "refused") await write.committed;
  }

  /** Takes over the era of rows that this node copies, or of another owner. See `EraGuard.adopt`. */
  async adoptEra(era: Omit<AdoptEraCommand, "type">): Promise<Staged> {
    for (;;) {
      const staged = await this.#changeEra({ type: "adoptEra", ...era });
      if (staged.type !== "collected") return staged;
    }
  }

  /** Called when this node has heard that a collection round was closed, and that it may have missed it. */
  adoptClosedRound(partition: number, lastClosed: RoundNumber): Promise<Staged> {
    return this.adoptEra({ partition, swept: lastClosed, lastClosed });
  }

  async #changeEra(command: Extract<WriteCommand, { partition: number }>): Promise<Staged> {
    const write = promisedWrite(this.#shardWith(command.partition), command);
    const staged = await write.staged;
    if (staged.type === "refused") return staged;
    const committed = await write.committed;
    await this.refreshEras();
    if (committed.type === "committed") return staged;
    const { detail } = committed;
    return refused("storage", detail);
  }

  /**
   * The era of a partition, from a cache in the event loop. The cache may lag behind the shard. That is safe: a request
   * with too old an era is at worst refused.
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
      for (const [partition, swept, lastClosed] of eras) {
        this.#eras.set(partition, { swept, lastClosed });
      }
    }
  }

  // Recovery of lost data.

  /** Marks every partition as one that may lack data. The replica then counts for no read quorum. */
  async markAllRecovering(): Promise<void> {
    await this.#onEveryShard({ type: "setRecovering", partition: "all", recovering: true });
  }

  /** Marks a partition that this node gains without copying it. Throws `StoreFailure`. */
  async markSkipped(partition: number): Promise<void> {
    const command = {
      type: "setRecovering",
      partition,
      recovering: true,
      isSkipped: true,
    } as const;
    await durable(this.#shardWith(partition), command);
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
        durable(shard, { type: "setRecoveryEpoch", epoch, mark }),
      ),
    );
  }

  /**
   * Lets the partition count for reads again. Throws `StoreFailure` if damage was found since the mark was given, or if
   * the disk fails.
   */
  async endRecovery(partition: number, mark: number): Promise<void> {
    const command = { type: "setRecovering", partition, recovering: false, mark } as const;
    await durable(this.#shardWith(partition), command);
    this.writeGate.trustRingIn(partition);
  }

  /**
   * Lets all partitions count for reads again. `partitions` are all that were recovering. Throws `StoreFailure` as
   * `endRecovery` does.
   */
  async endAllRecovery(partitions: readonly RecoveringPartition[]): Promise<void> {
    const command = { type: "setRecovering", partition: "all", recovering: false } as const;
    await Promise.all(
      [...this.#marksOf(partitions)].map(([shard, mark]) => durable(shard, { ...command, mark })),
    );
  }

  /** The partitions in which damaged rows were found and not yet overwritten, ascending. */
  async suspectPartitions(): Promise<readonly number[]> {
    const shards = await this.stats();
    return shards.flatMap(({ suspectPartitions }) => suspectPartitions).sort((a, b) => a - b);
  }

  /** Deletes the damaged rows of one partition, which then has to recover. Throws `StoreFailure`. */
  async dropDamaged(partition: number): Promise<void> {
    await durable(this.#shardWith(partition), { type: "dropDamaged", partition });
  }

  // Merkle trees, for the comparison of replicas.

  /** Answers a question about the Merkle leaves of one partition. */
  merkle(question: Exclude<MerkleQuestion, { type: "roots" | "empty" }>): Promise<MerkleAnswer> {
    return this.#shardWith(question.of.partition).ask("merkle", question);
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
        const answer = await this.#shards[shard]!.ask("merkle", {
          type: "roots",
          epoch,
          of: ofShard,
        });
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
        const answer = await mailbox.ask("merkle", { type: "empty", epoch, partitions: asked });
        if (answer.type === "empty") empty.push(...answer.partitions);
      }
      return empty;
    });
    return (await Promise.all(answers)).flat();
  }

  // Linearizable keys.

  /** Reads what this replica has accepted for a linearizable key, as `readFor` reads a row. */
  readKeyFor(
    command: ReadLinearizableCommand,
    listener: ReadListener<LinearizableRead>,
  ): LinearizableRead | undefined {
    const shard = this.#shardOf(command.rowKey);
    return this.#follower?.isFollowing.read === false
      ? this.#follower.read(shard, shard.readKeyFor, command, listener)
      : shard.readKeyFor(command, listener);
  }

  /** Reads linearizable keys of one partition. */
  scanLinearizableKeys(scan: LinearizableScan): Promise<LinearizableScanResult> {
    return this.#shardWith(scan.partition).ask("scanLinearizableKeys", scan);
  }

  /** Lists what this replica has accepted for the keys at the start of a range of a group. */
  readLinearizableRange(
    question: QuestionOf<"linearizableRange">,
  ): Promise<AnswerTo<"linearizableRange">> {
    // Copies, as in `readRange`.
    const rowKey = new Uint8Array(question.rowKey);
    const bounds = { from: new Uint8Array(question.from), to: new Uint8Array(question.to) };
    return this.#askFollowed(this.#shardOf(rowKey), "linearizableRange", {
      ...question,
      ...bounds,
      rowKey,
    });
  }

  /** Reads keys from a snapshot, in their order. Every shard must still have the snapshot. */
  async readSnapshot(question: QuestionOf<"readSnapshot">): Promise<AnswerTo<"readSnapshot">> {
    const shards = question.rows.map((rowKey) => this.#indexOf(rowKey));
    const answers = await Promise.all(
      this.#shards.map((shard, index) => {
        // Copies, as in `readRange`.
        const rows = question.rows.filter((_, at) => shards[at] === index);
        return shard.ask("readSnapshot", {
          ...question,
          rows: rows.map((rowKey) => new Uint8Array(rowKey)),
        });
      }),
    );
    const refusal = answers.find((answer) => answer.type === "refused");
    if (refusal !== undefined) return refusal;
    const keys = answers.map((answer) => ("keys" in answer ? [...answer.keys].reverse() : []));
    return { type: "snapshotKeys", keys: shards.map((index) => keys[index]!.pop()!) };
  }

  /** Deletes linearizable keys of one partition. Throws `StoreFailure`. */
  async clearLinearizableKeys(command: Omit<ClearLinearizableCommand, "type">): Promise<void> {
    for (;;) {
      const staged = await durable(this.#shardWith(command.partition), {
        type: "clearLinearizableKeys",
        ...command,
      });
      if (staged.type !== "collected") return;
    }
  }

  /** Notes that another replica has dropped deleted linearizable keys. Throws `StoreFailure`. */
  async noteDroppedKeys(partition: number, before: number): Promise<void> {
    const note = { type: "noteDroppedKeys", partition, before } as const;
    await durable(this.#shardWith(partition), note);
  }

  // The journals of feeds and backups.

  /** Asks every shard. The shards share the limits. */
  askEachShard<K extends QuestionKind>(
    kind: K,
    share: (shards: number) => QuestionOf<K>,
  ): Promise<AnswerTo<K>[]> {
    const question = share(this.#shards.length);
    return Promise.all(this.#shards.map((shard) => shard.ask(kind, question)));
  }

  /** See `LeaseJournalCommand`. Throws `StoreFailure`. */
  leaseJournals(command: Extract<WriteCommand, { type: "leaseJournal" }>): Promise<void> {
    return this.#onEveryShard(command);
  }

  /** See `MaintainJournalsCommand`. Throws `StoreFailure`. */
  async maintainJournals(tick: boolean): Promise<void> {
    await this.#onEveryShard({ type: "maintainJournals", tick });
  }

  // Indexes.

  get shardCount(): number {
    return this.#shards.length;
  }

  /** An answer from each shard that has some of the partitions. Each has up to `limit` entries. */
  scanIndex(scan: IndexScan): Promise<AnswerTo<"index">[]> {
    // Copies, as in `readRange`.
    const asked = { ...scan, from: new Uint8Array(scan.from), to: new Uint8Array(scan.to) };
    const shards = this.#shards.filter((_, shard) =>
      scan.partitions.some((partition) => partition % this.#shards.length === shard),
    );
    return Promise.all(shards.map((shard) => this.#askFollowed(shard, "index", asked)));
  }

  /** Gives the command to every shard. Throws `StoreFailure`. */
  async changeIndexes(command: IndexCommand): Promise<void> {
    await this.#onEveryShard(command);
  }

  // The node's own facts, and the condition of its shards.

  /** Reads the facts whose keys begin with `prefix`. Throws `StoreFailure`. */
  async meta(prefix: string): Promise<readonly MetaEntry[]> {
    const result = await this.#shards[0]!.ask("meta", prefix);
    if (result.type === "refused") throw new StoreFailure(result.detail);
    return result.entries;
  }

  /** Like `meta`, for facts that may be too many to hold at once. Their keys are longer than `prefix`. */
  async *metaPages(prefix: string): AsyncGenerator<readonly MetaEntry[]> {
    for (let after = prefix; ;) {
      const page = await this.#shards[0]!.ask("metaPage", { prefix, after });
      if (page.type === "refused") throw new StoreFailure(page.detail);
      if (page.entries.length === 0) return;
      yield page.entries;
      after = page.entries.at(-1)!.key;
    }
  }

  /** Writes a fact of the node. Undefined deletes it. */
  async putMeta(key: string, value: Uint8Array | undefined): Promise<void> {
    await durable(this.#shards[0]!, { type: "putMeta", key, value });
  }

  /** Commits a few bytes on every shard, to find out whether the disk takes writes. Throws `StoreFailure`. */
  async probe(): Promise<void> {
    await this.#onEveryShard({ type: "putMeta", key: PROBE, value: new Uint8Array() });
  }

  /** Asks the thread of each shard the cheapest question. A thread that waits for its disk answers only afterwards. */
  async untilAnswering(): Promise<void> {
    await this.askEachShard("meta", () => PROBE);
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

  #shardOf(rowKey: RowKey): ShardMailbox {
    return this.#shards[this.#indexOf(rowKey)]!;
  }

  #indexOf(rowKey: RowKey): number {
    return shardOfRow(rowKey, this.#partitions, this.#shards.length);
  }

  async #onEveryShard(command: WriteCommand): Promise<void> {
    await Promise.all(this.#shards.map((shard) => durable(shard, command)));
  }
}

/** Throws `StoreFailure` unless the write commits. */
async function durable(
  shard: Pick<ShardMailbox, "writeFor">,
  command: WriteCommand,
): Promise<Staged> {
  const write = promisedWrite(shard, command);
  const staged = await write.staged;
  if (staged.type === "refused") throw new StoreFailure(staged.detail);
  const committed: CommitResult = await write.committed;
  if (committed.type === "failed") throw new StoreFailure(committed.detail);
  return staged;
}
