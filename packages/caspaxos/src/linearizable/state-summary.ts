import { ByteReader } from "@coterie/core";

// Coordinators encode the state of a linearizable key. A shard reads only its beginning, to count deleted keys.
//
// The stored form: format u8 | knownAbove | fence | number of changes u8 | their ids (16 bytes), each with the distance
// of its version to the one before | distance to the version of the key | flags u8 | [written at | expires at | value].
// Numbers without a size are varints. Versions that follow each other are close, so most distances take one byte.
export const STATE_FORM = { FORMAT: 1, DELETED: 3, EXPIRES: 4, ID_BYTES: 16 } as const;
const { FORMAT, DELETED, EXPIRES, ID_BYTES } = STATE_FORM;

/** What is told of a state without its value. */
export interface LinearizableSummary {
  readonly version: number;
  readonly fence: number;
  readonly isDeleted: boolean;
  /** In milliseconds since the Unix epoch. */
  readonly expiresAtMs: number | undefined;
}

/**
 * Reads the beginning of a state, `STATE_HEAD_BYTES` at least if it is longer. Undefined if this version cannot read
 * it.
 */
export function summaryOf(head: Uint8Array): LinearizableSummary | undefined {
  if (head[0] !== FORMAT) return undefined;
  const reader = new ByteReader(head.subarray(1));
  let version = reader.varint();
  const fence = reader.varint();
  for (let left = reader.uint8(); left > 0; left--) {
    reader.skip(ID_BYTES);
    version += reader.varint();
  }
  version += reader.varint();
  const flags = reader.uint8();
  const isDeleted = flags === DELETED;
  if (isDeleted || (flags & EXPIRES) === 0) {
    return { version, fence, isDeleted, expiresAtMs: undefined };
  }
  reader.varint(); // written at
  return { version, fence, isDeleted, expiresAtMs: reader.varint() };
}
