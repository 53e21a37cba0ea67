import { randomBytes, toHex } from "@coterie/core";
import type { Bucket, ReadBackupChangesResponse } from "@coterie/wire";
import { raiseFormat } from "../files/manifest-file.ts";
import { bytesOfKey, ChangedKeys, type SortedKeys } from "../files/sorted-keys.ts";
import { isWhole, type Mark } from "../model/mark.ts";
import type { Codecs } from "../ports/machine.ts";
import {
  type Catalog,
  EMPTY_CATALOG,
  groupedBucketsOf,
  withBuckets,
  withGroups,
  withoutDropped,
} from "./catalog.ts";
import {
  AS_IN_CATALOG,
  bucketsIn,
  changeBetween,
  joinCursor,
  splitCursor,
} from "./compact-step.ts";
import { type Chain, catalogAt, catalogsOf, changesTo, endOf } from "./log-chain.ts";
import type { LogDirectory } from "./log-directory.ts";
import { type LogFile, readCursor, runAt, type StoredCursor } from "./log-file.ts";
import type { LogLimits } from "./log-limits.ts";

type Answer = Pick<ReadBackupChangesResponse, "rows" | "cursor" | "buckets" | "bucketsDigest">;

/** All rows of the cluster, read after a new cursor was taken. Only the changes since the cursor make them a state. */
export interface Scan {
  readonly cursor: Uint8Array;
  /** The buckets that came with the cursor. */
  readonly buckets: readonly Bucket[];
  readonly groupedBuckets: readonly string[];
  readonly keys: SortedKeys;
}

/** The size of the largest state of a scan is not known before its file is written. */
const SCAN_LARGEST_BYTES = 1 << 20;

/**
 * Appends steps to the log of a continuous backup. Each step is one new file, which also has the cursor. So a follower
 * that is killed at any point continues after its last whole step. A write that fails can be repeated.
 */
export class LogWriter {
  /** Whether all answers up to the cursor are on disk. */
  isStored = true;
  /** What the next step will have. */
  catalog: Catalog = EMPTY_CATALOG;
  readonly #log: LogDirectory;
  readonly #limits: LogLimits;
  readonly #codecs: Codecs;
  readonly #run: string;
  /** In the compact form, it lacks the `cursorBuckets` of the catalog. */
  #cursor: Uint8Array = new Uint8Array(0);
  /** As in the last answer. Only in the compact form. */
  #bucketsDigest: number | undefined;
  #end: LogFile | undefined;
  #storedCatalog: Catalog = EMPTY_CATALOG;
  #changed = new ChangedKeys();
  #hasCompactFormat = false;
  /** The base for which dropped buckets were last forgotten. */
  #baseName: string | undefined;

  private constructor(log: LogDirectory, limits: LogLimits) {
    const { codecs, random } = log.directory.machine;
    this.#log = log;
    this.#limits = limits;
    this.#codecs = codecs;
    this.#run = toHex(randomBytes(random, 4));
  }

  static async open(log: LogDirectory, limits: LogLimits): Promise<LogWriter> {
    await log.list();
    const writer = new LogWriter(log, limits);
    const chain = log.chains.findLast((each) => endOf(each).last === log.lastStep);
    if (chain !== undefined && (await log.check(endOf(chain)))) {
      const catalog = catalogAt(chain, log.lastStep);
      const { fromBase64 } = writer.#codecs;
      const { cursor = "", cursorRest } = await readCursor(log.directory, endOf(chain));
      writer.#continueAfter(endOf(chain), catalog);
      if (cursorRest === undefined) writer.#takeCursor(fromBase64(cursor));
      else writer.#cursor = fromBase64(cursorRest);
    }
    return writer;
  }

