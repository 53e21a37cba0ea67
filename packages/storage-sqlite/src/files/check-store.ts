import {
  checkMeta,
  type FoundDamage,
  findDamage,
  type MetaEntry,
  readNodeFacts,
} from "@coterie/shard-engine";
import { namingFile } from "../sqlite-error.ts";
import { SqliteStore } from "../sqlite-store.ts";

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

/**
 * Reads what the start of a shard reads, and changes nothing. Returns the facts that the node has stored in the file.
 * Throws the `StorageError` with which the start would be refused.
 */
export function checkForStart(file: string, shard: number, shards: number): MetaEntry[] {
  try {
    return SqliteStore.inspect(file, (store) => {
      const facts = readNodeFacts(store, shard, shards);
      // A start counts the hints, for which it reads the commit log too. Single damaged hints do not stop it.
      findDamage(store, undefined, ["hints"]);
      return facts;
    });
  } catch (error) {
    throw namingFile(error, file);
  }
}
