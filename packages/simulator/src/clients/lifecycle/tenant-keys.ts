import type { Store } from "@coterie/client/core";
import { below, randomBytes, toHex } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import { linearizableKeysOnDisk, rowsOnDisk } from "@coterie/shard-engine";
import { decodeContextToken } from "@coterie/versions";
import { type Bucket, BucketMode, type GetResponse, type Receipt } from "@coterie/wire";
import { overlap } from "../../checkers/regions.ts";
import { bytesOf, textOf } from "../client-answer.ts";
import type { Harness } from "../harness.ts";
import { orError } from "../single-writes.ts";
import { type BucketOperator, TENANT } from "./bucket-operator.ts";
import { DAY_MS, type LifecycleClient } from "./lifecycle-client.ts";

/** Nodes get this long to delete the rows of dropped buckets. */
const REMOVAL_SECONDS = 60;
/** Covers the duration of a put, and the error with which a node reads another clock. */
const EXPIRY_ERROR_MS = 60_000;

interface Acknowledged {
  readonly receipt: Receipt;
  /** By the world's clock. */
  readonly atMs: number;
  /** Of the bucket, if all nodes had the same settings throughout the put. */
  readonly ttlMs: number | undefined;
}

/**
 * Uses the bucket of a `BucketOperator`. In each generation the same keys are written once, and their value is the
 * number of the generation.
 */
export class TenantKeys {
  readonly #harness: Harness;
  readonly #client: LifecycleClient;
  readonly #operator: BucketOperator;
  /** For each generation, its puts by the number of their key. Undefined: not acknowledged. */
  readonly #puts = new Map<number, (Acknowledged | undefined)[]>();
  /** The generation of each acknowledged operation. */
  readonly #promised = new Map<string, number>();
  /** For each call of the SDK, the last generation that there may have been when it ended. */
  readonly #sdkGenerations: number[] = [];

  constructor(harness: Harness, client: LifecycleClient, operator: BucketOperator) {
    this.#harness = harness;
    this.#client = client;
    this.#operator = operator;
  }

