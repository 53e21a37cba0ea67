import { createHash } from "node:crypto";
import {
  type Basis,
  CoterieError,
  type PutOptions,
  type RawBucket,
  type RawRead,
  type RawSibling,
  type Seen,
  type WriteOptions,
} from "@coterie/client";
import {
  bytesOfRead,
  type CallQueue,
  mapConcurrently,
  type QueuedCall,
} from "@coterie/client/core";
import { bytesEqual } from "@coterie/core";
import type { ClusterTime } from "../shared/connection/cluster-time.ts";
import { readForWrite } from "../shared/connection/consistency-options.ts";
import { inGroup } from "../shared/connection/group-option.ts";
import type { Line } from "../shared/input/read-lines.ts";
import type { ContestedKeys } from "../shared/transfer/contested-keys.ts";
import type { ChangeTimes } from "./change-times.ts";
import type { Progress } from "./checkpoint.ts";
import { compactJson } from "./compact-json.ts";
import { KeyOrder } from "./key-order.ts";
import { parseLine } from "./record.ts";
import { type BucketKind, type ImportRecord, intoGroup, type RecordShape } from "./record-shape.ts";
import { SeenKeys } from "./seen-keys.ts";

export interface ImportOptions {
  readonly bucket: RawBucket;
  /** Undefined if the lines come from an export. */
  readonly shape: RecordShape | undefined;
  /** The group of all records. */
  readonly group?: string | undefined;
  /** For records that name no expiry. It counts from the moment in which each one is written. */
  readonly ttlMs: number | undefined;
  readonly clusterTime: ClusterTime;
  /** Reads each key first, and replaces what is there. */
  readonly replace: boolean;
  /** The mode of the bucket. Undefined: it does not exist yet. */
  readonly mode: BucketKind["mode"] | undefined;
  /** Present if the records come from DynamoDB. */
  readonly times?: ChangeTimes | undefined;
  readonly contested: ContestedKeys;
  readonly write: WriteOptions;
  readonly concurrency: number;
  readonly queue: CallQueue;
  /**
   * Creates the bucket with the definition that the records name. Called with the first record, and awaited before
   * anything is written.
   */
  readonly prepare: (kind: BucketKind | undefined) => Promise<void>;
}

/**
 * The result for a record.
 * - `replacing`: it was written over an earlier record of this import, as `replace` asks.
 * - `unchanged`: it was already in the store.
 * - `skipped`: its key has another value that stays, or an earlier import wrote it and it has gone since.
 * - `expired`: it had expired before it was written.
 * - `deleted`: it asked to delete its key, which has no value now.
 * - `outdated`: something newer was imported for its key.
 */
type Fate = "written" | "replacing" | "unchanged" | "skipped" | "expired" | "deleted" | "outdated";

/**
 * The result for a line. `progress` covers it and all lines before it. It does not change any more after the first
 * failed write.
 */
export interface LineOutcome {
  readonly file?: number;
  readonly line: number;
  /** Number of the record. Undefined if each record is a line. */
  readonly record: number | undefined;
  readonly type: Fate | "empty" | "malformed" | "failed";
  /** One sentence. */
  readonly detail: string;
  /** This import may have written the record. */
  readonly inDoubt: boolean;
  /** Nothing after this line was read (`Line.stopsReading`). The next import continues before it. */
  readonly stopsReading?: true;
  readonly progress: Progress;
}

/** After this many failed writes in a row the import ends, because the cluster cannot be reached. */
const FAILURES_MAX = 100;
/** If the first records are malformed, and they are this many, the import ends. The file has some other content. */
const MALFORMED_MAX = 100;
const READ = { receivedBytes: bytesOfRead };

/**
 * Writes lines, a limited number at the same time, and yields their results in order. Records of one key are written
 * one after the other, so that the last one of the file wins where one must win.
 */
