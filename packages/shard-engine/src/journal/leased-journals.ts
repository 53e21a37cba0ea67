import { ByteReader, ByteWriter, type RowKey } from "@coterie/core";
import type { RowChange } from "../changes/row-changer.ts";
import {
  JOURNAL_TICK_MS,
  type LeasedJournalPage,
  type LeasedJournalQuestion,
  type LeaseJournalCommand,
  type LeaseName,
} from "../commands/journal-commands.ts";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { Staged } from "../commands/shard-commands.ts";
import { deleteMeta, LEASE, listMeta, putMeta } from "../meta/meta-space.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { isRowKey } from "../row-format/row-key.ts";
import type { OrderedStore } from "../store/ordered-store.ts";
import { beginJournal, Journal, type JournalPorts } from "./journal.ts";
import { getHead, type Transaction } from "./journal-format.ts";

/** Each journal costs every write an entry. */
const JOURNALS_MAX = 32;
/** A backup that runs calls more often. The journal of one that has stopped gives way when there are too many. */
const STOPPED_MS = 300_000;
/** The idle time is stored this often, or ten times in a shorter lease. A restart prolongs a lease by that much. */
const SAVE_MS_MAX = 60_000;
const LINEARIZABLE = `${LEASE}linearizable/`;
const NO_BYTES = new Uint8Array(0);

interface Lease {
  /** Its key in the metadata. */
  readonly key: string;
  readonly linearizable: boolean;
  readonly journal: Journal;
  leaseMs: number;
  /** The running time since the follower last asked. */
  idleMs: number;
  /** The follower needs no entry up to this position any more. */
  spentTo: number;
  saved: Pick<Lease, "leaseMs" | "idleMs">;
  isDamaged: boolean;
}

/**
 * The journals of backups (docs/internals/going-back.md). Each names the changes of all buckets. It does not depend on
 * the ring: it begins when a follower asks for it, and ends when the follower has not asked for the time of its lease.
 */
export class LeasedJournals {
  /** How many journals were found damaged since the start. */
  damaged = 0;
  readonly #store: Pick<OrderedStore, "hasJournal">;
  readonly #meta: ShardMeta;
  readonly #ports: JournalPorts;
  #committed: readonly Lease[] = [];
  #staged: readonly Lease[] | undefined;

  constructor(store: Pick<OrderedStore, "hasJournal">, meta: ShardMeta, ports: JournalPorts) {
    this.#store = store;
    this.#meta = meta;
    this.#ports = ports;
  }

