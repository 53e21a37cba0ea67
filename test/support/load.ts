import { randomBytes, randomInt, randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Store } from "@coterie/client";
import { decodeUtf8, encodeUtf8, inLanes } from "@coterie/core";
import { kvClient } from "@coterie/transport-grpc";
import { Encoding, Error_Code } from "@coterie/wire";

interface LoadOptions {
  /** The SDK, or plain gRPC to these addresses. */
  readonly via: Store | readonly string[];
  /** A constant rate, whether calls are answered or not, as users do. Or clients that wait for each answer. */
  readonly pace: { readonly perSecond: number } | { readonly clients: number };
  /**
   * `strict`: each read must return the acknowledged value. Over plain gRPC a call then has one attempt, because
   * retries would hide a failure. Default `sloppy`.
   */
  readonly consistency?: "sloppy" | "strict";
  readonly bucket?: string;
}

/** One call, as its caller saw it. Latency counts from `dueMs`, so calls that were made late do not hide a stall. */
export interface Timed {
  /** A time of `performance.now()`. */
  readonly dueMs: number;
  readonly tookMs: number;
  readonly error: unknown;
}

interface Client {
  put(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<readonly string[]>;
  close(): void;
}

/** With this many calls in flight, further ones are left out, because then the client is too slow. */
const UNDER_WAY_MAX = 2_000;
/** A client rests after each call. Without that, the load would take the CPU from nodes that start. */
const PAUSE_MS = 15;
const CALL_MS = 10_000;
const ATTEMPT_MS = 1_500;
const RETRIED = [
  Error_Code.UNAVAILABLE,
  Error_Code.NOT_READY,
  Error_Code.OVERLOADED,
  Error_Code.IN_DOUBT,
];

/** Alternates puts of new keys and gets of acknowledged ones, with R=W=2, until `stop`. */
export function startLoad(options: LoadOptions): Load {
  return new Load(options);
}

export type { Load };

class Load {
  readonly bucket: string;
  readonly calls: Timed[] = [];
  /** Acknowledged values by key. */
  readonly acknowledged = new Map<string, string>();
  /** Strict reads that did not return exactly the acknowledged value. */
  readonly misses: string[] = [];
  leftOut = 0;
  readonly #via: LoadOptions["via"];
  readonly #strict: boolean;
  readonly #client: Client;
  readonly #keys: string[] = [];
  readonly #running: Promise<unknown>;
  #count = 0;
  #isStopped = false;

  constructor({ via, pace, consistency, bucket = "load" }: LoadOptions) {
    this.bucket = bucket;
    this.#via = via;
    this.#strict = consistency === "strict";
    this.#client = this.#connect(via);
    this.#running =
      "perSecond" in pace
        ? this.#callAtRate(pace.perSecond)
        : Promise.all(Array.from({ length: pace.clients }, () => this.#callInTurn()));
  }

  get failures(): unknown[] {
    return this.calls.flatMap(({ error }) => (error === undefined ? [] : [error]));
  }

  between(fromMs: number, toMs: number): Timed[] {
    return this.calls.filter(({ dueMs }) => dueMs >= fromMs && dueMs < toMs);
  }

  /** Resolves when this many more writes are acknowledged, or after a minute. */
  async acknowledge(count: number): Promise<void> {
    const goal = this.acknowledged.size + count;
    const endMs = Date.now() + 60_000;
    while (this.acknowledged.size < goal && Date.now() < endMs) await pause(10);
  }

  /** Waits for the calls in progress. A strict load then reads every key once more, through each of its nodes. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.#client.close();
    if (!this.#strict) return;
    const ways = "bucket" in this.#via ? [this.#via] : this.#via.map((address) => [address]);
    for (const via of ways) this.misses.push(...(await this.lostThrough(via)));
  }

  /** The keys that are not read with exactly the acknowledged value. */
  async lostThrough(via: LoadOptions["via"]): Promise<string[]> {
    // A new client, because gRPC waits for a while before it dials an address again that did not answer.
    const client = this.#connect(via);
    const lost: string[] = [];
    await inLanes(
      this.#keys,
      () => 16,
      (key) => this.#readBack(client, key, lost),
    ).finally(client.close);
    return lost;
  }

  async #callAtRate(perSecond: number): Promise<void> {
    const underWay = new Set<Promise<void>>();
    for (let dueMs = performance.now(); !this.#isStopped; dueMs += 1_000 / perSecond) {
      while (dueMs > performance.now()) await pause(1);
      if (underWay.size >= UNDER_WAY_MAX) {
        this.leftOut++;
        continue;
      }
      const call = this.#call(dueMs).finally(() => underWay.delete(call));
      underWay.add(call);
    }
    await Promise.all(underWay);
  }

  async #callInTurn(): Promise<void> {
    while (!this.#isStopped) await this.#call(performance.now()).then(() => pause(PAUSE_MS));
  }

  async #call(dueMs: number): Promise<void> {
    const turn = this.#count++;
    const { length } = this.#keys;
    let error: unknown;
    try {
      if (turn % 2 === 0 || length === 0) {
        const key = randomUUID();
        await this.#client.put(key, `v${turn}`);
        this.acknowledged.set(key, `v${turn}`);
        this.#keys.push(key);
      } else {
        // The key just written, or any earlier one.
        const key = this.#keys[turn % 4 === 1 ? length - 1 : randomInt(length)]!;
        await this.#readBack(this.#client, key, this.#strict ? this.misses : []);
      }
    } catch (caught) {
      error = caught;
    }
    this.calls.push({ dueMs, tookMs: performance.now() - dueMs, error });
  }

