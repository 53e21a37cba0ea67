import { CoterieError, type Receipt, type Seen, type Store } from "@coterie/client/core";
import {
  type Clock,
  decodeUtf8,
  encodeUtf8,
  fraction,
  type Random,
  randomBytes,
  toHex,
} from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import type {
  CallOutcome,
  CallReceipt,
  History,
  ReadRecord,
  WriteRecord,
} from "../history/history.ts";
import type { EventLog } from "../world/event-log.ts";

export interface RecordedClientOptions {
  readonly name: string;
  readonly store: Store;
  readonly history: History;
  readonly log: EventLog;
  readonly random: Random;
  readonly bucket: Pick<Bucket, "name" | "r" | "w">;
  /** For how long this process has stood still so far. Default: it never does. */
  readonly lag?: { readonly totalMs: number };
  readonly clock: Pick<Clock, "monotonicMs">;
}

/** What a client remembers of a key: the last context that it got, and the writes which that context covers. */
interface Remembered {
  readonly seen: Seen;
  readonly operations: ReadonlySet<string>;
}

const TIMEOUT_MS = 4_000;
/**
 * An answer may be this many milliseconds late before the deadline counts as broken. The lag of this process is added.
 */
const LATE_MS = 500;

/**
 * A client as applications write them, through the SDK. It records what it asked and what it was told, and judges
 * nothing.
 */
export class RecordedClient {
  readonly #options: RecordedClientOptions;
  readonly #remembered = new Map<string, Remembered>();

  constructor(options: RecordedClientOptions) {
    this.#options = options;
  }

  /** Forgets all contexts, like a process that died and came back. */
  vanish(): void {
    this.#remembered.clear();
  }

  /** Makes one random call: it reads, writes what is based on a read, writes blindly, or deletes. */
  async act(key: string): Promise<void> {
    const { random } = this.#options;
    const strict = fraction(random) < 0.6;
    const drawn = fraction(random);
    if (drawn < 0.45) await this.get(key, { strict, monotonic: fraction(random) < 0.2 });
    else if (drawn < 0.9) await this.write("put", key, { strict, blind: fraction(random) < 0.2 });
    else await this.write("delete", key, { strict });
  }

  async get(
    key: string,
    { strict, monotonic = false, r }: { strict: boolean; monotonic?: boolean; r?: number },
  ): Promise<ReadRecord> {
    const { store, history, clock, name } = this.#options;
    const record: ReadRecord = {
      kind: "get",
      client: name,
      key,
      strict,
      monotonic,
      startMs: clock.monotonicMs(),
      endMs: Number.POSITIVE_INFINITY,
      outcome: "pending",
      returned: [],
      required: r ?? this.#options.bucket.r,
      receipts: [],
    };
    history.addRead(record);
    const read = await this.#call(record, () =>
      store
        .rawBucket(this.#options.bucket.name)
        .get(key, { strict, monotonic, r, timeoutMs: TIMEOUT_MS }),
    );
    if (typeof read !== "string") {
      record.returned = read.siblings.map(({ bytes }) => decodeUtf8(bytes));
      record.receipts.push(receiptOf(read.receipt));
      this.#remembered.set(key, { seen: read, operations: new Set(record.returned) });
    }
    this.#note(record, typeof read === "string" ? read : `[${record.returned.join(" ")}]`);
    return record;
  }

  /**
   * `blind` ignores what the client has seen of the key. A delete needs something seen, so without it a put is sent.
   */
  async write(
    kind: "put" | "delete",
    key: string,
    { strict, blind = false }: { strict: boolean; blind?: boolean },
  ): Promise<WriteRecord> {
    const { store, history, clock, name, random } = this.#options;
    const known = blind ? undefined : this.#remembered.get(key);
    const operationId = toHex(randomBytes(random, 16));
    const record: WriteRecord = {
      kind: known === undefined ? "put" : kind,
      operationId,
      client: name,
      key,
      strict,
      startMs: clock.monotonicMs(),
      endMs: Number.POSITIVE_INFINITY,
      outcome: "pending",
      covers: known?.operations ?? new Set(),
      required: this.#options.bucket.w,
      receipts: [],
    };
    history.addWrite(record);
    const bucket = store.rawBucket(this.#options.bucket.name);
    const options = {
      strict,
      operationId,
      firstAttempt: true,
      timeoutMs: TIMEOUT_MS,
    } as const;
    const value = { bytes: encodeUtf8(operationId), encoding: "utf8" } as const;
    const written = await this.#call(record, () =>
      record.kind === "delete" && known !== undefined
        ? bucket.delete(key, known.seen, options)
        : bucket.put(key, value, known?.seen ?? "unseen", options),
    );
    if (typeof written !== "string") {
      record.receipts.push(receiptOf(written.receipt));
      const operations = new Set([...record.covers, operationId]);
      this.#remembered.set(key, { seen: { context: written.context }, operations });
    }
    this.#note(record, `${operationId}${typeof written === "string" ? ` (${written})` : ""}`);
    return record;
  }

  /** Returns the answer, or a sentence that says why the call did not succeed. Also completes the record. */
  async #call<T>(record: ReadRecord | WriteRecord, call: () => Promise<T>): Promise<T | string> {
    const { clock, history, lag = { totalMs: 0 }, name } = this.#options;
    const lagBeforeMs = lag.totalMs;
    try {
      const answer = await call();
      record.outcome = "ok";
      return answer;
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      record.outcome = outcomeOf(error);
      return error.message;
    } finally {
      record.endMs = clock.monotonicMs();
      const byMs = record.endMs - record.startMs - TIMEOUT_MS;
      if (byMs > LATE_MS + lag.totalMs - lagBeforeMs) {
        history.late.push({ client: name, address: "the cluster", byMs });
      }
    }
  }

  #note({ kind, strict, key, outcome }: ReadRecord | WriteRecord, what: string): void {
    const { log, name } = this.#options;
    log.add(name, `${strict ? "strict " : ""}${kind}: ${outcome} ${what}`, key);
  }
}

function outcomeOf({ code, inDoubt }: CoterieError): CallOutcome {
  if (inDoubt) return "inDoubt";
  return code === "INVALID" ? "invalid" : "failed";
}

function receiptOf({ acknowledged, primaries, intersects, regions, epoch }: Receipt): CallReceipt {
  return {
    acknowledged,
    primaries,
    intersects,
    holders: undefined,
    ...(regions?.length && { regions, epoch }),
  };
}
