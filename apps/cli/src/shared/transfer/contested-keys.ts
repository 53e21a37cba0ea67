import { CoterieError, type Key, type RawBucket, type ReadOptions } from "@coterie/client";
import { bytesOfRead, type CallQueue, mapConcurrently } from "@coterie/client/core";
import { inGroup } from "../connection/group-option.ts";

/** Keys that have more than one value after an import. */
export interface Conflicts {
  readonly count: number;
  /** False if there were so many keys to check that some were left out. */
  readonly isExact: boolean;
  readonly example: Key;
  /** Of `example`. */
  readonly group?: Key | undefined;
  /** The import itself has written `example` more than once. */
  readonly isRepeated: boolean;
}

const KEYS_MAX = 10_000;

/**
 * Collects the keys that an import may leave with several values, and reads them when it is over. Only then is the
 * number right, because records of the same key may be written at the same time.
 */
export class ContestedKeys {
  /** By the bytes of the key. */
  readonly #keys = new Map<
    string,
    { readonly key: Key; readonly group: Key | undefined; readonly isRepeated: boolean }
  >();
  #isExact = true;

  /** Call this if a key had other values. `isRepeated`: an earlier record of the import has the key too. */
  add(key: Key, group: Key | undefined, isRepeated: boolean): void {
    const name = Buffer.from(bytesOf(key, group)).toString("latin1");
    if (this.#keys.size < KEYS_MAX || this.#keys.has(name))
      this.#keys.set(name, { key, group, isRepeated });
    else this.#isExact = false;
  }

  /** Reads the collected keys. Undefined: none has several values. Keys that cannot be read do not count. */
  async conflicts(
    bucket: RawBucket,
    concurrency: number,
    options: ReadOptions,
    queue: CallQueue,
  ): Promise<Conflicts | undefined> {
    let found: Conflicts | undefined;
    const reads = mapConcurrently(
      this.#keys.values(),
      concurrency,
      async ({ key, group, isRepeated }) => {
        const read = await queue
          .run(() => inGroup(bucket, group).get(key, options), { receivedBytes: bytesOfRead })
          .catch((error: unknown) => {
            if (error instanceof CoterieError) return undefined;
            throw error;
          });
        return { key, group, isRepeated, values: read?.siblings.length ?? 0 };
      },
    );
    for await (const { key, group, isRepeated, values } of reads) {
      if (values < 2) continue;
      const first = found ?? { example: key, group, isRepeated, count: 0 };
      found = { ...first, count: first.count + 1, isExact: this.#isExact };
    }
    return found;
  }
}

/** Bytes that name one key of a bucket. */
export function bytesOf(key: Key, group: Key = ""): Uint8Array {
  return Buffer.concat(
    [`${Buffer.byteLength(group)} `, group, key].map((part) => Buffer.from(part)),
  );
}
