import { clone } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { IntervalClock } from "@coterie/vector-clock";
import {
  type BackupRow,
  create,
  type OrdinaryProgress_Doubt as Doubt,
  type OrdinaryProgress,
  OrdinaryProgress_PartSchema,
  OrdinaryProgressSchema,
  ReadLeasedJournal_Step as Step,
} from "@coterie/wire";
import { BucketCatalog, RECENT_DROPS } from "../../../cluster/buckets/bucket-catalog.ts";
import { definitionsFromWire } from "../../../cluster/buckets/bucket-definition.ts";
import { bucketOfRow } from "../../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { bucketToWire } from "../../../local/wire/bucket.ts";
import { isRead, type JournalEntry, type Source } from "../../feed/journal-round.ts";
import { copiesOf, mayHide } from "../common/copies.ts";
import { clockOf, nextPart, PART_BYTES } from "../common/row-parts.ts";
import type { Expired } from "../common/setback.ts";
import {
  askBackupJournals,
  type BackupJournalsParts,
  type BackupRound,
  type Lease,
} from "../journals/backup-journals.ts";
import { type ChangedRow, ChangedRows, type ChangedRowsParts } from "./changed-rows.ts";
import { addDoubt, shortenDoubt, startsOf } from "./doubts.ts";

export type OrdinaryChangesParts = BackupJournalsParts &
  ChangedRowsParts &
  CoreWith<"buckets" | "clockCheck">;

export interface OrdinaryPage {
  readonly type: "page";
  /** They still have the generations of their buckets. */
  readonly rows: BackupRow[];
  readonly buckets: readonly Bucket[];
  /** The cursor has a definition or a drop that this node does not know. */
  readonly isCursorAhead: boolean;
  readonly more: boolean;
  readonly gaps: ReadonlyMap<NodeId, string>;
  /** Set if the rows so far have all writes that were acknowledged before `firstMs`, except in these buckets. */
  readonly whole: { readonly firstMs: number; readonly incompleteBuckets: string[] } | undefined;
  readonly progress: OrdinaryProgress;
}

/** A key that is read for this page, and the first entry that names it. */
interface Wanted extends ChangedRow {
  readonly journal: number;
  readonly position: number;
}

/** The marks of drops in a cursor: the recent ones of the serving node, and as many from earlier pages. */
const CURSOR_MARKS = 2 * RECENT_DROPS;
const KEYS_MAX = 4_096;
/** By the sizes that the entries tell. */
const PAGE_BYTES = 1 << 20;

/**
 * Reads the next changes of all ordinary buckets. docs/internals/going-back.md has the rules. Without `from`, it
 * begins the journals.
 */
export async function readOrdinaryChanges(
  parts: OrdinaryChangesParts,
  lease: Lease,
  from: OrdinaryProgress | undefined,
): Promise<OrdinaryPage | Expired> {
  const progress = from ? clone(OrdinaryProgressSchema, from) : create(OrdinaryProgressSchema);
  const askedMs = Math.floor(parts.clockCheck.earliestMs);
  const doubt = progress.doubts.find(({ isDue }) => isDue);
  const round = await askBackupJournals(parts, {
    lease,
    linearizable: false,
    step: from === undefined ? Step.BEGIN : Step.UNSPECIFIED,
    progress: progress.journals,
    keys: from === undefined ? 0 : KEYS_MAX,
    keptAfter: startsOf(progress.doubts),
    readAfter: startsOf(doubt ? [doubt] : []),
  });
  const { catalog, isCursorAhead } = await learnBuckets(parts, round, progress);
  const buckets = catalog.list().filter(({ name }) => catalog.getForClients(name) !== undefined);
  if (buckets.some(({ n }) => round.mayMissDeletes(n, [])))
    return { type: "expired", reason: round.losses };
  if (buckets.length > 0 && hasLostDoubts(round, progress))
    return {
      type: "expired",
      reason:
        "some keys were read while too many nodes were away, and the journal that names them is gone",
    };
  const { rows, unread } = await deliver(parts, round, catalog, progress, doubt);
  const isCaughtUp = doubt === undefined && round.sources.every(isRead);
  if (from !== undefined && (isCaughtUp || round.progress.goalMs === 0)) round.setGoal(askedMs);
  const gaps = reach(round, buckets, progress);
  progress.journals = round.progress;
  // Doubts and new entries take turns, so that marks of the other buckets go on.
  const due =
    doubt === undefined ? progress.doubts.find((each) => canEnd(each, round, unread)) : undefined;
  for (const each of progress.doubts) each.isDue = each === due;
  const hasEntries = round.sources.some(
    ({ position, end, page }) => position < end || (page.more && page.runs.length > 0),
  );
  return {
    type: "page",
    rows,
    buckets,
    isCursorAhead,
    more: hasEntries || (due ?? doubt ?? progress.part) !== undefined,
    gaps: new Map([...unread, ...gaps]),
    whole: wholeOf(buckets, progress),
    progress,
  };
}

