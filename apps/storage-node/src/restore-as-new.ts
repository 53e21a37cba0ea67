import { type NodeId, systemRandom } from "@coterie/core";
import { drawNodeId, firstStartOfRestoredNode } from "@coterie/node";
import { type RestoreOptions, restore } from "@coterie/storage-sqlite";

/**
 * Creates a data directory from a backup. It belongs to another node in its own cluster, so a copy for tests can never
 * meet the node that was backed up. Returns the new node's id. Throws `StorageError`.
 */
export async function restoreAsNew(
  backup: string,
  directory: string,
  id: NodeId = drawNodeId(systemRandom),
  options: RestoreOptions = {},
): Promise<NodeId> {
  await restore(backup, directory, {
    ...options,
    replaceFirstStart: (firstStart) => firstStartOfRestoredNode(firstStart, id, systemRandom),
  });
  return id;
}
