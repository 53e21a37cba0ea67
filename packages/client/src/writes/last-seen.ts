import { hasLaterTimestamp, joinContextTokens } from "@coterie/versions";
import type { KeyCallRecord } from "../attempts/call.ts";
import { contextOf } from "../messages/key-messages.ts";
import type { Basis, Seen } from "../result.ts";
import { KeyTables } from "./key-tables.ts";

/** A longer context mostly consists of single dots, with the writes of other clients between them. */
const LONG_CONTEXT_BYTES = 2_048;
/** One of this many long contexts causes a read, so that little is lost where reads fail or do not help. */
const LONG_CONTEXTS_PER_READ = 64;

export type KeyOfBucket = Pick<KeyCallRecord, "bucket" | "id">;

/** The newest contexts that a store has seen of keys whose nodes compare timestamps: in `lww` and with data types. */
export class LastSeen {
  readonly #contexts: KeyTables<Seen & { readonly generation: number }>;
  readonly #generationOf: (bucket: string) => number;
  #longContexts = 0;

  /** What was seen in an earlier generation of a bucket, before a drop, does not count. */
  constructor(generationOf: (bucket: string) => number = () => 0, tableSize?: number) {
    this.#generationOf = generationOf;
    this.#contexts = new KeyTables(tableSize);
  }

  of({ bucket, id }: KeyOfBucket): Seen | undefined {
    const kept = this.#contexts.get(bucket, id);
    return kept?.generation === this.#generationOf(bucket) ? { context: kept.context } : undefined;
  }

  /**
   * Keeps the context of a write, which is its basis and its own dot. If the key is never read and others write it too,
   * that context grows with every write. The context of a read has no gaps, so `read` is called in the background.
   */
  keepWritten(key: KeyOfBucket, context: Uint8Array, read: () => Promise<Seen>): void {
    const isLong = context.length > LONG_CONTEXT_BYTES;
    // The write may have begun before such a read has ended.
    const before = isLong ? this.of(key)?.context : undefined;
    this.keep(key, before === undefined ? context : joinContextTokens(before, context));
    if (!isLong || this.#longContexts++ % LONG_CONTEXTS_PER_READ !== 0) return;
    read().then(
      (found) => this.keep(key, found.context),
      () => {},
    );
  }

  /** An older answer may come after a newer one. What was seen before is not forgotten then. */
  keep(key: KeyOfBucket, context: Uint8Array): void {
    if (context.length === 0) return;
    const before = this.of(key)?.context;
    const isOlder = before !== undefined && hasLaterTimestamp(before, context);
    const newest = isOlder ? joinContextTokens(before, context) : context;
    const generation = this.#generationOf(key.bucket);
    this.#contexts.keep(key.bucket, key.id, { context: copyOf(newest), generation });
  }
}

/**
 * What to remember of a basis. A read also has its values, and its context is a view of the message in which it came.
 * Both would stay in memory, and the caller could change them. Throws a `CoterieError` for what is no basis.
 */
export function lastingBasis(basis: Basis): Basis {
  return basis === "unseen" ? basis : { context: copyOf(contextOf(basis)) };
}

/** Copies bytes that are to be remembered. `slice` would not do: that of a `Buffer` is a view. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}
