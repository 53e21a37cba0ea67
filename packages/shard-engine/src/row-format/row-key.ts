import { assert, CodecError, cutBytes, type RowKey, type Token, xxh64Between } from "@coterie/core";
import { partitionOf } from "@coterie/hash-ring";
import { readUint32, writeUint32 } from "./uint32.ts";

// The key of a row. Numbers are big-endian, and parts in brackets may be absent:
//
//   token(8) | [0 | generation u32] | length u8 | bucket | [groupLength u16 | group] | key
//
// No bucket's name is empty, so a 0 announces a generation. The high bit of the length announces a group. The token
// hashes the bytes from the length to the end of the group, or of the key if there is no group. So a key keeps its
// place when its bucket is dropped and created again, and the keys of a group lie together, in their own order. The
// order of tokens is the order of partitions, so the rows of a partition are one contiguous range.

const TOKEN_BYTES = 8;
const GENERATION_BYTES = 5;
const GROUPED = 0x80;
const KEY_BYTES_MAX = 4096;
const BUCKET = /^[A-Za-z0-9._-]{1,64}$/;

/** What the key of a row names. */
export interface RowName {
  bucket: string;
  key: Uint8Array;
  /** Absent: 0, the first bucket of this name. */
  generation?: number;
  keyGroup?: Uint8Array;
}

/**
 * The key of a row. `bucket` must be 1 to 64 characters of `A-Z a-z 0-9 . _ -`. Key and group are not empty, and have
 * at most 4096 bytes together. The caller has checked this.
 */
export function encodeRowKey(
  bucket: string,
  key: Uint8Array,
  generation = 0,
  keyGroup?: Uint8Array,
): Uint8Array {
  if (bucket !== lastNamed) {
    assert(BUCKET.test(bucket), `"${bucket}" cannot name a bucket`);
    lastNamed = bucket;
  }
  assert(typeof key !== "string", "a key is a Uint8Array: encode text first");
  assert(isKeySize(key.length, keyGroup?.length), "a key has 1 to 4096 bytes");
  const lengthAt = generation === 0 ? TOKEN_BYTES : TOKEN_BYTES + GENERATION_BYTES;
  const nameEnd = lengthAt + 1 + bucket.length;
  const keyAt = keyGroup === undefined ? nameEnd : nameEnd + 2 + keyGroup.length;
  const rowKey = cutBytes(keyAt + key.length);
  if (generation !== 0) {
    rowKey[TOKEN_BYTES] = 0;
    writeUint32(rowKey, TOKEN_BYTES + 1, generation);
  }
  rowKey[lengthAt] = keyGroup === undefined ? bucket.length : GROUPED | bucket.length;
  for (let i = 0; i < bucket.length; i++) rowKey[lengthAt + 1 + i] = bucket.charCodeAt(i);
  if (keyGroup !== undefined) {
    rowKey[nameEnd] = keyGroup.length >> 8;
    rowKey[nameEnd + 1] = keyGroup.length;
    rowKey.set(keyGroup, nameEnd + 2);
  }
  rowKey.set(key, keyAt);
  const token = computeToken(rowKey);
  writeUint32(rowKey, 0, token.high);
  writeUint32(rowKey, 4, token.low);
  return rowKey;
}

// Consecutive requests mostly use the same bucket.
let lastNamed = "";

function isKeySize(keyBytes: number, groupBytes: number | undefined): boolean {
  return keyBytes >= 1 && groupBytes !== 0 && keyBytes + (groupBytes ?? 0) <= KEY_BYTES_MAX;
}

function lengthOffset(rowKey: RowKey): number {
  return rowKey[TOKEN_BYTES] === 0 ? TOKEN_BYTES + GENERATION_BYTES : TOKEN_BYTES;
}

/** The bytes that name the bucket of a row and its generation, as a key for a `Map`. Cheaper than `parseRowKey`. */
export function bucketIdOf(rowKey: RowKey): string {
  const lengthAt = lengthOffset(rowKey);
  const end = lengthAt + 1 + (rowKey[lengthAt]! & ~GROUPED);
  let same = end - TOKEN_BYTES === lastId.length;
  for (let i = TOKEN_BYTES; same && i < end; i++)
    same = rowKey[i] === lastId.charCodeAt(i - TOKEN_BYTES);
  if (!same)
    lastId = Reflect.apply(String.fromCharCode, undefined, rowKey.subarray(TOKEN_BYTES, end));
  return lastId;
}

let lastId = "";

/** The `bucketIdOf` a bucket's rows, without and with a group. */
export function bucketIdsOf(name: string, generation: number): string[] {
  const any = Uint8Array.of(0);
  return [undefined, any].map((group) => bucketIdOf(encodeRowKey(name, any, generation, group)));
}

/** Where the client's key begins. In a damaged row key, that may be beyond the end. */
function keyOffset(rowKey: RowKey, lengthAt: number): number {
  const length = rowKey[lengthAt] ?? 0;
  const nameEnd = lengthAt + 1 + (length & ~GROUPED);
  if (length < GROUPED) return nameEnd;
  return nameEnd + 2 + (((rowKey[nameEnd] ?? 0) << 8) | (rowKey[nameEnd + 1] ?? 0));
}

