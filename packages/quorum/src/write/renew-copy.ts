import type { RowKey } from "@coterie/core";
import { decodeCausalityOf, type Era, FIRST_ERA, subsumes } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import type { Placement, Replicas } from "../replicas.ts";

/** A version set, and the era under which it was minted or read. */
export interface Copy {
  readonly versions: Uint8Array;
  readonly era?: Era | undefined;
}

/** A row with its placement under one ring, as its coordinator needs it. */
export interface RowTarget {
  readonly replicas: Replicas;
  readonly row: RowKey;
  readonly bucket: Bucket;
  readonly placement: Placement;
  /** Monotonic milliseconds. */
  readonly deadlineMs: number;
}

/**
 * Returns what to send after a replica has refused a copy as too old for a collection round. The replica has deleted
 * rows since the copy was minted, and cannot know whether the copy brings one of them back. The coordinator was swept
 * before anything was deleted, so its row as it is *now* belongs to the new era. If that row subsumes the copy, a
 * replica that merges it has the write. Undefined if it does not, or if its era is no newer than that of the copy.
 */
export async function renewCopy(
  { replicas, row, bucket, placement: { epoch }, deadlineMs }: RowTarget,
  late: Copy,
): Promise<Copy | undefined> {
  const own = await replicas.read(replicas.self, row, "versions", bucket, { epoch, deadlineMs });
  if (own.type !== "row" || own.versions === undefined || own.recovering) return undefined;
  const { versions, era = FIRST_ERA } = own;
  if (era.swept <= (late.era?.swept ?? 0)) return undefined;
  const holds = subsumes(decodeCausalityOf(versions), decodeCausalityOf(late.versions));
  return holds ? { versions, era } : undefined;
}
