// The files of DynamoDB's exports have random names, and people load them in any order, in any number of runs. So an
// import remembers how new each key is, and leaves out what is older. The times are in a second bucket: a deleted key
// needs its time too, the next run may be on another machine, and the keys may not fit into memory.
//
// Only changes cost a key each. One more key says what the bucket has of its table: see `ImportedTable`.
import { createHash } from "node:crypto";
import { type CallOptions, CoterieError, type RawBucket, type Store } from "@coterie/client";
import type { CallQueue } from "@coterie/client/core";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";
import { readForWrite } from "../shared/connection/consistency-options.ts";
import type { Line } from "../shared/input/read-lines.ts";
import { bytesOf } from "../shared/transfer/contested-keys.ts";
import { checkFit, type ImportedTable, type TableImport, withExports } from "./imported-table.ts";
import type { ImportRecord } from "./record-shape.ts";

const SUFFIX = ".import-times";
const BUCKET_NAME_MAX = 64;
/** Has a time as soon as any key has one. */
const ANY_KEY = "changes";

/** The bucket that has the times of another one. */
function timesBucketOf(bucket: string): string {
  return bucket.slice(0, BUCKET_NAME_MAX - SUFFIX.length) + SUFFIX;
}

interface ChangeTimesParts extends TableImport {
  readonly store: Store;
  readonly cluster: ClusterOptions;
  readonly bucketName: string;
  /** The group of all records. */
  readonly group: string | undefined;
  readonly call: CallOptions;
  /** That of the records, because a refused call waits only for the calls of its own queue. */
  readonly queue: CallQueue;
  readonly say: (sentence: string) => void;
}

/** Decides which records of DynamoDB are outdated. Times are microseconds since 1970, and 0 if there is none. */
export class ChangeTimes {
  readonly #parts: ChangeTimesParts;
  readonly #bucket: RawBucket;
  #imported: ImportedTable | undefined;
  #fits = true;
  /** All files have manifests, and so come oldest first. */
  readonly #isSorted: boolean;
  /** Takes the place of the bucket, for a user who may not use that. */
  #inMemory: Map<string, unknown> | undefined;
  /** Undefined while the bucket of the times does not exist. */
  #created: Promise<unknown> | undefined;
  /** Of the imported bucket. The times of a dropped bucket do not count for the next one of its name. */
  #generation = 0;
  /** Resolves when `ANY_KEY` has a time. Undefined while no change was imported. */
  #firstChange: Promise<unknown> | undefined;

  constructor(parts: ChangeTimesParts) {
    this.#parts = parts;
    this.#isSorted = parts.files.every(({ origin }) => origin?.toMs);
    this.#bucket = parts.store.rawBucket(timesBucketOf(parts.bucketName));
  }

  /** Whether a run that continues this one would decide in the same way. */
  get isResumable(): boolean {
    return this.#isSorted || this.#inMemory === undefined || this.#firstChange === undefined;
  }

