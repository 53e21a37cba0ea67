import { LINEARIZABLE_RULES } from "@coterie/caspaxos";
import { type RowKey, toHex } from "@coterie/core";
import type { RowChange, RowObserver } from "../changes/row-changer.ts";
import type { LinearizableProposal } from "../commands/linearizable-commands.ts";
import { type Refused, refused } from "../commands/refusal.ts";
import type {
  BeginSnapshot,
  ReadSnapshot,
  SnapshotBegun,
  SnapshotKey,
  SnapshotKeys,
} from "../commands/snapshot-commands.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { foundRow, type HeldRow } from "../row-format/held-row.ts";
import { bucketIdOf, partitionOfRow } from "../row-format/row-key.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { linearizableRowOf } from "./linearizable-row-codec.ts";

/** The memory of all snapshots of a shard. One that needs more is given up, and its reader begins another. */
const BYTES_MAX = 32 << 20;
/** What a remembered key takes besides its row and state, about. */
const KEY_BYTES = 256;
const NO_STATE = new Uint8Array(0);

interface Snapshot {
  readonly epoch: number;
  readonly bucketIds: ReadonlySet<string>;
  readonly recovering: ReadonlySet<number>;
  /** A later recovery mark means that the shard has lost data since. */
  readonly lastMark: number;
  /** What each key had accepted that has changed since, by its row in hexadecimal. */
  readonly before: Map<string, LinearizableProposal | undefined>;
  bytes: number;
}

/**
 * Lets a backup read the keys of linearizable buckets as they were at one moment, while writers go on. A snapshot is
 * copy-on-write, and only in memory: it has the earlier state of each key that has changed since it began.
 */
export class BucketSnapshots implements RowObserver {
  readonly #meta: ShardMeta;
  readonly #snapshots = new Map<string, Snapshot>();
  #bytes = 0;

  constructor(meta: ShardMeta) {
    this.#meta = meta;
  }

  begin({ id, epoch, bucketIds }: BeginSnapshot): SnapshotBegun | Refused {
    if (!LINEARIZABLE_RULES.isOneRound(epoch, this.#meta.epoch)) return OTHER_RING;
    const { list, lastMark } = this.#meta.recoveryMarks;
    const recovering = list.map(([partition]) => partition);
    this.end(id);
    this.#snapshots.set(id, {
      epoch,
      bucketIds: new Set(bucketIds),
      recovering: new Set(recovering),
      lastMark,
      before: new Map(),
      bytes: 0,
    });
    return { type: "snapshotBegun", recovering };
  }

  read(transaction: OrderedTransaction, question: ReadSnapshot): SnapshotKeys | Refused {
    const snapshot = this.#snapshots.get(question.id);
    if (snapshot?.lastMark !== this.#meta.recoveryMarks.lastMark) return LOST;
    if (!LINEARIZABLE_RULES.isOneRound(snapshot.epoch, this.#meta.epoch)) return OTHER_RING;
    const keys: SnapshotKey[] = [];
    for (const rowKey of question.rows) {
      const accepted = acceptedIn(snapshot, transaction, rowKey);
      if (accepted === "damaged") return DAMAGED;
      const { ballot, state = NO_STATE } = accepted ?? {};
      keys.push({
        ballot,
        // A copy, because a message to another thread takes the whole memory of a view along.
        state: question.withStates ? new Uint8Array(state) : NO_STATE,
        stateBytes: state.length,
        isRecovering: snapshot.recovering.has(partitionOfRow(rowKey, this.#meta.partitions)),
      });
    }
    return { type: "snapshotKeys", keys };
  }

  end(id: string): { readonly type: "accepted" } {
    this.#bytes -= this.#snapshots.get(id)?.bytes ?? 0;
    this.#snapshots.delete(id);
    return { type: "accepted" };
  }

  changed(_: OrderedTransaction, { space, rowKey, before, cause }: RowChange): void {
    if (this.#snapshots.size === 0 || space !== "linearizableKeys" || cause === "bookkeeping")
      return;
    const name = toHex(rowKey);
    for (const [id, snapshot] of this.#snapshots) {
      if (!snapshot.bucketIds.has(bucketIdOf(rowKey)) || snapshot.before.has(name)) continue;
      const accepted = acceptedOf(before);
      if (accepted === "damaged" || this.#bytes > BYTES_MAX) {
        this.end(id);
        continue;
      }
      snapshot.before.set(name, accepted && { ...accepted, state: new Uint8Array(accepted.state) });
      const bytes = KEY_BYTES + name.length + before.valueBytes;
      snapshot.bytes += bytes;
      this.#bytes += bytes;
    }
  }

  /** The earlier state of a key is right whether its change commits or not. */
  afterTransaction(): void {}
}

const OTHER_RING = refused("epoch", "the ring has changed during the cut");
const LOST = refused("invalid", "it no longer has the snapshot of the cut");
const DAMAGED = refused("storage", "a stored key is damaged");

function acceptedIn({ before }: Snapshot, transaction: OrderedTransaction, rowKey: RowKey) {
  const name = toHex(rowKey);
  if (before.has(name)) return before.get(name);
  return acceptedOf(foundRow(rowKey, transaction.get("linearizableKeys", rowKey)));
}

function acceptedOf({ state, stored }: HeldRow): LinearizableProposal | "damaged" | undefined {
  return state === "damaged" ? state : stored && linearizableRowOf(stored).accepted;
}
