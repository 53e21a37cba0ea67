import {
  checkOptions,
  decodeUtf8,
  encodeUtf8,
  isWellFormed,
  losslessJson,
  type NodeId,
  OPTION,
  systemClock,
  systemRandom,
  systemTimers,
  systemWarning,
} from "@coterie/core";
import type { IntervalClock } from "@coterie/vector-clock";
import { nextOwnDot } from "@coterie/vector-clock/internal";
import {
  compareTimestamps,
  decodeVersions,
  encodeVersions,
  type HlcTimestamp,
  laterTimestamp,
  mint,
  nextTimestamp,
  type VersionSet,
  ZERO_TIMESTAMP,
} from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import type { GetOutcome } from "../outcomes.ts";
import { HedgeBudget } from "../read/hedge-budget.ts";
import { type ReadTools, read } from "../read/read.ts";
import { ReadRepair } from "../read/read-repair.ts";
import type { Ports } from "../replicas.ts";
import { RequestTimers } from "../request-timers.ts";
import { type ReplyListener, WriteFanOut } from "../write/write-fan-out.ts";
import { QuorumError, type WriteResult } from "./quorum-error.ts";
import type { QuorumStore } from "./quorum-store.ts";
import { fromContext, toContext } from "./record.ts";
import { leavingStoresOf, type ReplicatedOptions, type Stores, settingsOf } from "./settings.ts";
import { StoreLink } from "./store-link.ts";
import { type RepairResult, StoreRepair } from "./store-repair.ts";
import { StoreReplicas } from "./store-replicas.ts";

/** What a get has found. */
export interface ReadResult<T> extends WriteResult {
  /** None if the key is absent or deleted. Several after writes that have not seen each other, the oldest first. */
  readonly siblings: readonly T[];
  /** The only sibling, the result of `merge` for several, or undefined for none. Throws for several without `merge`. */
  readonly value: T | undefined;
}

/** Keys with JSON values, each on n stores. A request that misses its quorum rejects with a `QuorumError`. */
export interface Replicated<T> {
  /** Asks all n stores, and returns when r have answered. Stores that are behind get repaired, also the late ones. */
  get(key: string): Promise<ReadResult<T>>;
  /**
   * Writes to all n stores, and returns when w have confirmed. The value replaces what the request of `context` has
   * seen, and other values stay as its siblings. Without a context, it reads the key first and replaces what it finds.
   */
  put(
    key: string,
    value: T,
    options?: { readonly context?: string | undefined },
  ): Promise<WriteResult>;
  /** Like `put`. The stores keep a small record, so that an old copy cannot bring the value back. */
  delete(key: string, options?: { readonly context?: string | undefined }): Promise<WriteResult>;
  /**
   * Copies every record of every store to the n stores of its key, and removes it from others. Needs `keys()`.
   * `leaving` has stores that were taken out of the list. Their records are copied too, and they are not changed.
   */
  repair(options?: { readonly leaving?: Stores | undefined }): Promise<RepairResult>;
  /** Resolves when the copies and repairs that go on after requests have ended. Await it before closing stores. */
  settled(): Promise<void>;
}

/** Makes one store of several, with the quorums of Dynamo. Any number of processes may do so with the same stores. */
export function replicated<T = unknown>(
  stores: Stores,
  options: ReplicatedOptions<T> = {},
): Replicated<T> {
  return new ReplicatedStores(stores, options, {
    clock: systemClock,
    timers: systemTimers,
    random: systemRandom,
  });
}

/** Each call to a store has a time limit, so a request needs none. */
const NO_DEADLINE = Number.POSITIVE_INFINITY;

/**
 * Runs the node's `read` and `WriteFanOut` over a user's stores. It differs from a node in one point: the coordinator
 * is no replica. It mints a version from the context alone, and every store merges that version into its record.
 */
export class ReplicatedStores<T> implements Replicated<T> {
  readonly #bucket: Bucket;
  readonly #strict: boolean;
  readonly #merge: ReplicatedOptions<T>["merge"];
  readonly #stores: ReadonlyMap<NodeId, QuorumStore>;
  readonly #linksTo: (stores: ReadonlyMap<NodeId, QuorumStore>) => Map<NodeId, StoreLink>;
  readonly #repair: StoreRepair;
  readonly #ports: Ports & { readonly replicas: StoreReplicas };
  readonly #readTools: ReadTools;
  #lastTimestamp: HlcTimestamp = ZERO_TIMESTAMP;

