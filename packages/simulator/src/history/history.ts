/** How a call ended for its client. A call that was sent and got no answer in time is in doubt. */
export type CallOutcome = "ok" | "failed" | "inDoubt" | "invalid";

/** What an answer said about itself. */
export interface CallReceipt {
  readonly acknowledged: readonly string[];
  readonly primaries: number;
  readonly intersects: boolean;
  /** The regions whose quorum was met, if the cluster has regions. */
  readonly regions?: readonly string[];
  /** With `regions`: the epoch of the ring, and the place of the node that was asked, if the client knows it. */
  readonly epoch?: number;
  readonly via?: string | undefined;
  /**
   * Number of nodes that had the write durable at that moment, as seen from outside. Undefined if nobody could look.
   */
  readonly holders: number | undefined;
}

/** A put or delete. All attempts under its operation id share one record. The id is also the value that is put. */
export interface WriteRecord {
  readonly kind: "put" | "delete";
  readonly operationId: string;
  readonly client: string;
  readonly key: string;
  readonly strict: boolean;
  /** Where a quorum was asked for. Absent: `local`. */
  readonly regions?: "local" | "each";
  readonly startMs: number;
  /** End of the first attempt that was acknowledged, or of the last attempt if there is none. */
  endMs: number;
  /** End of the last attempt. Later than `endMs` if the operation was sent again after it was acknowledged. */
  repeatedMs?: number;
  outcome: CallOutcome | "pending";
  /** Why the last attempt was not acknowledged, as the client was told. */
  reason?: string;
  /** Operations that the writer had seen and replaces with this write. */
  readonly covers: ReadonlySet<string>;
  /** The W that was asked for. */
  readonly required: number;
  /** One for each acknowledgement. */
  readonly receipts: CallReceipt[];
}

export interface ReadRecord {
  readonly kind: "get";
  readonly client: string;
  readonly key: string;
  readonly strict: boolean;
  /** Where a quorum was asked for. Absent: `local`. */
  readonly regions?: "local" | "each";
  readonly monotonic: boolean;
  readonly startMs: number;
  endMs: number;
  outcome: CallOutcome | "pending";
  /** Why there is no answer, as the client was told. */
  reason?: string;
  /** Operation ids of the values that were returned. */
  returned: readonly string[];
  /** The answer said that nobody ever wrote the key. */
  isBlank?: boolean;
  /** The R that was asked for. */
  readonly required: number;
  readonly receipts: CallReceipt[];
}

/** A call that ended after its deadline. */
export interface LateCall {
  readonly client: string;
  readonly address: string;
  readonly byMs: number;
}

/**
 * What clients asked for and what they were told. The checkers judge it. Times are virtual milliseconds since the
 * start.
 */
export class History {
  readonly #writes = new Map<string, WriteRecord>();
  readonly #writesByKey = new Map<string, WriteRecord[]>();
  readonly #reads: ReadRecord[] = [];
  readonly #readsByKey = new Map<string, ReadRecord[]>();
  readonly late: LateCall[] = [];

  addWrite(record: WriteRecord): void {
    this.#writes.set(record.operationId, record);
    const others = this.#writesByKey.get(record.key);
    if (others === undefined) this.#writesByKey.set(record.key, [record]);
    else others.push(record);
  }

  addRead(record: ReadRecord): void {
    this.#reads.push(record);
    const others = this.#readsByKey.get(record.key);
    if (others === undefined) this.#readsByKey.set(record.key, [record]);
    else others.push(record);
  }

  write(operationId: string): WriteRecord | undefined {
    return this.#writes.get(operationId);
  }

  get writes(): Iterable<WriteRecord> {
    return this.#writes.values();
  }

  get reads(): readonly ReadRecord[] {
    return this.#reads;
  }

  /** In the order in which they began. */
  writesOf(key: string): readonly WriteRecord[] {
    return this.#writesByKey.get(key) ?? [];
  }

  /** In the order in which they began. */
  readsOf(key: string): readonly ReadRecord[] {
    return this.#readsByKey.get(key) ?? [];
  }

  /** All keys that were written. */
  get keys(): string[] {
    return [...this.#writesByKey.keys()].sort();
  }

  /** Number of calls by kind and outcome. */
  tally(): Record<string, number> {
    const tally: Record<string, number> = {};
    for (const { kind, outcome } of [...this.#writes.values(), ...this.#reads]) {
      const name = `${kind} ${outcome}`;
      tally[name] = (tally[name] ?? 0) + 1;
    }
    return tally;
  }

  /**
   * Number of successful calls during which another client wrote the same key. Only these can show that concurrent
   * calls are kept apart.
   */
  overlapping(): number {
    let count = 0;
    for (const [key, writes] of this.#writesByKey) {
      const latest = latestEnds(writes);
      const isOverlapping = ({ client, startMs, endMs }: WriteRecord | ReadRecord): boolean => {
        const begun = latest[countBegun(writes, endMs) - 1];
        const other = begun?.find((end) => end.client !== client);
        return other !== undefined && other.endMs > startMs;
      };
      for (const call of [...writes, ...this.readsOf(key)]) {
        if (call.outcome === "ok" && isOverlapping(call)) count++;
      }
    }
    return count;
  }
}

type End = Pick<WriteRecord, "client" | "endMs">;

/** Looks at each write and all earlier ones. Returns the last to end, and the last to end of another client. */
function latestEnds(writes: readonly WriteRecord[]): readonly (readonly End[])[] {
  let latest: readonly End[] = [];
  return writes.map(({ client, endMs }) => {
    const ends = [...latest, { client, endMs }].sort((a, b) => b.endMs - a.endMs);
    const other = ends.find((end) => end.client !== ends[0]!.client);
    latest = other === undefined ? [ends[0]!] : [ends[0]!, other];
    return latest;
  });
}

/** Counts the writes that began before `untilMs`. They are in the order in which they began. */
function countBegun(writes: readonly WriteRecord[], untilMs: number): number {
  let [low, high] = [0, writes.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (writes[middle]!.startMs < untilMs) low = middle + 1;
    else high = middle;
  }
  return low;
}
