import type { RowKey } from "@coterie/core";
import type { Bucket, Consistency, LinearizableState } from "@coterie/quorum";
import { IntervalClock } from "@coterie/vector-clock";
import { decodeVersions, EMPTY_VERSIONS, encodeVersions } from "@coterie/versions";
import {
  create,
  Error_Code,
  type ReadRowsRequest,
  type ReadRowsResponse,
  ReadRowsResponseSchema,
} from "@coterie/wire";
import {
  type BucketIdentity,
  bucketNameOf,
  rowInGeneration,
} from "../../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { RowSizes } from "../../../cluster/replicas/row-sizes.ts";
import { type Failure, failure } from "../../../local/wire/failure.ts";
import { clockOf, nextPart, PART_BYTES } from "../common/row-parts.ts";
import { isNotNow, type NotNow, notNow } from "../common/setback.ts";
import { asVersions, type LinearizableRowsParts } from "../scan/linearizable-rows.ts";

export type PresentRowsParts = CoreWith<"cluster" | "buckets" | "coordinator"> &
  Pick<LinearizableRowsParts, "linearizableBuckets" | "transferCoordinator" | "transactions">;

/** Reads the version set of one row. */
type Reader = (rowKey: RowKey) => Promise<Uint8Array | NotNow>;

const ROWS_AT_ONCE = 64;
const ROW_TIMEOUT_MS = 30_000;

/** Reads keys as a get does, but answers with their version sets: with dots, tombstones and expired values. */
export async function readPresentRows(
  parts: PresentRowsParts & CoreWith<"readiness">,
  request: ReadRowsRequest,
  withinMs: number,
): Promise<ReadRowsResponse | Failure> {
  const { rows, generation } = request;
  if (parts.readiness.refusal) return parts.readiness.refusal;
  const have = clockOf(request.have);
  if (have === undefined) return failure(Error_Code.INVALID, "`have` is not a clock");
  const answer = create(ReadRowsResponseSchema);
  const name = bucketOfAll(rows);
  if (name === undefined)
    return failure(Error_Code.INVALID, "the rows are not those of one bucket");
  const deadlineMs = parts.clock.monotonicMs() + Math.min(withinMs, ROW_TIMEOUT_MS);
  const reader = readerOf(parts, { name, generation }, deadlineMs);
  if (reader === undefined)
    return failure(Error_Code.BUCKET_UNKNOWN, `bucket "${name}" was dropped`);
  const get = (rowKey: RowKey) => reader(rowInGeneration(rowKey, generation));
  const sizes = new RowSizes(PART_BYTES / 4);
  const { versions } = answer;
  for (let bytes = 0; versions.length < rows.length;) {
    const count = sizes.rowsIn(PART_BYTES, ROWS_AT_ONCE);
    const batch = rows.slice(versions.length, versions.length + count);
    const bytesBefore = bytes;
    for (const read of await Promise.all(batch.map(get))) {
      const isFirst = versions.length === 0;
      if (isNotNow(read)) return isFirst ? failure(Error_Code.UNAVAILABLE, read.reason) : answer;
      bytes += read.length;
      if (!isFirst && bytes > PART_BYTES) return answer;
      const part = nextPart(read, isFirst ? have : IntervalClock.EMPTY);
      versions.push(part.versions);
      if (part.have === undefined) continue;
      answer.nextHave = part.have;
      return answer;
    }
    sizes.note(bytes - bytesBefore, batch.length);
  }
  return answer;
}

/** The name of the bucket to which all these rows belong. Undefined if there is no such one. */
export function bucketOfAll(rows: readonly RowKey[]): string | undefined {
  const names = new Set(rows.map(bucketNameOf));
  return names.size === 1 ? [...names][0] : undefined;
}

/** Undefined if there is no such bucket in this generation. */
function readerOf(
  parts: PresentRowsParts,
  { name, generation }: BucketIdentity,
  deadlineMs: number,
): Reader | undefined {
  const { cluster, buckets, coordinator, linearizableBuckets, transferCoordinator, transactions } =
    parts;
  const linearizable = linearizableBuckets.get(name);
  if (linearizable !== undefined) {
    if ((linearizable.generation ?? 0) !== generation) return undefined;
    return async (rowKey) => {
      const key = { rowKey, n: linearizable.n };
      const stored = await transferCoordinator.read(key, deadlineMs);
      const read = await transactions.intents.lookThrough(key, stored, { deadlineMs });
      return read.type === "ok" ? versionsOf(read.state) : notNow(read.detail);
    };
  }
  const bucket = buckets.get(name);
  if (bucket === undefined || (bucket.generation ?? 0) !== generation) return undefined;
  const consistency = majorityOf(bucket, cluster.ring.record.owners.length);
  return async (rowKey) => {
    const read = await coordinator.get({
      rowKey,
      bucket,
      consistency,
      monotonic: false,
      deadlineMs,
    });
    return read.type === "ok" ? read.versions : notNow(read.detail);
  };
}

/** A linearizable key as a backup has it. A deleted one is a tombstone with the version of its delete. */
function versionsOf(state: LinearizableState | undefined): Uint8Array {
  if (state?.content !== undefined) return asVersions(state.content, state);
  // A transaction that only holds an absent key leaves a state, but no write.
  if (state === undefined || state.changes.length === 0) return encodeVersions(EMPTY_VERSIONS);
  const empty = {
    value: new Uint8Array(0),
    encoding: "bytes",
    writtenAtMs: 0,
    expiresAtMs: undefined,
  } as const;
  const { context, siblings } = decodeVersions(asVersions(empty, state));
  return encodeVersions({ context, siblings: [{ ...siblings[0]!, tombstone: true }] });
}

/** A strict read of a majority, as far as the cluster has the nodes for it. */
function majorityOf({ n, r, rMin }: Bucket, owners: number): Consistency {
  const count = Math.min(Math.max(r, rMin, Math.floor(n / 2) + 1), owners);
  return { count, strict: count >= rMin };
}