  constructor(stores: Stores, options: ReplicatedOptions<T>, system: Omit<Ports, "replicas">) {
    const { named, storesOf, n, r, w, strict, timeoutMs } = settingsOf(stores, options);
    this.#stores = named;
    this.#linksTo = (each) =>
      new Map(
        Array.from(each, ([name, store]) => [name, new StoreLink(store, system.timers, timeoutMs)]),
      );
    const links = this.#linksTo(named);
    this.#bucket = { name: "replicated", n, r, w, rMin: 1, wMin: 1, mode: "siblings" };
    this.#strict = strict;
    this.#merge = options.merge;
    if ((this.#merge?.length ?? 0) > 1)
      throw new TypeError(
        "replicated: merge gets one argument, the list of all siblings. For a function of two, pass (siblings) => siblings.reduce(ofTwo)",
      );
    this.#repair = new StoreRepair(links, storesOf, system.clock);
    this.#ports = { ...system, replicas: new StoreReplicas(links, storesOf, this.#repair) };
    this.#readTools = {
      asksAllPrimaries: true,
      hedges: new HedgeBudget({ ratio: 0, burst: 0 }),
      timers: new RequestTimers(system),
      repairs: new ReadRepair(this.#ports, {
        delayMs: 0,
        concurrency: 64,
        queueMax: 10_000,
        timeoutMs,
      }),
    };
  }

