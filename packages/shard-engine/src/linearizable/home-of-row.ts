import type { RowKey } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { layoutOfBucket } from "@coterie/hash-ring/internal";
import type { Feed } from "../commands/journal-commands.ts";
import { parseRowKey } from "../row-format/row-key.ts";

/** The home of a linearizable key's bucket. */
export function homeOf(ring: RingView, rowKey: RowKey): string | undefined {
  return layoutOfBucket(ring.record, parseRowKey(rowKey).bucket)?.home;
}

/** The view that places a linearizable key. */
export function homeRingOf(ring: RingView, rowKey: RowKey): RingView {
  return ring.regions.length === 1 ? ring : ring.atHome(homeOf(ring, rowKey));
}

/** The view that places the keys of a feed, if they are linearizable. */
export function homeOfFeed(ring: RingView, { name, generation }: Feed): RingView | undefined {
  const bucket = ring.record.linearizable?.find((each) => each.name === name);
  return bucket && (bucket.generation ?? 0) === generation ? ring.atHome(bucket.home) : undefined;
}