  /** Those that exist before or after the open transaction. */
  get journals(): Journal[] {
    return [...new Set([...this.#committed, ...(this.#staged ?? [])])].map((each) => each.journal);
  }

  /** Reads the journals at a start. Returns whether there are any. */
  open(transaction: Transaction): boolean {
    this.#committed = listMeta(transaction, LEASE).flatMap(({ key, value }) => {
      const reader = new ByteReader(value);
      const id = reader.varint();
      const head = getHead(transaction, id);
      if (head === undefined) {
        this.damaged++;
        deleteMeta(transaction, key);
        return [];
      }
      const journal = new Journal(id, head, this.#ports.clock);
      journal.skipPositions();
      return leaseOf(key, journal, { leaseMs: reader.varint(), idleMs: reader.varint() });
    });
    return this.#committed.length > 0;
  }

  /** Unlike a feed, a backup hears of each row that leaves this disk. Then no unseen ring change can hide a delete. */
  changed(transaction: Transaction, { space, rowKey, before, after, cause }: RowChange): void {
    if (this.#committed.length === 0 || cause === "bookkeeping" || cause === "dropped") return;
    if (cause === "damaged" && !isRowKey(rowKey)) return;
    const bytes = after?.versions.length ?? before.valueBytes;
    this.#append(transaction, space === "linearizableKeys", rowKey, bytes);
  }

  /** An acknowledged write may exist only as hints. */
  readonly hintChanged = (transaction: Transaction, rowKey: RowKey, bytes: number): void =>
    this.#append(transaction, false, rowKey, bytes);

  stage(transaction: Transaction, command: LeaseJournalCommand): Staged {
    const { leaseMs, inPlaceOf, refill } = command;
    const key = keyOf(command);
    const leases = this.#staged ?? this.#committed;
    const old = leases.find((each) => each.key === key);
    if (leaseMs === 0) {
      if (old !== undefined) this.#end(transaction, old);
    } else if (inPlaceOf.includes(old?.journal.id ?? 0)) {
      if (!this.#store.hasJournal) return refused("storage", "its store has no journals");
      const others = leases.filter((each) => each !== old);
      if (others.length >= JOURNALS_MAX) {
        const idlest = others.sort((a, b) => a.idleMs - b.idleMs).pop()!;
        if (idlest.idleMs < STOPPED_MS)
          return refused(
            "overloaded",
            `it keeps ${JOURNALS_MAX} journals for other backups already`,
          );
        this.#end(transaction, idlest);
      }
      const start = refill
        ? { floor: 0, refillFrom: NO_BYTES }
        : { floor: 1, refillFrom: undefined };
      const lease = leaseOf(key, beginJournal(transaction, this.#ports, start), {
        leaseMs,
        idleMs: 0,
      });
      save(transaction, lease);
      this.#staged = [...others, lease];
    }
    return { type: "accepted" };
  }

  read(transaction: Transaction, question: LeasedJournalQuestion): LeasedJournalPage | Refused {
    const key = keyOf(question);
    const lease = this.#committed.find((each) => each.key === key);
    if (lease !== undefined) {
      const stored = question.stored[question.journals.indexOf(lease.journal.id)] ?? 0;
      lease.spentTo = Math.max(lease.spentTo, stored);
      lease.leaseMs = question.leaseMs;
      lease.idleMs = 0;
    }
    const shardRing = ringOfEpoch(this.#meta, question.epoch);
    if (isRefused(shardRing)) return shardRing;
    const entries = lease?.journal.read(transaction, question);
    if (lease !== undefined && entries === undefined && !lease.isDamaged) {
      lease.isDamaged = true;
      this.damaged++;
    }
    const gap = lease === undefined ? "it has ended or never begun" : "it is damaged";
    return {
      type: "journalPage",
      journal: lease?.journal.id ?? 0,
      after: entries?.after ?? 0,
      runs: entries?.runs ?? [],
      more: entries?.more ?? false,
      gap: entries?.gap ?? gap,
      end: lease?.journal.isRefilling ? undefined : lease?.journal.end,
      recovering: this.#meta.recoveryMarks.list.length > 0,
      hasHints: transaction.range("hints", NO_BYTES, undefined, 1).length > 0,
    };
  }

  /** Ends leases that are over, and trims and refills the journals. Returns the work done. */
  maintain(transaction: Transaction, tick: boolean, workMax: number): number {
    let work = 0;
    for (const lease of this.#committed) {
      if (tick) this.#tick(transaction, lease);
      work += lease.journal.trim(transaction, workMax - work, lease.leaseMs, lease.spentTo);
    }
    for (const { journal, linearizable } of this.#committed) {
      const spaces = linearizable ? (["linearizableKeys"] as const) : (["hints", "rows"] as const);
      work += journal.refill(transaction, workMax - work, spaces);
    }
    return work;
  }

  beforeCommit(transaction: Transaction): void {
    for (const { journal } of this.#committed) journal.beforeCommit(transaction);
  }

  /** Returns whether journals have begun or ended. Then entries may have to be deleted. */
  afterTransaction(committed: boolean): boolean {
    for (const { journal } of this.#committed) journal.afterTransaction(committed);
    const staged = this.#staged;
    this.#staged = undefined;
    if (!committed || staged === undefined) return false;
    this.#committed = staged;
    return true;
  }

  #append(transaction: Transaction, linearizable: boolean, rowKey: RowKey, bytes: number): void {
    for (const lease of this.#committed)
      if (lease.linearizable === linearizable) lease.journal.append(transaction, rowKey, bytes);
  }

  #tick(transaction: Transaction, lease: Lease): void {
    // Another command of this batch may have replaced it.
    if (this.#staged?.includes(lease) === false) return;
    const { leaseMs, idleMs, saved } = lease;
    lease.journal.tick();
    const isSaved = Math.abs(idleMs - saved.idleMs) < Math.min(SAVE_MS_MAX, leaseMs / 10);
    if (idleMs >= leaseMs) this.#end(transaction, lease);
    else if (!isSaved || leaseMs !== saved.leaseMs) save(transaction, lease);
    lease.idleMs += JOURNAL_TICK_MS;
  }

  #end(transaction: Transaction, lease: Lease): void {
    deleteMeta(transaction, lease.key);
    this.#staged = (this.#staged ?? this.#committed).filter((each) => each !== lease);
  }
}

function keyOf({ follower, linearizable }: LeaseName): string {
  return (linearizable ? LINEARIZABLE : `${LEASE}rows/`) + follower;
}

function leaseOf(key: string, journal: Journal, saved: Lease["saved"]): Lease {
  const linearizable = key.startsWith(LINEARIZABLE);
  return { key, linearizable, journal, saved, spentTo: 0, isDamaged: false, ...saved };
}

function save(transaction: Transaction, lease: Lease): void {
  const { key, journal, leaseMs, idleMs } = lease;
  const writer = new ByteWriter(24).varint(journal.id).varint(leaseMs).varint(idleMs);
  putMeta(transaction, key, writer.finish());
  lease.saved = { leaseMs, idleMs };
}
