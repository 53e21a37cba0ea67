import { fromHex } from "@coterie/core";
import type { IntervalClock } from "@coterie/vector-clock";
import { encodeContextToken, readContextToken } from "./context-token.ts";
import { FOLLOWS_MAX } from "./follows.ts";

/**
 * This many operations are remembered of all keys together. The key that was repeated longest ago is forgotten first.
 */
const OPERATIONS_MAX = 50_000;

interface Repeated {
  readonly operationId: string;
  /**
   * The context of the acknowledgement. A client that has seen as much has seen the operation. Undefined if the
   * operation is in doubt.
   */
  readonly context: IntervalClock | undefined;
}

/**
 * Remembers the operations of a client that were attempted more than once, by the client or by a node. A replica may
 * know only one attempt. Its contexts then do not cover another attempt that is stuck somewhere and arrives later. So
 * the client helps in two ways. When it reads, it names these operations (`of`), and the node adds those that it finds
 * to the new context. And it adds them itself to contexts that have seen the acknowledged attempt (`follow`). A write
 * with such a context *follows* them (`Version.follows`).
 */
export class RepeatedOperations {
  readonly #byKey = new Map<string, readonly Repeated[]>();
  readonly #operationsMax: number;
  #count = 0;

  constructor(operationsMax: number = OPERATIONS_MAX) {
    this.#operationsMax = operationsMax;
  }

  /**
   * Called when an operation that was attempted more than once was acknowledged with this context token. `operationId`
   * has 32 hexadecimal digits.
   */
  note(key: string, operationId: string, acknowledged: Uint8Array): void {
    const decoded = readContextToken(acknowledged);
    if (decoded === undefined) return;
    this.#keep(key, { operationId, context: decoded.context });
  }

  /** Called when an operation ended without an answer. It may have been carried out, and may be attempted again. */
  doubt(key: string, operationId: string): void {
    this.#keep(key, { operationId, context: undefined });
  }

  #keep(key: string, latest: Repeated): void {
    const known = this.#byKey.get(key) ?? [];
    const earlier = known.filter((each) => each.operationId !== latest.operationId);
    // A version cannot follow more.
    const kept = [latest, ...earlier].slice(0, FOLLOWS_MAX);
    this.#byKey.delete(key);
    this.#byKey.set(key, kept);
    this.#count += kept.length - known.length;
    for (const [oldest, operations] of this.#byKey) {
      if (this.#count <= this.#operationsMax) break;
      this.#byKey.delete(oldest);
      this.#count -= operations.length;
    }
  }

  /** The remembered operations of a key, the latest first, 16 bytes each. */
  of(key: string): Uint8Array[] {
    return this.#byKey.get(key)?.map(({ operationId }) => fromHex(operationId)!) ?? [];
  }

  /**
   * Adds to a context token of the key the remembered operations that it has seen. Bytes that are no token stay as they
   * are.
   */
  follow(key: string, context: Uint8Array): Uint8Array {
    const repeated = this.#byKey.get(key);
    if (repeated === undefined) return context;
    const read = readContextToken(context);
    if (read === undefined) return context;
    const met = repeated.filter(
      ({ context: told }) => told !== undefined && read.context.descends(told),
    );
    let { follows } = read;
    for (const { operationId } of met.reverse()) {
      if (!follows.includes(operationId)) follows = [operationId, ...follows].slice(0, FOLLOWS_MAX);
    }
    return follows === read.follows
      ? context
      : encodeContextToken({ ...read, follows }, read.token);
  }

  /** Whether nothing is remembered. Then no context needs to be read. */
  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  clear(): void {
    this.#byKey.clear();
    this.#count = 0;
  }
}
