import { bytesEqual, compareBytes, type NodeId, type RowKey, sleep } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import {
  causalityOf,
  decodeCausality,
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  mergeVersions,
  predatesClosedRound,
  subsumes,
} from "@coterie/versions";
import { bucketOfRow, isDroppedRow } from "../../../cluster/buckets/bucket-of-row.ts";
import { replicationFactorsOf } from "../../../cluster/buckets/bucket-rules.ts";
import type { Buckets } from "../../../cluster/buckets/buckets.ts";
import type { Core } from "../../../cluster/core/core.ts";
import type { Cluster } from "../../../cluster/peers/cluster.ts";
import type { Peers } from "../../../cluster/peers/peers.ts";
import { requestRegion } from "../../../cluster/peers/request-region.ts";
import type { EmptyPartitions } from "../../../cluster/replicas/empty-partitions.ts";
import { RowSizes } from "../../../cluster/replicas/row-sizes.ts";
import type { NoPage, Page, PageRequest, ReplicaPages } from "../common/replica-pages.ts";
import { isNotNow, type NotNow, notNow } from "../common/setback.ts";
import type { EarlyJournals } from "./early-journals.ts";

export interface MergedRowsParts extends Pick<Core, "self" | "timers"> {
  readonly cluster: Pick<Cluster, "ring">;
  readonly buckets: Pick<Buckets, "get" | "isDropped" | "list" | "exchangeWith">;
  readonly peers: Pick<Peers, "up">;
  readonly pages: Pick<ReplicaPages, "read" | "versionsOf">;
  readonly emptyPartitions: Pick<EmptyPartitions, "at">;
}

export interface MergedRow {
  readonly rowKey: RowKey;
  /** Everything that any node has of the row (`encodeVersions`). */
  readonly versions: Uint8Array;
  /** Of a linearizable key. */
  readonly fence?: number;
}

export interface MergedPage {
  readonly rows: readonly MergedRow[];
  /** Where the next page begins. Undefined if this was the last of the partition. */
  readonly next: Uint8Array | undefined;
  /** Owners that could not be read completely, each with the reason as a clause. */
  readonly gaps: ReadonlyMap<NodeId, string>;
}

/** Why a node that answers counts as unread. */
export const RECOVERING = "it is recovering, and may lack data";
export const OUTDATED = "its copy is older than the last removal of deleted keys";

/** A page ends after about this many bytes. */
const PAGE_BYTES = 1 << 20;
const AT_HAND_BYTES = 3 << 20;
/** Rows whose missing versions are fetched at the same time, unless they are more than a page. */
const ROWS_AT_ONCE = 32;
/** How often a page is read again because the ring or an era has changed meanwhile, and the pause before that. */
const TRIES = 20;
const PAUSE_MS = 100;

interface Answer {
  readonly node: NodeId;
  readonly hints: boolean;
  readonly page: Page | NoPage;
}

/** What one node has of the rows of a page. */
interface Source extends Answer {
  readonly page: Page;
}

/**
 * Reads a partition as the whole cluster has it: each row once, merged from the rows of all replicas and from all
 * hints. So a page has every write that was acknowledged before it was asked for, wherever that write is now. This
 * rests on the order of the questions:
 *
 * 1. Hints come first, then rows. A hint is deleted when all primaries have its versions on disk. So if it was gone
 *    before the hints were read, the rows have its versions.
 * 2. Nodes that hand their hints over to others, because they leave the ring, are asked before the others.
 * 3. All answers are of one epoch of the ring, so a row has not moved between two of them.
 * 4. Where a collection round has deleted a row, no answer from before that round counts (see `EraGuard`). Otherwise a
 *    replica that was read before it learned of the delete could bring the row back.
 *
 * Values are read from one replica only. Of the others' rows just the clocks are fetched, and further values where
 * these show that the first replica lacks some. A deleted row is left out. An expired one is not, because a node whose
 * clock is wrong would leave out values that are still valid. Wherever it is restored, it is expired again.
 */
export class MergedRows {
  readonly #parts: MergedRowsParts;
  readonly #rowSizes = new RowSizes(PAGE_BYTES / 4);

  constructor(parts: MergedRowsParts) {
    this.#parts = parts;
  }

