import type { KeyCallRecord } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import { Write } from "../messages/write.ts";
import type { PutOptions, ReadOptions } from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { Basis, Read, Written } from "../result.ts";
import { type CallLimits, TIME_MS_MIN } from "../time/call-time.ts";
import type { FullKey } from "../values/key.ts";
import { lastExpiryOf, type RawRead, type RawSibling, type RawValue } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import { copyOf, lastingBasis } from "./last-seen.ts";
import { type ReadParts, readToReplace } from "./own-reads.ts";
import type { ValueWrites } from "./write-steps.ts";

export interface UpdateOptions extends ReadOptions, PutOptions {
  /**
   * Whether the new value expires when the one that was read does. If that has no expiry, or the key is absent, the
   * expiry of the call or the bucket applies. Default: true, unless the call has an expiry, or the bucket's TTL
   * ends later.
   */
  readonly keepExpiry?: boolean | undefined;
  /** How often to read and change again if the write was refused. Default 3. None begins after `timeoutMs`. */
  readonly retries?: number | undefined;
  /**
   * Time limit of the read, again of `change`, and again of the write, in milliseconds. Without this option, `change`
   * has at least a minute.
   */
  readonly timeoutMs?: number | undefined;
}

/** What `update` needs of a bucket that is not linearizable. */
export interface UpdateParts<T> extends ReadParts {
  readonly bucket: string;
  readonly codec: ValueCodec<T>;
  readonly writes: ValueWrites;
}

/**
 * Reads a key and writes what `change` makes of it, again if nothing was written. A write in doubt is never decided
 * anew: the change would be applied to its own result. `basisOf` may add to what the write replaces.
 */
export async function updateKey<T>(
  parts: UpdateParts<T>,
  operation: Operation,
  key: FullKey,
  options: UpdateOptions,
  change: (read: Read<T>, replaced: readonly RawValue[]) => Promise<RawValue | undefined>,
  basisOf: (read: Basis) => Basis = (read) => read,
): Promise<Written> {
  const { bucket, kvClient, codec, writes } = parts;
  const { sender } = kvClient;
  const { retries = 3 } = options;
  checkBound("retries", retries, 0);
  const left = sender.timeLeft(options);
  const decide = async () => {
    const reading = sender.begin(bucket, key, options);
    const { read, isDone } = await readToChange(parts, operation, reading);
    const terms = expiryAfter(read.siblings, options, kvClient.expiryOf(bucket, {}));
    if (isDone && read.siblings.length > 1)
      throw operation.cannotTell("the key has several values, so read it and decide again", false);
    const decode = () => shown((raw) => codec.decodeRead(raw), read, bucket, key);
    // The nodes recognise the operation. They only have to confirm that enough of them have it.
    const value = isDone
      ? read.siblings[0] && { ...read.siblings[0], bytes: copyOf(read.siblings[0].bytes) }
      : await change(await codec.inTime(decode(), () => reading), read.siblings);
    operation.bytesHeld = value?.bytes.length ?? 0;
    const basis: Basis = isDone ? "unseen" : basisOf(lastingBasis(read));
    return operation.choose("update", { value, basis, terms });
  };
  for (let again = operation.isIdFromCaller ? 0 : retries; ; again--) {
    const { value, basis, terms } = operation.recall("update") ?? (await decide());
    try {
      const write = new Write(
        sender,
        bucket,
        key,
        Object.assign({}, options, value && terms),
        basis,
      );
      return await writes.send(write.partOf(operation).withValue(value));
    } catch (error) {
      const isRefused = error instanceof CoterieError && error.code === "UNAVAILABLE";
      if (!isRefused || again <= 0 || left().timeoutMs <= TIME_MS_MIN) throw error;
    }
  }
}

/**
 * In `lww`, a value that is built on "absent" erases whatever the read has missed. So more primaries are asked, until
 * they include one of each write's quorum.
 */
async function readToChange(
  parts: ReadParts,
  operation: Operation,
  call: KeyCallRecord<ReadOptions>,
): Promise<{ read: RawRead; isDone: boolean }> {
  let found = await readToReplace(parts, operation, call);
  if (parts.lastSeen === undefined) return found;
  for (const level of ["quorum", "all"] as const) {
    if (found.isDone || found.read.siblings.length > 0 || found.read.receipt.intersects) break;
    const options = { ...call.left(), r: undefined, level, strict: true };
    const wider = parts.kvClient.sender.begin(call.bucket, call.key, options);
    found = await readToReplace(parts, operation, wider).catch(explainUnsure);
  }
  return found;
}

function explainUnsure(error: unknown): never {
  if (!(error instanceof CoterieError) || error.code !== "UNAVAILABLE") throw error;
  const why = `too few primaries answer to be sure that the key is absent, and an update could erase its value (nothing was written): ${error.message}`;
  throw new CoterieError(error.code, why, { ...error, reason: error.reason, cause: error });
}

type Expiry = Pick<PutOptions, "ttlMs" | "expiresAtMs">;

/**
 * The expiry of an update that has read these siblings. The one that lives longest counts. `bucketExpiryMs` is the
 * expiry that the bucket's time to live would give.
 */
export function expiryAfter(
  siblings: readonly RawSibling[],
  { ttlMs, expiresAtMs, keepExpiry }: UpdateOptions,
  bucketExpiryMs?: number,
): Expiry {
  // In such a bucket, the new value cannot be without an expiry.
  const latestMs = lastExpiryOf(
    bucketExpiryMs === undefined ? siblings : siblings.filter((each) => each.expiresAtMs),
  );
  if (latestMs === undefined) return { ttlMs, expiresAtMs };
  const isAsked = ttlMs !== undefined || expiresAtMs !== undefined;
  const keeps = keepExpiry ?? (!isAsked && latestMs > (bucketExpiryMs ?? 0));
  return keeps ? { ttlMs: undefined, expiresAtMs: latestMs } : { ttlMs, expiresAtMs };
}

/** The default timeout is meant for requests. A function that calls other services may well take longer. */
const CHANGE_MS_MIN = 60_000;

/** The limits of the function of an update. `given` are the options of the call, and `taken` has the defaults, too. */
export function limitsOfChange(given: CallLimits, taken: CallLimits): CallLimits {
  const { signal, timeoutMs = 0 } = taken;
  return { signal, timeoutMs: given.timeoutMs ?? Math.max(timeoutMs, CHANGE_MS_MIN) };
}
