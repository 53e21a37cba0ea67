import { encodeUtf8 } from "@coterie/core";
import {
  compareAges,
  type Definition,
  joinDefinitions,
  markOfDrop,
  sameDefinition,
} from "./bucket-definition.ts";
import { sameIndexes } from "./index-definitions.ts";

/** The result of merging definitions. */
export interface CatalogChange {
  /** Definitions that are new here or have replaced ours. They must be made durable. */
  readonly adopted: readonly Definition[];
  /** The buckets that have another N now: see `RedefinedRowMover`. */
  readonly resized: readonly string[];
}

/** How many of the last drops `recentDrops` names. */
export const RECENT_DROPS = 256;
/** The topology has all buckets in one message. A lower limit would refuse what earlier releases could hold. */
const BYTES_MAX = 8_000_000;
/** Of buckets and marks together. Each node has all of them in memory. */
const NAMES_MAX = 1_000_000;

/**
 * The buckets that this node knows. Pure: the caller makes adopted definitions durable and tells others. Merging is
 * commutative, associative and idempotent, so all nodes come to the same definitions. A dropped name keeps its entry
 * for good, because a node that was away may still know the bucket.
 */
export class BucketCatalog {
  readonly #buckets = new Map<string, Definition>();
  /** The generation of each dropped name. There may be a million, so nothing else of their marks is kept. */
  readonly #marks = new Map<string, number>();
  readonly #recentDrops = new Set<string>();
  readonly #onSet: (before: Definition | undefined, after: Definition) => void;
  /** Those that clients can use. */
  readonly #forClients = new Map<string, Definition>();
  #withheld: ReadonlySet<string> = new Set();
  /** Undefined if a definition has changed since it was made. */
  #listed: readonly Definition[] | undefined;
  #bytes = 0;

  constructor(onSet: (before: Definition | undefined, after: Definition) => void = () => {}) {
    this.#onSet = onSet;
  }

  get(name: string): Definition | undefined {
    return this.#buckets.get(name);
  }

  /** The bucket, or the mark of its drop. */
  entry(name: string): Definition | undefined {
    const generation = this.#marks.get(name);
    return generation === undefined ? this.#buckets.get(name) : markOfDrop(name, generation);
  }

  isDropped(name: string): boolean {
    return this.#marks.has(name);
  }

  /** The number of buckets and marks. */
  get size(): number {
    return this.#buckets.size + this.#marks.size;
  }

  /** About the size of all buckets in a message. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Why this name can get no new bucket, or its bucket no further index. Merges never ask, so nodes that create buckets
   * at the same time may pass a limit a little.
   */
  whyNoRoom(name: string): string | undefined {
    if (this.#bytes >= BYTES_MAX)
      return `there is no room for the definition of bucket "${name}": the names, settings and indexes of all buckets have reached the limit of ${BYTES_MAX} bytes: drop buckets that are not used, or keep more keys in one bucket`;
    if (this.size < NAMES_MAX || this.#buckets.has(name) || this.#marks.has(name)) return undefined;
    return `bucket "${name}" was not created, because the cluster has reached its limit of ${NAMES_MAX} names, which includes those of dropped buckets: use the name of a dropped bucket again`;
  }

  /** The dropped names, in the order in which they came, and then the names of the buckets. */
  *names(): Generator<string> {
    yield* this.#marks.keys();
    yield* this.#buckets.keys();
  }

  /** The names whose marks came last. Some may have a bucket again. */
  get recentDrops(): ReadonlySet<string> {
    return this.#recentDrops;
  }

  /** The entries of those names that have one. */
  entries(names: Iterable<string> = this.names()): Definition[] {
    return [...names].flatMap((name) => this.entry(name) ?? []);
  }

  /** The definition of `name`, if clients can use it. */
  getForClients(name: string): Definition | undefined {
    return this.#forClients.get(name);
  }

  /** Clients cannot use buckets of these names, whether they are known or not. Their rows are still replicated. */
  hideLinearizableNames(names: ReadonlySet<string>): void {
    this.#withheld = names;
    this.#forClients.clear();
    for (const each of this.#buckets.values()) {
      if (!names.has(each.name)) this.#forClients.set(each.name, each);
    }
  }

  /** All buckets, by name. The list is the same object until a definition changes. */
  list(): readonly Definition[] {
    this.#listed ??= [...this.#buckets.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return this.#listed;
  }

  merge(theirs: Iterable<Definition>): CatalogChange {
    const adopted: Definition[] = [];
    const resized: string[] = [];
    for (const their of theirs) {
      const our = this.entry(their.name);
      const stands = our === undefined ? their : joinDefinitions(our, their);
      const isSameBucket = our?.dropped === undefined && our?.generation === stands.generation;
      if (our !== undefined && isSameBucket && our.n !== stands.n) resized.push(our.name);
      if (our === undefined || !isSameEntry(our, stands)) {
        this.#set(our, stands);
        adopted.push(stands);
      }
    }
    return { adopted, resized };
  }

  #set(before: Definition | undefined, definition: Definition): void {
    const { name, generation = 0 } = definition;
    this.#bytes += bytesOf(definition) - bytesOf(before);
    if (definition.dropped) {
      if (this.#buckets.delete(name)) this.#listed = undefined;
      this.#forClients.delete(name);
      this.#marks.set(name, generation);
      const recent = this.#recentDrops;
      recent.delete(name);
      if (recent.add(name).size > RECENT_DROPS) recent.delete(recent.values().next().value!);
    } else {
      this.#marks.delete(name);
      this.#buckets.set(name, definition);
      this.#listed = undefined;
      if (!this.#withheld.has(name)) this.#forClients.set(name, definition);
    }
    this.#onSet(before, definition);
  }
}

function bytesOf(entry: Definition | undefined): number {
  if (entry === undefined || entry.dropped) return 0;
  let bytes = 32 + entry.name.length;
  for (const { name, fields } of entry.indexes ?? [])
    bytes += 16 + encodeUtf8(name + fields.join()).length;
  return bytes;
}

export function isSameEntry(a: Definition, b: Definition): boolean {
  if (a.dropped || b.dropped) return compareAges(a, b) === 0;
  const hasSamePast = compareAges(a, b) === 0 && a.rLowest === b.rLowest && a.wLowest === b.wLowest;
  const hasSameSettings = sameDefinition(a, b) && sameIndexes(a.indexes, b.indexes);
  return hasSamePast && hasSameSettings && a.unchosen === b.unchosen;
}
