import { CoterieError } from "./coterie-error.ts";
import { Recent } from "./recent.ts";
import { type FullKey, idOfKey } from "./values/key.ts";

/**
 * Remembers what was sent for the latest writes in doubt of one bucket. If the caller repeats such a write, the same is
 * sent again. A write is named by its key and its operation id, because a caller may use one id for several keys.
 */
export class WritesInDoubt<Sent> {
  readonly #sent: Recent<Sent>;

  constructor(max?: number) {
    this.#sent = new Recent(max);
  }

  /** Undefined if the caller has given no operation id, or no such write is in doubt. */
  get(key: FullKey, operationId: string | undefined): Sent | undefined {
    return operationId === undefined ? undefined : this.#sent.get(nameOf(key, operationId));
  }

  /** Remembers what `sent` returns, if this error leaves a write in doubt that can be repeated. */
  keep(key: FullKey, error: unknown, sent: () => Sent): void {
    if (error instanceof CoterieError && error.inDoubt && error.operationId !== undefined) {
      this.#sent.keep(nameOf(key, error.operationId), sent());
    }
  }

  forget(key: FullKey, operationId: string): void {
    if (!this.#sent.isEmpty) this.#sent.forget(nameOf(key, operationId));
  }
}

function nameOf(key: FullKey, operationId: string): string {
  return `${operationId.toLowerCase()} ${idOfKey(key)}`;
}
