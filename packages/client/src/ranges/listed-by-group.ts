/** Makes the object that it is given the `this` of a subclass, which can then add a private field to it. */
class Given {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: that is the purpose of this class.
    return object;
  }
}

/**
 * The entries that a group lists do not name their group, so their `keyBytes` get a mark. It is a private field, which
 * comparisons and copies do not see. A `WeakMap` would add a third to the CPU of a page.
 */
export class ListedByGroup extends Given {
  #bucket = "";

  static mark(keyBytes: Uint8Array, bucket: string): void {
    const marked = #bucket in keyBytes ? keyBytes : new ListedByGroup(keyBytes);
    marked.#bucket = bucket;
  }

  /** The bucket of the group that has listed this key, if one has. */
  static bucketOf(keyBytes: unknown): string | undefined {
    return typeof keyBytes === "object" && keyBytes !== null && #bucket in keyBytes
      ? keyBytes.#bucket
      : undefined;
  }
}
