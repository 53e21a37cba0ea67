import { CoterieError, type LinearizableBucket } from "@coterie/client/core";
import { below, pick, randomBytes, shuffle, toHex } from "@coterie/core";
import { BucketMode } from "@coterie/wire";
import type { Item, Receipt, Span } from "../../checkers/backup.ts";
import { bytesOf, keyFields } from "../client-answer.ts";
import type { CallBody } from "../client-links.ts";
import { homeFor } from "../create-bucket.ts";
import type { Harness } from "../harness.ts";
import { LifecycleClient } from "../lifecycle/lifecycle-client.ts";
import { placeOf } from "../transactions/ledger.ts";

/** An `lww` bucket whose items are deleted or expire. */
export const SHELF = "shelf";
/** A bucket of any mode that is dropped again and again. */
export const SHED = "shed";
/** A linearizable bucket with accounts and receipts. */
export const TILL = "till";

const ACCOUNTS = ["a0", "a1", "a2", "g/a3", "g/a4"];
const SHED_MODES = [BucketMode.SIBLINGS, BucketMode.LWW, BucketMode.LINEARIZABLE];
/** An expiry may be this much earlier than by the clock of the world, if all clocks are right. */
const EXPIRY_ERROR_MS = 500;

type Till = LinearizableBucket<Receipt | number>;

/** The clients whose writes the marks of a backup are checked against. Each key but the accounts is an `Item`. */
export class ItemWriters {
  readonly #harness: Harness;
  readonly #client: LifecycleClient;
  readonly #areClocksRight: boolean;
  readonly #items: Item[] = [];
  /** The operations that have put the items of the shelf. */
  readonly #operations = new Map<Item, string>();
  #till: Till | undefined;

  constructor(harness: Harness, areClocksRight: boolean) {
    this.#harness = harness;
    this.#client = new LifecycleClient(harness, "stocker");
    this.#areClocksRight = areClocksRight;
  }

