import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { requiredCount } from "@coterie/quorum";
import { readableLinearizableState, summaryOfLinearizableState } from "@coterie/quorum/internal";
import {
  decodeListedKey,
  encodeRowKey,
  isKeyOrder,
  keyOfPosition,
  type ListedKey,
  parseRowKey,
  partitionOfRow,
  rowOfPosition,
  type TermRange,
} from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type GetRequest,
  type GetResponse,
  type IndexMatch,
  type ListRequest,
  type ListResponse,
  type RangeEntry,
  RangeEntrySchema,
  ReceiptSchema,
  Regions,
  weighEntry,
} from "@coterie/wire";
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import { entryOf } from "../../linearizable/linearizable-messages.ts";
import { chosenAmong } from "../../linearizable/linearizable-ranges.ts";
import { withinTime } from "../../local/background/within-time.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { HeldEntry } from "../../local/wire/index-entries.ts";
import { counted } from "../../local/wire/range.ts";
import { consistencyOf } from "../../local/wire/request-checks.ts";
import { whyNoSuchRead } from "../conditions.ts";
import { isExpiryUnsure } from "../expiry.ts";
import { rangeEntryOf } from "../range.ts";
import type { RequestPath, RequestPathParts } from "../serve.ts";
import type { IndexRead } from "./index-read.ts";
import { IndexStep, type IndexStepParts, type SteppedEntries } from "./index-step.ts";
import { isOrdinary, type QueriedBucket, ringOfReads, storedIndexOf } from "./queried-bucket.ts";

export type PageReaderParts = RequestPathParts & IndexStepParts & Pick<Core, "installedRing">;

/** What a listing and a query have in common. */
interface PageCall {
  readonly request: Pick<
    ListRequest,
    "r" | "level" | "strict" | "monotonic" | "regions" | "reverse" | "timeoutMs"
  > & { readonly countOnly?: boolean | undefined };
  readonly bucket: QueriedBucket;
  /** Without fields, it is the order of the keys. */
  readonly index: Pick<NamedIndex, "name" | "fields">;
  readonly deadlineMs: number;
}

/** A key that an entry names. */
export interface NamedRow {
  readonly position: Uint8Array;
  readonly rowKey: RowKey;
  readonly key: Uint8Array;
  readonly group: Uint8Array | undefined;
  /** What a get would return, if the replicas agree on that. */
  agreed: KeyRead | undefined;
}

/** The key is `ABSENT` if it has no value. With `tooLarge`, its siblings do not fit into one answer. */
export type KeyRead = RangeEntry;

export interface SteppedRows {
  readonly rows: readonly NamedRow[];
  /** As in `SteppedEntries`. */
  readonly bound: Uint8Array | undefined;
}

type StepOptions = Partial<Pick<IndexRead, "rows" | "view" | "keys" | "oneOfEachGroup">>;

export const ABSENT: KeyRead = create(RangeEntrySchema);
const NOTHING = new Uint8Array(0);
/** Clocks differ a little. So a linearizable key is read for this long after its expiry, which deletes it. */
const FRESHLY_EXPIRED_MS = 1_000;

/**
 * Reads the rows for one page of a listing or a query. In each step, one replica of a partition sends its rows, and the
 * others only what shows that they agree. A key on which they differ, also by its absence, is left to a get. That get
 * brings the merge, the eras and the repair.
 */
export class PageReader {
  readonly #parts: PageReaderParts;
  readonly #path: RequestPath;
  readonly #call: PageCall;
  /** Undefined: a majority. */
  readonly #r: number | undefined;
  readonly #halfTimeMs: number;
  readonly #heard = new Set<NodeId>();
  #getsIntersect = true;

  static open(parts: PageReaderParts, path: RequestPath, call: PageCall): PageReader | Failure {
    const { request, bucket } = call;
    if (!isOrdinary(bucket)) {
      const why = whyNoSuchRead(request, { mode: "linearizable" });
      return why ? failure(Error_Code.INVALID, why) : new PageReader(parts, path, call, undefined);
    }
    const required = requiredCount("r", consistencyOf(request.r, request), bucket);
    if (required.type !== "count") return failure(Error_Code.INVALID, required.detail);
    return new PageReader(parts, path, call, required.count);
  }

  private constructor(
    parts: PageReaderParts,
    path: RequestPath,
    call: PageCall,
    r: number | undefined,
  ) {
    this.#parts = parts;
    this.#path = path;
    this.#call = call;
    this.#r = r;
    this.#halfTimeMs = (parts.clock.monotonicMs() + call.deadlineMs) / 2;
  }

