import type { Bucket as WireBucket } from "@coterie/wire";
import { CoterieError } from "../coterie-error.ts";
import type { BucketAdmin } from "../definitions/bucket-admin.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { Indexes } from "../options/index-types.ts";

interface DeclaredIndexesParts {
  readonly bucket: string;
  readonly admin: BucketAdmin;
  readonly view: ClusterView;
  readonly warn: (sentence: string) => void;
}

/**
 * The indexes with which a program has opened a bucket. Those that the bucket lacks are added at its first use, and
 * when a query misses one. None is ever dropped or changed, because other programs may rely on it.
 */
export class DeclaredIndexes {
  readonly #parts: DeclaredIndexesParts;
  readonly #declared: Indexes;
  readonly #addingAgain = new Map<string, Promise<void>>();
  #added: Promise<void> | undefined;

  constructor(parts: DeclaredIndexesParts, declared: Indexes = {}) {
    this.#parts = parts;
    this.#declared = declared;
  }

  /** Undefined if the program has not declared this index. */
  fieldsOf(name: string): readonly string[] | undefined {
    return Object.hasOwn(this.#declared, name) ? this.#declared[name] : undefined;
  }

  /** A program that declares indexes uses only these. So a misspelled name fails before its first query. */
  checkName(name: string): void {
    const names = Object.keys(this.#declared);
    if (names.length === 0 || names.includes(name)) return;
    throw new CoterieError(
      "INVALID",
      `bucket "${this.#parts.bucket}" was not opened with an index "${name}": use one of ${names.join(", ")}, or add it to the option indexes`,
    );
  }

  /** Only queries wait for the indexes. So writes go on while no majority can be reached, or without the permission. */
  addInBackground(): void {
    this.add().catch((error: CoterieError) => {
      if (error.code !== "CLOSED") this.#parts.warn(error.message);
    });
  }

  /** Calls at the same time share one attempt. After a failure, the next call makes another one. */
  add(): Promise<void> {
    this.#added ??= this.#addMissing(Object.keys(this.#declared)).catch((error) => {
      this.#added = undefined;
      throw error;
    });
    return this.#added;
  }

  /** Asks the nodes whether the bucket still has this index, and adds it if not. Calls at the same time share that. */
  addAgain(name: string): Promise<void> {
    const adding =
      this.#addingAgain.get(name) ??
      this.#parts.view
        .refreshAnew()
        .then(() => this.#addMissing([name]))
        .finally(() => this.#addingAgain.delete(name));
    this.#addingAgain.set(name, adding);
    return adding;
  }

  /** Whether the bucket has an index of this name, as far as this client knows. */
  exists(name: string): boolean {
    return this.#known.some((index) => index.name === name);
  }

  get #known(): WireBucket["indexes"] {
    return this.#parts.view.topology.buckets.get(this.#parts.bucket)?.indexes ?? [];
  }

  #missing(names: readonly string[]): [string, readonly string[]][] {
    return Object.entries(this.#declared).filter(
      ([name]) => names.includes(name) && !this.exists(name),
    );
  }

  async #addMissing(names: readonly string[]): Promise<void> {
    const { bucket, admin, view } = this.#parts;
    if (this.#missing(names).length > 0) await view.refreshAnew();
    const missing = this.#missing(names);
    if (missing.length === 0) return;
    try {
      await admin.alter(bucket, { addIndexes: Object.fromEntries(missing) });
    } catch (cause) {
      if (!(cause instanceof CoterieError) || cause.code === "CLOSED") throw cause;
      // Another process of the same program may have added them at the same time.
      await view.refreshAnew();
      const [first] = this.#missing(names);
      if (first === undefined) return;
      const command = `coterie index add ${bucket} ${first[0]} ${first[1].join(" ")}`;
      const advice = cause.code === "FORBIDDEN" ? `. An administrator can run "${command}"` : "";
      const message = `bucket "${bucket}" lacks the index "${first[0]}", and this program cannot add it: ${cause.reason}${advice}`;
      const code = cause.code === "IN_DOUBT" ? "UNAVAILABLE" : cause.code;
      throw new CoterieError(code, message, { cause, refusal: cause.refusal });
    }
  }
}

/** A merge can make a value that no sibling has, such as a sum. No node has seen it, so a query would miss its key. */
export function mergeHasNoIndexes(bucket: string): CoterieError {
  return new CoterieError(
    "INVALID",
    `bucket "${bucket}" is opened with a merge function, and an index cannot find merged values. For queries, open it a second time with indexes and without merge: a key is then found by each of its siblings`,
  );
}
