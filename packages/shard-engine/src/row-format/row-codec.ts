import { ByteReader, ByteWriter } from "@coterie/core";
import type { Dot } from "@coterie/vector-clock";
import { readActor, writeActor } from "@coterie/vector-clock/internal";
import { causalityOf } from "@coterie/versions";
import { isRowKey, rowHashOf } from "./row-key.ts";
import { CHECKSUM_BYTES, isSealed, seal } from "./seal.ts";

// A row's value: checksum(8) | n(1) | counter of `ownDot` or 0, varint | [its actor(8)] | encoded version set.

/**
 * The N of a stored hint. A hint has the key and the checksum of its row. So only this tells them apart if a damaged
 * page leads a search into the other space.
 */
export const HINT_N = 0;

/** A row as it is stored, its versions still encoded. */
export interface StoredRow {
  /** The N of the row's bucket. So the Merkle tree and the primaries of a row are known from the row alone. */
  readonly n: number;
  /**
   * The last dot that this node minted for the key, if the row has held it ever since. It is never sent to other nodes.
   * See `DotMinter.lastOwnCounter`.
   */
  readonly ownDot: Dot | undefined;
  /** The version set, a view of the stored value. */
  readonly versions: Uint8Array;
  /** Set by whoever finds it first: see `causalityOfRow`. */
  causality?: Uint8Array | undefined;
}

/** The merge, the Merkle leaves and the counts of buckets all need this, so it is kept with the row. */
export function causalityOfRow(stored: StoredRow): Uint8Array {
  stored.causality ??= causalityOf(stored.versions);
  return stored.causality;
}

/** Memory for one encoded row, used again and again. Stores copy what they get. */
let scratch = new Uint8Array(4096);

/**
 * Encodes the stored value of row `key`. The result is valid until the next call. The checksum also covers the hash of
 * the key, so that no row is taken for another.
 */
export function encodeRow(
  key: Uint8Array,
  n: number,
  ownDot: Dot | undefined,
  versions: Uint8Array,
): Uint8Array {
  const head = new ByteWriter(20).uint8(n).varint(ownDot?.counter ?? 0);
  if (ownDot !== undefined) writeActor(head, ownDot.actor);
  const length = CHECKSUM_BYTES + head.length + versions.length;
  if (scratch.length < length) scratch = new Uint8Array(2 * length);
  const value = scratch.subarray(0, length);
  value.set(head.finish(), CHECKSUM_BYTES);
  value.set(versions, CHECKSUM_BYTES + head.length);
  seal(value, rowHashOf(key));
  return value;
}

/**
 * Decodes a row that was read by its key. Undefined if the checksum does not match. Then the row is damaged, or belongs
 * to another key.
 */
export function decodeRow(key: Uint8Array, value: Uint8Array): StoredRow | undefined {
  if (!isSealed(value, rowHashOf(key))) return undefined;
  const reader = new ByteReader(value);
  reader.skip(CHECKSUM_BYTES);
  const n = reader.uint8();
  const counter = reader.varint();
  const ownDot = counter === 0 ? undefined : { actor: readActor(reader), counter };
  return { n, ownDot, versions: reader.raw(reader.remaining), causality: undefined };
}

/**
 * Decodes a row that was found in a range. Its key comes from the disk as well, and may be damaged. The checksum of a
 * plain row covers the token only, so the key is checked, too.
 */
export function decodeFoundRow(key: Uint8Array, value: Uint8Array): StoredRow | undefined {
  return isRowKey(key) ? decodeRow(key, value) : undefined;
}