  /** The page should end now, so that it reaches the caller in time. */
  get isLate(): boolean {
    return this.#parts.clock.monotonicMs() >= this.#halfTimeMs;
  }

  get #ring(): RingView {
    return ringOfReads(this.#parts, this.#call.bucket, this.#call.request.regions === Regions.EACH);
  }

  /** Reads about `wanted` rows from the start of a range. If a new ring makes that fail, it begins again. */
  async step(
    range: TermRange,
    wanted: number,
    options: StepOptions,
  ): Promise<SteppedRows | Failure> {
    const { clock, clockCheck, timers, cluster, installedRing } = this.#parts;
    const { request, bucket, index, deadlineMs } = this.#call;
    const read: IndexRead = {
      name: index.name,
      index: storedIndexOf(bucket, index),
      n: bucket.n,
      r: this.#r,
      reverse: request.reverse,
      view: 0,
      expiredByMs: isOrdinary(bucket)
        ? clockCheck.earliestMs
        : Math.max(0, clockCheck.clusterMs - FRESHLY_EXPIRED_MS),
      deadlineMs,
      ...options,
      // Only a get stores what it returns on further replicas.
      ...(request.monotonic && isOrdinary(bucket) && { rows: undefined }),
    };
    for (;;) {
      const ring = this.#ring;
      const step = new IndexStep(this.#parts, read, ring);
      let stepped = this.#rowsOf(await step.run(range, wanted), step, read, ring);
      if (!isFailure(stepped) && stepped.hasOldBallots)
        stepped = this.#rowsOf(await step.hearAll(range, wanted), step, read, ring);
      const leftMs = deadlineMs - clock.monotonicMs();
      if (!isFailure(stepped) || leftMs < 1) return stepped;
      await withinTime(timers, leftMs / 2, [installedRing.untilInstalled()]);
      if (cluster.ring.record.epoch === ring.record.epoch) return stepped;
    }
  }

  #rowsOf(
    entries: SteppedEntries | Failure,
    step: IndexStep,
    read: IndexRead,
    ring: RingView,
  ): (SteppedRows & { readonly hasOldBallots: boolean }) | Failure {
    if (isFailure(entries)) return entries;
    for (const node of entries.heard) this.#heard.add(node);
    const { bucket } = this.#call;
    const { clockCheck } = this.#parts;
    const nowMs = isOrdinary(bucket) ? read.expiredByMs : clockCheck.clusterMs;
    const untilMs = clockCheck.unsureUntilMs(nowMs);
    const keysOnly = read.rows === "heads";
    const { epoch, partitions } = ring.record;
    let hasOldBallots = false;
    const rows = entries.copies.map((copies) => {
      const row = namedRow(copies[0]!.position, read);
      if (copies.some(({ mark }) => mark.length === 0)) return row;
      const partition = partitionOfRow(row.rowKey, partitions);
      const nodes = step.countedFor(partition);
      if (isOrdinary(bucket)) {
        const versions = agreedVersions(copies, nodes.length);
        if (versions !== undefined && !isExpiryUnsure(versions, nowMs, untilMs))
          row.agreed =
            rangeEntryOf(row.key, row.rowKey, versions, bucket.mode, nowMs, keysOnly) ?? ABSENT;
        return row;
      }
      const held = new Map<NodeId, ListedKey | undefined>(nodes.map((node) => [node, undefined]));
      for (const { node, mark, body } of copies)
        held.set(node, decodeListedKey(row.key, mark, body));
      const chosen = chosenAmong(
        held,
        { epoch, writeGroups: ring.writeGroups(partition, bucket.n) },
        bucket.n,
      );
      hasOldBallots ||= chosen === "old";
      if (typeof chosen !== "string")
        row.agreed = readOfChosen(chosen, Math.max(nowMs, untilMs), keysOnly);
      return row;
    });
    return { rows, bound: entries.bound, hasOldBallots };
  }