  /** Reads the next page of a partition. A base passes `early`. */
  async read(
    partition: number,
    from: Uint8Array,
    early?: EarlyJournals,
  ): Promise<MergedPage | NotNow> {
    for (let tries = 1; ; tries++) {
      const isLast = tries === TRIES;
      const page = await this.#tryToRead(partition, from, isLast, early);
      if (isLast || !isNotNow(page)) return page;
      await sleep(this.#parts.timers, PAUSE_MS);
    }
  }

  /**
   * Finds the partitions of which no node has a row or a hint, so that there is nothing to read. The questions come
   * in the same order, and for the same reasons.
   */
  async findEmpty(partitions: readonly number[]): Promise<ReadonlySet<number>> {
    const { ring } = this.#parts.cluster;
    let left = partitions;
    for (const { asked } of this.#questions(ring)) {
      if (left.length === 0) break;
      const { epoch } = ring.record;
      const answers = asked.map((node) => this.#parts.emptyPartitions.at(node, epoch, left));
      const emptyAt = await Promise.all(answers);
      left = left.filter((partition) => emptyAt.every((each) => each?.has(partition)));
    }
    return new Set(left);
  }

  async #tryToRead(
    partition: number,
    from: Uint8Array,
    isLast: boolean,
    early: EarlyJournals | undefined,
  ): Promise<MergedPage | NotNow> {
    const { ring } = this.#parts.cluster;
    const request: PageRequest = { epoch: ring.record.epoch, partition, from };
    const gaps = new Map<NodeId, string>();
    const sources: Source[] = [];
    for await (const { node, hints, page } of this.#ask(ring, request)) {
      if (page.type === "page") sources.push({ node, hints, page });
      if (!ring.isOldOrNewOwner(node)) continue;
      if (page.type === "none") {
        if (page.otherRing && !isLast) return notNow(`${node} has another ring`);
        gaps.set(node, page.reason);
      } else if (page.recovering) {
        gaps.set(node, RECOVERING);
      }
    }
    const lastClosed = Math.max(0, ...sources.map(({ page }) => page.era.lastClosed));
    const isCurrent = ({ page }: Source): boolean =>
      page.rows.length === 0 || !predatesClosedRound(page.era, { swept: 0, lastClosed });
    for (const { node } of sources.filter((source) => !isCurrent(source))) {
      if (!ring.isOldOrNewOwner(node)) continue;
      // It learns of the round in a moment. If not, it is an old copy, and every owner refuses what it has.
      if (!isLast) return notNow(`${node} does not know yet which deleted keys were removed`);
      gaps.set(node, OUTDATED);
    }
    const isLeftOut: RowFilter = ({ held }, n) =>
      early !== undefined &&
      !early.areAtAnyOf(held.map(({ source }) => source.node)) &&
      early.latePrimaries(ring, partition, n).length > 0;
    const merged = await this.#mergeSources(sources.filter(isCurrent), request, isLeftOut);
    return isNotNow(merged) ? merged : { ...merged, gaps };
  }

  /** Asks every node for its hints and then for its rows, in the order that the class explains. */
  async *#ask(ring: RingView, request: PageRequest): AsyncGenerator<Answer> {
    const { pages } = this.#parts;
    const main = this.#mainSource(ring, request.partition);
    for (const { hints, asked } of this.#questions(ring)) {
      const answers = asked.map(async (node) => {
        const versions = hints || node === main;
        return { node, hints, page: await pages.read(node, { ...request, hints, versions }) };
      });
      yield* await Promise.all(answers);
    }
  }

