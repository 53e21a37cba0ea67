import { ByteReader, ByteWriter } from "@coterie/core";
import type { Cause, RowChange, RowObserver } from "../changes/row-changer.ts";
import type {
  Feed,
  JournalPage,
  JournalQuestion,
  JournalStats,
  MaintainJournalsCommand,
} from "../commands/journal-commands.ts";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { Staged } from "../commands/shard-commands.ts";
import { homeOfFeed } from "../linearizable/home-of-row.ts";
import {
  deleteMeta,
  deleteMetaUnder,
  getMeta,
  HAS_JOURNALS,
  JOURNAL,
  putMeta,
} from "../meta/meta-space.ts";
import type { ShardMeta, ShardRing } from "../meta/shard-meta.ts";
import { ringOfEpoch } from "../ring/ring-check.ts";
import { bucketIdOf, bucketIdsOf, isRowKey } from "../row-format/row-key.ts";
import type { OrderedStore } from "../store/ordered-store.ts";
import { beginJournal, Journal, type JournalPorts } from "./journal.ts";
import { getHead, journalKey, type Transaction } from "./journal-format.ts";
import { LeasedJournals } from "./leased-journals.ts";
import {
  extendSpans,
  readSpans,
  type WitnessSpans,
  witnessedIn,
  writeSpans,
} from "./witness-spans.ts";

/** The changes that a reader of the key could notice. */
const ENTERED: ReadonlySet<Cause> = new Set(["write", "merge", "collected"]);
/** Rows or blocks in one step of maintenance. The writes of the shard wait meanwhile. */
const STEP_WORK = 512;
const NO_BYTES = new Uint8Array(0);

interface FeedJournal {
  readonly feed: Feed;
  readonly journal: Journal;
  /** See `extendSpans`. */
  readonly wholeFrom: number;
  readonly spans: WitnessSpans;
}

/**
 * Keeps a journal for each feed of the ring, while this node is an owner (docs/internals/feed.md). A journal begins and
 * ends in the transaction that installs the ring, so no write of an epoch with the feed is without its entry. The
 * journals of backups share the space and the maintenance.
 */
export class ShardJournals implements RowObserver {
  readonly leased: LeasedJournals;
  readonly #store: Pick<OrderedStore, "hasJournal">;
  readonly #meta: ShardMeta;
  readonly #ports: JournalPorts;
  #committed: readonly FeedJournal[] = [];
  #staged: readonly FeedJournal[] | undefined;
  readonly #byBucketId = new Map<string, Journal>();
  #mustFollowRing = true;
  /** Whether the store may have blocks of journals that have ended. */
  #hasRemains = false;
  #areRemainsDeleted = false;
  #isBehind = false;
  /** Journals that have lost entries. The next commit begins them anew, so consumers treat them like a lost disk. */
  readonly #damaged = new Set<Journal>();
  #damagedCount = 0;

  constructor(store: Pick<OrderedStore, "hasJournal">, meta: ShardMeta, ports: JournalPorts) {
    this.leased = new LeasedJournals(store, meta, ports);
    this.#store = store;
    this.#meta = meta;
    this.#ports = ports;
  }

