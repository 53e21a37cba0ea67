import { ByteReader, type NodeId, type RowKey } from "@coterie/core";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { type Feed, homeOfFeed } from "@coterie/shard-engine";
import { type AwaitJournal, AwaitJournalSchema, create, type JournalPage } from "@coterie/wire";
import { mostInOneRegion } from "../../cluster/peers/request-region.ts";
import type { FeedProgress } from "./feed-cursor.ts";

/** The page of one journal, and how far it has been delivered. */
export interface Source {
  readonly node: NodeId;
  readonly page: JournalPage;
  position: number;
  /** The position of the page's last entry. */
  end: number;
}

export interface JournalEntry {
  readonly source: Source;
  readonly position: number;
  readonly rowKey: RowKey;
  /** The row as a key for a `Map`. */
  readonly name: string;
  readonly writtenAtMs: number;
  /** An estimate. The row may have changed since. */
  readonly rowBytes: number;
}

/** What the owners have answered under one ring, and what follows from it for a cursor. Pure. */
export class JournalRound {
  readonly feed: Feed;
  readonly silent: NodeId[] = [];
  /**
   * Each journal's entries are in its own order. Journals are interleaved by time, so the N entries of a write mostly
   * fall on one page, and cost one read. A wrong clock only causes repeats.
   */
  readonly entries: JournalEntry[] = [];
  readonly #record: RingRecord;
  readonly #from: FeedProgress;
  readonly #sources: Source[] = [];

  /** `answers` has every owner, with undefined if it is silent. */
  constructor(
    record: RingRecord,
    feed: Feed,
    from: FeedProgress,
    answers: ReadonlyMap<NodeId, readonly JournalPage[] | undefined>,
  ) {
    this.#record = record;
    this.feed = feed;
    this.#from = from;
    for (const [node, pages] of answers) {
      if (pages === undefined) this.silent.push(node);
      else
        for (const page of pages) this.#add({ node, page, position: page.after, end: page.after });
    }
    this.entries.sort((a, b) => a.writtenAtMs - b.writtenAtMs);
  }

  /** Why changes since the cursor may be lost. */
  get whyExpired(): string | undefined {
    const broken = this.#sources.find(({ page }) => page.gap !== "");
    if (broken !== undefined) {
      const why = `the journal of ${broken.node} has a gap, because ${broken.page.gap}`;
      if (this.#from.positions.has(broken.page.journal)) return why;
      return `${why}. The cursor needs all of this journal: it is new, or its node was down when the first cursor was made`;
    }
    const { epoch, aloneIn } = this.#from;
    if (epoch === this.#record.epoch || this.silent.some((node) => this.#mayWitness(node)))
      return undefined;
    const witnessed = new Set(this.#witnesses.flatMap(({ page }) => page.witnessed));
    if (witnessed.size === this.#record.partitions) return undefined;
    if (aloneIn !== "")
      return `region ${aloneIn} has served it during a cut, and the replicas that it had then are gone`;
    return "all replicas of some keys have been replaced or have lost their data since, so deletes may be missing";
  }

  /** The progress after the entries that were delivered. */
  get progress(): FeedProgress {
    // A journal has ended only if no owner has it.
    const positions = new Map(this.silent.length === 0 ? [] : this.#from.positions);
    for (const { page, position } of this.#sources) positions.set(page.journal, position);
    return { epoch: this.#coveredEpoch(), positions, aloneIn: this.#from.aloneIn };
  }

  /** Whether another round can bring the cursor further, even if no journal changes. */
  get hasWorkLeft(): boolean {
    return !this.#sources.every(isRead) || this.#coveredEpoch() > this.#from.epoch;
  }

  /** A strict write is in the journals of `wMin` primaries. So it has been delivered, unless that many cannot tell. */
  isCaughtUp(wMin: number): boolean {
    const recovering = this.#sources.filter(({ page }) => page.recovering).map(({ node }) => node);
    return (
      this.#sources.every(isRead) &&
      this.#coveredEpoch() === this.#record.epoch &&
      !this.mayHideWrite([...this.silent, ...new Set(recovering)], wMin)
    );
  }

  /** Whether a strict write may be on these nodes only. They must include enough primaries of one partition. */
  mayHideWrite(nodes: readonly NodeId[], wMin: number): boolean {
    if (nodes.length < wMin) return false;
    const whole = new RingView(this.#record);
    const home = homeOfFeed(whole, this.feed);
    if (home === undefined && mostInOneRegion(whole, nodes) < wMin) return false;
    const ring = home ?? whole;
    // N − wMin + 1 primaries can have handed the partition over, under a ring that the others have not heard of.
    const enough = Math.min(wMin, this.feed.n - wMin + 1);
    const among = new Set(nodes);
    for (let partition = 0; partition < this.#record.partitions; partition++) {
      for (const group of ring.writeGroups(partition, this.feed.n))
        if (group.filter((node) => among.has(node)).length >= enough) return true;
    }
    return false;
  }

  /** What to wait for at each owner. One with entries that could not be delivered is left out. */
  *waits(): Iterable<[NodeId, AwaitJournal]> {
    for (const owner of oldAndNewOwners(this.#record)) {
      const sources = this.#sources.filter(({ node }) => node === owner);
      const known = create(AwaitJournalSchema, {
        epoch: this.#record.epoch,
        feed: this.feed.firstEpoch,
        journals: sources.map(({ page }) => page.journal),
        positions: sources.map(({ position }) => position),
        recovering: sources.some(({ page }) => page.recovering),
      });
      if (sources.every(isRead)) yield [owner, known];
    }
  }

  /** The epoch up to which every partition has a witness whose journal is read to its end. */
  #coveredEpoch(): number {
    const { epoch, partitions } = this.#record;
    if (this.#from.epoch === epoch) return epoch;
    const covered = new Array<number>(partitions).fill(this.#from.epoch);
    for (const { page } of this.#witnesses.filter(isRead)) {
      for (const [i, partition] of page.witnessed.entries()) {
        covered[partition] = Math.max(covered[partition]!, page.covered[i]!);
      }
    }
    return covered.reduce((lowest, each) => Math.min(lowest, each));
  }

  get #witnesses(): Source[] {
    return this.#sources.filter(({ node }) => this.#mayWitness(node));
  }

  /** What a region has delivered alone lasts only as long as its own replicas. New ones under its name may lack it. */
  #mayWitness(node: NodeId): boolean {
    const { aloneIn } = this.#from;
    const { owners, next } = this.#record;
    return (
      aloneIn === "" ||
      [...owners, ...next].some(({ id, region }) => id === node && region === aloneIn)
    );
  }

  #add(source: Source): void {
    this.#sources.push(source);
    for (const entry of entriesIn(source)) this.entries.push(entry);
  }
}

/** Decodes the page of a source, and sets its `end`. */
export function entriesIn(source: Source): JournalEntry[] {
  const entries: JournalEntry[] = [];
  let writtenAtMs = 0;
  for (const run of source.page.runs) {
    writtenAtMs = Math.max(writtenAtMs, run.writtenAtMs);
    const reader = new ByteReader(run.rows);
    for (let position = run.first; reader.remaining > 0; position++) {
      const rowKey = reader.block();
      const name: string = Reflect.apply(String.fromCharCode, undefined, rowKey);
      entries.push({ source, position, rowKey, name, writtenAtMs, rowBytes: run.meanRowBytes });
      source.end = position;
    }
  }
  return entries;
}

export function isRead({ page, position, end }: Source): boolean {
  return position === end && !page.more;
}
