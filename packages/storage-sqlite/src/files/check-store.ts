import { checkMeta } from "@coterie/shard-engine";
import { type FoundDamage, findDamage } from "@coterie/shard-engine/internal";
import type { SqliteStore } from "../sqlite-store.ts";

/**
 * Reads all of a store that no engine has open. Returns the damage that other replicas can make up for, and throws a
 * `StorageError` of kind `corrupt` if the file as a whole is unfit.
 */
export function checkStore(
  store: SqliteStore,
  onRead?: Parameters<typeof findDamage>[1],
): FoundDamage {
  store.checkPages();
  checkMeta(store);
  return findDamage(store, onRead);
}
