import { inLanes } from "@coterie/core";

/** Keys that are begun before the size of any is known. */
const KEYS_AT_FIRST = 8;
const BYTES_AT_ONCE = 4 << 20;

/**
 * Does the work for the keys of a transaction, in their order. Each read and each step moves the whole state of a key,
 * and a small request can name a hundred large ones. So a few keys go first, and their size says how many run at once.
 * `work` returns the bytes of the key's values.
 */
export function paced<Key>(
  keys: readonly Key[],
  work: (key: Key, index: number) => Promise<number>,
): Promise<void> {
  let largest = 0;
  let begun = 0;
  const lanes = (): number => (largest === 0 ? KEYS_AT_FIRST : BYTES_AT_ONCE / largest);
  return inLanes(keys, lanes, async (key) => {
    const bytes = await work(key, begun++);
    largest = Math.max(1, largest, bytes);
  });
}
