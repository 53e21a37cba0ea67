import {
  ByteReader,
  ByteWriter,
  CodecError,
  checkOptions,
  compareBytes,
  decodeUtf8,
  encodeUtf8,
  isWellFormed,
  OPTION,
  type OptionRules,
  systemWarning,
  type Token,
  xxh64,
} from "@coterie/core";
import { readToken, writeToken } from "./digest-codec.ts";
import {
  decodeExchangeReply,
  decodeExchangeRequest,
  encodeExchangeReply,
  encodeExchangeRequest,
} from "./exchange-codec.ts";
import type { Item } from "./exchange-message.ts";
import type { KeyDifference } from "./item-difference.ts";
import { MerkleExchange } from "./merkle-exchange.ts";
import { MerkleTree, type TreeShape } from "./merkle-tree.ts";
import { respond } from "./responder.ts";
import { EMPTY, itemHash, sameDigest } from "./sum.ts";
import { type Bytes, decoded, type Send } from "./transport.ts";

/**
 * The sum of every leaf begins with this. An exchange lists no keys where one side is empty, but an index must name
 * them all. So no leaf looks empty, and the advice to `rebuild` a leaf means nothing here.
 */
const NOT_EMPTY: Token = { high: 0, low: 1 };

/** The first bytes of a saved index: "CMI" and the number of its format. */
const SAVED = 0x434d_4901;

const SHAPE_RULES: OptionRules<TreeShape> = {
  leaves: { ...OPTION.count(1, 0x10_0000), otherNames: ["buckets", "size", "leafCount"] },
  fanOut: { ...OPTION.count(2, 256), otherNames: ["arity", "branching", "degree"] },
};

const ONLY_PAIRS =
  "MerkleIndex compares only the first two items of an entry. For a row, pass [key, JSON.stringify(otherColumns)]";

/** The keys in which two indexes differ. Each list is sorted. */
export interface Differences {
  readonly onlyHere: string[];
  readonly onlyThere: string[];
  /** Both sides have these keys, with different values. */
  readonly different: string[];
}

/** Keeps keys and a hash of each value in memory, under a `MerkleTree`. Names the keys in which two indexes differ. */
export class MerkleIndex {
  readonly #tree: MerkleTree;
  /** For each leaf that has had a key: the hashes of its items, by key. */
  readonly #leaves = new Map<number, Map<string, Token>>();

