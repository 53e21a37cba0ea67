import type { RingRecord } from "./ring-record.ts";

/** The home of a linearizable bucket whose replicas are spread over the regions. */
export const ALL_REGIONS = "all";

/** What decides where the keys of a linearizable bucket are. Background work treats buckets of one layout together. */
export interface Layout {
  readonly n: number;
  readonly home?: string | undefined;
}

interface Layouts {
  readonly distinct: readonly Layout[];
  readonly byBucket: ReadonlyMap<string, Layout>;
}

const cache = new WeakMap<RingRecord, Layouts>();

/** Each layout of the linearizable buckets, once. */
export function layoutsOf(record: RingRecord): readonly Layout[] {
  return cachedLayouts(record).distinct;
}

/** One of `layoutsOf(record)`. Undefined if there is no such linearizable bucket. */
export function layoutOfBucket(record: RingRecord, bucket: string): Layout | undefined {
  return cachedLayouts(record).byBucket.get(bucket);
}

/** The layout as a key for a `Map`. */
export function layoutName({ n, home = "" }: Layout): string {
  return `${n}/${home}`;
}

function cachedLayouts(record: RingRecord): Layouts {
  const known = cache.get(record);
  if (known !== undefined) return known;
  const distinct = new Map<string, Layout>();
  const byBucket = new Map<string, Layout>();
  for (const bucket of record.linearizable ?? []) {
    const { n, home } = bucket;
    const name = layoutName(bucket);
    if (!distinct.has(name)) distinct.set(name, { n, home });
    byBucket.set(bucket.name, distinct.get(name)!);
  }
  const layouts = { distinct: [...distinct.values()], byBucket };
  cache.set(record, layouts);
  return layouts;
}
