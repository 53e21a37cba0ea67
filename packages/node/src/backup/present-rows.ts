import { ByteWriter } from "@coterie/core";
import type { Bucket, Consistency } from "@coterie/quorum";
import { IntervalClock } from "@coterie/vector-clock";
import { decodeCausalityOf, partOfVersions } from "@coterie/versions";
import { create, Error_Code } from "@coterie/wire";
import {
  type ReadRowsRequest,
  type ReadRowsResponse,
  ReadRowsResponseSchema,
} from "@coterie/wire/internal";
import { bucketNameOf, rowInGeneration } from "../buckets/bucket-of-row.ts";
import type { CoreWith } from "../core/core.ts";
import { RowSizes } from "../replicas/row-sizes.ts";
import { type Failure, failure } from "../wire/failure.ts";

export type PresentRowsParts = CoreWith<"cluster" | "buckets" | "coordinator">;

/** An answer has about this many bytes at most. A larger version set is sent in parts. */
const ANSWER_BYTES = 4 << 20;
const ROWS_AT_ONCE = 64;
const ROW_TIMEOUT_MS = 30_000;

/** Reads keys as a get does, but answers with their version sets: with dots, tombstones and expired values. */
export async function readPresentRows(
  { clock, cluster, buckets, coordinator }: PresentRowsParts,
  { rows, generation }: ReadRowsRequest,
  have: IntervalClock,
  withinMs: number,
): Promise<ReadRowsResponse | Failure> {
  const answer = create(ReadRowsResponseSchema);
  const [name, ...others] = new Set(rows.map(bucketNameOf));
  if (name === undefined || others.length > 0)
    return failure(Error_Code.INVALID, "the rows are not those of one bucket");
  const bucket = buckets.get(name);
  if (bucket === undefined || (bucket.generation ?? 0) !== generation)
    return failure(Error_Code.BUCKET_UNKNOWN, `bucket "${name}" was dropped, or is linearizable`);
  const consistency = majorityOf(bucket, cluster.ring.record.owners.length);
  const deadlineMs = clock.monotonicMs() + Math.min(withinMs, ROW_TIMEOUT_MS);
  const get = (saved: Uint8Array) => {
    const row = rowInGeneration(saved, generation);
    return coordinator.get({ row, bucket, consistency, monotonic: false, deadlineMs });
  };
  const sizes = new RowSizes(ANSWER_BYTES / 4);
  const { versions } = answer;
  for (let bytes = 0; versions.length < rows.length; ) {
    const count = sizes.rowsIn(ANSWER_BYTES, ROWS_AT_ONCE);
    const batch = rows.slice(versions.length, versions.length + count);
    const bytesBefore = bytes;
    for (const read of await Promise.all(batch.map(get))) {
      const isFirst = versions.length === 0;
      if (read.type !== "ok")
        return isFirst ? failure(Error_Code.UNAVAILABLE, read.detail) : answer;
      bytes += read.versions.length;
      if (!isFirst && bytes > ANSWER_BYTES) return answer;
      const part = partOfVersions(
        read.versions,
        isFirst ? have : IntervalClock.EMPTY,
        ANSWER_BYTES,
      );
      versions.push(part.versions);
      if (!part.more) continue;
      const writer = new ByteWriter(64);
      have.join(decodeCausalityOf(part.versions).context).encode(writer);
      answer.nextHave = writer.finish();
      return answer;
    }
    sizes.note(bytes - bytesBefore, batch.length);
  }
  return answer;
}

/** A strict read of a majority, as far as the cluster has the nodes for it. */
function majorityOf({ n, r, rMin }: Bucket, owners: number): Consistency {
  const count = Math.min(Math.max(r, rMin, Math.floor(n / 2) + 1), owners);
  return { count, strict: count >= rMin };
}
