import type { NodeId } from "@coterie/core";
import { checkOptions, OPTION, type OptionRules } from "@coterie/core";
import { plainKeyToken } from "./key-token.ts";
import { checkIds, type Owner, type OwnerInput, ownersById, withoutRegion } from "./owner.ts";
import { sortedTokens } from "./walk.ts";

/** The options of a `HashRing`. */
export interface HashRingOptions {
  /** How many nodes `replicas` returns for a key. Default: 1. */
  readonly replicas?: number | undefined;
}

const RULES: OptionRules<HashRingOptions> = {
  replicas: { ...OPTION.count(1), otherNames: ["n", "copies", "replicationFactor"] },
};

/** No limit evens out the loads here, so a node has more tokens than in a `Ring`. Its load then varies by 4.4 %. */
const TOKENS_PER_WEIGHT = 512;

/**
 * Consistent hashing that moves only the necessary keys: strategy 1 of the Dynamo paper (§6.2). A key belongs to the
 * first nodes that a clockwise walk from its token meets. So an added node only takes keys, and a removed one only
 * gives its own away. The placement depends on the set of nodes alone, and is the same on every machine.
 *
 * `Ring` walks over the same kind of tokens, but limits the load of each node, for which it moves some more keys.
 */
export class HashRing {
  readonly #replicas: number;
  #nodes: readonly Owner[] = Object.freeze([]);
  #zones = 0;
  /** Computed at the first lookup after a change, so that many changes in a row are cheap. */
  #tokens: Float64Array | undefined;

  /** A string stands for a node with that id. Throws like `add`. */
  constructor(nodes: readonly (OwnerInput | string)[] = [], options: HashRingOptions = {}) {
    if (!Array.isArray(nodes)) throw new TypeError("The nodes of a ring must be an array.");
    checkOptions("HashRing", options, RULES);
    this.#replicas = options.replicas ?? 1;
    this.add(...nodes);
  }

  /** The nodes with their defaults filled in, sorted by id. */
  get nodes(): readonly Owner[] {
    return this.#nodes;
  }

  /**
   * Adds nodes. One that the ring has already gets the given weight and zone. Throws a `RangeError` and changes nothing
   * if an id or a weight is invalid, or there would be more than 1024 nodes.
   */
  add(...nodes: readonly (OwnerInput | string)[]): this {
    if (nodes.length === 0) return this;
    const added = ownersById(nodes.map(withoutRegion));
    const ids = new Set(added.map(({ id }) => id));
    return this.#become(ownersById([...this.#nodes.filter(({ id }) => !ids.has(id)), ...added]));
  }

  /** Removes nodes. Ids that the ring does not have are ignored. */
  remove(...ids: readonly NodeId[]): this {
    checkIds(ids);
    return this.#become(Object.freeze(this.#nodes.filter(({ id }) => !ids.includes(id))));
  }

  /** The node of `key`, which is the first of its replicas. Undefined if the ring is empty. */
  get(key: string | Uint8Array): NodeId | undefined {
    const at = this.#startOf(key);
    return this.#nodes.length === 0 ? undefined : this.#nodeAt(at).id;
  }

  /**
   * The distinct nodes of `key`, or all nodes if there are fewer than `count`. Nodes of a zone that is not in the list
   * yet come first. A larger `count` only makes the list longer, so the further nodes can serve as fallbacks.
   */
  replicas(key: string | Uint8Array, count: number = this.#replicas): NodeId[] {
    if (!(Number.isInteger(count) && count >= 1) && count !== Number.POSITIVE_INFINITY)
      throw new RangeError(`The number of replicas must be a positive integer, not ${count}.`);
    const [zonesWanted, nodesWanted] = [
      Math.min(count, this.#zones),
      Math.min(count, this.#nodes.length),
    ];
    const met = new Set<NodeId>();
    const firstOfZone = new Map<string, NodeId>();
    for (
      let at = this.#startOf(key);
      firstOfZone.size < zonesWanted || met.size < nodesWanted;
      at++
    ) {
      const { id, zone } = this.#nodeAt(at);
      met.add(id);
      if (!firstOfZone.has(zone)) firstOfZone.set(zone, id);
    }
    return [...new Set([...firstOfZone.values(), ...met])].slice(0, nodesWanted);
  }

  #become(nodes: readonly Owner[]): this {
    if (JSON.stringify(nodes) !== JSON.stringify(this.#nodes)) this.#tokens = undefined;
    this.#nodes = nodes;
    this.#zones = new Set(nodes.map(({ zone }) => zone)).size;
    return this;
  }

  /** The index of the first token at or after that of the key. */
  #startOf(key: string | Uint8Array): number {
    const start = plainKeyToken(key).high * this.#nodes.length;
    this.#tokens ??= sortedTokens(this.#nodes, TOKENS_PER_WEIGHT);
    const tokens = this.#tokens;
    let low = 0;
    let high = tokens.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (tokens[middle]! < start) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #nodeAt(index: number): Owner {
    const tokens = this.#tokens!;
    return this.#nodes[tokens[index % tokens.length]! % this.#nodes.length]!;
  }
}
