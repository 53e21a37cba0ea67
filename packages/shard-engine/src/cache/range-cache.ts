import { ByteReader, ByteWriter, bytesEqual, compareBytes, type RowKey } from "@coterie/core";
import type { Era } from "@coterie/versions";
import { FIRST_KEY, PAGE_BYTES_MAX, type RangeRows, successor } from "@coterie/versions";
import type { QuestionOf, ShardRangeRows } from "../commands/shard-questions.ts";
import { tokenOf } from "../row-format/row-key.ts";

export type CachedQuestion = Omit<QuestionOf<"range">, "asFallback">;
export type CachedAnswer = Omit<ShardRangeRows, "type" | "bound">;

/** The place just below a key, where a range can begin or end. Undefined: above all keys. */
type Edge = Uint8Array | undefined;

/** An answer of the shard. From `start` to `end`, in the direction of its read, the shard has just these rows. */
interface Span {
  start: Edge;
  end: Edge;
  /** The shard has a row just beyond `end`. */
  endsAtRow: boolean;
  /** No row expires until this time. */
  readonly untilMs: number;
  readonly index: Uint8Array;
  readonly versions: Uint8Array;
  /** Where each row begins in `index` and in `versions`, and where the last one ends. Found at the first use. */
  offsets: { readonly index: number[]; readonly versions: number[] } | undefined;
}

interface Group {
  /** The row of its `FIRST_KEY`. */
  readonly rowKey: RowKey;
  readonly n: number;
  readonly era: Era | undefined;
  /** By `kindOf` their questions. */
  readonly kinds: readonly Spans[];
}

/** What a span takes besides its rows. */
const SPAN_BYTES = 512;
const BYTES_PER_OFFSET = 16;
/** Larger answers are left to the shard, which ends them by their size. */
const ANSWER_BYTES_MAX = PAGE_BYTES_MAX / 4;

/**
 * The part of `CommittedRowCache` that answers steps of range reads. It keeps answers of the shard as they came, and
 * cuts the answers to other questions out of them, also where their bounds and limits differ. A write removes only the
 * answers that cover its key. When the memory is used up, the cache begins anew.
 *
 * A cluster serves 1.5 times as many pages of 50 keys from this cache as from its shards.
 */
export class RangeCache {
  readonly #bytesMax: number;
  /** By a part of their token. */
  readonly #groups = new Map<number, Group>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** What the shard would answer. Undefined if a part of it is not known. */
  find(question: CachedQuestion): RangeRows | undefined {
    const group = this.#groups.get(slotOf(question.rowKey));
    if (group === undefined || !isAskedFor(group, question)) return undefined;
    const rows = group.kinds[kindOf(question)]!.read(question);
    return rows && { type: "range", recovering: false, era: group.era, ...rows };
  }