  /** The key of a row, with a get if the replicas have not agreed. */
  async read({ key, group, agreed }: NamedRow): Promise<KeyRead | Failure> {
    if (agreed !== undefined) return agreed;
    const { request, bucket, deadlineMs } = this.#call;
    const { r, level, strict, monotonic, timeoutMs, regions } = request;
    const siblings: GetResponse["siblings"] = [];
    for (let part: Uint8Array = NOTHING; ;) {
      const get: GetRequest = {
        $typeName: "coterie.v1.GetRequest",
        bucket: bucket.name,
        generation: bucket.generation ?? 0,
        key: group ? NOTHING : key,
        groupedKey: group && { $typeName: "coterie.v1.GroupedKey", group, key },
        attemptedAgain: [],
        ...{ r, level, strict, monotonic, timeoutMs, regions, part },
      };
      const answer = await this.#path.serve("get", get, { isOwn: true }, deadlineMs);
      if (isFailure(answer)) return answer;
      const { context, version, continues: tooLarge, receipt } = answer;
      this.#getsIntersect &&= receipt!.intersects;
      if (!tooLarge) siblings.length = 0;
      siblings.push(...answer.siblings);
      part = answer.next;
      if (part.length > 0) continue;
      return siblings.length === 0
        ? ABSENT
        : { ...ABSENT, key, siblings, context, version, tooLarge };
    }
  }

  /** The fields of the answer that has these matches. */
  answer(
    matches: IndexMatch[],
  ): Pick<ListResponse, "matches" | "count" | "receipt" | "linearizable"> {
    const { request, bucket } = this.#call;
    const ring = this.#ring;
    const required = this.#r ?? Math.floor(bucket.n / 2) + 1;
    const w = isOrdinary(bucket) ? (bucket.wLowest ?? bucket.w) : required;
    const receipt = create(ReceiptSchema, {
      epoch: ring.record.epoch,
      acknowledged: [...this.#heard],
      primaries: this.#heard.size,
      required,
      intersects: required + w > bucket.n && this.#getsIntersect,
      coordinator: this.#parts.self,
      ...(isOrdinary(bucket) &&
        ring.regions[0] !== "" && { regions: { names: [...ring.readRegions] } }),
    });
    const linearizable = !isOrdinary(bucket);
    if (!request.countOnly) return { matches, receipt, linearizable };
    const { count } = counted(matches.map(({ entry }) => entry!));
    return {
      matches: matches.filter(({ entry }) => entry!.tooLarge),
      count,
      receipt,
      linearizable,
    };
  }
}

function namedRow(position: Uint8Array, { index }: IndexRead): NamedRow {
  if (isKeyOrder(index)) {
    const { key, group } = keyOfPosition(position);
    const rowKey = encodeRowKey(index.bucket, key, index.generation, group);
    return { position, rowKey, key, group, agreed: undefined };
  }
  const rowKey = rowOfPosition(position);
  const { key, keyGroup: group } = parseRowKey(rowKey);
  return { position, rowKey, key, group, agreed: undefined };
}

/** The version set that all `count` replicas have, if one of them has sent it. */
function agreedVersions(copies: readonly HeldEntry[], count: number): Uint8Array | undefined {
  const isAgreed =
    copies.length === count && copies.every(({ mark }) => bytesEqual(mark, copies[0]!.mark));
  return isAgreed ? copies.find(({ body }) => body.length > 0)?.body : undefined;
}

/** Undefined if only a get can tell, because of an intent, or of an expiry by `untilMs`. */
function readOfChosen(
  { key, isGone, state }: ListedKey,
  untilMs: number,
  keysOnly: boolean,
): KeyRead | undefined {
  if (isGone) return ABSENT;
  const summary = state.length > 0 ? summaryOfLinearizableState(state) : undefined;
  if (summary === undefined || summary.isUnfinished || (summary.expiresAtMs ?? Infinity) <= untilMs)
    return undefined;
  if (keysOnly) return { ...ABSENT, key, siblingCount: 1, version: summary.version };
  const whole = readableLinearizableState(state);
  return whole && entryOf(key, whole, false);
}

export function matchOf(
  { group = NOTHING }: NamedRow,
  read: KeyRead,
  keysOnly: boolean,
): IndexMatch {
  const tooLarge = read.tooLarge && !keysOnly;
  const isCut = (keysOnly || tooLarge) && read.siblings.length > 0;
  const siblingCount = keysOnly ? read.siblings.length : undefined;
  const entry = isCut
    ? { ...read, siblings: [], siblingCount, context: tooLarge ? NOTHING : read.context, tooLarge }
    : read;
  return { $typeName: "coterie.v1.IndexMatch", group, entry };
}

/** About what a key takes in an answer. */
export function bytesOf({ group = NOTHING }: NamedRow, read: KeyRead): number {
  return group.length + weighEntry(read);
}
