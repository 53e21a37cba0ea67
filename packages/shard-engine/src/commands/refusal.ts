import type { RefusalReason, Refused } from "@coterie/versions";
import { StorageError } from "../store/ordered-store.ts";

export type { RefusalReason, Refused } from "@coterie/versions";

/** Makes a refusal with the epoch 0. Within a shard, `ShardEngine` replaces that by the epoch of its ring. */
export function refused(reason: RefusalReason, detail: string): Refused {
  return { type: "refused", reason, detail, epoch: 0 };
}

export function isRefused(result: unknown): result is Refused {
  return (result as Refused | undefined)?.type === "refused";
}

/** The refusal of a command for which the store has failed, or has returned bytes that cannot be decoded. */
export function refusedByStore(error: Error): Refused {
  if (error instanceof StorageError) return refused("storage", error.message);
  return refused("storage", `what is stored cannot be decoded: ${error.message}`);
}
