import type { Token } from "@coterie/core";
import { xxh64Between } from "@coterie/core";
import { readUint32, writeUint32 } from "./uint32.ts";

// A stored value begins with a checksum of its other bytes and of the hash of its key. So a damaged value is found,
// and no row is taken for another.

export const CHECKSUM_BYTES = 8;

/** The token of values that belong to no key of a client. */
export const NO_TOKEN: Token = { high: 0, low: 0 };

/** Writes the checksum of the rest into the first bytes. `token` is the `rowHashOf` the key, or `NO_TOKEN`. */
export function seal(value: Uint8Array, token: Token): void {
  const { high, low } = xxh64Between(value, CHECKSUM_BYTES, value.length);
  writeUint32(value, 0, (high ^ token.high) >>> 0);
  writeUint32(value, 4, (low ^ token.low) >>> 0);
}

/** Whether the checksum fits the rest and the token. */
export function isSealed(value: Uint8Array, token: Token): boolean {
  if (value.length < CHECKSUM_BYTES) return false;
  const { high, low } = xxh64Between(value, CHECKSUM_BYTES, value.length);
  return (
    readUint32(value, 0) === (high ^ token.high) >>> 0 &&
    readUint32(value, 4) === (low ^ token.low) >>> 0
  );
}
