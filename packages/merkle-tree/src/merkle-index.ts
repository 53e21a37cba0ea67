import {
  compareBytes,
  decodeUtf8,
  encodeUtf8,
  isWellFormed,
  type Token,
  xxh64,
} from "@coterie/core";
import {
  decodeExchangeReply,
  decodeExchangeRequest,
  encodeExchangeReply,
  encodeExchangeRequest,
} from "./exchange-codec.ts";
import type { Item } from "./exchange-message.ts";
import { MerkleExchange } from "./merkle-exchange.ts";
import { MerkleTree, type TreeShape } from "./merkle-tree.ts";
import { respond } from "./responder.ts";
import { EMPTY, itemHash } from "./sum.ts";

/**
 * The sum of every leaf begins with this. An exchange lists no keys where one side is empty, but an index must name
 * them all. So no leaf looks empty, and the advice to `rebuild` a leaf means nothing here.
 */
const NOT_EMPTY: Token = { high: 0, low: 1 };

/** Keeps keys and a hash of each value in memory, under a `MerkleTree`. Names the keys in which two indexes differ. */
export class MerkleIndex {
  readonly #tree: MerkleTree;
  /** For each leaf that has had a key: the hashes of its items, by key. */
  readonly #leaves = new Map<number, Map<string, Token>>();

  /** A comparison sends all keys of a leaf that differs, so use more `leaves` for more than about 100,000 keys. */
  constructor(
    entries: Iterable<readonly [string, string | Uint8Array]> = [],
    { leaves = 4096, fanOut = 16 }: Partial<TreeShape> = {},
  ) {
    this.#tree = new MerkleTree({ leaves, fanOut });
    for (let leaf = 0; leaf < leaves; leaf++) this.#tree.setLeaf(leaf, NOT_EMPTY);
    for (const entry of entries) {
      if (!Array.isArray(entry)) throw new TypeError("an entry must be a pair: [key, value]");
      this.set(entry[0], entry[1]);
    }
  }

  /** 16 hexadecimal digits. The same for indexes of one shape with the same entries, in whatever order they came. */
  get root(): string {
    const { high, low } = this.#tree.root;
    return high.toString(16).padStart(8, "0") + low.toString(16).padStart(8, "0");
  }

  /** Adds or changes a key. In place of the value, anything that changes with it will do, such as a version. */
  set(key: string, value: string | Uint8Array): this {
    const keyBytes = bytesOf(key, "a key");
    const valueBytes =
      value instanceof Uint8Array ? value : bytesOf(value, "a value that is no Uint8Array");
    const hash = itemHash(keyBytes, valueBytes);
    const leaf = this.#leafOf(keyBytes);
    const hashes = this.#leaves.get(leaf) ?? new Map<string, Token>();
    this.#tree.replace(leaf, hashes.get(key) ?? EMPTY, hash);
    this.#leaves.set(leaf, hashes.set(key, hash));
    return this;
  }

  /** Removes a key. Returns whether it was there. */
  delete(key: string): boolean {
    const leaf = this.#leafOf(bytesOf(key, "a key"));
    const hashes = this.#leaves.get(leaf);
    this.#tree.remove(leaf, hashes?.get(key) ?? EMPTY);
    return hashes?.delete(key) ?? false;
  }

  /** The keys that only one side has, or whose values differ, sorted. Throws if the shapes differ. */
  diff(other: MerkleIndex): string[] {
    const steps = this.diffRemote();
    let step = steps.next();
    while (!step.done) step = steps.next(other.answer(step.value));
    return step.value;
  }

  /**
   * `diff` with an index in another process. Send each yielded request to its `answer`, and pass the reply to `next`.
   * A key that changes meanwhile may or may not be named.
   */
  *diffRemote(): Generator<Uint8Array, string[], Uint8Array> {
    const exchange = MerkleExchange.recheck(this.#tree, [{ level: 0, index: 0 }]);
    const keys: string[] = [];
    const effects = exchange.start();
    for (let effect = effects.shift(); effect !== undefined; effect = effects.shift()) {
      switch (effect.type) {
        case "send": {
          const reply = yield encodeExchangeRequest(effect.request);
          effects.push(...exchange.receive(decodeExchangeReply(reply)));
          break;
        }
        case "scan":
          effects.push(...exchange.scanned(effect.leaf, this.#scan(effect.leaf)));
          break;
        case "differences":
          for (const { key } of effect.differences) keys.push(decodeUtf8(key));
          break;
        case "rechecked":
          return keys.sort();
        case "missing":
          throw new Error("the comparison failed: the other side is not a MerkleIndex");
        case "failed":
          throw new Error(`the comparison failed: ${effect.reason}`);
      }
    }
    throw new Error("the comparison failed: a reply belongs to another request");
  }

  /** Answers a request of `diffRemote`. It keeps no state, so a request can be repeated. Throws for other bytes. */
  answer(request: Uint8Array): Uint8Array {
    const { reply } = respond(decodeExchangeRequest(request), this.#tree, (leaf) =>
      this.#scan(leaf),
    );
    return encodeExchangeReply(reply);
  }

  #leafOf(key: Uint8Array): number {
    return xxh64(key).high % this.#tree.shape.leaves;
  }

  #scan(leaf: number): Item[] {
    const items = Array.from(this.#leaves.get(leaf) ?? [], ([key, hash]) => ({
      key: encodeUtf8(key),
      hash,
    }));
    return items.sort((a, b) => compareBytes(a.key, b.key));
  }
}

/** Refuses what would get the same bytes as something else: objects, and text with a lone surrogate. */
function bytesOf(text: string, what: string): Uint8Array {
  if (typeof text !== "string")
    throw new TypeError(`${what} must be a string, not of type ${typeof text}`);
  if (!isWellFormed(text)) throw new TypeError(`${what} must not contain a lone surrogate`);
  return encodeUtf8(text);
}