/** The same as `keyToken`, without encoding bucket and key a second time. */
function computeToken(rowKey: RowKey): Token {
  const lengthAt = lengthOffset(rowKey);
  const end = (rowKey[lengthAt] ?? 0) < GROUPED ? rowKey.length : keyOffset(rowKey, lengthAt);
  return xxh64Between(rowKey, lengthAt, end);
}

/** The token that a row key begins with. It says where the row is, and many rows may have the same. */
export function tokenOf(rowKey: RowKey): Token {
  return { high: readUint32(rowKey, 0), low: readUint32(rowKey, 4) };
}

/** Whether the row has neither a generation nor a group, so that its token hashes its whole key. */
export function isPlainRow(rowKey: RowKey): boolean {
  const length = rowKey[TOKEN_BYTES]!;
  return length !== 0 && length < GROUPED;
}

/** The hash of everything after the token. It says which row this is. */
export function rowHashOf(rowKey: RowKey): Token {
  return isPlainRow(rowKey) ? tokenOf(rowKey) : xxh64Between(rowKey, TOKEN_BYTES, rowKey.length);
}

/**
 * The hash by which a context names its key. The keys of a group must not share it: a context also covers dots of other
 * keys, so it would replace values that nobody has seen. Clients keep contexts, so it is the same in every generation.
 */
export function contextOwnerOf(rowKey: RowKey): Token {
  const lengthAt = lengthOffset(rowKey);
  return rowKey[lengthAt]! < GROUPED
    ? tokenOf(rowKey)
    : xxh64Between(rowKey, lengthAt, rowKey.length);
}

/**
 * Whether the token fits the rest. A plain key in which a bit has flipped on the disk fails this check. In a generation
 * or in the key within a group, only the checksum of the row shows that.
 */
export function isRowKey(rowKey: Uint8Array): boolean {
  if (rowKey.length <= TOKEN_BYTES) return false;
  const token = computeToken(rowKey);
  return token.high === readUint32(rowKey, 0) && token.low === readUint32(rowKey, 4);
}

/**
 * The partitions of which a row may be missing, if this key was found on the disk and is damaged: that of its token and
 * that of its hash. One of the two is right, and nobody can tell which.
 */
export function partitionsOfDamagedKey(rowKey: RowKey, partitions: number): number[] {
  const hash = computeToken(rowKey);
  return [...new Set([partitionOfRow(rowKey, partitions), partitionOf(hash, partitions)])];
}

/** The inverse of `rowKey`, for row keys from other nodes. Throws `CodecError` if the key is malformed. */
export function parseRowKey(rowKey: RowKey): RowName {
  const lengthAt = lengthOffset(rowKey);
  const bucketLength = (rowKey[lengthAt] ?? 0) & ~GROUPED;
  const nameEnd = lengthAt + 1 + bucketLength;
  const keyAt = keyOffset(rowKey, lengthAt);
  const keyGroup = keyAt === nameEnd ? undefined : rowKey.subarray(nameEnd + 2, keyAt);
  if (!isKeySize(rowKey.length - keyAt, keyGroup?.length)) {
    throw new CodecError(`a row key of ${rowKey.length} bytes, ${bucketLength} of them its bucket`);
  }
  const bucket = bucketAt(rowKey, lengthAt + 1, bucketLength);
  if (!isRowKey(rowKey)) {
    throw new CodecError("a row key whose token is not the hash of its bucket and key");
  }
  const name: RowName = { bucket, key: rowKey.subarray(keyAt) };
  if (lengthAt !== TOKEN_BYTES) name.generation = readUint32(rowKey, TOKEN_BYTES + 1);
  if (name.generation === 0) throw new CodecError("a row key that names generation 0");
  if (keyGroup !== undefined) name.keyGroup = keyGroup;
  return name;
}

// Consecutive rows are mostly of the same bucket, so its name is decoded and checked once.
let lastBucket = "";

function bucketAt(rowKey: RowKey, at: number, length: number): string {
  let same = length === lastBucket.length;
  for (let i = 0; same && i < length; i++) same = rowKey[at + i] === lastBucket.charCodeAt(i);
  if (same && length > 0) return lastBucket;
  const bucket = String.fromCharCode(...rowKey.subarray(at, at + length));
  if (!BUCKET.test(bucket)) throw new CodecError("a row key with a malformed bucket name");
  lastBucket = bucket;
  return bucket;
}

/** The partition of a row. `partitions` is a power of two. */
export function partitionOfRow(rowKey: RowKey, partitions: number): number {
  return partitionOf({ high: readUint32(rowKey, 0), low: 0 }, partitions);
}

/** The shard of a node that stores the row. */
export function shardOfRow(rowKey: RowKey, partitions: number, shards: number): number {
  return partitionOfRow(rowKey, partitions) % shards;
}

/** The range of row keys of a partition, from `from` (inclusive) to `to` (exclusive, or to the end if undefined). */
export function partitionRange(
  partition: number,
  partitions: number,
): { from: Uint8Array; to: Uint8Array | undefined } {
  const tokensHigh = 0x1_0000_0000 / partitions;
  const prefix = (at: number): Uint8Array => {
    const bytes = new Uint8Array(4);
    writeUint32(bytes, 0, at * tokensHigh);
    return bytes;
  };
  return {
    from: prefix(partition),
    to: partition + 1 === partitions ? undefined : prefix(partition + 1),
  };
}
