import { create } from "@bufbuild/protobuf";
import { bytesEqual, type RowKey } from "@coterie/core";
import { parseRowKey, type Refused } from "@coterie/shard-engine";
import {
  Error_Code,
  type ListKeysRequest,
  type ListKeysResponse,
  ListKeysResponseSchema,
} from "@coterie/wire";
import { afterGroup, laterOf, roundPosition } from "../cluster/access/cursor.ts";
import { defaultBucket } from "../cluster/buckets/bucket-definition.ts";
import type { Core } from "../cluster/core/core.ts";
import { hasCells } from "../cluster/peers/cells.ts";
import { requestRegion } from "../cluster/peers/request-region.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import { type ListAtHomeParts, type ListedPage, listAtHome } from "../linearizable/list-at-home.ts";
import type { Obstacle } from "../local/background/obstacle.ts";
import { droppedBucket } from "../local/wire/bucket.ts";
import { type Failure, failure } from "../local/wire/failure.ts";
import { listAtPrimaries } from "./list-at-primaries.ts";

const ROWS_DEFAULT = 256;
/** Reading a page blocks the shard's worker, so all writes wait meanwhile. */
export const ROWS_MAX = 1024;
/** An answer continues with further partitions until its keys have this many bytes, or until it took this long. */
const FURTHER_BYTES = 64 * 1024;
const FURTHER_MS = 50;
const FURTHER_AWAY_MS = 500;
const FURTHER_MAX = 256;

export interface ListKeysParts
  extends ListAtHomeParts,
    Pick<Core, "self" | "cluster" | "readiness" | "store" | "buckets" | "bucketFinder" | "clock"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
}

/** Whether the caller may know of a key of the bucket. */
export type KeyFilter = (key: Uint8Array, group: Uint8Array | undefined) => boolean;

/**
 * Lists one page of the keys that this node's own shard holds. Other replicas may hold others. For a linearizable
 * bucket whose home is not this node's region, it lists the keys of the home. A client that knows no cells takes the
 * wrong nodes for the primaries, and would take their empty pages for the truth. Such a node asks the real primaries.
 */
export async function listKeys(
  { bucket: name, partition, from, limit, further, withGroups }: ListKeysRequest,
  parts: ListKeysParts,
  isShown: KeyFilter = () => true,
): Promise<ListKeysResponse | Failure> {
  const { self, cluster, readiness, store, clock, buckets, linearizableBuckets } = parts;
  if (readiness.refusal) return readiness.refusal;
  if (!linearizableBuckets.get(name) && !buckets.get(name) && !buckets.isDroppedName(name)) {
    const found = await parts.bucketFinder.find(name);
    if (found.type === "refused" && !linearizableBuckets.get(name)) return found.failure;
  }
  const { ring } = cluster;
  const { epoch, partitions } = ring.record;
  if (partition >= partitions) {
    return failure(Error_Code.INVALID, `there is no partition ${partition}; Q is ${partitions}`);
  }
  const linearizable = linearizableBuckets.get(name);
  const generation = buckets.generationOf(name);
  if (!linearizable && buckets.isDroppedName(name)) return droppedBucket(name, generation);
  const wantedGeneration = linearizable ? (linearizable.generation ?? 0) : generation;
  const isOwn = ({ rowKey }: Row): boolean => {
    const { bucket, generation = 0, key, keyGroup } = parseRowKey(rowKey);
    return bucket === name && generation === wantedGeneration && isShown(key, keyGroup);
  };
  const scanPage = linearizable ? scanLinearizableKeys : scanRows;
  const keysMax = Math.min(limit === 0 ? ROWS_DEFAULT : limit, ROWS_MAX);
  const isAway =
    linearizable !== undefined &&
    ring.regions.length > 1 &&
    linearizable.home !== ring.regionOf(self);
  const settings = buckets.get(name) ?? defaultBucket(name, parts.bucketFinder.defaultN);
  const inCells = hasCells(ring.record) ? ring.inRegion(requestRegion(ring, self)) : undefined;
  const scan = (each: number, start: Uint8Array | undefined): Promise<Rows | Unlisted> => {
    const range = { epoch, partition: each, from: start, limit: Math.max(keysMax, ROWS_DEFAULT) };
    const primaries = inCells?.readGroups(each, (linearizable ?? settings).n)[0] ?? [self];
    if (!isAway && primaries.includes(self)) return scanPage(store, range);
    const listed = linearizable
      ? listAtHome(parts, ring, linearizable, each, start)
      : listAtPrimaries(parts, primaries, settings, range);
    return listed.then(rowsOfOthers);
  };
  const untilMs = clock.monotonicMs() + (isAway ? FURTHER_AWAY_MS : FURTHER_MS);
  const scanned = await scanOwn((start) => scan(partition, start), from, {
    isOwn,
    keysMax,
    isLate: () => clock.monotonicMs() > untilMs,
  });
  if (scanned.type === "refused") return failure(Error_Code.UNAVAILABLE, scanned.detail);
  const names: Names = { keys: [], groups: [], bytes: 0 };
  addNames(names, scanned.rows);
  const wanted = isWhole(scanned)
    ? further.slice(0, FURTHER_MAX).filter((each) => each < partitions)
    : [];
  let whole = 0;
  let rows = scanned.passed;
  while (whole < wanted.length && clock.monotonicMs() <= untilMs) {
    if (names.bytes > FURTHER_BYTES) break;
    // Reads as many partitions at the same time as have about one page of keys, judging by those before. Most of their
    // time is the way to the worker and back.
    const atOnce = Math.floor((ROWS_MAX * (1 + whole)) / Math.max(1, rows));
    const next = wanted.slice(whole, whole + Math.max(1, atOnce));
    const scans = await Promise.all(next.map((each) => scan(each, undefined)));
    // A partition that does not fit or cannot be listed is left out. The client asks for it separately.
    const end = scans.findIndex((each) => each.type === "refused" || !isWhole(each));
    const listed = (end < 0 ? scans : scans.slice(0, end)) as readonly Rows[];
    for (const each of listed) addNames(names, each.rows.filter(isOwn));
    whole += listed.length;
    if (end >= 0) break;
    rows += listed.reduce((sum, each) => sum + each.rows.length, 0);
  }
  const { keys, groups } = names;
  if (groups.length > 0 && !withGroups) {
    const advice = "use a client or program of release 0.3.0 or later. In gRPC, set with_groups";
    return failure(
      Error_Code.INVALID,
      `bucket "${name}" has groups of keys, which this listing would miss: ${advice}`,
    );
  }
  return create(ListKeysResponseSchema, {
    keys,
    groups,
    next: scanned.next ?? new Uint8Array(0),
    recovering: scanned.isLacking,
    further: whole,
  });
}

