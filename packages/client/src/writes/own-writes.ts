import type { Clock } from "@coterie/core";
import { hasLaterTimestamp, readContextToken, wasFoldedSince } from "@coterie/versions";
import { REMEMBERED_MAX } from "../recent.ts";
import type { Receipt, Written } from "../result.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { KeyTables } from "./key-tables.ts";
import { copyOf } from "./last-seen.ts";

const BYTES_MAX = 16 << 20;

interface OwnWrite {
  readonly value: RawValue;
  /** When the write was acknowledged, on both clocks. */
  readonly wallMs: number;
  readonly monotonicMs: number;
  readonly expiresAtMs: number | undefined;
  readonly context: Uint8Array;
  readonly receipt: Receipt;
}

interface Shared {
  /** Tells the time of the cluster. */
  readonly clock: Clock;
  /** How long nodes remember a deleted key at least. */
  readonly deletesKeptMs: () => number;
  readonly tables: KeyTables<OwnWrite>;
}

/** Returns the function that makes the `OwnWrites` of each bucket object. Together they stay within one budget. */
export function ownWritesOfStore(
  clock: Clock,
  deletesKeptMs: () => number,
  keysMax: number = REMEMBERED_MAX,
): (bucket: string) => OwnWrites {
  const weightOf = ({ value }: OwnWrite): number =>
    Math.ceil((keysMax * value.bytes.length) / BYTES_MAX) || 1;
  const shared = { clock, deletesKeptMs, tables: new KeyTables(keysMax, weightOf) };
  let objects = 0;
  return (bucket) => new OwnWrites(shared, bucket, objects++);
}

/**
 * Remembers what one bucket object has last written to its keys. While some nodes are away, other nodes may answer a
 * read than those that took the write. A merge then needs both values. Otherwise a counter would continue from an old
 * sum.
 *
 * Somebody else may delete the key, and in the end the nodes forget that. Then nothing tells that this write is old. So
 * it is forgotten earlier: after half of the time for which nodes remember a deleted key at least.
 */
export class OwnWrites {
  /** The size of the values that a write of the object has last read to replace them. It paces bulk work. */
  replacedBytes = 0;
  readonly #clock: Clock;
  readonly #deletesKeptMs: () => number;
  readonly #tables: KeyTables<OwnWrite>;
  readonly #bucket: string;
  /** Two objects of one bucket may write a key concurrently, and each needs its own write. */
  readonly #object: number;
  #generation = 0;

  constructor({ clock, deletesKeptMs, tables }: Shared, bucket: string, object: number) {
    this.#clock = clock;
    this.#deletesKeptMs = deletesKeptMs;
    this.#tables = tables;
    this.#bucket = bucket;
    this.#object = object;
  }

  /** From now on, writes to earlier generations of the bucket do not count. False if this is such a one. */
  enter(generation: number): boolean {
    this.#generation = Math.max(generation, this.#generation);
    return generation === this.#generation;
  }

  keep(
    key: string,
    { bytes, encoding }: RawValue,
    { context, receipt }: Written,
    expiresAtMs?: number,
  ): void {
    this.#tables.keep(this.#bucket, this.#nameOf(key), {
      value: { bytes: copyOf(bytes), encoding },
      wallMs: this.#clock.nowMs(),
      monotonicMs: this.#clock.monotonicMs(),
      context: copyOf(context),
      receipt,
      expiresAtMs,
    });
  }

  /** Whether nothing is kept for the key that this context has not seen. */
  isSeenBy(key: string, context: Uint8Array): boolean {
    const write = this.#get(key);
    return write === undefined || hasSeen(context, write);
  }

  /**
   * To be called when somebody who has seen this context has deleted or replaced what it covers. Returns a function
   * that takes this back, unless the key was written again.
   */
  forget(key: string, context: Uint8Array): () => void {
    const write = this.#get(key);
    if (write === undefined || !hasSeen(context, write)) return () => {};
    this.#remove(key);
    const generation = this.#generation;
    return () => {
      if (this.#get(key) === undefined && generation === this.#generation)
        this.#tables.keep(this.#bucket, this.#nameOf(key), write);
    };
  }

  #remove(key: string): void {
    this.#tables.delete(this.#bucket, this.#nameOf(key));
  }

  #get(key: string): OwnWrite | undefined {
    return this.#tables.get(this.#bucket, this.#nameOf(key));
  }

  #nameOf(key: string): string {
    return `${this.#object}/${this.#generation}/${key}`;
  }

  /**
   * The value that the read should have returned and did not, with the context of its write. Undefined if the read has
   * seen this client's last write.
   */
  missingFrom(
    key: string,
    { context, receipt }: RawRead,
  ): Pick<OwnWrite, "value" | "context" | "expiresAtMs"> | undefined {
    const write = this.#get(key);
    if (write === undefined || overlap(write.receipt, receipt)) return undefined;
    const wallMs = this.#clock.nowMs();
    const isExpired = write.expiresAtMs !== undefined && write.expiresAtMs <= wallMs;
    // The monotonic clock stands still while the machine sleeps, and the clocks of the nodes can be set.
    const ageMs = Math.max(wallMs - write.wallMs, this.#clock.monotonicMs() - write.monotonicMs);
    if (isExpired || ageMs >= this.#deletesKeptMs() / 2) {
      this.#remove(key);
      return undefined;
    }
    if (hasSeen(context, write)) return undefined;
    const { bytes, encoding } = write.value;
    return {
      value: { bytes: copyOf(bytes), encoding },
      context: write.context,
      expiresAtMs: write.expiresAtMs,
    };
  }
}

/**
 * Whether the read has asked a node that took the write. `intersects` alone does not say so: it speaks only of one
 * region, and of another request with the quorum of the bucket.
 */
function overlap(write: Receipt, read: Receipt): boolean {
  const isShared = (node: string): boolean => write.acknowledged.includes(node);
  return write.intersects && read.intersects && read.acknowledged.some(isShared);
}

/** Whether the context covers the write. True as well if the write's own context is in an unknown format. */
function hasSeen(context: Uint8Array, write: OwnWrite): boolean {
  const written = readContextToken(write.context)?.context;
  if (written === undefined) return true;
  const read = readContextToken(context)?.context;
  if (read === undefined) return false;
  // A fold has taken dots that the write had seen, so only the timestamps can be compared.
  if (wasFoldedSince(read, written)) return !hasLaterTimestamp(write.context, context);
  return read.descends(written);
}
