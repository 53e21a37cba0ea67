import type { ListBucketsResponse } from "@coterie/wire";
import type { Definitions } from "./manifest.ts";

/** The buckets of a backup that its cluster has dropped since, whether or not the name has a new bucket. */
export function droppedSince(
  { buckets, generations }: Definitions,
  now: Pick<ListBucketsResponse, "buckets" | "dropped">,
): string[] {
  const saved = new Map(generations);
  const replaced = now.buckets.filter(
    ({ name, generation }) => generation > (saved.get(name) ?? 0),
  );
  const gone = new Set([...now.dropped, ...replaced.map(({ name }) => name)]);
  return buckets.map(({ name }) => name).filter((name) => gone.has(name));
}
