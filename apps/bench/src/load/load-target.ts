/** The store under load. Keys are given as numbers. */
export interface LoadTarget {
  /** Number of updates that had to read first. */
  readonly readsBeforeWrites: number;
  /** Number of times that a compare-and-set found a newer version, and was sent again. */
  readonly conflicts: number;
  /** Resolves to the number of values that the key has. */
  read(key: number): Promise<number>;
  /** Writes a key that nobody has written. */
  insert(key: number, value: Uint8Array): Promise<void>;
  /** Writes a key that exists. */
  update(key: number, value: Uint8Array): Promise<void>;
  close(): void;
}

/** The name of a key. */
export function nameOf(key: number): string {
  return `user${key}`;
}
