import { toBinary } from "@bufbuild/protobuf";
import { encodeUtf8, xxh64 } from "@coterie/core";
import { BucketSchema } from "@coterie/wire";
import { bucketToWire } from "../../local/wire/bucket.ts";
import type { Definition } from "./bucket-definition.ts";

/** About this many entries of the catalog are sent in one message, and stored in one commit. */
export const PAGE_ENTRIES = 500;
/** All nodes must use the same number. With a million names, a slice fills a page. */
const SLICES = 2_048;
/** Digests stay below this, so that the sum of two is exact in a double. */
const DIGESTS = 2 ** 52;

/** What a node tells another one of a slice that is not empty. */
export interface SliceSummary {
  readonly index: number;
  readonly digest: number;
  readonly size: number;
}

/**
 * Lets two nodes find where their catalogs differ without sending them. A hash of its name puts each entry into a
 * slice. The digest of a slice is the sum of the hashes of its entries, so a change costs the same in any catalog.
 */
export class CatalogSlices {
  readonly #slices = new Map<number, { digest: number; readonly names: string[] }>();
  #digest = 0;

  /** Of the whole catalog. Nodes with the same digest know the same buckets and drops. */
  get digest(): number {
    return this.#digest;
  }

  /** Notes that a name has got an entry, or another one. */
  replace(before: Definition | undefined, after: Definition): void {
    const index = xxh64(encodeUtf8(after.name)).low % SLICES;
    const slice = this.#slices.get(index) ?? { digest: 0, names: [] };
    this.#slices.set(index, slice);
    if (before === undefined) slice.names.push(after.name);
    const step = (hashOf(after) + DIGESTS - (before ? hashOf(before) : 0)) % DIGESTS;
    slice.digest = (slice.digest + step) % DIGESTS;
    this.#digest = (this.#digest + step) % DIGESTS;
  }

  summaries(): SliceSummary[] {
    return [...this.#slices].map(([index, { digest, names }]) => ({
      index,
      digest,
      size: names.length,
    }));
  }

  namesIn(indexes: readonly number[]): string[] {
    return indexes.flatMap((index) => this.#slices.get(index)?.names ?? []);
  }

  /**
   * The slices that differ from those of another node, in groups that fill a page. Each is compared only when its turn
   * has come, because a third node may have sent its entries by then.
   */
  *differing(summaries: readonly SliceSummary[]): Generator<number[]> {
    const theirs = new Map(summaries.map((each) => [each.index, each]));
    let page: number[] = [];
    let entries = 0;
    for (const index of new Set([...theirs.keys(), ...this.#slices.keys()])) {
      const [their, our] = [theirs.get(index), this.#slices.get(index)];
      if (their?.digest === our?.digest) continue;
      page.push(index);
      entries += Math.max(their?.size ?? 0, our?.names.length ?? 0);
      if (entries < PAGE_ENTRIES) continue;
      yield page;
      [page, entries] = [[], 0];
    }
    if (page.length > 0) yield page;
  }
}

/** Takes the items of each page only when that page is asked for. */
export function* inPages<T>(items: Iterable<T>): Generator<T[]> {
  let page: T[] = [];
  for (const item of items) {
    if (page.push(item) < PAGE_ENTRIES) continue;
    yield page;
    page = [];
  }
  if (page.length > 0) yield page;
}

function hashOf(entry: Definition): number {
  return digestOfBytes(
    entry.dropped
      ? encodeUtf8(`${entry.name}/${entry.generation}`)
      : toBinary(BucketSchema, bucketToWire(entry)),
  );
}

/** It has 52 bits, so that it fits into a double. */
export function digestOfBytes(bytes: Uint8Array): number {
  const { high, low } = xxh64(bytes);
  return (high >>> 12) * 2 ** 32 + low;
}
