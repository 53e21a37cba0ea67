import { create } from "@bufbuild/protobuf";
import {
  AlterBucketRequestSchema,
  BucketSchema,
  DropBucketRequestSchema,
  SetFeedRequestSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { Answer, Message } from "../attempts/call.ts";
import { CoterieError } from "../coterie-error.ts";
import type { AlterBucketOptions, BucketInfo } from "../options/bucket-options.ts";
import { checkDefinition, checkIndexes, indexesToWire } from "../options/bucket-settings.ts";
import type { CallOptions } from "../options/call-options.ts";
import { checkCallOptions, refuse } from "../options/option-checks.ts";
import { type CallLimits, waitInTime } from "../time/call-time.ts";
import { type BucketGuardParts, modeName, modeToWire } from "./bucket-guard.ts";

/** Options of `Store.dropBucket`. */
export interface DropBucketOptions extends Pick<CallOptions, "signal" | "timeoutMs"> {
  /** An empty bucket with the same settings takes its place, so running programs go on. Default `false`. */
  readonly keepSettings?: boolean;
}

/** The result of a drop or a change of settings. */
export interface BucketChanged {
  /** The bucket as it was before the drop, or as it is after the change. */
  readonly bucket: BucketInfo;
  /** Nodes that have not confirmed. They serve the bucket as it was until they reach another node. */
  readonly unheard: readonly string[];
}

type BucketAdminParts = Pick<BucketGuardParts, "sender" | "view">;

/** Finds and drops buckets, and changes their settings. */
export class BucketAdmin {
  readonly #parts: BucketAdminParts;

  constructor(parts: BucketAdminParts) {
    this.#parts = parts;
  }

  /** For a bucket that is not in the list of this user. Throws `FORBIDDEN` if that is for lack of a permission. */
  async findUnlisted(name: string): Promise<BucketInfo | undefined> {
    checkCall(name, {});
    try {
      const asked = create(BucketSchema, { name });
      return bucketInfoOf(await this.#send("findBucket", asked, {}, false));
    } catch (error) {
      // The name is unknown or invalid.
      if (error instanceof CoterieError && error.code === "INVALID") return undefined;
      throw error;
    }
  }

  /** Looks up the generation first, so that a second attempt cannot drop a new bucket of the same name. */
  async drop(name: string, options: DropBucketOptions): Promise<BucketChanged> {
    const { sender } = this.#parts;
    const { keepSettings = false } = options;
    checkCall(name, options);
    if (typeof keepSettings !== "boolean")
      throw new CoterieError("INVALID", "keepSettings is true or false");
    const left = sender.timeLeft(options);
    const lookUp = create(DropBucketRequestSchema, { name, lookUp: true });
    const bucket = (await this.#send("dropBucket", lookUp, left(), false)).bucket!;
    const value = create(DropBucketRequestSchema, {
      name,
      generation: bucket.generation,
      keepSettings,
    });
    // A bucket with a home leaves the ring, over long links. So the default time begins again.
    const isFar = bucket.home !== undefined && options.timeoutMs === undefined;
    const leftToDrop = isFar ? sender.timeLeft(options) : left;
    const { unheard } = await this.#send("dropBucket", value, leftToDrop(), true);
    await this.#learnOfChange(leftToDrop());
    return { bucket: bucketInfoOf(bucket), unheard };
  }

  /** `n` and `mode` cannot change. They are sent all the same, because the node's refusal says how to move the data. */
  async alter(
    name: string,
    options: AlterBucketOptions & { readonly n?: number; readonly mode?: string },
  ): Promise<BucketChanged> {
    const { n, r, w, ttlMs, mode: asked, addIndexes = {}, dropIndexes = [] } = options;
    checkCall(name, options);
    checkDefinition({ ...options, ttlMs: ttlMs ?? 0 }, "");
    checkIndexes("addIndexes", addIndexes);
    if (!Array.isArray(dropIndexes) || dropIndexes.some((each) => typeof each !== "string"))
      refuse("dropIndexes", dropIndexes, "a list of names");
    if (ttlMs === 0)
      throw new CoterieError("INVALID", "ttlMs is 0: to keep values for ever, pass null");
    const mode = asked === undefined ? 0 : modeToWire(asked);
    if (mode === undefined) throw new CoterieError("INVALID", `there is no mode "${asked}"`);
    const changes = {
      r,
      w,
      ttlMs: ttlMs ?? undefined,
      addIndexes: indexesToWire(addIndexes),
      dropIndexes: [...dropIndexes],
    } satisfies Record<Exclude<keyof AlterBucketOptions, keyof CallLimits>, unknown>;
    const noTtl = ttlMs === null;
    const value = create(AlterBucketRequestSchema, { name, n, mode, noTtl, ...changes });
    const left = this.#parts.sender.timeLeft(options);
    const { bucket, unheard } = await this.#send("alterBucket", value, left(), true);
    await this.#learnOfChange(left());
    return { bucket: bucketInfoOf(bucket!), unheard };
  }

  /** The change is done. So if the call ends before this client has asked for the new state, it still succeeds. */
  async #learnOfChange(limits: CallLimits): Promise<void> {
    const { view, sender } = this.#parts;
    await waitInTime(view.refreshAnew(), limits, sender, "").catch(() => {});
  }

  async setFeed(
    asked: { bucket: string; enabled: boolean; keepMs: number },
    limits: CallLimits,
  ): Promise<void> {
    checkCall(asked.bucket, limits);
    await this.#send("setFeed", create(SetFeedRequestSchema, asked), limits, true);
  }

  async #send<K extends "findBucket" | "dropBucket" | "alterBucket" | "setFeed">(
    kind: K,
    message: Message<K>,
    limits: CallLimits,
    writes: boolean,
  ): Promise<Answer<K>> {
    const { sender } = this.#parts;
    try {
      return await sender.perform({
        call: sender.beginAt({}, limits),
        kind,
        policy: writes ? POLICY.serialWrite : POLICY.unhedgedRead,
        message: () => message,
        read: (answer) => answer,
      });
    } catch (error) {
      if (!(error instanceof CoterieError && error.code === "IN_DOUBT")) throw error;
      const { refusal } = error;
      const sentence =
        refusal?.code === "IN_DOUBT" ? refusal.message : `${kind} was not confirmed: call it again`;
      throw new CoterieError("IN_DOUBT", sentence, { refusal });
    }
  }
}

function checkCall(name: string, { timeoutMs, signal }: CallLimits): void {
  if (typeof name !== "string") throw new CoterieError("INVALID", "name the bucket by a string");
  checkCallOptions({ timeoutMs, signal });
}

export function bucketInfoOf({
  name,
  n,
  r,
  w,
  mode,
  ttlMs,
  home,
  indexes,
}: WireBucket): BucketInfo {
  return {
    name,
    n,
    r,
    w,
    mode: modeName(mode) ?? "siblings",
    ttlMs: ttlMs === 0 ? undefined : ttlMs,
    ...(home !== undefined && { home }),
    ...(indexes.length > 0 && {
      indexes: Object.fromEntries(indexes.map((each) => [each.name, [...each.fields]])),
    }),
  };
}
