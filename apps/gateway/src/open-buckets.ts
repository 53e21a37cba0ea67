import { isDeepStrictEqual } from "node:util";
import {
  type BucketInfo,
  type BucketModeName,
  CoterieError,
  type Key,
  type RawBucket,
  type Store,
} from "@coterie/client";
import { surplusKeys } from "@coterie/core";
import type { Caller } from "./caller.ts";
import { Problem, tooFewNodes } from "./problem.ts";

/** A bucket object only saves the work of opening it again: the store has all that must be remembered. */
const OPEN_MAX = 256;

/** The buckets that requests have used. What a request means depends on the mode of its bucket. */
export class OpenBuckets {
  readonly #store: Store;
  readonly #openMax: number;
  /** Only those that exist, so that requests for other names do not push them out. */
  readonly #open = new Map<string, RawBucket>();

  constructor(store: Store, openMax: number = OPEN_MAX) {
    this.#openMax = openMax;
    this.#store = store;
  }

  /**
   * Runs `work` on the bucket, or on its group. The mode is undefined if there is no such bucket. Another client may
   * have created it anew with another mode, or added nodes. So a refusal is checked against what the nodes say now.
   */
  async use<R>(
    {
      bucket: name,
      group,
      regions,
    }: {
      readonly bucket: string;
      readonly group?: Key | undefined;
      readonly regions?: string | undefined;
    },
    caller: Caller,
    work: (bucket: RawBucket, mode: BucketModeName | undefined) => Promise<R>,
  ): Promise<R> {
    const whole = this.#open.get(name) ?? this.#store.rawBucket(name);
    if (whole.mode === undefined) await this.all(caller);
    const { mode } = whole;
    if (mode === undefined) this.#open.delete(name);
    else this.#open.set(name, whole);
    for (const oldest of surplusKeys(this.#open, this.#openMax)) this.#open.delete(oldest);
    const bucket = group === undefined ? whole : whole.group(group);
    const numbers = whole.readNumbers;
    try {
      return await work(bucket, mode);
    } catch (error) {
      if (!mayDependOnMode(error)) throw (regions !== "each" && neverMet(error, whole)) || error;
      if (mode === undefined) await this.lookUp(name, caller);
      await this.all(caller).catch(() => {});
      if (whole.mode !== mode || !isDeepStrictEqual(whole.readNumbers, numbers))
        return work(bucket, whole.mode);
      throw error;
    }
  }

  /** For a bucket that is not in the list. Throws if the user has no permission for it, or no majority can tell. */
  lookUp(name: string, caller: Caller): Promise<BucketInfo | undefined> {
    return caller.within(() => this.#store.bucketInfo(name));
  }

  /** Asks the nodes which buckets there are. */
  async all(caller: Caller): Promise<BucketInfo[]> {
    const buckets = await caller.within(() => this.#store.buckets());
    await caller.confirm();
    return buckets;
  }
}

/** For what `quorumOf` could not foresee, such as the read of a clear. */
function neverMet(error: unknown, { readNumbers, isLinearizable }: RawBucket): Problem | undefined {
  if (!(error instanceof CoterieError) || error.inDoubt || isLinearizable) return undefined;
  const { required = 0 } = error;
  const { owners = Infinity } = readNumbers ?? {};
  return required > owners ? tooFewNodes(required, owners) : undefined;
}

function mayDependOnMode(error: unknown): boolean {
  const hasDoneNothing =
    (error instanceof Problem && !error.result.inDoubt) ||
    (error instanceof CoterieError && !error.inDoubt);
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