  /** Keeps the shard's answer if it is `lasting`. */
  keep(question: CachedQuestion, answer: CachedAnswer): void {
    if (answer.recovering || answer.lasting === undefined) return;
    const { index, versions, era, lookedAt, lasting } = answer;
    const rowBytes = index.buffer.byteLength + versions.buffer.byteLength;
    const bytes = SPAN_BYTES + BYTES_PER_OFFSET * lookedAt + rowBytes;
    if (bytes > Math.min(ANSWER_BYTES_MAX, this.#bytesMax)) return;
    if (this.#bytes + bytes > this.#bytesMax) this.clear();
    this.#bytes += bytes;
    const { rowKey, bucket, reverse } = question;
    let group = this.#groups.get(slotOf(rowKey));
    if (group === undefined || !isAskedFor(group, question) || !isSameEra(group.era, era)) {
      const kinds = [false, false, true, true].map((isReverse) => new Spans(isReverse));
      group = { rowKey, n: bucket.n, era, kinds };
      this.#groups.set(slotOf(rowKey), group);
    }
    const { untilMs, following } = lasting;
    const [start, askedEnd] = edgesOf(question);
    const end = following === undefined ? askedEnd : edgeBefore(following, reverse);
    const endsAtRow = following !== undefined;
    const span = { start, end, endsAtRow, untilMs, index, versions, offsets: undefined };
    group.kinds[kindOf(question)]!.add(span);
  }

  /** Call this for each row that is written or deleted. */
  drop(rowKey: RowKey): void {
    const group = this.#groups.size > 0 ? this.#groups.get(slotOf(rowKey)) : undefined;
    if (group === undefined) return;
    const key = rowKey.subarray(group.rowKey.length - FIRST_KEY.length);
    for (const spans of group.kinds) spans.drop(key);
  }

  clear(): void {
    this.#groups.clear();
    this.#bytes = 0;
  }
}

/** The spans of one group that answer one kind of question. They do not overlap, and are in the order of the read. */
class Spans {
  readonly #reverse: boolean;
  readonly #spans: Span[] = [];

  constructor(reverse: boolean) {
    this.#reverse = reverse;
  }

  /** Joins the rows of spans that follow each other without a gap. */
  read(
    question: CachedQuestion,
  ): Pick<RangeRows, "index" | "versions" | "bound" | "lookedAt"> | undefined {
    const [start, end] = edgesOf(question);
    if (this.#order(start, end) >= 0) return undefined;
    const index: Uint8Array[] = [];
    const versions: Uint8Array[] = [];
    let last: Uint8Array | undefined;
    let lookedAt = 0;
    for (let edge = start, at = this.#firstBeyond(start); ; at++) {
      const span = this.#spans[at];
      if (span === undefined || this.#order(span.start, edge) > 0) return undefined;
      if (question.nowMs > span.untilMs) return undefined;
      const isLast = this.#order(end, span.end) <= 0;
      const first = this.#rowsBefore(span, edge);
      const inRange = this.#rowsBefore(span, isLast ? end : span.end) - first;
      const taken = Math.min(inRange, question.limit - lookedAt);
      const offsets = offsetsOf(span);
      index.push(span.index.subarray(offsets.index[first], offsets.index[first + taken]));
      versions.push(
        span.versions.subarray(offsets.versions[first], offsets.versions[first + taken]),
      );
      if (taken > 0) last = keyAt(span, first + taken - 1);
      lookedAt += taken;
      const hasMore = taken < inRange || (lookedAt === question.limit && !isLast && span.endsAtRow);
      edge = span.end;
      if (!hasMore && !isLast) continue;
      if (bytesOf(index) + bytesOf(versions) > ANSWER_BYTES_MAX) return undefined;
      const bound = hasMore ? last : undefined;
      return { index: joined(index), versions: joined(versions), bound, lookedAt };
    }
  }

  /** Older spans give up what the new one covers. */
  add(span: Span): void {
    if (this.#order(span.start, span.end) >= 0) return;
    const spans = this.#spans;
    let from = this.#firstBeyond(span.start);
    let to = this.#firstBeyond(span.end);
    const before = spans[from];
    if (before !== undefined && this.#order(before.start, span.start) < 0) {
      before.end = span.start;
      before.endsAtRow = false;
      to = Math.max(to, ++from);
    }
    const after = spans[to];
    if (after !== undefined && this.#order(after.start, span.end) < 0) after.start = span.end;
    spans.splice(from, to - from, span);
  }

  /** Removes the span that covers the key, and one that ends at it. */
  drop(key: Uint8Array): void {
    const spans = this.#spans;
    if (spans.length === 0) return;
    const edge = edgeBefore(key, this.#reverse);
    const at = this.#firstBeyond(edge);
    if (at < spans.length && this.#order(spans[at]!.start, edge) <= 0) spans.splice(at, 1);
    if (at > 0 && this.#order(spans[at - 1]!.end, edge) === 0) spans.splice(at - 1, 1);
  }

  /** The place of the first span that ends beyond the edge. */
  #firstBeyond(edge: Edge): number {
    return countWhile(this.#spans.length, (at) => this.#order(this.#spans[at]!.end, edge) <= 0);
  }

  #rowsBefore(span: Span, edge: Edge): number {
    const isBelow = (at: number): boolean => compareEdges(keyAt(span, at), edge) < 0;
    return countWhile(offsetsOf(span).index.length - 1, (at) => isBelow(at) !== this.#reverse);
  }

  #order(a: Edge, b: Edge): number {
    return this.#reverse ? compareEdges(b, a) : compareEdges(a, b);
  }
}

/** V8 handles integers of 30 bits fastest. */
function slotOf(rowKey: RowKey): number {
  return tokenOf(rowKey).low >>> 2;
}

function kindOf({ reverse, causalityOnly }: CachedQuestion): number {
  return (reverse ? 2 : 0) + (causalityOnly ? 1 : 0);
}

function isAskedFor({ rowKey, n }: Group, question: CachedQuestion): boolean {
  return n === question.bucket.n && bytesEqual(rowKey, question.rowKey);
}

function isSameEra(a: Era | undefined, b: Era | undefined): boolean {
  return a?.swept === b?.swept && a?.lastClosed === b?.lastClosed;
}

/** Where the read begins and ends. */
function edgesOf({ from, to, reverse }: CachedQuestion): [start: Edge, end: Edge] {
  const upper = to.length === 0 ? undefined : to;
  return reverse ? [upper, from] : [from, upper];
}

/** The edge that a read passes just before it meets the key. */
function edgeBefore(key: Uint8Array, reverse: boolean): Edge {
  return reverse ? successor(key) : key;
}

function compareEdges(a: Edge, b: Edge): number {
  if (a !== undefined && b !== undefined) return compareBytes(a, b);
  return Number(a === undefined) - Number(b === undefined);
}

function offsetsOf(span: Span): NonNullable<Span["offsets"]> {
  if (span.offsets !== undefined) return span.offsets;
  const offsets = { index: [0], versions: [0] };
  const [index, versions] = [new ByteReader(span.index), new ByteReader(span.versions)];
  while (index.remaining > 0) {
    index.skip(index.varint());
    index.skip(index.varint());
    if (versions.remaining > 0) versions.skip(versions.varint());
    offsets.index.push(index.offset);
    offsets.versions.push(versions.offset);
  }
  span.offsets = offsets;
  return offsets;
}

function keyAt(span: Span, at: number): Uint8Array {
  const reader = new ByteReader(span.index);
  reader.skip(offsetsOf(span).index[at]!);
  return reader.block();
}

/** A binary search for the number of first places of which `holds` is true. It must be false for all later ones. */
function countWhile(length: number, holds: (at: number) => boolean): number {
  let low = 0;
  for (let high = length; low < high;) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

function bytesOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  if (pieces.length === 1) return pieces[0]!;
  const writer = new ByteWriter(bytesOf(pieces));
  for (const piece of pieces) writer.raw(piece);
  return writer.finish();
}
