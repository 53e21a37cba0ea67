const NONE: readonly never[] = [];

/**
 * The oldest keys of a map that should keep `count` entries, for the caller to delete. There are none until the map has
 * a sixteenth more than that.
 *
 * To delete one oldest key for each new one is slow: V8 passes over all deleted entries to find the first key, which
 * takes about 20 µs in a map of 10,000.
 */
export function surplusKeys<Key>(
  map: ReadonlyMap<Key, unknown> | ReadonlySet<Key>,
  count: number,
): readonly Key[] {
  const surplus = map.size - count;
  if (surplus <= count >> 4) return NONE;
  const keys: Key[] = [];
  for (const key of map.keys()) if (keys.push(key) === surplus) break;
  return keys;
}
