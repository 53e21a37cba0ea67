import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  CodecError,
  decodeUtf8,
  encodeUtf8,
} from "@coterie/core";
import { checksumOf } from "../../local/wire/tokens.ts";

/** How far a consumer has read. */
export interface FeedProgress {
  /** All deletes that were collected before this epoch have been delivered. */
  readonly epoch: number;
  /** By the id of a journal: its last entry that was delivered. */
  readonly positions: ReadonlyMap<number, number>;
  /** The region that has delivered states while another one was away. Only it may have them. Mostly empty. */
  readonly aloneIn: string;
}

/** All that is known of a consumer. Nodes remember nothing. */
export interface FeedCursor extends FeedProgress {
  readonly clusterId: Uint8Array;
  /** The `origin` of the ring register, which changes with each `ring force`. */
  readonly origin: string;
  readonly bucket: string;
  /** The feed's `firstEpoch`. */
  readonly feed: number;
  /** The owners of the region `aloneIn`. Its name alone is no proof, because another region can take it. */
  readonly aloneAt?: readonly string[];
}

const FORMAT = 1;
const CHECKSUM_BYTES = 8;
const OF_NEWER_RELEASE =
  "the cursor is from a feed of a newer release: keep it, and upgrade this node";

export function encodeFeedCursor(cursor: FeedCursor): Uint8Array {
  const writer = new ByteWriter(128).uint8(FORMAT).block(cursor.clusterId);
  writer.block(encodeUtf8(cursor.origin)).block(encodeUtf8(cursor.bucket));
  // Release 0.3.0 takes this for the name of another region, which is safe.
  const alone = [cursor.aloneIn, ...(cursor.aloneAt ?? [])].join(" ");
  writer.varint(cursor.feed).varint(cursor.epoch).block(encodeUtf8(alone));
  for (const [journal, position] of cursor.positions) writer.varint(journal).varint(position);
  const body = writer.finish();
  return new ByteWriter(body.length + CHECKSUM_BYTES).raw(body).raw(checksumOf(body)).finish();
}

/** The cursor, or the sentence that refuses it. Every format ends with the checksum, so a later one is no damage. */
export function decodeFeedCursor(bytes: Uint8Array): FeedCursor | string {
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  if (!bytesEqual(checksumOf(body), bytes.subarray(body.length)))
    return "the cursor is damaged, or is not from a feed: pass it exactly as you got it";
  if (body[0] !== FORMAT) return OF_NEWER_RELEASE;
  try {
    const reader = new ByteReader(body.subarray(1));
    const cursor = {
      clusterId: reader.block(),
      origin: decodeUtf8(reader.block()),
      bucket: decodeUtf8(reader.block()),
      feed: reader.varint(),
      epoch: reader.varint(),
      aloneIn: decodeUtf8(reader.block()),
      positions: new Map<number, number>(),
    };
    while (reader.remaining > 0) cursor.positions.set(reader.varint(), reader.varint());
    const [aloneIn = "", ...aloneAt] = cursor.aloneIn.split(" ");
    return { ...cursor, aloneIn, aloneAt };
  } catch (error) {
    if (error instanceof CodecError) return OF_NEWER_RELEASE;
    throw error;
  }
}
