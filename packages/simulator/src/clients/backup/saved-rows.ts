import { toHex } from "@coterie/core";
import { jsonOf } from "@coterie/data-types";
import { parseRowKey } from "@coterie/shard-engine";
import { decodeVersions } from "@coterie/versions";
import type { BackupRow, Bucket } from "@coterie/wire";
import type { Contents } from "../../checkers/backup.ts";
import { textOf } from "../client-answer.ts";

/** A row of a backup, and what a client would see of it. */
export interface SavedRow {
  readonly row: BackupRow;
  readonly bucket: string;
  readonly generation: number;
  /** As in `Contents`. */
  readonly key: string;
  /** In order, and each once. Expired ones count. */
  readonly values: readonly string[];
  /** When the first of them expires. `Infinity`: never. */
  readonly expiresAtMs: number;
}

/** What a backup has at one moment. The rows of simulated clients are small, so none comes in parts. */
export class SavedRows {
  readonly #rows: Map<string, SavedRow>;
  #buckets: readonly Bucket[];

  constructor(from?: SavedRows) {
    this.#rows = new Map(from === undefined ? [] : from.#rows);
    this.#buckets = from?.buckets ?? [];
  }

  get buckets(): readonly Bucket[] {
    return this.#buckets;
  }

  get rows(): SavedRow[] {
    return [...this.#rows.values()];
  }

  /** Each row replaces the earlier one of its key. `buckets` has their generations. */
  add(rows: readonly BackupRow[], buckets: readonly Bucket[]): void {
    for (const row of rows) {
      if (row.versions.length === 0) this.#rows.delete(toHex(row.row));
      else this.#rows.set(toHex(row.row), decode(row, buckets));
    }
  }

  /** Takes the list of all buckets, and forgets the rows of those that were dropped. */
  setBuckets(buckets: readonly Bucket[]): void {
    const generations = new Map(buckets.map(({ name, generation }) => [name, generation]));
    this.#buckets = buckets;
    for (const [name, { bucket, generation }] of this.#rows)
      if ((generations.get(bucket) ?? Infinity) > generation) this.#rows.delete(name);
  }

  contentsOf(bucket: string): Contents {
    const rows = this.rows.filter((row) => row.bucket === bucket && row.values.length > 0);
    return new Map(rows.map(({ key, values }) => [key, values]));
  }
}

function decode(row: BackupRow, buckets: readonly Bucket[]): SavedRow {
  const { bucket, key, keyGroup } = parseRowKey(row.row);
  const set = decodeVersions(row.versions);
  const live = set.siblings
    .flatMap((version) => [version, ...(version.twins ?? [])])
    .filter(({ tombstone }) => !tombstone);
  const values = live.some(({ encoding }) => encoding === "entry")
    ? [jsonOf(set) ?? []].flat()
    : set.siblings.flatMap(({ tombstone, value }) => (tombstone ? [] : textOf(value)));
  return {
    row,
    bucket,
    generation: buckets.find(({ name }) => name === bucket)?.generation ?? -1,
    key: keyGroup ? `${textOf(keyGroup)}/${textOf(key)}` : textOf(key),
    values: [...new Set(values)].sort(),
    expiresAtMs: Math.min(...live.map(({ expiresAtMs = Infinity }) => expiresAtMs)),
  };
}
