import { ByteReader, ByteWriter } from "@coterie/core";
import {
  type Dot,
  type IntervalClock,
  mergeSiblings,
  type SiblingSet,
} from "@coterie/vector-clock";
import { type Causality, readCausality, subsumes, writeCausality } from "./causality.ts";
import {
  decodeTimestamp,
  type HlcTimestamp,
  laterTimestamp,
  ZERO_TIMESTAMP,
} from "./hlc-timestamp.ts";
import { EMPTY_VERSIONS, mergeLastWrite, mergeVersions, type Ranked } from "./merge.ts";
import { OPERATION_ID_BYTES, operationTailAt, operationTailOf } from "./operation-id.ts";
import type { Mode, Version } from "./version.ts";
import {
  decodeVersions,
  encodeVersions,
  readRest,
  TIMESTAMP_BYTES,
  writePayload,
} from "./version-codec.ts";

/** The version that stands between these offsets of an encoded set. */
export interface EncodedPart {
  readonly dot: Dot;
  readonly bytes: Uint8Array;
  readonly from: number;
  readonly to: number;
}

/** What a merge needs to know of it. */
type EncodedVersion = EncodedPart & Ranked & { readonly follows: readonly string[] | undefined };

/**
 * A version set that stays encoded. Its clock is read once, and its operation ids and values not at all. Throws
 * `CodecError` for the same bytes as `decodeVersions`, at the latest when its `siblings` are asked for.
 */
export class EncodedSet implements Causality, SiblingSet<EncodedVersion> {
  static readonly EMPTY: EncodedSet = new EncodedSet(encodeVersions(EMPTY_VERSIONS).slice());

  readonly bytes: Uint8Array;
  readonly context: IntervalClock;
  readonly dots: readonly Dot[];
  /** See `causalityOf`. */
  readonly causality: Uint8Array;
  #siblings: readonly EncodedVersion[] | undefined;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    const reader = new ByteReader(bytes);
    ({ context: this.context, dots: this.dots } = readCausality(reader));
    this.causality = bytes.subarray(0, reader.offset);
  }

  /** One version for each dot, so each twin is on its own. */
  get siblings(): readonly EncodedVersion[] {
    if (this.#siblings !== undefined) return this.#siblings;
    const { bytes } = this;
    const reader = new ByteReader(bytes);
    reader.skip(this.causality.length);
    const siblings = this.dots.map((dot) => {
      const from = reader.offset;
      const flags = reader.uint8();
      const timestamp = decodeTimestamp(reader);
      reader.skip(OPERATION_ID_BYTES);
      const { expiresAtMs, follows, touchOf } = readRest(reader, flags);
      return { dot, timestamp, expiresAtMs, follows, touchOf, bytes, from, to: reader.offset };
    });
    reader.end();
    this.#siblings = siblings;
    return siblings;
  }

  /** The latest timestamp in the set, or `ZERO_TIMESTAMP` if it is empty. */
  get highestTimestamp(): HlcTimestamp {
    let highest = ZERO_TIMESTAMP;
    for (const { timestamp } of this.siblings) highest = laterTimestamp(highest, timestamp);
    return highest;
  }
}

/**
 * The merge of replicas. Its result has the bytes that `mergeVersions` gives for the decoded sets, but versions are
 * only copied. Returns `ours` itself if `theirs` adds nothing, and mostly `theirs` itself if it replaces all. `ours`
 * must be as `encodeVersions` has written it. `theirs` is checked.
 */
export function mergeEncoded(mode: Mode, ours: EncodedSet, theirs: EncodedSet): EncodedSet {
  const hasRivals = mode === "lww" && (ours.dots.length > 1 || theirs.dots.length > 1);
  if (mayHaveFollowed(theirs.siblings) || hasRivals) return mergeDecoded(mode, ours, theirs);
  // Data types have thousands of versions, and there a dot always has the same bytes. So ours need not be read.
  if (mode === "types" && subsumes(theirs, ours) && !ours.context.equals(theirs.context))
    return theirs;
  const merged = mode === "lww" ? mergeLastWrite(ours, theirs) : mergeSiblings(ours, theirs);
  if (merged === ours) return ours;
  const { context, siblings } = merged;
  const isAsSent =
    context === theirs.context &&
    siblings.length === theirs.dots.length &&
    siblings.every(({ bytes }) => bytes === theirs.bytes);
  if (isAsSent) return theirs;
  if (mayHaveFollowed(siblings)) return mergeDecoded(mode, ours, theirs);
  return new EncodedSet(joinVersions(merged, Math.max(ours.bytes.length, theirs.bytes.length)));
}

/** For the rare sets in which operation ids decide. */
function mergeDecoded(mode: Mode, ours: EncodedSet, theirs: EncodedSet): EncodedSet {
  const decoded = decodeVersions(ours.bytes);
  const merged = mergeVersions(mode, decoded, decodeVersions(theirs.bytes));
  return merged === decoded ? ours : new EncodedSet(encodeVersions(merged));
}

/** Encodes a set of which some or all versions are still encoded. Neighbours among these are copied together. */
export function joinVersions(
  { context, siblings }: SiblingSet<EncodedPart | Version>,
  capacityBytes: number,
): Uint8Array {
  const writer = new ByteWriter(capacityBytes);
  writeCausality(writer, context, siblings);
  let start: number | undefined;
  for (let index = 0; index < siblings.length; index++) {
    const each = siblings[index]!;
    const next = siblings[index + 1];
    if ("bytes" in each) {
      start ??= each.from;
      if (next && "bytes" in next && next.bytes === each.bytes && next.from === each.to) continue;
      writer.raw(each.bytes.subarray(start, each.to));
      start = undefined;
    } else writePayload(writer, each);
  }
  return writer.finish();
}

/** False if `dropFollowed` would drop nothing. It does only when a late attempt has arrived, which is rare. */
function mayHaveFollowed(versions: readonly EncodedVersion[]): boolean {
  if (versions.length < 2) return false;
  const tails = new Set<number>();
  for (const { follows } of versions)
    if (follows !== undefined) for (const each of follows) tails.add(operationTailOf(each));
  return (
    tails.size > 0 &&
    versions.some(({ bytes, from }) =>
      tails.has(operationTailAt(bytes, from + 1 + TIMESTAMP_BYTES)),
    )
  );
}
