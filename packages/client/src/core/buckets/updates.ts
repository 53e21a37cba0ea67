import type { PutOptions, ReadOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import { checkBound } from "../option-checks.ts";
import { TIME_MS_MIN } from "../requests/call-time.ts";
import type { Basis, Written } from "../result.ts";
import type { FullKey } from "../values/key.ts";
import { lastExpiryOf, type RawSibling, type RawValue } from "../values/raw-value.ts";
import { WritesInDoubt } from "../writes-in-doubt.ts";

export interface UpdateOptions extends ReadOptions, PutOptions {
  /**
   * Whether the new value expires when the one that was read does. If that has no expiry, or the key is absent, the
   * expiry of the call or the bucket applies. Default: true, unless the call or the bucket has an expiry.
   */
  readonly keepExpiry?: boolean | undefined;
  /** How often to read and change again if the write was refused. Default 3. None begins after `timeoutMs`. */
  readonly retries?: number | undefined;
  /** Time limit of the read, and again of the write, in milliseconds. The time of `change` itself is not limited. */
  readonly timeoutMs?: number | undefined;
}

/** What an update has decided to write. */
export interface UpdateDecision {
  readonly basis: Basis;
  /** Undefined deletes the key. */
  readonly value: RawValue | undefined;
  readonly expiry: Expiry;
}

type Expiry = Pick<PutOptions, "ttlMs" | "expiresAtMs">;

/** The expiry of an update that has read these siblings. The one that lives longest counts. */
export function expiryAfter(
  siblings: readonly RawSibling[],
  { ttlMs, expiresAtMs, keepExpiry }: UpdateOptions,
  hasBucketTtl: boolean,
): Expiry {
  const keeps = keepExpiry ?? (ttlMs === undefined && expiresAtMs === undefined && !hasBucketTtl);
  const latestMs = lastExpiryOf(siblings);
  return keeps && latestMs !== undefined
    ? { ttlMs: undefined, expiresAtMs: latestMs }
    : { ttlMs, expiresAtMs };
}

/**
 * The options of the write inside an update. Whether an earlier call may have been carried out, the update itself tells
 * its caller. If this write says for certain that it was not carried out, the update is decided anew.
 */
export function asFirst<Options extends UpdateOptions>(options: Options): Options {
  return { ...options, firstAttempt: true };
}

/** Decisions have whole values. In a long outage, few callers repeat their updates. */
export const DOUBTS_MAX = 100;

/**
 * The updates of one bucket. `Decision` is what an update has decided to write, and on which basis.
 *
 * A write in doubt is never decided anew: the change would be applied to its own result, and count twice. If the caller
 * repeats the update with its operation id, the same decision is sent again.
 */
export class Updates<Decision> {
  readonly #inDoubt = new WritesInDoubt<Decision>(DOUBTS_MAX);

  /** Reads and writes a key, again if nothing was written. `left` tells how much time the whole update has left. */
  async run(
    key: FullKey,
    { retries = 3, operationId }: UpdateOptions,
    left: () => { readonly timeoutMs: number },
    decide: () => Promise<Decision>,
    write: (decision: Decision) => Promise<Written>,
  ): Promise<Written> {
    checkBound("retries", retries, 0);
    const doubted = this.#inDoubt.get(key, operationId);
    for (let again = operationId === undefined ? retries : 0; ; again--) {
      const decision = doubted ?? (await decide());
      try {
        const written = await write(decision);
        this.#inDoubt.forget(key, written.operationId);
        return written;
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        this.#inDoubt.keep(key, error, () => decision);
        const isOver = again <= 0 || left().timeoutMs <= TIME_MS_MIN;
        if (error.code !== "UNAVAILABLE" || isOver) throw error;
      }
    }
  }
}