  /** Where the answers so far end. */
  get cursor(): Uint8Array {
    const buckets = this.catalog.cursorBuckets?.map((each) => this.#codecs.fromBase64(each));
    return buckets === undefined ? this.#cursor : joinCursor(this.#cursor, buckets);
  }

  /** The cursor with a digest in place of its buckets. Undefined if they are few, or the last answer had no digest. */
  get shortCursor(): { cursor: Uint8Array; bucketsDigest: number } | undefined {
    const bucketsDigest = this.#bucketsDigest;
    return bucketsDigest === undefined ? undefined : { cursor: this.#cursor, bucketsDigest };
  }

  /** The chain that new steps continue. Undefined if a base is needed: the log is empty, or it has lost a file. */
  get chain(): Chain | undefined {
    return this.#log.chains.findLast((chain) => endOf(chain).last === this.#end?.last);
  }

  /** The step that the next one follows. The number of a step that a lost file may have had is not used again. */
  get afterStep(): number {
    return Math.max(this.#end?.last ?? 0, this.#log.lastStep);
  }

  /** About the size of the rows of the next step. */
  get pendingBytes(): number {
    return this.#changed.storedBytes;
  }

  /** Whether to write a step before this answer is added. The parts of one row always stay in one step. */
  isFullBefore({ rows }: Answer): boolean {
    return this.#changed.bytes >= this.#limits.stepBytes && rows.length > 0 && !rows[0]!.continues;
  }

  add({ rows, cursor, buckets, bucketsDigest }: Answer): void {
    if (bucketsDigest !== undefined && bucketsDigest === this.#bucketsDigest) {
      this.#cursor = splitCursor(cursor).rest;
    } else {
      this.#takeBuckets(buckets);
      this.#takeCursor(cursor, bucketsDigest);
    }
    this.#changed.add(rows);
    this.isStored = false;
  }

  /** Writes the answers since the last step. */
  async writeStep(mark?: Omit<Mark, "step">): Promise<void> {
    const step = this.#end!.last + 1;
    const keys = this.#changed.sorted(step);
    const isLarge = (): boolean =>
      JSON.stringify(this.catalog).length > this.#limits.wholeCatalogBytes;
    if (!this.#isCompact && isLarge()) this.#splitCursor(this.#cursor);
    const whole = withGroups(this.catalog, groupedBucketsOf(keys));
    const marks: Mark[] = [];
    if (mark !== undefined) {
      const { firstMs, secondMs, epoch, incompleteBuckets, unreadNodes } = mark;
      marks.push({ step, firstMs, secondMs, epoch, incompleteBuckets, unreadNodes });
    }
    const { catalog, ...content } = this.#isCompact
      ? await this.#compact(whole, marks)
      : { catalog: whole, marks, position: { cursor: this.#codecs.toBase64(this.cursor) } };
    const change = changeBetween(this.#storedCatalog, catalog);
    const header = {
      ...this.#nextStep(),
      catalogs: change === undefined ? [] : [[step, this.#isCompact ? change : catalog] as const],
      gaps: [],
      largestBytes: keys.reduce((most, key) => Math.max(most, bytesOfKey(key)), 0),
    };
    this.#continueAfter(await this.#log.write({ header, ...content, keys: [keys] }), catalog);
  }

  /** Writes how the scan differs from the end of the log, as a gap. Without a chain, the scan becomes a new base. */
  async writeScan({ cursor, buckets, groupedBuckets, keys }: Scan): Promise<void> {
    const { chain } = this;
    const step = this.afterStep + 1;
    const listed = withBuckets(chain ? this.#storedCatalog : EMPTY_CATALOG, buckets, step);
    const catalog = withGroups(listed, new Set(groupedBuckets));
    const content = {
      catalogs: [[step, catalog] as const],
      gaps: [step],
      largestBytes: SCAN_LARGEST_BYTES,
    };
    const next = { ...content, ...this.#nextStep() };
    const base = { ...next, first: 0, last: step, runs: [[step, this.#run] as const] };
    await this.#log.checkAll(chain ?? []);
    const file = await this.#log.write({
      header: chain ? next : base,
      position: { cursor: this.#codecs.toBase64(cursor) },
      marks: [],
      keys: chain
        ? changesTo(this.#log.directory, chain, endOf(chain).last, { step, catalog, keys })
        : keys,
    });
    this.#continueAfter(file, catalog);
    this.#takeCursor(cursor);
  }

  get #isCompact(): boolean {
    return this.catalog.cursorBuckets !== undefined;
  }

  #takeBuckets(buckets: readonly Bucket[]): void {
    const generations = new Map(this.catalog.buckets.map((each) => [each.name, each.generation]));
    for (const { name, generation } of buckets) {
      if (generation !== (generations.get(name) ?? generation)) this.#changed.drop(name);
    }
    this.catalog = withBuckets(this.catalog, buckets, this.#end!.last + 1);
  }

  #takeCursor(whole: Uint8Array, bucketsDigest?: number): void {
    this.#bucketsDigest = this.#isCompact ? bucketsDigest : undefined;
    if (this.#isCompact) this.#splitCursor(whole);
    else this.#cursor = whole;
  }

  /** Moves the list of buckets from the cursor to the catalog. */
  #splitCursor(whole: Uint8Array): void {
    const { rest, buckets } = splitCursor(whole);
    const cursorBuckets = buckets.map((each) => this.#codecs.toBase64(each));
    this.catalog = { ...this.catalog, cursorBuckets };
    this.#cursor = rest;
  }

  /** Moves the list of buckets from the mark to the catalog. */
  async #compact(
    whole: Catalog,
    marks: readonly Mark[],
  ): Promise<{ catalog: Catalog; marks: Mark[]; position: StoredCursor }> {
    if (!this.#hasCompactFormat) await raiseFormat(this.#log.directory);
    this.#hasCompactFormat = true;
    const { incompleteBuckets = [] } = marks.find((mark) => !isWhole(mark)) ?? whole;
    return {
      catalog: { ...whole, incompleteBuckets },
      marks: marks.map((mark) =>
        isWhole(mark) ? mark : { ...mark, incompleteBuckets: [AS_IN_CATALOG] },
      ),
      position: { cursorRest: this.#codecs.toBase64(this.#cursor) },
    };
  }

  #nextStep(): Pick<LogFile, "first" | "last" | "runs"> {
    const before = this.#end?.last ?? 0;
    const run = (this.#end && runAt(this.#end, before)) ?? this.#run;
    const runs: [number, string][] = [[before, run]];
    if (run !== this.#run) runs.push([before + 1, this.#run]);
    return { first: before + 1, last: before + 1, runs };
  }

  #continueAfter(file: LogFile, catalog: Catalog): void {
    this.#end = file;
    this.catalog = this.#withoutOldDrops(catalog);
    this.#storedCatalog = this.catalog;
    this.#changed = new ChangedKeys();
    this.isStored = true;
  }

  /** Forgets the buckets that no step since the newest base has. Only for a catalog whose drops are all stored. */
  #withoutOldDrops(catalog: Catalog): Catalog {
    const { chain } = this;
    if (chain === undefined || chain[0].name === this.#baseName) return catalog;
    this.#baseName = chain[0].name;
    const saved = catalogsOf(chain)
      .flatMap(bucketsIn)
      .filter(({ definition }) => definition);
    return withoutDropped(catalog, new Set(saved.map(({ name }) => name)));
  }
}