/** The buckets as the nodes of the round and the cursor know them. So no answer goes back behind an earlier one. */
async function learnBuckets(
  { buckets }: OrdinaryChangesParts,
  round: BackupRound,
  progress: OrdinaryProgress,
): Promise<{ catalog: BucketCatalog; isCursorAhead: boolean }> {
  const others = [...round.answers].filter(([, answer]) => answer.bucketsDigest !== buckets.digest);
  await Promise.all(
    others.map(async ([node]) => {
      if (!(await buckets.exchangeWith(node))) round.leaveOut(node, "it does not tell its buckets");
    }),
  );
  const catalog = new BucketCatalog();
  const before = definitionsFromWire(progress.buckets);
  catalog.merge([...buckets.entries(before.map(({ name }) => name)), ...buckets.recentEntries()]);
  const { adopted } = catalog.merge(before);
  catalog.hideLinearizableNames(new Set(round.ring.record.linearizable?.map(({ name }) => name)));
  const known = new Map(before.map((each) => [each.name, each]));
  const isNew = ({ name, generation }: Bucket): boolean => {
    const old = known.get(name);
    return old === undefined || old.dropped === true || old.generation !== generation;
  };
  // The oldest marks come first, and leave the cursor.
  const kept = catalog.entries().slice(-(catalog.list().length + CURSOR_MARKS));
  progress.buckets = kept.map(bucketToWire);
  // A goal that was reached before says nothing about a bucket that was not known then.
  if (catalog.list().some(isNew)) progress.readyMs = 0;
  return { catalog, isCursorAhead: adopted.length > 0 };
}

/** Reads the keys that the entries name, and moves the positions. With `doubt`, the entries are read a second time. */
async function deliver(
  parts: OrdinaryChangesParts,
  round: BackupRound,
  catalog: BucketCatalog,
  progress: OrdinaryProgress,
  doubt: Doubt | undefined,
): Promise<{ rows: BackupRow[]; unread: ReadonlyMap<NodeId, string> }> {
  const { part } = progress;
  const forClients = { get: (name: string) => catalog.getForClients(name) };
  const entries = part === undefined ? round.entries : [];
  const { wanted, skipped } = choose(
    entries.filter((each) => isIn(doubt, each)),
    (rowKey) => {
      const bucket = bucketOfRow(forClients, rowKey);
      return bucket && (doubt?.buckets.includes(bucket.name) ?? true) ? bucket : undefined;
    },
  );
  const bucketOfPart = part && bucketOfRow(forClients, part.rowKey);
  if (part && bucketOfPart) wanted.set("", { bucket: bucketOfPart, ...part });
  const reader = new ChangedRows(parts, round);
  const states = await reader.read([...wanted.values()]);
  const rows: BackupRow[] = [];
  const delivered = new Map<string, Wanted>();
  let bytes = 0;
  progress.part = undefined;
  for (const [name, key] of wanted) {
    const state = states[rows.length];
    if (state === undefined || (rows.length > 0 && bytes + state.length > PART_BYTES)) break;
    const had = state.length > 0 && part ? clockOf(part.have) : undefined;
    const { versions, have } = nextPart(state, had ?? IntervalClock.EMPTY);
    rows.push({
      $typeName: "coterie.v1.BackupRow",
      row: key.rowKey,
      versions,
      fence: 0,
      continues: had && true,
    });
    delivered.set(name, key);
    bytes += state.length;
    if (have !== undefined) progress.part = create(OrdinaryProgress_PartSchema, { ...key, have });
  }
  round.pass(
    entries,
    (entry) => !delivered.has(entry.name) && !skipped.has(entry.name) && isIn(doubt, entry),
  );
  if (doubt !== undefined) {
    shortenDoubt(doubt, round.sources);
    // These positions are not those of the cursor.
    round.sources = [];
  }
  const unread = [...reader.unread.keys()];
  for (const { bucket, journal, position } of unread.length > 0 ? delivered.values() : []) {
    if (mayHide(round.ring, unread, copiesOf(bucket)))
      addDoubt(progress.doubts, bucket, journal, position);
  }
  progress.doubts = progress.doubts.filter(({ stretches }) => stretches.length > 0);
  return { rows, unread: reader.unread };
}

