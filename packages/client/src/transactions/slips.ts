import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import { type FullKey, showKey } from "../values/key.ts";
import { RunningFunction } from "../writes/running-functions.ts";

const ADVICE = {
  transact: "use tx.get, tx.put and tx.delete there, and pass tx to helpers",
  update: "return the new value from the function instead",
};

/**
 * Notices when the function of one `transact` or linearizable `update` writes a key that it has read through another
 * call. That write defeats its own caller, so the function runs and writes again. It is not refused, because a test
 * may force a conflict in this way.
 */
export class Slips {
  readonly #call: keyof typeof ADVICE;
  readonly #bucket: string;
  readonly #warn: (sentence: string) => void;
  readonly #writes: { readonly key: FullKey; readonly write: Operation }[] = [];

  constructor(call: keyof typeof ADVICE, bucket: string, warn: (sentence: string) => void) {
    this.#call = call;
    this.#bucket = bucket;
    this.#warn = warn;
  }

  /** A new run of the function. */
  begin(hasRead: (key: FullKey) => boolean): RunningFunction {
    return new RunningFunction((bucket, key, write) => {
      if (bucket !== this.#bucket || !hasRead(key)) return;
      if (write !== undefined) this.#writes.push({ key, write });
      this.#warn(
        `the function of ${this.#call} has read a key of bucket "${bucket}", and uses it in another write or transaction. That call takes effect by itself, and again each time that the function runs: ${ADVICE[this.#call]}`,
      );
    });
  }

  /** The error of the call. After a slip, it must neither say that nothing was written, nor invite a repeat. */
  errorOf(error: unknown): unknown {
    const written = this.#writes.find(({ write }) => write.mayBeDone);
    if (written === undefined || !(error instanceof CoterieError)) return error;
    const slip = `the function of ${this.#call} has written ${showKey(written.key)} with another call after reading it, so it defeats itself, and each run may have written: read the key to see, and ${ADVICE[this.#call]}`;
    const message = error.inDoubt ? `${error.reason}. Besides, ${slip}` : slip;
    const detail = { ...error, inDoubt: true, retryable: false, cause: error };
    return new CoterieError(error.code, message, detail);
  }
}
