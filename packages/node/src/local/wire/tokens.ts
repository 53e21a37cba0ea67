import type { Token } from "@coterie/core";
import { xxh64 } from "@coterie/core";

/** Encodes roots of Merkle trees, 8 bytes each. */
export function bytesOfTokens(tokens: readonly Token[]): Uint8Array {
  const bytes = new Uint8Array(8 * tokens.length);
  const view = new DataView(bytes.buffer);
  for (const [at, { high, low }] of tokens.entries()) {
    view.setUint32(8 * at, high);
    view.setUint32(8 * at + 4, low);
  }
  return bytes;
}

/** Decodes what `bytesOfTokens` has encoded. */
export function tokensOf(bytes: Uint8Array): Token[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return Array.from({ length: Math.floor(bytes.length / 8) }, (_, at) => ({
    high: view.getUint32(8 * at),
    low: view.getUint32(8 * at + 4),
  }));
}

/** The hash of the bytes, in eight bytes. */
export function checksumOf(bytes: Uint8Array): Uint8Array {
  return bytesOfTokens([xxh64(bytes)]);
}