  /** Reads the journals at a start. Returns whether there are any. Then the transaction must be synced. */
  open(transaction: Transaction): boolean {
    if (!this.#store.hasJournal) return false;
    this.#hasRemains = getMeta(transaction, HAS_JOURNALS) !== undefined;
    const feeds = feedsOf(this.#meta.shardRing);
    this.#committed = feeds.flatMap((feed) => {
      const stored = getMeta(transaction, JOURNAL + feed.firstEpoch);
      if (stored === undefined) return [];
      const reader = new ByteReader(stored);
      const id = reader.varint();
      const head = getHead(transaction, id);
      if (head === undefined) {
        this.#damagedCount++;
        return [];
      }
      const journal = new Journal(id, head, this.#ports.clock);
      journal.skipPositions();
      return [{ feed, journal, wholeFrom: reader.varint(), spans: readSpans(reader) }];
    });
    return this.leased.open(transaction) || feeds.length > 0;
  }

  /** How many journals were found damaged since the start. */
  get damaged(): number {
    return this.#damagedCount + this.leased.damaged;
  }

  /** Whether a damaged journal waits for a commit. */
  get mustRenew(): boolean {
    return this.#damaged.size > 0;
  }

  changed(transaction: Transaction, change: RowChange): void {
    this.leased.changed(transaction, change);
    if (this.#byBucketId.size === 0) return;
    const { rowKey, after, cause } = change;
    const journal = this.#byBucketId.get(bucketIdOf(rowKey));
    if (journal === undefined) return;
    // A row must not leave before the refill has come to it.
    if (ENTERED.has(cause) || (journal.isRefilling && isRowKey(rowKey)))
      journal.append(transaction, rowKey, after?.versions.length ?? 0);
  }

  /** Called when the open transaction may end a recovery. */
  noteRecovery(): void {
    this.#mustFollowRing = true;
  }

  beforeCommit(transaction: Transaction): void {
    // A new store gets the space only after its first ring. Its journals begin a commit later, and are refilled.
    if (!this.#store.hasJournal) return;
    for (const { journal } of this.#committed) journal.beforeCommit(transaction);
    this.leased.beforeCommit(transaction);
    if (this.#mustFollowRing || this.#meta.currentRing !== this.#meta.shardRing)
      this.#followRing(transaction);
  }

  afterTransaction(committed: boolean): void {
    for (const { journal } of this.#committed) journal.afterTransaction(committed);
    if (committed && this.#areRemainsDeleted) this.#hasRemains = false;
    if (this.leased.afterTransaction(committed)) this.#hasRemains = true;
    if (committed && this.#staged !== undefined) this.#putInForce(this.#staged);
    this.#staged = undefined;
    if (committed && this.#store.hasJournal) this.#mustFollowRing = false;
    this.#areRemainsDeleted = false;
  }

  read(transaction: Transaction, question: JournalQuestion): JournalPage | Refused {
    const shardRing = ringOfEpoch(this.#meta, question.epoch);
    if (isRefused(shardRing)) return shardRing;
    const found = this.#find(question.feed);
    if (found === undefined) return refused("notPrimary", "it keeps no journal for this feed");
    const entries = found.journal.read(transaction, question);
    if (entries === undefined) {
      this.#noteDamaged(found.journal);
      return refused("storage", "its journal is damaged, and begins anew");
    }
    const { last: _, ...page } = entries;
    return {
      type: "journalPage",
      journal: found.journal.id,
      recovering: this.#meta.recoveryMarks.list.length > 0,
      ...page,
      ...witnessedIn(found.spans, question.cursorEpoch, question.epoch),
    };
  }

  /** Reads the next entries for the scrub. Returns whether there are more. */
  checkSome(transaction: Transaction, limit: number): boolean {
    return this.#committed.some(({ journal }) => {
      const hasMore = journal.checkSome(transaction, limit);
      if (hasMore === undefined) this.#noteDamaged(journal);
      return hasMore;
    });
  }

  rewindCheck(): void {
    for (const { journal } of this.#committed) journal.checkedTo = 0;
  }

  #noteDamaged(journal: Journal): void {
    if (!this.#damaged.has(journal)) this.#damagedCount++;
    this.#damaged.add(journal);
    this.#mustFollowRing = true;
  }

  maintain(transaction: Transaction, { tick }: MaintainJournalsCommand): Staged {
    let left = STEP_WORK;
    for (const { feed, journal } of this.#committed) {
      if (tick) journal.tick();
      left -= journal.trim(transaction, left, feed.keepMs);
    }
    for (const { feed, journal } of this.#committed)
      left -= journal.refill(transaction, left, [this.#spaceOf(feed)], idsOf(feed));
    left -= this.leased.maintain(transaction, tick, left);
    if (this.#hasRemains && left > 0) this.#deleteRemains(transaction, Math.ceil(left));
    this.#isBehind = left <= 0;
    return { type: "accepted" };
  }

  /** Empty if the store has nothing of any journal. */
  get stats(): { readonly journals?: JournalStats } {
    const sizes = this.#journals.map(({ size }) => size);
    if (sizes.length === 0 && !this.#hasRemains) return {};
    const bytes = sizes.reduce((sum, size) => sum + size.bytes, 0);
    const ageMs = Math.max(0, ...sizes.map((size) => size.ageMs));
    return { journals: { bytes, ageMs, isBehind: this.#isBehind || this.#hasRemains } };
  }

  get #journals(): Journal[] {
    return [...this.#committed.map(({ journal }) => journal), ...this.leased.journals];
  }

  #spaceOf(feed: Feed): RowChange["space"] {
    return homeOfFeed(this.#meta.currentRing!.ring, feed) ? "linearizableKeys" : "rows";
  }

  #find(firstEpoch: number): FeedJournal | undefined {
    return this.#committed.find(({ feed }) => feed.firstEpoch === firstEpoch);
  }

  /** Stages the journals and spans that the ring of the open transaction asks for. */
  #followRing(transaction: Transaction): void {
    const feeds = feedsOf(this.#meta.currentRing);
    if (feeds.length === 0 && this.#committed.length === 0 && !this.#hasRemains) return;
    deleteMetaUnder(transaction, JOURNAL);
    this.#staged = feeds.map((feed) => {
      const found = this.#find(feed.firstEpoch);
      const isWhole = found !== undefined && !this.#damaged.has(found.journal);
      const {
        journal,
        wholeFrom,
        spans: before,
      } = isWhole ? found : this.#begin(transaction, feed);
      const spans = extendSpans(before, this.#meta, feed, wholeFrom);
      const writer = new ByteWriter(16 + 4 * spans.size).varint(journal.id).varint(wholeFrom);
      writeSpans(writer, spans);
      putMeta(transaction, JOURNAL + feed.firstEpoch, writer.finish());
      return { feed, journal, wholeFrom, spans };
    });
  }

  #begin(transaction: Transaction, feed: Feed): FeedJournal {
    const { shardRing, epoch } = this.#meta;
    // Rows that are older than the feed need no entries, because a consumer loads them.
    const isFeedNew = shardRing !== undefined && epoch < feed.firstEpoch;
    const mustRefill =
      !isFeedNew && transaction.range(this.#spaceOf(feed), NO_BYTES, undefined, 1).length > 0;
    const refillFrom = mustRefill ? NO_BYTES : undefined;
    return {
      feed,
      journal: beginJournal(transaction, this.#ports, { floor: 0, refillFrom }),
      wholeFrom: epoch + 1,
      spans: new Map(),
    };
  }

  #putInForce(next: readonly FeedJournal[]): void {
    const journals = new Set(next.map(({ journal }) => journal));
    this.#hasRemains ||= this.#committed.some(({ journal }) => !journals.has(journal));
    this.#committed = next;
    this.#damaged.clear();
    this.#byBucketId.clear();
    for (const { feed, journal } of next) {
      for (const bucketId of idsOf(feed)) this.#byBucketId.set(bucketId, journal);
    }
  }

  /** Deletes what lies before, between and after the living journals. */
  #deleteRemains(transaction: Transaction, limit: number): void {
    const ids = this.#journals.map(({ id }) => id).sort((a, b) => a - b);
    for (let i = 0; i <= ids.length; i++) {
      const from = i === 0 ? NO_BYTES : journalKey(ids[i - 1]! + 1, 0);
      const to = i === ids.length ? undefined : journalKey(ids[i]!, 0);
      const remains = transaction.range("journal", from, to, limit);
      for (const { key } of remains) transaction.delete("journal", key);
      if (remains.length > 0) return;
    }
    if (ids.length === 0) deleteMeta(transaction, HAS_JOURNALS);
    this.#areRemainsDeleted = true;
  }
}

function idsOf({ name, generation }: Feed): string[] {
  return bucketIdsOf(name, generation);
}

function feedsOf(shardRing: ShardRing | undefined): readonly Feed[] {
  return shardRing?.ring.isOldOrNewOwner(shardRing.self) ? (shardRing.ring.record.feeds ?? []) : [];
}
