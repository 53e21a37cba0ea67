import {
  compareAges,
  type Definition,
  joinDefinitions,
  sameDefinition,
} from "./bucket-definition.ts";
import { sameIndexes } from "./index-definitions.ts";

/** The result of merging definitions. */
export interface CatalogChange {
  /** Definitions that are new here or have replaced ours. They must be made durable. */
  readonly adopted: readonly Definition[];
  /** Names that both sides had defined differently, with the definition that is valid now. */
  readonly conflicts: readonly BucketConflict[];
}

interface BucketConflict {
  readonly ours: Definition;
  readonly theirs: Definition;
  readonly stands: Definition;
}

/**
 * The buckets that this node knows. Pure: the caller makes adopted definitions durable and tells others. Merging is
 * commutative, associative and idempotent, so all nodes come to the same definitions. A dropped name keeps its entry
 * for good, because a node that was away may still know the bucket.
 */
export class BucketCatalog {
  readonly #buckets = new Map<string, Definition>();
  /** Those that clients can use. */
  readonly #forClients = new Map<string, Definition>();
  #withheld: ReadonlySet<string> = new Set();
  /** Undefined if a definition has changed since it was made. */
  #listed: readonly Definition[] | undefined;

  get(name: string): Definition | undefined {
    const entry = this.#buckets.get(name);
    return entry?.dropped ? undefined : entry;
  }

  /** The bucket, or the mark of its drop. */
  entry(name: string): Definition | undefined {
    return this.#buckets.get(name);
  }

  /** All buckets and marks of drops, by name. */
  entries(): Definition[] {
    return [...this.#buckets.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Adds a definition. Returns false if there is one of this name, which then stays as it is. */
  add(definition: Definition): boolean {
    if (this.#buckets.has(definition.name)) return false;
    this.#set(definition);
    return true;
  }

  /** The definition of `name`, if clients can use it. */
  getForClients(name: string): Definition | undefined {
    return this.#forClients.get(name);
  }

  /**
   * Clients cannot use buckets of these names, whether they are known or not. Their rows are still replicated. Returns
   * the buckets that clients could use until now.
   */
  hideLinearizableNames(names: ReadonlySet<string>): readonly Definition[] {
    this.#withheld = names;
    const before = [...this.#forClients.values()];
    this.#forClients.clear();
    for (const each of this.#buckets.values()) {
      if (!each.dropped && !names.has(each.name)) this.#forClients.set(each.name, each);
    }
    return before.filter(({ name }) => names.has(name));
  }

  /** All buckets, by name. The list is the same object until a definition changes. */
  list(): readonly Definition[] {
    this.#listed ??= this.entries().filter(({ dropped }) => !dropped);
    return this.#listed;
  }

  merge(theirs: Iterable<Definition>): CatalogChange {
    const adopted: Definition[] = [];
    const conflicts: BucketConflict[] = [];
    for (const their of theirs) {
      const our = this.#buckets.get(their.name);
      const stands = our === undefined ? their : joinDefinitions(our, their);
      if (our !== undefined && isConflict(our, their)) {
        conflicts.push({ ours: our, theirs: their, stands });
      }
      if (our === undefined || !isSameEntry(our, stands)) {
        this.#set(stands);
        adopted.push(stands);
      }
    }
    return { adopted, conflicts };
  }

  #set(definition: Definition): void {
    this.#buckets.set(definition.name, definition);
    this.#listed = undefined;
    if (definition.dropped) this.#forClients.delete(definition.name);
    else if (!this.#withheld.has(definition.name))
      this.#forClients.set(definition.name, definition);
  }
}

/** Whether the two differ in a way that no drop or change of settings explains. */
function isConflict(a: Definition, b: Definition): boolean {
  if (a.generation !== b.generation || a.dropped || b.dropped) return false;
  return a.revision === b.revision ? !sameDefinition(a, b) : a.n !== b.n || a.mode !== b.mode;
}

function isSameEntry(a: Definition, b: Definition): boolean {
  const hasSamePast = compareAges(a, b) === 0 && a.rLowest === b.rLowest && a.wLowest === b.wLowest;
  const hasSameSettings = sameDefinition(a, b) && sameIndexes(a.indexes, b.indexes);
  return hasSamePast && hasSameSettings && a.unchosen === b.unchosen;
}