/** The first keys of the entries, as many as make a page, and those among them that have no bucket. */
function choose(
  entries: readonly JournalEntry[],
  bucketOf: (rowKey: Uint8Array) => Bucket | undefined,
): { wanted: Map<string, Wanted>; skipped: Set<string> } {
  const wanted = new Map<string, Wanted>();
  const skipped = new Set<string>();
  let bytes = 0;
  for (const { name, rowKey, rowBytes, source, position } of entries) {
    if (wanted.size === KEYS_MAX || bytes > PAGE_BYTES) break;
    if (wanted.has(name)) continue;
    const bucket = bucketOf(rowKey);
    if (bucket === undefined) skipped.add(name);
    else {
      wanted.set(name, { rowKey, bucket, journal: source.page.journal, position });
      bytes += rowKey.length + rowBytes;
    }
  }
  return { wanted, skipped };
}

function isIn(doubt: Doubt | undefined, { source, position }: JournalEntry): boolean {
  return (
    doubt === undefined ||
    doubt.stretches.some(({ journal, last }) => journal === source.page.journal && position <= last)
  );
}

/** Whether it is of use to read the entries of a doubt again now. */
function canEnd(doubt: Doubt, round: BackupRound, unread: ReadonlyMap<NodeId, string>): boolean {
  const isAtHand = ({ page }: Source) =>
    doubt.stretches.some(({ journal }) => journal === page.journal);
  return !mayHide(round.ring, [...unread.keys()], doubt.copies) && round.sources.some(isAtHand);
}

function hasLostDoubts(round: BackupRound, { doubts }: OrdinaryProgress): boolean {
  const known = round.progress.nodes.flatMap(({ journals }) => journals.map(({ id }) => id));
  return [...startsOf(doubts).keys()].some((journal) => !known.includes(journal));
}

/** Ends the goal, unless more entries would let it vouch for more buckets. Returns the unread owners. */
function reach(
  round: BackupRound,
  buckets: readonly Bucket[],
  progress: OrdinaryProgress,
): ReadonlyMap<NodeId, string> {
  const { unread: gaps, slow } = round.missing;
  const { goalMs } = round.progress;
  if (goalMs === 0) return new Map();
  const lacking = (without: readonly NodeId[]): Bucket[] =>
    buckets.filter(
      (bucket) =>
        mayHide(round.ring, without, copiesOf(bucket)) || round.mayMissDeletes(bucket.n, without),
    );
  const missing = [...gaps.keys(), ...slow];
  const incomplete = lacking(missing);
  // A node that has left the ring may still have hints.
  const isLeaverSlow = slow.some((node) => !round.ring.isOldOrNewOwner(node));
  if (isLeaverSlow || incomplete.length > lacking([...gaps.keys()]).length) return gaps;
  round.endGoal(!buckets.some(({ n }) => round.mayMissDeletes(n, missing)));
  progress.readyMs = goalMs;
  progress.readyWithout = incomplete.map(({ name }) => name);
  return gaps;
}

function wholeOf(buckets: readonly Bucket[], progress: OrdinaryProgress): OrdinaryPage["whole"] {
  const { readyMs, readyWithout, doubts, part } = progress;
  if (readyMs === 0 || part !== undefined) return undefined;
  const without = new Set([...readyWithout, ...doubts.flatMap((doubt) => doubt.buckets)]);
  const incompleteBuckets = buckets.map(({ name }) => name).filter((name) => without.has(name));
  return { firstMs: readyMs, incompleteBuckets };
}