export async function* importLines(
  lines: AsyncIterable<Line>,
  from: Progress,
  options: ImportOptions,
): AsyncGenerator<LineOutcome, void, undefined> {
  let progress = from;
  let failed = false;
  let inARow = 0;
  let prepared: Promise<void> | undefined;
  const ready = (record: ImportRecord): Promise<void> => {
    prepared ??= options.prepare(record.definition);
    return prepared;
  };
  const order = new KeyOrder<Seen | undefined>();
  const seen = new SeenKeys();
  const newKeys: NewKeys = { inARow: 0 };
  const outcomes = mapConcurrently(lines, options.concurrency, async (line) => ({
    line,
    ...(await importLine(line, options, ready, order, seen, newKeys)),
  }));
  for await (const { line, type, detail, inDoubt = false } of outcomes) {
    const { stopsReading } = line;
    failed ||= type === "failed" || stopsReading === true;
    inARow = type === "failed" ? inARow + 1 : 0;
    if (!failed) {
      const { file, nextOffset: offset, number } = line;
      progress = { ...countsWith(progress, type), offset, lines: number, ...(file && { file }) };
    }
    yield {
      ...placeOf(line),
      type,
      detail,
      inDoubt,
      progress,
      ...(stopsReading && { stopsReading }),
    };
    if (inARow >= FAILURES_MAX) return;
    if (isAllMalformed(progress) && progress.malformed >= MALFORMED_MAX) return;
  }
}

/** Where a record is, for people. */
export function placeOf({
  file,
  number,
  beginLine,
}: Line): Pick<LineOutcome, "file" | "line" | "record"> {
  const record = beginLine === undefined ? undefined : number;
  return { ...(file !== undefined && { file }), line: beginLine ?? number, record };
}

/** Whether there were records, and all of them were malformed. Then the file may have some other content. */
export function isAllMalformed(counts: Omit<Progress, "offset" | "lines">): boolean {
  const { records, malformed, skipped = 0, expired = 0, deleted = 0, outdated = 0 } = counts;
  return records + skipped + expired + deleted + outdated === 0 && malformed > 0;
}

/** What a line asks for. A deletion has no values. If the result is a string, it says what is wrong. */
export function recordOf(
  { text, fault = "", isDeletion, keyTypes }: Line,
  { shape, group }: Pick<ImportOptions, "shape" | "group">,
): ImportRecord | string {
  if (text === undefined) return fault;
  const typed = keyTypes && shape ? { ...shape, keyTypes } : shape;
  const ofKey = isDeletion && typed && { ...typed, valueField: undefined };
  const record = intoGroup(parseLine(text, ofKey ?? typed), group);
  return isDeletion && typeof record !== "string" ? { ...record, values: [] } : record;
}

/** Adds one record to the counts. */
export function countsWith<Counts extends Omit<Progress, "offset" | "lines">>(
  counts: Counts,
  type: LineOutcome["type"],
): Counts {
  const { records, malformed, unchanged = 0, skipped = 0, expired = 0 } = counts;
  switch (type) {
    case "written":
      return { ...counts, records: records + 1 };
    case "replacing":
      return { ...counts, records: records + 1, replacing: (counts.replacing ?? 0) + 1 };
    case "unchanged":
      return { ...counts, records: records + 1, unchanged: unchanged + 1 };
    case "skipped":
      return { ...counts, skipped: skipped + 1 };
    case "expired":
      return { ...counts, expired: expired + 1 };
    case "deleted":
    case "outdated":
      return { ...counts, [type]: (counts[type] ?? 0) + 1 };
    case "malformed":
      return { ...counts, malformed: malformed + 1 };
    default:
      return counts;
  }
}

