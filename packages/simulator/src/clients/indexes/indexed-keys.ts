import { below, decodeUtf8, encodeUtf8, pick, randomBytes, toHex } from "@coterie/core";
import { CommitKey_Action, Encoding, type Sibling } from "@coterie/wire";
import type { IndexedValue, IndexedWrite } from "../../checkers/queries.ts";
import { keyFields } from "../client-answer.ts";
import type { Harness } from "../harness.ts";
import type { RunFacts } from "../workload.ts";
import type { Answer, WireCaller } from "./wire-caller.ts";

export type IndexedMode = "siblings" | "lww" | "linearizable";

export const TAGS = ["a", "b", "c"];
export const RANKS = 10;
/** Writes go to the newest keys. So each key is contended for a while, and then owed to every query. */
const BUSY_KEYS = 4;
const KEYS_MAX = 60;
/** Some values expire during a query, and some only if clocks leap. */
const LIVES_MS_MAX = [2_000, 20_000, 10_000_000];
const NOTHING = new Uint8Array(0);

interface Write extends IndexedWrite {
  readonly operationId: Uint8Array;
  /** In a bucket with siblings: the earlier write whose context it has sent, and its own one. */
  readonly base: Write | undefined;
  context?: Uint8Array;
}

/** Writes the keys of one bucket with indexes, and remembers each write. A key "g/k" is in a group. */
export class IndexedKeys {
  readonly bucket: string;
  readonly mode: IndexedMode;
  readonly writes = new Map<string, Write[]>();
  readonly #harness: Harness;
  readonly #caller: WireCaller;
  readonly #facts: RunFacts;
  #ids = 0;

  constructor(harness: Harness, facts: RunFacts, caller: WireCaller, mode: IndexedMode) {
    this.bucket = `indexed-${mode}`;
    this.mode = mode;
    this.#harness = harness;
    this.#caller = caller;
    this.#facts = facts;
  }

  change(): Promise<void> {
    const { random } = this.#harness;
    const { size } = this.writes;
    if (size < BUSY_KEYS || (size < KEYS_MAX && below(random, 3) === 0))
      this.writes.set(`${size % 3 === 2 ? "g/" : ""}${this.mode}${size}`, []);
    const busy = [...this.writes.keys()].slice(size < KEYS_MAX ? -BUSY_KEYS : 0);
    const keys = new Set([pick(random, busy), pick(random, busy)]);
    return this.mode === "linearizable" && below(random, 2) === 0
      ? this.#commit([...keys])
      : this.#write(pick(random, busy));
  }

  /** Gives a key the highest rank so far, as an edit does to the time of the last change. */
  async promote(): Promise<void> {
    if (this.writes.size === 0) return;
    const name = pick(this.#harness.random, [...this.writes.keys()]);
    await this.#write(name, { ...this.#drawValue(), rank: RANKS + this.#ids });
  }

  /** The values of a key, if it can be read now. */
  async read(name: string): Promise<IndexedValue[] | undefined> {
    const request = { ...keyFields({ bucket: this.bucket, key: name }), strict: true };
    const { value } = await this.#caller.call("get", request, name);
    return value && valuesOf(value.siblings);
  }

  async #write(name: string, value = this.#drawValue()): Promise<void> {
    const { random, world, cluster } = this.#harness;
    const known = this.writes.get(name)!.filter(({ context }) => context !== undefined);
    const base = this.mode === "siblings" && below(random, 3) > 0 ? known.at(-1) : undefined;
    const isDelete = below(random, 5) === 0;
    const expires = !isDelete && this.#facts.options.expiry === true && below(random, 3) === 0;
    const expiresAtMs = expires
      ? Math.ceil(world.time.nowMs()) + below(random, pick(random, LIVES_MS_MAX))
      : Infinity;
    const write = this.#begin(name, isDelete ? undefined : value, base, expiresAtMs);
    const common = {
      ...keyFields({ bucket: this.bucket, key: name }),
      strict: write.isStrict,
      operationId: write.operationId,
      context: base?.context ?? NOTHING,
      begunAtMs: cluster.nodes[0]!.clock.nowMs(),
    };
    const content = { ...contentOf(write), ...(expires && { expiresAtMs }) };
    const answer = await (isDelete
      ? this.#caller.call("delete", common, name)
      : this.#caller.call("put", { ...common, ...content }, name));
    if (answer.value !== undefined) write.context = answer.value.context;
    this.#end(write, answer);
  }

  async #commit(names: readonly string[]): Promise<void> {
    const writes = names.map((name) => this.#begin(name, this.#drawValue(), undefined, Infinity));
    const keys = names.map((name, i) => {
      const { key, groupedKey } = keyFields({ bucket: this.bucket, key: name });
      return {
        action: CommitKey_Action.PUT,
        ...(key && { key }),
        ...groupedKey,
        ...contentOf(writes[i]!),
      };
    });
    const answer = await this.#caller.call("commit", { bucket: this.bucket, keys }, names[0]);
    for (const write of writes) this.#end(write, answer);
  }

  #drawValue(): IndexedValue {
    const { random } = this.#harness;
    const tags = pick(random, [pick(random, TAGS), TAGS.filter(() => below(random, 2) === 0)]);
    const rank = below(random, 8) === 0 ? undefined : below(random, RANKS);
    return {
      id: ++this.#ids,
      tags,
      rank,
      note: below(random, 2) === 0 ? noteOf(below(random, RANKS)) : undefined,
    };
  }

  #begin(
    name: string,
    value: IndexedValue | undefined,
    base: Write | undefined,
    expiresAtMs: number,
  ): Write {
    const { random, world } = this.#harness;
    const write: Write = {
      value,
      base,
      expiresAtMs,
      isStrict: this.mode === "linearizable" || below(random, 4) > 0,
      operationId: randomBytes(random, 16),
      beganMs: world.time.monotonicMs(),
      replaces: (other) => this.#replaces(write, other as Write),
    };
    this.writes.get(name)!.push(write);
    return write;
  }

  #end(write: Write, { outcome }: Answer<object>): void {
    if (outcome === "failed" || outcome === "invalid") write.isRefused = true;
    if (outcome !== "ok") return;
    write.acknowledgedMs = this.#harness.world.time.monotonicMs();
    this.#harness.promised.add(toHex(write.operationId));
  }

  #replaces(write: Write, other: Write): boolean | undefined {
    if (write === other) return false;
    if (this.mode === "siblings") {
      let { base } = write;
      while (base !== undefined && base !== other) base = base.base;
      // A context need not cover both versions of a write that was minted twice.
      const isTwin = this.#harness.cluster.watch.timesMinted.get(toHex(other.operationId))! > 1;
      return base === undefined ? false : isTwin ? undefined : true;
    }
    if (this.mode === "lww" && !this.#facts.areClocksRight) return undefined;
    if (other.acknowledgedMs! < write.beganMs) return true;
    return write.acknowledgedMs! < other.beganMs ? false : undefined;
  }
}

/** Long texts that begin alike, in the order of their ranks. Most differ only after the part that an entry stores. */
export function noteOf(rank: number): string {
  return "note".repeat(rank < 3 ? 66 : 260) + rank;
}

function contentOf({ value }: Write): { value: Uint8Array; encoding: Encoding } {
  return { value: encodeUtf8(JSON.stringify(value ?? null)), encoding: Encoding.JSON };
}

export function valuesOf(siblings: readonly Sibling[]): IndexedValue[] {
  return siblings.map(({ value }) => JSON.parse(decodeUtf8(value)));
}