interface Row {
  readonly rowKey: RowKey;
}

interface Rows {
  readonly type: "rows";
  readonly rows: readonly Row[];
  readonly next: Uint8Array | undefined;
  /** Keys may be missing: the partition is recovering, or has a damaged row. */
  readonly isLacking: boolean;
}

type Unlisted = Pick<Refused, "type" | "detail">;
type Store = ListKeysParts["store"];
type Range = { epoch: number; partition: number; from: Uint8Array | undefined; limit: number };

/** Reads on until it has enough of the caller's rows, and can say where to go on without naming a row of others. */
async function scanOwn(
  scan: (from: Uint8Array | undefined) => Promise<Rows | Unlisted>,
  from: Uint8Array,
  { isOwn, keysMax, isLate }: { isOwn(row: Row): boolean; keysMax: number; isLate(): boolean },
): Promise<(Rows & { readonly passed: number }) | Unlisted> {
  const own = { type: "rows" as const, rows: [] as Row[], isLacking: false, passed: 0 };
  for (let start = from.length === 0 ? undefined : from; ;) {
    const page = await scan(start);
    if (page.type === "refused") return page;
    own.rows.push(...page.rows.filter(isOwn));
    own.isLacking ||= page.isLacking;
    own.passed += page.rows.length;
    const isCut = own.rows.splice(keysMax).length > 0;
    if (page.next === undefined && !isCut) return { ...own, next: undefined };
    const last = own.rows.at(-1)?.rowKey;
    const afterOwn = last && afterGroup(last);
    if (2 * own.rows.length >= keysMax) return { ...own, next: afterOwn };
    const next = isLate() && laterOf(afterOwn, roundPosition(page.rows[0]?.rowKey, page.next!));
    if (next) return { ...own, next };
    start = page.next;
  }
}

function rowsOfOthers(page: ListedPage | Obstacle): Rows | Unlisted {
  if (typeof page === "string") return { type: "refused", detail: page };
  return { type: "rows", isLacking: false, ...page, next: skipGroup(page.rows, page.next) };
}

async function scanRows(store: Store, range: Range): Promise<Rows | Refused> {
  const page = await store.scan({ want: "causality", ...range });
  if (page.type === "refused") return page;
  const isLacking = page.recovering || page.suspects > 0;
  return { type: "rows", rows: page.rows, next: skipGroup(page.rows, page.next), isLacking };
}

/** Where to go on after these rows. A listing only names a group, so it skips the rest of its rows. */
function skipGroup(rows: Rows["rows"], next: Rows["next"]): Rows["next"] {
  const last = rows.at(-1)?.rowKey;
  return next && laterOf(last && afterGroup(last), next);
}

async function scanLinearizableKeys(store: Store, range: Range): Promise<Rows | Refused> {
  const page = await store.scanLinearizableKeys({ want: "ballot", ...range });
  if (page.type !== "refused")
    return {
      type: "rows",
      rows: page.keys,
      next: skipGroup(page.keys, page.next),
      isLacking: false,
    };
  if (page.reason !== "recovering") return page;
  return { type: "rows", rows: [], next: undefined, isLacking: true };
}

interface Names {
  readonly keys: Uint8Array[];
  readonly groups: Uint8Array[];
  bytes: number;
}

/** Adds the keys that have no group, and each group once. */
function addNames(names: Names, rows: readonly Row[]): void {
  for (const { rowKey } of rows) {
    const { key, keyGroup } = parseRowKey(rowKey);
    const lastGroup = names.groups.at(-1);
    if (keyGroup && lastGroup && bytesEqual(keyGroup, lastGroup)) continue;
    (keyGroup ? names.groups : names.keys).push(keyGroup ?? key);
    names.bytes += (keyGroup ?? key).length;
  }
}

function isWhole(rows: Rows): boolean {
  return rows.next === undefined && !rows.isLacking;
}