  isPromised(operation: string): boolean {
    return (this.#promised.get(operation) ?? -1) >= this.#operator.droppedBelow;
  }

  async put(): Promise<void> {
    const {
      known: { generation },
      agreed: before,
    } = this.#operator;
    const puts = this.#puts.get(generation) ?? [];
    this.#puts.set(generation, puts);
    const number = puts.push(undefined) - 1;
    const operationId = randomBytes(this.#harness.random, 16);
    const value = {
      bucket: TENANT,
      key: bytesOf(keyOf(number)),
      value: bytesOf(String(generation)),
      generation,
      operationId,
    };
    const answer = await this.#client.call({ case: "put", value }, `in generation ${generation}`);
    // A late attempt may get the ttl of its own time.
    const isSentOnce = number % 2 === 0;
    if (!isSentOnce) this.#client.maybeRepeat({ case: "put", value: { retry: true, ...value } });
    if (answer.case !== "put") return;
    const { context } = answer.value;
    // SDKs compute the token of a key without the generation.
    if (
      context.length > 0 &&
      decodeContextToken(context, keyToken(TENANT, value.key)).type === "invalid"
    )
      this.#harness.blame(
        "drops",
        keyOf(number),
        `it has another token in generation ${generation}`,
      );
    const isSettled = JSON.stringify(before) === JSON.stringify(this.#operator.agreed);
    const ttlMs =
      isSentOnce && isSettled && !answer.value.attemptedAgain ? before?.ttlMs : undefined;
    puts[number] = {
      receipt: answer.value.receipt!,
      atMs: this.#harness.world.time.nowMs(),
      ttlMs,
    };
    this.#promised.set(toHex(operationId), generation);
  }

  /** Like a program of an earlier release, which knows no generations. It must not create a dropped bucket. */
  async putInAnyGeneration(): Promise<void> {
    const key = bytesOf(`any${below(this.#harness.random, 16)}`);
    await this.#client.call({ case: "put", value: { bucket: TENANT, key } });
  }

  /** Puts a new key, and looks whether a late attempt has brought an earlier one into a later generation. */
  async useSdk(store: Store): Promise<void> {
    const ended = this.#sdkGenerations;
    const value = { bytes: bytesOf("sdk"), encoding: "bytes" } as const;
    await orError(store.rawBucket(TENANT).put(`call${ended.length}`, value, "unseen"));
    ended.push(this.#operator.generationMax);
    const { generation } = this.#operator.known;
    const number =
      ended.findLastIndex((each) => each < generation) - below(this.#harness.random, 4);
    if (number < 0) return;
    const key = `call${number}`;
    const read = await this.#client.call({
      case: "get",
      value: { bucket: TENANT, key: bytesOf(key), generation },
    });
    if (read.case === "get" && read.value.siblings.length > 0)
      this.#harness.blame(
        "drops",
        key,
        `generation ${generation} has it, though its put had ended before`,
      );
  }

  async get(): Promise<void> {
    const {
      known: { generation, n },
      agreed,
    } = this.#operator;
    const puts = this.#puts.get(generation) ?? [];
    // Some keys were written only in earlier generations.
    const number = below(this.#harness.random, puts.length + 3);
    const [key, put] = [keyOf(number), puts[number]];
    const value = { bucket: TENANT, key: bytesOf(key), generation };
    const answer = await this.#client.call({ case: "get", value }, `in generation ${generation}`);
    if (answer.case !== "get") return;
    this.#checkValues(key, answer.value, generation, put);
    const [read, written] = [answer.value.receipt!, put?.receipt];
    if (!read.intersects || written === undefined || written.primaries < written.required) return;
    // During a ring change, `primaries` counts old and new ones, and a fallback may stand in for one of either.
    if (!written.intersects && written.primaries < written.acknowledged.length) return;
    if (!overlap(read.regions?.names, written.regions?.names)) return;
    // A node that has not heard of a lower w cannot allow for it. Then the receipt of the write promises nothing.
    if (!written.intersects && agreed?.generation !== generation) return;
    const isOrdinary = answer.value.version === undefined;
    const counts = `a read of ${read.primaries} primaries says that it intersects, after a put to ${written.primaries}`;
    if (isOrdinary && read.primaries + written.primaries <= n)
      this.#harness.blame("settings", key, counts);
    else if (this.#misses(answer.value, put))
      this.#harness.blame("stale reads", key, `${counts}, and misses it`);
  }

  #checkValues(
    key: string,
    { siblings }: GetResponse,
    generation: number,
    put: Acknowledged | undefined,
  ): void {
    for (const { value, expiresAtMs } of siblings) {
      if (textOf(value) !== String(generation))
        this.#harness.blame(
          "drops",
          key,
          `generation ${generation} has a value of generation ${textOf(value)}`,
        );
      else if (put?.ttlMs && !this.#isOffsetOfAClock(expiresAtMs - put.atMs - put.ttlMs))
        this.#harness.blame(
          "settings",
          key,
          `it lives ${Math.round(expiresAtMs - put.atMs)} ms, and was put under a ttl of ${put.ttlMs} ms`,
        );
    }
  }

  /** Whether a read lacks an acknowledged put that cannot have expired, even by the two clocks furthest apart. */
  #misses({ siblings, version }: GetResponse, put: Acknowledged | undefined): boolean {
    if (put === undefined || siblings.length > 0) return false;
    // A linearizable bucket has no time to live. That of the others is a day at least.
    if (version !== undefined) return true;
    const earliestMs = put.atMs + Math.min(...this.#client.clockOffsetsMs) - EXPIRY_ERROR_MS;
    return !this.#client.mayHaveReached(earliestMs + (put.ttlMs ?? DAY_MS));
  }

  /** A time to live counts from the coordinator's clock, or from its last reading of another node's. */
  #isOffsetOfAClock(ms: number): boolean {
    return this.#client.clockOffsetsMs.some((each) => Math.abs(ms - each) <= EXPIRY_ERROR_MS);
  }

  /** Call this when the nodes agree. The last generation must be whole, and the others must leave the disks. */
  async judge(): Promise<void> {
    const { world } = this.#harness;
    const [bucket] = this.#operator.views;
    this.#operator.check(bucket);
    if (bucket !== undefined) await this.#readAll(bucket);
    for (let seconds = 0; seconds < REMOVAL_SECONDS && this.#remains(bucket).length > 0; seconds++)
      await world.sleep(1_000);
    for (const [key, detail] of this.#remains(bucket)) this.#harness.blame("drops", key, detail);
  }

  async #readAll({ generation, mode, n }: Bucket): Promise<void> {
    const { owners } = this.#harness.cluster.ring.record;
    const r = mode === BucketMode.LINEARIZABLE ? 0 : Math.min(n, owners.length);
    for (const [number, put] of (this.#puts.get(generation) ?? []).entries()) {
      const key = keyOf(number);
      const read = await this.#client.readInTheEnd(TENANT, key, r);
      if (read === undefined) return;
      this.#checkValues(key, read, generation, put);
      if (this.#misses(read, put))
        this.#harness.blame(
          "lost writes",
          key,
          `its put in generation ${generation} was acknowledged, and is gone`,
        );
    }
  }

  /** For each disk, one row, hint or linearizable key of a dropped generation. */
  #remains(present: Bucket | undefined): [key: string, detail: string][] {
    return this.#harness.cluster.nodes.flatMap(({ id, disk }) => {
      const copy = disk.copy();
      const left = [...rowsOnDisk(copy), ...linearizableKeysOnDisk(copy)].find(
        ({ bucket, generation = 0 }) => bucket === TENANT && generation !== present?.generation,
      );
      return left === undefined
        ? []
        : [
            [
              textOf(left.key),
              `${id} still stores it for the dropped generation ${left.generation ?? 0}`,
            ],
          ];
    });
  }
}

function keyOf(number: number): string {
  return `tenant${number}`;
}