async function importLine(
  line: Line,
  options: ImportOptions,
  ready: (record: ImportRecord) => Promise<void>,
  order: KeyOrder<Seen | undefined>,
  seen: SeenKeys,
  newKeys: NewKeys,
): Promise<Pick<LineOutcome, "type" | "detail"> & { readonly inDoubt?: boolean }> {
  const { number, knownAs = number, text } = line;
  if (text?.trim() === "") return { type: "empty", detail: "" };
  const record = recordOf(line, options);
  if (typeof record === "string") return { type: "malformed", detail: record };
  const compact = compactJson(text!);
  const ttlMs = record.ttlMs ?? options.ttlMs;
  let written = 0;
  let type = "written" as Fate;
  let isRepeated = false;
  const operationIdOf = (index: number): string => {
    written = index;
    const content = contentOf(compact, record.values[index]!, { ...options, ttlMs });
    return operationId(options.bucket.name, knownAs, index, content);
  };
  try {
    const target = { ...options, ttlMs, bucket: inGroup(options.bucket, record.group) };
    await ready(record);
    const work = async (before: Seen | undefined): Promise<Seen | undefined> => {
      if (options.times !== undefined && !(await options.times.admit(record, line))) {
        type = "outdated";
        return before;
      }
      if (line.isDeletion) {
        type = "deleted";
        return remove(record, target);
      }
      // A value that stayed would outlive the newer one that has expired.
      const mayEnd = options.replace && options.shape?.expiry !== undefined;
      if (mayEnd && (await hasExpired(record.values[0]!, options.clusterTime))) {
        type = "expired";
        return remove(record, target);
      }
      isRepeated = seen.has(record);
      const result = options.bucket.isLinearizable
        ? { fate: await writeLinearizable(record, target, newKeys), last: undefined }
        : await write(record, { before, isRepeated }, target, operationIdOf);
      type = result.fate;
      if (type !== "expired") seen.add(record);
      return result.last;
    };
    await order.run(record.key, work, record.group);
    if (type === "skipped") return { type, detail: whySkipped(record, isRepeated, options) };
    // The changes of a table are meant to replace each other.
    if (type === "written" && isRepeated && options.replace && line.changedMicros === undefined)
      return { type: "replacing", detail: repeatInWords(record) };
    return { type, detail: "" };
  } catch (error) {
    if (!(error instanceof CoterieError)) throw error;
    const failure = failureOf(error);
    const part = `${written} of its ${record.values.length} values are written, and then: `;
    const detail = written > 0 ? part + failure.detail : failure.detail;
    // An invalid record would be refused again.
    return { ...failure, type: error.code === "INVALID" ? "malformed" : "failed", detail };
  }
}

export function repeatInWords({ key }: ImportRecord): string {
  return `it repeats the key "${Buffer.from(key)}" of an earlier record`;
}

function whySkipped(record: ImportRecord, isRepeated: boolean, { mode }: ImportOptions): string {
  const key = `its key "${Buffer.from(record.key)}"`;
  if (mode === "siblings")
    return `an earlier import has written it, and ${key} was deleted or changed since. --replace writes it again`;
  return isRepeated
    ? `${repeatInWords(record)}, and a key of this bucket has one value. Repeat --key to combine fields that tell the records apart, or add --replace to keep only the last one`
    : `${key} has another value, or was deleted since an earlier import. --replace writes it`;
}

/**
 * What became of the write of this import. An earlier import sent the same operation id, so the SDK calls a write in
 * doubt that was certainly not carried out now. It also speaks of operation ids, which an import makes itself.
 */
function failureOf({
  message,
  inDoubt,
  cause,
}: CoterieError): Pick<LineOutcome, "detail" | "inDoubt"> {
  const hasDoneNothing = inDoubt && cause instanceof CoterieError && !cause.inDoubt;
  if (!hasDoneNothing) return { detail: message, inDoubt };
  // Who may not write now will not find out by repeating the import.
  const remark = cause.code === "FORBIDDEN" ? "" : ". An earlier import may have written it";
  return { detail: `${cause.message}${remark}`, inDoubt: false };
}

/** Deletes the values that the key has. Returns the delete, if there was one. */
async function remove(
  { key }: ImportRecord,
  { bucket, write: options, queue }: ImportOptions,
): Promise<Seen | undefined> {
  const there = await queue.run(() => bucket.get(key, readForWrite(options, bucket)), READ);
  if (there.siblings.length === 0) return undefined;
  return queue.run(() => bucket.delete(key, there, { ...options, ifVersion: there.version }));
}

/** How many of the latest linearizable records have found their keys absent. */
interface NewKeys {
  inARow: number;
}

/** After so many new keys, the next one is probably new too. A refused write costs about as much as four reads. */
const NEW_KEYS_MIN = 16;