  /** A comparison sends all keys of a leaf that differs, so use more `leaves` for more than about 100,000 keys. */
  constructor(
    entries: Iterable<readonly [string, string | Uint8Array]> = [],
    shape: Partial<TreeShape> = {},
  ) {
    checkOptions("MerkleIndex", shape, SHAPE_RULES);
    if (typeof entries?.[Symbol.iterator] !== "function")
      throw new TypeError(
        "MerkleIndex takes pairs of key and value first: a Map, an array, or Object.entries(object)",
      );
    const { leaves = 4096, fanOut = 16 } = shape;
    this.#tree = new MerkleTree({ leaves, fanOut });
    for (let leaf = 0; leaf < leaves; leaf++) this.#tree.setLeaf(leaf, NOT_EMPTY);
    for (const entry of entries) {
      if (!Array.isArray(entry)) throw new TypeError("an entry must be a pair: [key, value]");
      // No refusal, because earlier releases took such entries.
      if (entry.length > 2) systemWarning(ONLY_PAIRS);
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
    if (typeof value !== "string" && !(value instanceof Uint8Array)) {
      throw new TypeError(
        `the value of ${JSON.stringify(key)} must be a string or a Uint8Array: pass a number or an object as JSON.stringify(value)`,
      );
    }
    const valueBytes = typeof value === "string" ? bytesOf(value, "a value") : value;
    return this.#setHash(key, keyBytes, itemHash(keyBytes, valueBytes));
  }

  #setHash(key: string, keyBytes: Uint8Array, hash: Token): this {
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

  /**
   * Says which keys only one side has, and which have different values. `other` is an index, or a function that carries
   * a request to the `answer` of an index elsewhere and returns the reply. A key that changes meanwhile may or may not
   * be named.
   */
  // biome-ignore lint/plugin: it waits for the user's transport. The exchange itself waits for nothing.
  async compare(other: MerkleIndex | Send): Promise<Differences> {
    const send = typeof other === "function" ? other : answerOf(other);
    const steps = this.#exchange();
    let step = steps.next();
    // biome-ignore lint/plugin: as above.
    while (!step.done) step = steps.next(await send(step.value));
    const found = step.value;
    return {
      onlyHere: keysOf(found.filter(({ there }) => there === undefined)),
      onlyThere: keysOf(found.filter(({ here }) => here === undefined)),
      different: keysOf(
        found.filter(({ here, there }) => here !== undefined && there !== undefined),
      ),
    };
  }

  /** The keys that only one side has, or whose values differ, sorted. Throws if the shapes differ. */
  diff(other: MerkleIndex): string[] {
    const answer = answerOf(other);
    const steps = this.diffRemote();
    let step = steps.next();
    while (!step.done) step = steps.next(answer(step.value));
    return step.value;
  }

  /**
   * `diff` with an index in another process. Send each yielded request to its `answer`, and pass the reply to `next`.
   * A key that changes meanwhile may or may not be named.
   */
  *diffRemote(): Generator<Uint8Array, string[], Uint8Array> {
    return keysOf(yield* this.#exchange());
  }

  *#exchange(): Generator<Bytes, KeyDifference[], Uint8Array | ArrayBuffer> {
    const exchange = MerkleExchange.recheck(this.#tree, [{ level: 0, index: 0 }]);
    const found: KeyDifference[] = [];
    const effects = exchange.start();
    for (let effect = effects.shift(); effect !== undefined; effect = effects.shift()) {
      switch (effect.type) {
        case "send": {
          const reply = yield new Uint8Array(encodeExchangeRequest(effect.request));
          effects.push(
            ...exchange.receive(decoded(reply, "the reply of a MerkleIndex", decodeExchangeReply)),
          );
          break;
        }
        case "scan":
          effects.push(...exchange.scanned(effect.leaf, this.#scan(effect.leaf)));
          break;
        case "differences":
          for (const difference of effect.differences) found.push(difference);
          break;
        case "rechecked":
          return found;
        case "missing":
          throw new Error("the comparison failed: the other side is not a MerkleIndex");
        case "failed":
          throw new Error(`the comparison failed: ${effect.reason}`);
      }
    }
    throw new Error("the comparison failed: a reply belongs to another request");
  }

  /** Answers a request of `compare`. It keeps no state, so a request can be repeated. Throws for other bytes. */
  answer(request: Uint8Array | ArrayBuffer): Bytes {
    const asked = decoded(request, "a request of a MerkleIndex", decodeExchangeRequest);
    const { reply } = respond(asked, this.#tree, (leaf) => this.#scan(leaf));
    return new Uint8Array(encodeExchangeReply(reply));
  }

  /** Returns the shape, and each key with 8 bytes of hash, for `load`. */
  save(): Bytes {
    const { leaves, fanOut } = this.#tree.shape;
    const writer = new ByteWriter().uint32(SAVED).varint(leaves).varint(fanOut);
    for (const hashes of this.#leaves.values())
      for (const [key, hash] of hashes) writeToken(writer.block(encodeUtf8(key)), hash);
    writeToken(writer, xxh64(writer.finish()));
    return new Uint8Array(writer.finish());
  }

  /** Reads the result of `save`. Throws if the bytes are damaged, cut short, or something else. */
  static load(saved: Uint8Array | ArrayBuffer): MerkleIndex {
    return decoded(saved, "a saved MerkleIndex", (bytes) => {
      const body = bytes.subarray(0, -8);
      const reader = new ByteReader(body);
      if (reader.uint32() !== SAVED) throw new CodecError("it has another format");
      if (!sameDigest(xxh64(body), readToken(new ByteReader(bytes.subarray(-8)))))
        throw new CodecError("it is damaged or cut short");
      const index = new MerkleIndex([], { leaves: reader.varint(), fanOut: reader.varint() });
      while (reader.remaining > 0) {
        const key = reader.block();
        index.#setHash(decodeUtf8(key), key, readToken(reader));
      }
      return index;
    });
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

function keysOf(differences: readonly KeyDifference[]): string[] {
  return differences.map(({ key }) => decodeUtf8(key)).sort();
}

/** Does not use `instanceof`, because the index may be of another copy of this package. */
function answerOf(other: MerkleIndex): (request: Uint8Array) => Uint8Array {
  if (typeof other?.answer === "function") return (request) => other.answer(request);
  throw new TypeError(
    "an index is compared with another MerkleIndex: make one with new MerkleIndex(entries)",
  );
}

/** Refuses what would get the same bytes as something else: objects, and text with a lone surrogate. */
function bytesOf(text: string, what: string): Uint8Array {
  if (typeof text !== "string")
    throw new TypeError(`${what} must be a string, not of type ${typeof text}`);
  if (!isWellFormed(text)) throw new TypeError(`${what} must not contain a lone surrogate`);
  return encodeUtf8(text);
}
