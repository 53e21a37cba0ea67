import { joinContextTokens, RepeatedOperations } from "@coterie/versions";

/** What a client remembers of a key: the last context that it got, and the writes which that context covers. */
export interface Seen {
  readonly context: Uint8Array;
  readonly operations: ReadonlySet<string>;
}

export const NOTHING_SEEN: Seen = { context: new Uint8Array(), operations: new Set() };

/**
 * A client's memory of its keys. It also remembers the operations that were attempted more than once (see
 * `RepeatedOperations`).
 */
export class SeenKeys {
  readonly #keys = new Map<string, Seen>();
  readonly #repeated = new RepeatedOperations();

  of(key: string): Seen {
    return this.#keys.get(key) ?? NOTHING_SEEN;
  }

  /** Operations of which another attempt may still arrive. A read of the key names them. */
  attemptedAgain(key: string): Uint8Array[] {
    return this.#repeated.of(key);
  }

  read(key: string, context: Uint8Array, returned: readonly string[]): void {
    const operations = new Set(returned);
    this.#keys.set(key, { context: this.#repeated.follow(key, context), operations });
  }

  /** A write based on `seen` was acknowledged with this context. */
  acknowledged(
    key: string,
    operationId: string,
    seen: Seen,
    context: Uint8Array,
    attemptedAgain: boolean,
  ): void {
    if (attemptedAgain) this.#repeated.note(key, operationId, context);
    const operations = new Set([...seen.operations, operationId]);
    this.#keys.set(key, { context: this.#repeated.follow(key, context), operations });
  }

  /** Adds what the client had seen earlier to what it remembers now. */
  add(key: string, earlier: Seen): void {
    const { context, operations } = this.of(key);
    this.#keys.set(key, {
      context: joinContextTokens(earlier.context, context),
      operations: earlier.operations.union(operations),
    });
  }

  /** An operation is sent again. */
  repeated(key: string, operationId: string): void {
    const { context, operations } = this.of(key);
    if (!operations.has(operationId)) return;
    this.#repeated.note(key, operationId, context);
    this.#keys.set(key, { context: this.#repeated.follow(key, context), operations });
  }

  /** An operation ended without an answer, and may still be carried out. */
  doubted(key: string, operationId: string): void {
    this.#repeated.doubt(key, operationId);
  }

  clear(): void {
    this.#keys.clear();
    this.#repeated.clear();
  }
}