/** A linearizable key has one value. Without `replace`, a key that has another one is left as it is. */
async function writeLinearizable(
  { key, values: [value, further] }: ImportRecord,
  { bucket, replace, write: options, ttlMs, clusterTime, queue }: ImportOptions,
  newKeys: NewKeys,
): Promise<Fate> {
  if (value === undefined || further !== undefined) {
    throw new CoterieError(
      "INVALID",
      `a key of linearizable bucket "${bucket.name}" has one value`,
    );
  }
  if (await hasExpired(value, clusterTime)) return "expired";
  const put = async (ifVersion: number | undefined): Promise<Fate> => {
    const terms = { ...options, ...expiryOf(value, ttlMs), ifVersion };
    await queue.run(() => bucket.put(key, value, "unseen", terms), {
      sentBytes: value.bytes.length,
    });
    return "written";
  };
  // The condition keeps a value that is there, so a new key needs no read.
  try {
    if (newKeys.inARow >= NEW_KEYS_MIN) return await put(0);
  } catch (error) {
    if (!(error instanceof CoterieError && error.code === "VERSION_MISMATCH")) throw error;
  }
  const there = await queue.run(() => bucket.get(key, { timeoutMs: options.timeoutMs }), READ);
  newKeys.inARow = there.siblings.length === 0 ? newKeys.inARow + 1 : 0;
  if (isAmong(there.siblings, value, { replace, ttlMs })) return "unchanged";
  return there.siblings.length > 0 && !replace ? "skipped" : put(there.version);
}

type ImportValue = ImportRecord["values"][number];

async function hasExpired(
  { expiresAtMs }: ImportValue,
  clusterTime: ClusterTime,
): Promise<boolean> {
  return expiresAtMs !== undefined && expiresAtMs <= (await clusterTime());
}

/** The options of a put that say when the value expires. */
function expiryOf(
  { expiresAtMs }: ImportValue,
  ttlMs: number | undefined,
): Pick<PutOptions, "ttlMs" | "expiresAtMs"> {
  return expiresAtMs === undefined ? { ttlMs } : { expiresAtMs };
}

/** Whether the bucket has the value already, and keeps it as long as this import asks for. */
function isAmong(
  siblings: readonly RawSibling[],
  value: ImportValue,
  { replace, ttlMs }: Pick<ImportOptions, "replace" | "ttlMs">,
): boolean {
  // An earlier import with the same time to live gave the record another expiry. Only `replace` renews it.
  const hasTtl = value.expiresAtMs === undefined && ttlMs !== undefined;
  return siblings.some((other) => {
    const hasExpiry = hasTtl
      ? !replace && other.expiresAtMs !== undefined
      : other.expiresAtMs === value.expiresAtMs;
    return hasExpiry && isSame(value, other);
  });
}

/**
 * Writes the values of a record. `before` is the write of the previous record with this key, if it has only just ended.
 * With `isRepeated`, there was such a record. `last` is the last write that this call made.
 */
async function write(
  { key, group, values, definition: exported }: ImportRecord,
  { before, isRepeated }: { readonly before: Seen | undefined; readonly isRepeated: boolean },
  { bucket, replace, mode, contested, write: options, ttlMs, clusterTime, queue }: ImportOptions,
  operationIdOf: (index: number) => string,
): Promise<{ readonly fate: Fate; readonly last: Seen | undefined }> {
  const isLastWins = (mode ?? exported?.mode) === "lww";
  if (isLastWins && values.length > 1)
    throw new CoterieError(
      "INVALID",
      `it has ${values.length} values, and a key of lww bucket "${bucket.name}" has one`,
    );
  // The next write is surely the later one if its node learns the time of this one, whatever the clocks say.
  let basis: Basis = (isLastWins && before) || "unseen";
  const read = (): Promise<RawRead> =>
    queue.run(() => bucket.get(key, readForWrite(options, bucket)), READ);
  const unless = (isHarmless: (code: string) => boolean) => (error: unknown) =>
    error instanceof CoterieError && isHarmless(error.code) ? undefined : Promise.reject(error);
  let missing = values;
  if (replace) {
    // Where the last write wins, a user who may only write replaces a value without a read.
    const there = await read().catch(unless((code) => isLastWins && code === "FORBIDDEN"));
    const isThere = there?.siblings.length === values.length;
    if (isThere && values.every((value) => isAmong(there.siblings, value, { replace, ttlMs })))
      return { fate: "unchanged", last: before };
    basis = there ?? basis;
  } else if (isLastWins) {
    const { siblings, receipt } = await read();
    if (siblings.length > 0) {
      const isThere = values.every((value) => isAmong(siblings, value, { replace, ttlMs }));
      return { fate: isThere ? "unchanged" : "skipped", last: before };
    }
    // With small quorums, the read may miss the earlier record.
    if (isRepeated) return { fate: "skipped", last: before };
    if (!receipt.intersects && receipt.primaries < receipt.required)
      throw new CoterieError(
        "UNAVAILABLE",
        "too few of its key's replicas answer to tell that it has no value",
      );
  } else if (mode === "siblings") {
    // The bucket may have the same record from another file, or with the white space that earlier releases stored.
    // If replicas do not answer the read, the write may succeed all the same, and says what is wrong if it does not.
    const { siblings = [] } = (await read().catch(unless((code) => code !== "INVALID"))) ?? {};
    const isNew = (value: ImportValue): boolean =>
      (value.expiresAtMs === undefined && ttlMs !== undefined) ||
      !isAmong(siblings, value, { replace, ttlMs });
    missing = values.filter(isNew);
    if (siblings.length > values.length - missing.length) contested.add(key, group, isRepeated);
    if (missing.length === 0) return { fate: "unchanged", last: before };
  }
  let fate: Fate = "expired";
  let last = before;
  // All values have the same basis, so siblings become siblings again.
  for (const [index, value] of values.entries()) {
    if (!missing.includes(value) || (await hasExpired(value, clusterTime))) continue;
    // With `replace` each write is a new one, because the same line may replace different values.
    const id = operationIdOf(index);
    const operationId = replace ? undefined : id;
    const put = { ...options, ...expiryOf(value, ttlMs), operationId };
    const about = { sentBytes: value.bytes.length, isRepeatable: operationId !== undefined };
    const written = await keepingDoubt(queue, () => bucket.put(key, value, basis, put), about);
    last = written;
    const { effect } = written;
    const now = effect === "superseded" ? "skipped" : (effect ?? "written");
    if (RANKS.indexOf(now) > RANKS.indexOf(fate)) fate = now;
  }
  if (isRepeated && !replace) contested.add(key, group, true);
  return { fate, last };
}