  async begin(): Promise<void> {
    const harness = this.#harness;
    const { world, cluster, random } = harness;
    const { regions } = world.geography;
    const home = regions.length > 0 ? pick(random, [...cluster.ring.regions, "all"]) : undefined;
    await harness.createBucket(SHELF, "lww");
    await harness.createBucket(TILL, "linearizable", {}, home);
    harness.repeat(400, () => this.#useShelf());
    if (below(random, 2) === 0) harness.repeat(1_000, () => this.#useShed());
    const pauseMsMax = pick(random, [50, 400, 400]);
    for (const [i, name] of ["cashier1", "cashier2"].entries()) {
      const { store } = await harness.startProcess(name, { region: regions.at(-i) });
      const till: Till = store.bucket(TILL, { mode: "linearizable" });
      this.#till = till;
      harness.repeat(pauseMsMax, () => this.#pay(till));
    }
  }

  /** Makes a few more writes after the loops have ended. */
  async writeSome(): Promise<void> {
    for (let left = 4; left > 0; left--)
      await Promise.all([this.#useShelf(), this.#pay(this.#till!)]);
  }

  /** A put that was minted twice may come back, because its delete has seen only one of the two. */
  itemsOf(bucket: string): Item[] {
    const { timesMinted } = this.#harness.cluster.watch;
    const mayReturn = (item: Item): boolean => timesMinted.get(this.#operations.get(item)!)! > 1;
    return this.#items
      .filter((item) => item.bucket === bucket)
      .map((item) =>
        mayReturn(item) ? { ...item, removal: { ...item.removal, doneMs: Infinity } } : item,
      );
  }

  async #useShelf(): Promise<void> {
    const { world, random } = this.#harness;
    const item = this.#newItem(SHELF);
    const ttlMs = below(random, 4) === 0 ? 1 + below(random, 5_000) : undefined;
    if (ttlMs !== undefined)
      item.removal.startMs = this.#nowMs + (this.#areClocksRight ? ttlMs - EXPIRY_ERROR_MS : 0);
    const operationId = randomBytes(random, 16);
    const fields = { ...keyFields(item), strict: below(random, 2) === 0 };
    const value = { value: bytesOf("item"), operationId, ...(ttlMs && { ttlMs }), ...fields };
    this.#operations.set(item, toHex(operationId));
    const put = await this.#write(item.put, { case: "put", value });
    if (put === undefined || below(random, 3) === 0) return;
    await world.sleep(below(random, pick(random, [10, 1_500])));
    const deletion = { context: put.context, operationId: randomBytes(random, 16), ...fields };
    await this.#write(item.removal, { case: "delete", value: deletion });
  }

  /** Creates the bucket, puts some items into it, and drops it. */
  async #useShed(): Promise<void> {
    const harness = this.#harness;
    const { world, random } = harness;
    const mode = pick(random, SHED_MODES);
    const definition = { name: SHED, mode, n: 3, home: homeFor(harness, mode) };
    await this.#client.call({ case: "define", value: definition });
    const lookUp = { name: SHED, lookUp: true };
    const found = await this.#client.call({ case: "dropBucket", value: lookUp });
    if (found.case !== "dropBucket") return;
    const { generation } = found.value.bucket!;
    const drop = never();
    for (let left = below(random, 8); left > 0; left--) {
      const item = this.#newItem(SHED, drop);
      const fields = { generation, operationId: randomBytes(random, 16), ...keyFields(item) };
      await this.#write(item.put, { case: "put", value: { value: bytesOf("item"), ...fields } });
      await world.sleep(below(random, 1_000));
    }
    while (!harness.isOver && drop.doneMs === Infinity) {
      drop.startMs = Math.min(drop.startMs, this.#nowMs);
      const order = { name: SHED, generation, keepSettings: below(random, 3) === 0 };
      const answer = await this.#client.call({ case: "dropBucket", value: order });
      if (answer.case === "dropBucket") drop.doneMs = this.#nowMs;
      else await world.sleep(1_000);
    }
  }

  /** Moves an amount and writes a receipt. Often a second transaction takes both back. */
  async #pay(till: Till): Promise<void> {
    const { world, random } = this.#harness;
    const [from, to] = shuffle(random, [...ACCOUNTS]) as [string, string];
    const receipt = { from, to, amount: 1 + below(random, 1_000) };
    const item = this.#newItem(TILL);
    for (const span of below(random, 3) === 0 ? [item.put] : [item.put, item.removal]) {
      const isPut = span === item.put;
      const keys = shuffle(random, [from, to, item.key]);
      const work = till.transact(async (tx) => {
        const get = (key: string) => tx.get(placeOf(key).name, { group: placeOf(key).group });
        const found = await Promise.all(keys.map(get));
        for (const [i, key] of keys.entries()) {
          const { name, group } = placeOf(key);
          const gain = (key === to) === isPut ? receipt.amount : -receipt.amount;
          if (key !== item.key) tx.put(name, Number(found[i] ?? 0) + gain, { group });
          else if (isPut) tx.put(name, receipt, { group });
          else tx.delete(name, { group });
        }
      });
      span.startMs = this.#nowMs;
      const result = await this.#harness.call(isPut ? "payment" : "refund", work, item.key);
      this.#harness.count("backup payment", result instanceof CoterieError ? "failed" : "ok");
      if (result instanceof CoterieError) return;
      span.doneMs = this.#nowMs;
      await world.sleep(below(random, 100));
    }
  }

  /** Returns the answer if the write is acknowledged. */
  async #write(
    span: Span,
    body: CallBody & { case: "put" | "delete" },
  ): Promise<{ context: Uint8Array } | undefined> {
    const operation = toHex(body.value.operationId!);
    span.startMs = Math.min(span.startMs, this.#nowMs);
    const answer = await this.#client.call(body, operation);
    if (answer.case !== "put" && answer.case !== "delete") return undefined;
    span.doneMs = this.#nowMs;
    this.#harness.promised.add(operation);
    return answer.value;
  }

  #newItem(bucket: string, removal: Span = never()): Item {
    const group = below(this.#harness.random, 3) === 0 ? "g/" : "";
    this.#items.push({ bucket, key: `${group}i${this.#items.length}`, put: never(), removal });
    return this.#items.at(-1)!;
  }

  get #nowMs(): number {
    return this.#harness.world.time.monotonicMs();
  }
}

function never(): Span {
  return { startMs: Infinity, doneMs: Infinity };
}