  async #readBack(client: Client, key: string, misses: string[]): Promise<void> {
    const found = await client.get(key);
    const value = this.acknowledged.get(key);
    if (found.length !== 1 || found[0] !== value) misses.push(`${key}: [${found}], not ${value}`);
  }

  #connect(via: LoadOptions["via"]): Client {
    return "bucket" in via
      ? sdkClient(via, this.bucket, this.#strict)
      : grpcClient(via, this.bucket, this.#strict);
  }
}

function sdkClient(store: Store, name: string, strict: boolean): Client {
  const bucket = store.bucket<string>(name);
  return {
    put: (key, value) => bucket.put(key, value, "unseen", { w: 2, strict }),
    get: async (key) => {
      const read = await bucket.get(key, { r: 2, strict });
      if (read.kind === "siblings") return read.siblings;
      return read.kind === "value" ? [read.value] : [];
    },
    close: () => {},
  };
}

/** If a sloppy call gets no answer, the same operation goes to another node, as with a client library. */
function grpcClient(addresses: readonly string[], bucket: string, strict: boolean): Client {
  const nodes = addresses.map((address) => kvClient(address));
  const timeoutMs = strict ? CALL_MS : ATTEMPT_MS;
  async function call(method: "put" | "get", key: string, fields: object): Promise<string[]> {
    const request = { bucket, key: encodeUtf8(key), strict, timeoutMs, ...fields };
    const endMs = Date.now() + CALL_MS;
    for (let at = randomInt(nodes.length); ; at++) {
      const result = await nodes[at % nodes.length]![method](request, {
        timeoutMs: timeoutMs + 200,
      });
      if (result.type === "ok") {
        const siblings = "siblings" in result.response ? result.response.siblings : [];
        return siblings.map(({ value }) => decodeUtf8(value));
      }
      if (strict || Date.now() > endMs || !RETRIED.includes(result.error.code)) {
        throw new Error(`${method} ${key}: ${result.error.message}`);
      }
      await pause(20);
    }
  }
  return {
    put: (key, text) => {
      const value = encodeUtf8(text);
      return call("put", key, {
        value,
        encoding: Encoding.UTF8,
        w: 2,
        operationId: randomBytes(16),
      });
    },
    get: (key) => call("get", key, { r: 2 }),
    close: () => {
      for (const node of nodes) node.close();
    },
  };
}

/** A quantile of the latencies, in milliseconds. 0 if there are no calls. */
export function quantileMs(calls: readonly Pick<Timed, "tookMs">[], quantile: number): number {
  const sorted = calls.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * quantile))] ?? 0;
}
