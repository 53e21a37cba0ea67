import type { RowKey } from "@coterie/core";
import {
  type CommitResult,
  refused,
  refuseWrite,
  type Staged,
  WRITE_TRAITS,
  type WriteCommand,
  type WriteListener,
} from "@coterie/shard-engine";

/** A write of one row, of its hint, or of a page with at least one row. */
export type RowCommand = Extract<WriteCommand, { rowKey: RowKey } | { type: "page" }>;

/** The row that names the partition of a write. */
export function firstRowOf(command: RowCommand): RowKey {
  return command.type === "page" ? command.writes[0]!.rowKey : command.rowKey;
}

/** The commit of a row. `ringMayBeOld`: its epoch was checked while the ring was not trusted (`distrustRing`). */
export type RowCommit = CommitResult & { readonly ringMayBeOld?: true };

export type RowListener = WriteListener<RowCommit>;

/** A write of a row. */
export interface RowWrite {
  readonly staged: Promise<Staged>;
  readonly committed: Promise<RowCommit>;
}

export interface QuorumWriteGateParts {
  /** Passes a write to its shard. */
  readonly write: (command: RowCommand, listener: RowListener) => void;
  readonly partitionOf: (rowKey: RowKey) => number;
}

/**
 * Every write that can count for a quorum passes this gate, and normally nothing happens here. Shortly after a start,
 * however, a node may not be fit to count for a write quorum. The gate then does one of three things:
 * - `hold`: writes wait while a node that may have lost its disk asks a majority for the newest ring
 *   (`ReplicaRecovery`).
 * - `distrustRing`: no majority has answered. Writes are stored, but marked with `ringMayBeOld`, and strict writes do
 *   not count such a confirmation (`RecoveryEpochs`).
 * - `refuse`: no other node has recorded this node's first start yet. If it confirmed writes and then lost its disk, it
 *   would pass for a new node with nothing to recover (`UnrecordedStart`).
 */
export class QuorumWriteGate {
  readonly #parts: QuorumWriteGateParts;
  #held: Promise<void> | undefined;
  #whyRefused: string | undefined;
  readonly #distrustedPartitions = new Set<number>();

  constructor(parts: QuorumWriteGateParts) {
    this.#parts = parts;
  }

  pass(command: RowCommand, listener: RowListener): void {
    if (this.#held === undefined || !WRITE_TRAITS[command.type].countsForQuorum) {
      this.#passNow(command, listener);
    } else void this.#held.then(() => this.#passNow(command, listener));
  }

  #passNow(command: RowCommand, listener: RowListener): void {
    if (this.#whyRefused !== undefined && WRITE_TRAITS[command.type].countsForQuorum) {
      refuseWrite(listener, refused("recovering", this.#whyRefused));
      return;
    }
    const isDistrusted =
      this.#distrustedPartitions.size > 0 &&
      this.#distrustedPartitions.has(this.#parts.partitionOf(firstRowOf(command)));
    this.#parts.write(command, isDistrusted ? underOldRing(listener) : listener);
  }

  /** Lets writes wait until `until` has settled. */
  hold(until: Promise<void>): void {
    const release = (): void => {
      this.#held = undefined;
    };
    this.#held = until.then(release, release);
  }

  /** Resolves when the writes that wait here have gone to their shards. */
  async untilReleased(): Promise<void> {
    await this.#held;
  }

  /** Refuses writes with this reason, so that other nodes take them at once. */
  refuse(why: string): void {
    this.#whyRefused = why;
  }

  stopRefusing(): void {
    this.#whyRefused = undefined;
  }

  /** Marks the commits in these partitions with `ringMayBeOld`. */
  distrustRing(partitions: Iterable<number>): void {
    for (const partition of partitions) this.#distrustedPartitions.add(partition);
  }

  get isRingDistrusted(): boolean {
    return this.#distrustedPartitions.size > 0;
  }

  /** To be called when the newest ring of a majority is installed. */
  trustRing(): void {
    this.#distrustedPartitions.clear();
  }

  /** To be called when the partition has recovered. */
  trustRingIn(partition: number): void {
    this.#distrustedPartitions.delete(partition);
  }
}

function underOldRing(listener: RowListener): RowListener {
  return {
    onStaged: (staged) => listener.onStaged?.(staged),
    onCommitted: (commit, staged) =>
      listener.onCommitted({ ...commit, ringMayBeOld: true }, staged),
  };
}
