/** Load is counted in this many slots, so that a request allocates nothing. Keys with the same slot count as one. */
export const KEY_SLOTS = 1 << 14;

/** The slot of a key, by FNV-1a. */
export function keySlotOf(bucket: string, key: Uint8Array, group?: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < bucket.length; i++) hash = Math.imul(hash ^ bucket.charCodeAt(i), 0x01000193);
  if (group !== undefined) for (const byte of group) hash = Math.imul(hash ^ byte, 0x01000193);
  for (const byte of key) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash ^ (hash >>> 16)) & (KEY_SLOTS - 1);
}
