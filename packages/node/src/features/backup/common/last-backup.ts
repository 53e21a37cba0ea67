import { ByteReader, ByteWriter } from "@coterie/core";
import type { NodeStore } from "../../../local/storage/node-store.ts";

const LAST_BACKUP = "last-backup";

/** When this node last heard of a complete backup of the cluster, in wall time. 0: never. Throws `StoreFailure`. */
export async function lastBackupMs(store: Pick<NodeStore, "meta">): Promise<number> {
  const [entry] = await store.meta(LAST_BACKUP);
  return entry === undefined ? 0 : 1_000 * new ByteReader(entry.value).uint32();
}

/** Throws `StoreFailure`. */
export function recordBackup(store: Pick<NodeStore, "putMeta">, atMs: number): Promise<void> {
  return store.putMeta(LAST_BACKUP, new ByteWriter(4).uint32(Math.floor(atMs / 1_000)).finish());
}
