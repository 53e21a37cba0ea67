import {
  type BucketModeName,
  CoterieError,
  type Key,
  type RawBucket,
  type Store,
} from "@coterie/client";
import { Problem } from "./problem.ts";

/** The buckets that requests have used. What a request means depends on the mode of its bucket. */
export class OpenBuckets {
  readonly #store: Store;
  /** Only those that exist, so that requests cannot fill it. */
  readonly #open = new Map<string, RawBucket>();

  constructor(store: Store) {
    this.#store = store;
  }

  /**
   * Runs `work` on the bucket, or on its group. The mode is undefined if there is no such bucket. Another client may
   * have created it anew with another mode, so a refusal is checked against what the nodes say now.
   */
  async use<R>(
    { bucket: name, group }: { readonly bucket: string; readonly group?: Key | undefined },
    work: (bucket: RawBucket, mode: BucketModeName | undefined) => Promise<R>,
  ): Promise<R> {
    const whole = this.#open.get(name) ?? this.#store.rawBucket(name);
    if (whole.mode === undefined) await this.#store.buckets();
    const { mode } = whole;
    if (mode === undefined) this.#open.delete(name);
    else this.#open.set(name, whole);
    const bucket = group === undefined ? whole : whole.group(group);
    try {
      return await work(bucket, mode);
    } catch (error) {
      if (!mayDependOnMode(error)) throw error;
      await this.#store.buckets().catch(() => {});
      if (whole.mode === mode) throw error;
      return work(bucket, whole.mode);
    }
  }
}

function mayDependOnMode(error: unknown): boolean {
  const hasDoneNothing =
    error instanceof Problem || (error instanceof CoterieError && !error.inDoubt);
  const codes = ["INVALID", "MODE_MISMATCH", "BUCKET_UNKNOWN", "NOT_IDEMPOTENT"];
  return hasDoneNothing && codes.includes(error.code);
}

/** The refusal of something that only buckets of another mode can do. */
export function needsMode(
  needed: BucketModeName,
  what: string,
  { name, mode }: Pick<RawBucket, "name" | "mode">,
): Problem {
  const fact = `${what} needs a bucket with the mode ${needed}, and "${name}"`;
  const create = (bucket: string): string => `PUT /v1/buckets/${bucket}?mode=${needed}`;
  return mode === undefined
    ? new Problem("BUCKET_UNKNOWN", `${fact} does not exist: create it with ${create(name)}`)
    : new Problem(
        "INVALID",
        `${fact} has the mode ${mode}, which cannot change: create another one with ${create("NAME")}`,
      );
}