  /** Call this first. Throws `CliError` if the input does not fit the bucket, unless that is accepted. */
  async open(acceptsMismatch: boolean): Promise<void> {
    const { cluster, bucketName, group = "" } = this.#parts;
    const { buckets } = await new ClusterAdmin(cluster).ask("listBuckets", {});
    this.#generation = buckets.find(({ name }) => name === bucketName)?.generation ?? 0;
    if (buckets.some(({ name }) => name === this.#bucket.name)) this.#created = Promise.resolve();
    if ((await this.#raise(ANY_KEY, 0)) > 0) this.#firstChange = Promise.resolve();
    const [stored] = await this.#update<ImportedTable>(`source ${group}`, () => undefined);
    this.#imported = stored ?? (await this.#importedBefore());
    this.#fits = checkFit(this.#imported, this.#parts, acceptsMismatch);
  }

  /** Release 0.7.0 has stored only the time of the full export. The bucket is taken to have what follows so far. */
  async #importedBefore(): Promise<ImportedTable | undefined> {
    const { exports, group = "" } = this.#parts;
    const { table, fromMs = 0 } = exports.find(({ isNamed }) => isNamed) ?? {};
    const fullMs = table && (await this.#raise(`table ${table} ${group}`, 0)) / 1_000;
    return fullMs ? { table, fullMs, fromMs: 0, toMs: Math.max(fullMs, fromMs) } : undefined;
  }

  /** Stores what the bucket has of its table: before the first record, and when all are written. */
  async noteExports(isWritten: boolean): Promise<ImportedTable | undefined> {
    const { group = "" } = this.#parts;
    const imported = withExports(this.#imported, this.#parts, { isWritten, fits: this.#fits });
    if (imported === this.#imported) return undefined;
    await this.#update(`source ${group}`, () => imported, true);
    return imported;
  }

  /**
   * Whether the record is to be written. Its time is stored first, and the same time is admitted again. So a run that
   * ends between the two writes is completed by the next one. Calls for one key must not overlap.
   */
  async admit({ key, group }: ImportRecord, { file = 0, changedMicros }: Line): Promise<boolean> {
    const { origin } = this.#parts.files[file]!;
    // An export has the state that each of its items had at its end.
    const micros = origin?.toMs ? origin.toMs * 1_000 : (changedMicros ?? 0);
    const isChange = changedMicros !== undefined;
    if (isChange && micros > 0) this.#firstChange ??= this.#raise(ANY_KEY, micros);
    if (this.#firstChange === undefined) return true;
    await this.#firstChange;
    if (this.#inMemory !== undefined && this.#isSorted) return true;
    return micros >= (await this.#raise(bytesOf(key, group), isChange ? micros : 0));
  }

  /** Stores a time unless a later one is there, and returns the one that was there. With 0 it only reads. */
  async #raise(name: string | Uint8Array, micros: number): Promise<number> {
    const later = (times: number[]) => (micros > Math.max(0, ...times) ? micros : undefined);
    return Math.max(0, ...(await this.#update(name, later, micros > 0)));
  }

  /** Returns the stored values, and replaces them with what `next` makes of them, if anything. */
  async #update<T>(
    name: string | Uint8Array,
    next: (stored: T[]) => T | undefined,
    mayWrite = false,
  ): Promise<T[]> {
    const { bucketName, say } = this.#parts;
    const hash = createHash("sha256").update(`${bucketName} ${this.#generation} `).update(name);
    const key = hash.digest().toString("base64url", 0, 18);
    if (this.#inMemory === undefined) {
      try {
        if (mayWrite) this.#created ??= this.#create();
        return await this.#updateInBucket(key, next);
      } catch (error) {
        const code =
          error instanceof CoterieError || error instanceof CliError ? error.code : undefined;
        if (code !== "FORBIDDEN" && code !== "forbidden") throw error;
        this.#inMemory ??= new Map();
      }
    }
    const before = this.#inMemory.has(key) ? [this.#inMemory.get(key) as T] : [];
    const after = next(before);
    if (after === undefined) return before;
    if (this.#inMemory.size === 0) {
      say(
        `you may not read and write bucket "${this.#bucket.name}", so tables and times are compared only within this run: ask for these permissions, or import the exports oldest first`,
      );
    }
    this.#inMemory.set(key, after);
    return before;
  }

  /** Reads of the times must meet their writes, and a small cluster may not reach the default quorums. */
  #create(): Promise<unknown> {
    const { store, bucketName, cluster } = this.#parts;
    const imported = store.rawBucket(bucketName).readNumbers;
    const n = imported && Math.min(imported.n, imported.owners ?? imported.n);
    const quorums = n === undefined ? {} : { n, r: Math.ceil(n / 2), w: Math.floor(n / 2) + 1 };
    // The time limit of a `ClusterAdmin` counts from its first request, and the first change may come hours later.
    return new ClusterAdmin(cluster).command("createBucket", {
      bucket: { name: this.#bucket.name, ...quorums },
    });
  }

  async #updateInBucket<T>(key: string, next: (stored: T[]) => T | undefined): Promise<T[]> {
    if (this.#created === undefined) return [];
    await this.#created;
    const [bucket, { call }] = [this.#bucket, this.#parts];
    const read = await this.#parts.queue.run(() => bucket.get(key, readForWrite(call, bucket)));
    const before: T[] = read.siblings.map(({ bytes }) => JSON.parse(Buffer.from(bytes).toString()));
    const after = next(before);
    if (after !== undefined) {
      const value = { bytes: Buffer.from(JSON.stringify(after)), encoding: "json" } as const;
      await this.#parts.queue.run(() => bucket.put(key, value, read, call));
    }
    return before;
  }
}