/** Runs a write that the queue may start again. If it fails in the end, the doubt of an earlier start is its result. */
async function keepingDoubt<T>(
  queue: CallQueue,
  call: () => Promise<T>,
  about: QueuedCall<T>,
): Promise<T> {
  let doubt: CoterieError | undefined;
  const attempt = (): Promise<T> =>
    call().catch((error: unknown) => {
      if (error instanceof CoterieError && failureOf(error).inDoubt) doubt = error;
      throw error;
    });
  return queue.run(attempt, about).catch((error: unknown) => Promise.reject(doubt ?? error));
}

/**
 * A text is another value than JSON with the same bytes, because readers get a string. White space between the parts of
 * a JSON text makes no difference.
 */
function isSame(
  value: Pick<RawSibling, "bytes" | "encoding">,
  other: Pick<RawSibling, "bytes" | "encoding">,
): boolean {
  if (value.encoding !== other.encoding) return false;
  if (bytesEqual(value.bytes, other.bytes)) return true;
  return value.encoding === "json" && textOf(value) === textOf(other);
}

function textOf({ bytes }: Pick<RawSibling, "bytes">): string {
  return compactJson(Buffer.from(bytes).toString());
}

/** If a record has several values, the last of these results counts. */
const RANKS: readonly Fate[] = ["expired", "unchanged", "skipped", "written"];

/**
 * Names the stored content of a value. `text` is the compact text of the line. It is also the name, unless options
 * change what is stored: only one field, an exported line as a value, or a time to live. Earlier releases named a
 * compact line in the same way.
 */
function contentOf(
  text: string,
  { bytes, encoding, expiresAtMs }: ImportRecord["values"][number],
  { shape, ttlMs }: ImportOptions,
): string {
  const ownTtlMs = expiresAtMs === undefined ? ttlMs : undefined;
  const isExported = (): boolean =>
    text.includes('"context"') && typeof parseLine(text, undefined) !== "string";
  const isWhole = shape === undefined || (shape.valueField === undefined && !isExported());
  if (shape?.expiry && expiresAtMs !== undefined) return JSON.stringify([text, shape, expiresAtMs]);
  if (isWhole && ownTtlMs === undefined) return text;
  const value = isWhole ? text : Buffer.from(bytes).toString("base64");
  return JSON.stringify([value, encoding, ownTtlMs ?? null]);
}

/** The same content from the same place in a file is the same write, even if it is imported several times. */
function operationId(bucket: string, line: number, index: number, content: string): string {
  return createHash("sha256")
    .update(`coterie import\n${bucket}\n${line}\n${index}\n`)
    .update(content)
    .digest("hex")
    .slice(0, 32);
}
