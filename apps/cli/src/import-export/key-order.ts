import { CoterieError, type Key } from "@coterie/client";
import { bytesOf } from "../shared/transfer/contested-keys.ts";

/**
 * Runs work on the same key in the order of the calls, and work on different keys at the same time. If work on a key
 * has failed, so does all later work on it. Otherwise, whoever repeats the failed work would bring it after the later
 * one.
 */
export class KeyOrder<T> {
  /** The last work on each key that is under way. */
  readonly #last = new Map<string, Promise<T | undefined>>();
  readonly #failed = new Set<string>();

  /**
   * `work` gets the result of the work before it. Undefined: there was none under way, or it was refused as invalid.
   */
  async run(key: Key, work: (before: T | undefined) => Promise<T>, group?: Key): Promise<T> {
    const name = Buffer.from(bytesOf(key, group)).toString("latin1");
    const inOrder = (before: T | undefined): Promise<T> => {
      if (!this.#failed.has(name)) return work(before);
      const why = "an earlier record of its key has failed, and must be written first";
      return Promise.reject(new CoterieError("UNAVAILABLE", why));
    };
    const before = this.#last.get(name);
    const result = before === undefined ? inOrder(undefined) : before.then(inOrder);
    const settled = result.catch((error) => {
      const isInvalid = error instanceof CoterieError && error.code === "INVALID";
      if (!isInvalid) this.#failed.add(name);
      return undefined;
    });
    this.#last.set(name, settled);
    try {
      return await result;
    } finally {
      if (this.#last.get(name) === settled) this.#last.delete(name);
    }
  }
}
