import { BucketMode } from "@coterie/wire";
import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import { mapConcurrently } from "../map-concurrently.ts";
import { Write } from "../messages/write.ts";
import type { ClearOptions } from "../ranges/key-range.ts";
import { liveEntries } from "../ranges/live-keys.ts";
import type { ScanParts } from "../ranges/pages.ts";
import { ownKey } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import { typedDeletes } from "../writes/write-steps.ts";

/** Deletes what `clear` has read. Returns false if it has left the key as it is. */
export type Remove = (write: Write, read: RawRead) => Promise<unknown>;

/**
 * Deletes every live key and returns their number. Each delete is based on a read, so later writes stay. In a bucket
 * with data types, what is there counts when the key is deleted. The first failure ends the call. Keys that were
 * deleted by then stay deleted, and another call continues.
 */
export async function clearBucket(
  parts: ScanParts,
  remove: Remove,
  { onProgress, ...options }: ClearOptions,
): Promise<number> {
  const { concurrency, level, strict, regions, w, signal, timeoutMs } = options;
  const { bucket } = parts;
  const hasDataTypes = (): boolean =>
    parts.view.topology.buckets.get(bucket)?.mode === BucketMode.TYPES;
  const deleteTyped = typedDeletes(parts);
  const queue = parts.newQueue(options);
  // Deletes go on beside the one that fails. So each counts when it ends.
  let deleted = 0;
  let inDoubt = false;
  const deletes = mapConcurrently(
    liveEntries(parts, { keysOnly: true, ...options }, queue),
    concurrency ?? (() => queue.concurrency),
    async ({ keyBytes, groupBytes = parts.group, read }) => {
      const key = ownKey(keyBytes, groupBytes);
      const each = { level, strict, regions, w, signal, timeoutMs };
      const work = async (operation: Operation): Promise<unknown> => {
        const write = new Write(parts.kvClient.sender, bucket, key, each, read).partOf(operation);
        return hasDataTypes() ? deleteTyped(write) : remove(write, read);
      };
      // The answer may wait behind large values that are read. Then the delete is repeated as the same operation.
      let doubt: CoterieError | undefined;
      const attempt = (): Promise<unknown> =>
        parts.operations
          .run({ bucket, key }, { ...each, operationId: doubt?.operationId }, work)
          .catch((error: unknown) => {
            if (error instanceof CoterieError && error.inDoubt) doubt = error;
            throw error;
          });
      try {
        const done = await queue.run(attempt, { isRepeatable: true });
        if (done !== false) deleted++;
        return done !== false;
      } catch (error) {
        inDoubt ||= doubt !== undefined;
        throw error;
      }
    },
  );
  let reported = 0;
  try {
    for await (const isDeleted of deletes) if (isDeleted) onProgress?.(++reported);
  } catch (cause) {
    if (!(cause instanceof CoterieError)) throw cause;
    const mayGoOn = cause.retryable || ["IN_DOUBT", "ABORTED", "CLOSED"].includes(cause.code);
    if (!mayGoOn && deleted === 0 && !inDoubt) throw cause;
    const { code, required, received, retryAfterMs, refusal } = cause;
    throw new CoterieError(
      code,
      `not all of bucket "${bucket}" is deleted, but ${deleted} keys are${inDoubt ? ", and more may be" : ""} (${cause.reason})${mayGoOn ? ": clear it again to go on" : ""}`,
      { cause, required, received, retryAfterMs, inDoubt, refusal },
    );
  }
  return deleted;
}