  /** Whom to ask for hints and for rows, in this order. */
  #questions(ring: RingView): readonly { hints: boolean; asked: readonly NodeId[] }[] {
    const { self, peers } = this.#parts;
    // A node that has left the ring may still have rows that it gave up.
    const nodes = [...new Set([...oldAndNewOwners(ring.record), self, ...peers.up()])];
    return [
      { hints: true, asked: nodes.filter((node) => !ring.mayKeepHints(node)) },
      { hints: true, asked: nodes.filter((node) => ring.mayKeepHints(node)) },
      { hints: false, asked: nodes },
    ];
  }

  /** The replica whose rows are read with their values: this node, or the first of its region that can be reached. */
  #mainSource(ring: RingView, partition: number): NodeId {
    const { self, buckets, peers } = this.#parts;
    const n = Math.max(1, ...replicationFactorsOf(buckets.list()));
    const replicas = ring.inRegion(requestRegion(ring, self)).readGroups(partition, n).flat();
    if (replicas.includes(self)) return self;
    const up = peers.up();
    return replicas.find((id) => up.includes(id)) ?? self;
  }

  /** Merges the rows up to the first end of a page, or until the result is large enough. */
  async #mergeSources(
    sources: readonly Source[],
    request: PageRequest,
    isLeftOut: RowFilter,
  ): Promise<Omit<MergedPage, "gaps"> | NotNow> {
    const ends = sources.flatMap(({ page }) => (page.next === undefined ? [] : [page.next]));
    const end = ends.sort(compareBytes)[0];
    const rows: MergedRow[] = [];
    const aligned = [...alignRows(sources, end)];
    let bytes = 0;
    for (let at = 0; at < aligned.length;) {
      const first = aligned[at]!;
      // Values that have come with a page would have to cross the network again.
      const isAtHand = first.held[0]!.versions !== undefined;
      if (bytes >= (isAtHand ? AT_HAND_BYTES : PAGE_BYTES)) return { rows, next: first.rowKey };
      const batch = aligned.slice(at, at + this.#rowSizes.rowsIn(PAGE_BYTES, ROWS_AT_ONCE));
      const bytesBefore = bytes;
      const merging = batch.map((row) => this.#merge(row, request, isLeftOut));
      for (const merged of await Promise.all(merging)) {
        if (isNotNow(merged)) return merged;
        if (merged.versions.length === 0) continue;
        rows.push(merged);
        bytes += merged.rowKey.length + merged.versions.length;
      }
      this.#rowSizes.note(bytes - bytesBefore, batch.length);
      at += batch.length;
    }
    return { rows, next: end };
  }

  /** Merges what the nodes have of one row. If it is deleted or left out, `versions` is empty. */
  async #merge(
    aligned: AlignedRow,
    request: PageRequest,
    isLeftOut: RowFilter,
  ): Promise<MergedRow | NotNow> {
    const { rowKey, held } = aligned;
    const bucket = await this.#bucketOf(rowKey, held[0]!.source.node);
    if (bucket === undefined) {
      if (isDroppedRow(this.#parts.buckets, rowKey)) return { rowKey, versions: NOTHING };
      return notNow(`the bucket of a row is not known to ${this.#parts.self} yet`);
    }
    if (isLeftOut(aligned, bucket.n)) return { rowKey, versions: NOTHING };
    let merged: Uint8Array | undefined;
    for (const { source, causality, versions } of held) {
      if (merged !== undefined && !adds(causality, merged)) continue;
      const { node, hints } = source;
      const theirs =
        versions ?? (await this.#parts.pages.versionsOf(node, rowKey, { ...request, hints }));
      // It was delivered, collected or moved since the page was read.
      if (theirs === undefined) return notNow(`a row has changed its place at ${node}`);
      merged =
        merged === undefined
          ? theirs
          : encodeVersions(
              mergeVersions(bucket.mode, decodeVersions(merged), decodeVersions(theirs)),
            );
    }
    const set = merged === undefined ? EMPTY_VERSIONS : decodeVersions(merged);
    const isDeleted = set.siblings.every(({ tombstone }) => tombstone);
    return { rowKey, versions: isDeleted ? NOTHING : merged! };
  }

  async #bucketOf(rowKey: RowKey, holder: NodeId): Promise<ReturnType<Buckets["get"]>> {
    const { buckets, self } = this.#parts;
    const known = bucketOfRow(buckets, rowKey);
    if (known !== undefined || holder === self || isDroppedRow(buckets, rowKey)) return known;
    await buckets.exchangeWith(holder);
    return bucketOfRow(buckets, rowKey);
  }
}

const NOTHING = new Uint8Array(0);

/** Whether a set with the clocks `theirs` has anything that `merged` lacks. */
export function adds(theirs: Uint8Array, merged: Uint8Array): boolean {
  const ours = causalityOf(merged);
  // Replicas mostly agree, and then nothing needs to be decoded.
  return !bytesEqual(ours, theirs) && !subsumes(decodeCausality(ours), decodeCausality(theirs));
}

/** One row, and what each node has of it. Sets whose versions are at hand come first. */
interface AlignedRow {
  readonly rowKey: RowKey;
  readonly held: readonly {
    readonly source: Source;
    readonly causality: Uint8Array;
    readonly versions: Uint8Array | undefined;
  }[];
}

/** `n` is that of the row's bucket. */
type RowFilter = (row: AlignedRow, n: number) => boolean;

/** Walks through the sorted pages side by side, up to `end`. */
function* alignRows(
  sources: readonly Source[],
  end: Uint8Array | undefined,
): Generator<AlignedRow> {
  const indices = sources.map(() => 0);
  for (;;) {
    let rowKey: RowKey | undefined;
    for (const [at, { page }] of sources.entries()) {
      const head = page.rows[indices[at]!]?.rowKey;
      if (head !== undefined && (rowKey === undefined || compareBytes(head, rowKey) < 0))
        rowKey = head;
    }
    if (rowKey === undefined || (end !== undefined && compareBytes(rowKey, end) >= 0)) return;
    const held: AlignedRow["held"][number][] = [];
    for (const [at, source] of sources.entries()) {
      const head = source.page.rows[indices[at]!];
      if (head === undefined || !bytesEqual(head.rowKey, rowKey)) continue;
      indices[at]!++;
      const isWhole = head.versions.length > 0;
      const causality = isWhole ? causalityOf(head.versions) : head.causality;
      held.push({ source, causality, versions: isWhole ? head.versions : undefined });
    }
    held.sort((a, b) => Number(a.versions === undefined) - Number(b.versions === undefined));
    yield { rowKey, held };
  }
}
