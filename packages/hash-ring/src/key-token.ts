import { encodeUtf8, type Token, xxh64 } from "@coterie/core";

/**
 * The token of a key: XXH64 over `bucketLength u8 | bucket | key`, so that no two pairs of bucket and key hash the same
 * bytes. Nodes and clients both use this function.
 *
 * `bucket` is 1 to 255 characters of ASCII. All keys of a group have the same token: that of
 * `0x80 + bucketLength | bucket | groupLength u16 | group`.
 */
export function keyToken(bucket: string, key: Uint8Array, group?: Uint8Array): Token {
  // `set` would turn each letter of a text into 0.
  if (typeof key === "string") throw new TypeError("a key is a Uint8Array: encode text first");
  const nameEnd = 1 + bucket.length;
  const hashed = new Uint8Array(nameEnd + (group === undefined ? key.length : 2 + group.length));
  hashed[0] = group === undefined ? bucket.length : 0x80 | bucket.length;
  for (let i = 0; i < bucket.length; i++) hashed[1 + i] = bucket.charCodeAt(i);
  if (group === undefined) hashed.set(key, nameEnd);
  else {
    hashed.set([group.length >> 8, group.length], nameEnd);
    hashed.set(group, nameEnd + 2);
  }
  return xxh64(hashed);
}

/** The token of a key that is in no bucket: its XXH64. Text counts as UTF-8. */
export function plainKeyToken(key: string | Uint8Array): Token {
  if (typeof key !== "string" && !ArrayBuffer.isView(key)) {
    throw new TypeError(`A key must be a string or a Uint8Array, not of type ${typeof key}.`);
  }
  return xxh64(typeof key === "string" ? encodeUtf8(key) : key);
}
