// A collected delete has no row, so it is never copied into another journal. But every primary of that time has voted
// on it, and names it. The spans say for which partitions and epochs a journal is such a witness.
import type { ByteReader, ByteWriter } from "@coterie/core";
import type { Feed, JournalPage } from "../commands/journal-commands.ts";
import { homeOfFeed } from "../linearizable/home-of-row.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";

/** For each partition, the last epochs in which the shard was a primary with this journal, both inclusive. */
export type WitnessSpans = ReadonlyMap<number, { readonly from: number; readonly to: number }>;

/**
 * The spans under the ring and the recovery marks of the open transaction. `wholeFrom` is the first epoch that the
 * journal has seen from its beginning. A recovering shard begins no span: its lost disk may have voted in this epoch.
 */
export function extendSpans(
  spans: WitnessSpans,
  meta: ShardMeta,
  feed: Feed,
  wholeFrom: number,
): WitnessSpans {
  const { ring, self, primaryOf } = meta.currentRing!;
  const { epoch, partitions, change } = ring.record;
  const { n } = feed;
  const home = homeOfFeed(ring, feed);
  const isSameChange = change?.id === meta.shardRing?.ring.record.change?.id;
  const extended = new Map(spans);
  for (let partition = meta.shard; partition < partitions; partition += meta.shards) {
    if (!(home?.isPrimary(self, partition, n) ?? primaryOf.has(partition, n))) continue;
    const span = spans.get(partition);
    // The shard may have missed rings, and lost the partition in one of them. Then it is a gainer now.
    const hasStayed = isSameChange || (home ?? ring).ownersRing(n).isPrimary(self, partition);
    if (span?.to === meta.epoch && hasStayed) {
      extended.set(partition, { from: span.from, to: epoch });
    } else if (!meta.isCurrentlyRecovering(partition)) {
      extended.set(partition, { from: Math.max(epoch, wholeFrom), to: epoch });
    }
  }
  return extended;
}

export function witnessedIn(
  spans: WitnessSpans,
  cursorEpoch: number,
  epoch: number,
): Pick<JournalPage, "witnessed" | "covered"> {
  const witnessed: number[] = [];
  const covered: number[] = [];
  for (const [partition, { from, to }] of cursorEpoch < epoch ? spans : []) {
    if (cursorEpoch < from || to < cursorEpoch) continue;
    witnessed.push(partition);
    covered.push(Math.min(epoch, to + 1));
  }
  return { witnessed, covered };
}

export function writeSpans(writer: ByteWriter, spans: WitnessSpans): void {
  for (const [partition, { from, to }] of spans) writer.varint(partition).varint(from).varint(to);
}

export function readSpans(reader: ByteReader): WitnessSpans {
  const spans = new Map<number, { from: number; to: number }>();
  while (reader.remaining > 0)
    spans.set(reader.varint(), { from: reader.varint(), to: reader.varint() });
  return spans;
}
