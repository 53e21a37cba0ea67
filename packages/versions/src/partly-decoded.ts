import { ByteReader } from "@coterie/core";
import type { Dot, IntervalClock } from "@coterie/vector-clock";
import { compareDots } from "@coterie/vector-clock/internal";
import { readCausality } from "./causality.ts";
import { ENCODINGS, EXPIRES } from "./content-codec.ts";
import { type EncodedPart, joinVersions } from "./encoded-set.ts";
import { withTwinsJoined } from "./merge.ts";
import { OPERATION_ID_BYTES, operationTailAt, operationTailOf } from "./operation-id.ts";
import { expandTwins } from "./twins.ts";
import type { Version, VersionSet } from "./version.ts";
import { REPEATED, readPayload, TIMESTAMP_BYTES } from "./version-codec.ts";

/** What a change says about the versions that it may read or replace. */
export interface Concern {
  /** Whether it concerns the entry that stands between these offsets of `encoded`. */
  concerns(dot: Dot, encoded: Uint8Array, from: number, to: number): boolean;
  /** Operations whose versions it concerns, whatever their values are. */
  readonly operations: readonly string[];
  /** It concerns the entries that have expired by this time. Undefined: all that ever expire. */
  readonly nowMs?: number;
}

/** Flags of an entry that follows no operation and does not expire. Most versions of data types are of this kind. */
const PLAIN_ENTRY = ENCODINGS.indexOf("entry");

/**
 * An encoded version set of which only those versions are decoded that a change concerns. A key with a data type has a
 * version for each element, and most changes are about one of them. To decode and encode all others would take most of
 * the time of a write.
 */
export class PartlyDecoded {
  /** The versions that were decoded, with the context of the whole set. */
  readonly concerned: VersionSet;
  readonly #encoded: Uint8Array;
  readonly #untouched: readonly EncodedPart[];

  private constructor(
    encoded: Uint8Array,
    context: IntervalClock,
    decoded: readonly Version[],
    untouched: readonly EncodedPart[],
  ) {
    this.#encoded = encoded;
    this.concerned = withTwinsJoined({ context, siblings: decoded });
    this.#untouched = untouched;
  }

  /**
   * Also decodes all twins of the versions that the change concerns, all operations that those follow, and everything
   * that is no plain entry. So a merge rule finds nothing in the rest that it would have to drop.
   */
  static decode(encoded: Uint8Array, concern: Concern): PartlyDecoded {
    const reader = new ByteReader(encoded);
    const { context, dots } = readCausality(reader);
    const decoded: Version[] = [];
    const others: EncodedPart[] = [];
    const { nowMs = Number.POSITIVE_INFINITY } = concern;
    const tails = new Set(concern.operations.map(operationTailOf));
    for (const dot of dots) {
      const from = reader.offset;
      const flags = reader.uint8();
      if ((flags & ~(REPEATED | EXPIRES)) === PLAIN_ENTRY) {
        reader.skip(TIMESTAMP_BYTES + OPERATION_ID_BYTES);
        const isExpired = (flags & EXPIRES) !== 0 && reader.varint() <= nowMs;
        const length = reader.varint();
        const valueFrom = reader.offset;
        reader.skip(length);
        if (!concern.concerns(dot, encoded, valueFrom, reader.offset) && !isExpired) {
          others.push({ dot, bytes: encoded, from, to: reader.offset });
          continue;
        }
      }
      const payload = new ByteReader(encoded.subarray(from));
      const version = readPayload(payload, dot);
      reader.skip(from + payload.offset - reader.offset);
      decoded.push(version);
      tails.add(operationTailOf(version.operationId));
      for (const followed of version.follows ?? []) tails.add(operationTailOf(followed));
    }
    reader.end();
    const untouched = others.filter(({ dot, from }) => {
      if (!tails.has(operationTailAt(encoded, from + 1 + TIMESTAMP_BYTES))) return true;
      decoded.push(readPayload(new ByteReader(encoded.subarray(from)), dot));
      return false;
    });
    if (untouched.length < others.length) decoded.sort((a, b) => compareDots(a.dot, b.dot));
    return new PartlyDecoded(encoded, context, decoded, untouched);
  }

  /** Encodes the whole set again, with this set in the place of `concerned`. */
  encode({ context, siblings }: VersionSet): Uint8Array {
    const changed = expandTwins(siblings);
    const all: (Version | EncodedPart)[] = [];
    let at = 0;
    for (const version of changed) {
      while (at < this.#untouched.length && compareDots(this.#untouched[at]!.dot, version.dot) < 0)
        all.push(this.#untouched[at++]!);
      all.push(version);
    }
    while (at < this.#untouched.length) all.push(this.#untouched[at++]!);

    const bytes = changed.reduce((sum, { value }) => sum + value.length + 64, 64);
    return joinVersions({ context, siblings: all }, this.#encoded.length + bytes);
  }
}