  async get(key: string, options?: unknown): Promise<ReadResult<T>> {
    checkKey(key);
    if (typeof options === "object")
      systemWarning("get has no options, and ignores them. Give r to replicated()");
    const { set, stores, usedFallback } = await this.#read(
      key,
      `cannot read ${JSON.stringify(key)}`,
    );
    const siblings: T[] = set.siblings
      .filter(({ tombstone }) => !tombstone)
      .sort((a, b) => compareTimestamps(a.timestamp, b.timestamp))
      .map(({ value }) => JSON.parse(decodeUtf8(value)));
    const found = { siblings, context: toContext(key, set.context), stores, usedFallback };
    if (siblings.length < 2) return { value: siblings[0], ...found };
    if (this.#merge !== undefined) {
      const value = this.#merge([...siblings]);
      if (value !== undefined) return { value, ...found };
      // The key would look absent, and the next put would replace all its values.
      throw new TypeError(`merge has returned no value for ${JSON.stringify(key)}`);
    }
    // Not enumerable, so that the result can still be printed and copied.
    return Object.defineProperty(found as typeof found & { value: never }, "value", {
      get() {
        throw new Error(
          `${JSON.stringify(key)} has ${siblings.length} values, from writes that have not seen each other. Read "siblings" in place of "value", or give replicated() the option merge`,
        );
      },
    });
  }

  async put(key: string, value: T, options = {}): Promise<WriteResult> {
    return this.#write("put", key, encodeUtf8(losslessJson("the value of a put", value)), options);
  }

  delete(key: string, options = {}): Promise<WriteResult> {
    return this.#write("delete", key, new Uint8Array(0), options);
  }

  async repair(options: { readonly leaving?: Stores | undefined } = {}): Promise<RepairResult> {
    const leaving = leavingStoresOf(options, this.#stores);
    for (const [name, store] of [...this.#stores, ...leaving]) {
      if (typeof store.keys !== "function")
        throw new TypeError(
          `repair() must list the keys of each store, but the store ${name} has no keys()`,
        );
    }
    return this.#repair.repairAll(this.#linksTo(leaving));
  }

  settled(): Promise<void> {
    return this.#ports.replicas.idle(this.#ports.timers);
  }

  async #read(
    key: string,
    ifFailed: string,
  ): Promise<Omit<WriteResult, "context"> & { set: VersionSet }> {
    const request = {
      rowKey: encodeUtf8(key),
      bucket: this.#bucket,
      consistency: { strict: this.#strict },
      monotonic: false,
      deadlineMs: NO_DEADLINE,
    };
    const outcome = await new Promise<GetOutcome>((answer) =>
      read(this.#ports, this.#readTools, request, answer),
    );
    if (outcome.type !== "ok") throw new QuorumError(`${ifFailed}: ${outcome.detail}`);
    const { acknowledged: stores, primaries } = outcome.receipt;
    return {
      set: decodeVersions(outcome.versions),
      stores,
      usedFallback: primaries < stores.length,
    };
  }

  async #write(
    call: "put" | "delete",
    key: string,
    value: Uint8Array,
    options: { readonly context?: string | undefined },
  ): Promise<WriteResult> {
    checkKey(key);
    // The result of a get or a put has a context, so it can serve as the options.
    const isResult = typeof options === "object" && options !== null && "usedFallback" in options;
    if (!isResult)
      checkOptions(call, options, {
        context: { ...OPTION.text, otherNames: ["seen", "version", "clock"] },
      });
    const tombstone = call === "delete";
    if (options.context !== undefined)
      return this.#send(key, this.#mint(fromContext(key, options.context), value, tombstone));
    const ifFailed = `${JSON.stringify(key)} is not written, because it must be read first`;
    const { set, usedFallback } = await this.#read(key, ifFailed);
    return this.#send(key, this.#mint(set.context, value, tombstone), usedFallback);
  }

  /** A set with one new version. Its clock covers `seen`, so a merge drops the versions that the writer has seen. */
  #mint(seen: IntervalClock, value: Uint8Array, tombstone: boolean): VersionSet {
    const dot = nextOwnDot(seen);
    const now = { wallMs: this.#ports.clock.nowMs(), logical: 0 };
    this.#lastTimestamp = laterTimestamp(now, nextTimestamp(this.#lastTimestamp));
    return mint("siblings", undefined, {
      dot,
      requestContext: seen,
      // The timestamp only sorts the siblings for readers.
      timestamp: this.#lastTimestamp,
      // A retry has the same dot, so no version has a twin.
      operationId: dot.actor + dot.counter.toString(16).padStart(16, "0"),
      repeated: false,
      follows: [],
      tombstone,
      encoding: "json",
      expiresAtMs: undefined,
      value,
    }).set;
  }

  /**
   * Without a quorum it waits for all replies, because only they tell a failed write from one in doubt.
   * `readUsedFallback`: a fallback counted for the write's own read, which may so have missed a value.
   */
  #send(
    key: string,
    set: VersionSet,
    readUsedFallback = false,
    mayBeStored = false,
  ): Promise<WriteResult> {
    return new Promise((resolve, reject) => {
      const { replicas } = this.#ports;
      const bucket = this.#bucket;
      const rowKey = encodeUtf8(key);
      const listener: ReplyListener = {
        onReply: (receiver, reply) => {
          // A fallback is asked also for a primary that fails after the answer, so that there are n copies.
          fanOut.settle(receiver, reply, true);
          const { verdict, acknowledged } = fanOut.quorum;
          if (verdict === "ok") {
            resolve({
              context: toContext(key, set.context),
              stores: acknowledged.map(({ node }) => node),
              usedFallback:
                readUsedFallback || acknowledged.some(({ role }) => role === "fallback"),
            });
          } else if (fanOut.hasAllReplies) {
            const count = `it needs ${bucket.w} copies and has ${acknowledged.length} (${fanOut.failures.join("; ")})`;
            const write = `the write of ${JSON.stringify(key)}`;
            reject(
              verdict === "failed"
                ? new QuorumError(`${write} has failed, and no store has it: ${count}`)
                : new QuorumError(
                    `${write} is in doubt: ${count}. Reads may return it or not. retry() of this error sends it again safely`,
                    () => this.#send(key, set, readUsedFallback, true),
                  ),
            );
          }
        },
      };
      const fanOut = new WriteFanOut(
        listener,
        {
          replicas,
          rowKey,
          bucket,
          placement: replicas.placement(rowKey),
          deadlineMs: NO_DEADLINE,
        },
        { required: bucket.w, strict: this.#strict, asFallback: false, mayBeStored },
      );
      fanOut.replicate({ versions: encodeVersions(set) });
    });
  }
}

function checkKey(key: string): void {
  if (typeof key !== "string")
    throw new TypeError(`a key must be a string, not of type ${typeof key}`);
  if (!isWellFormed(key)) throw new TypeError("a key must not contain a lone surrogate");
}
