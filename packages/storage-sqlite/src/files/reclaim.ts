import { markAllRecovering, markReplacement } from "@coterie/shard-engine";
import { withStore } from "../sqlite-store.ts";
import { DirectoryLock } from "./directory-lock.ts";
import { countShards, DATA_OF_A_NODE, expectData, shardFile } from "./shard-files.ts";

/**
 * An operator decides that a stopped node goes on with this directory, although a copy of it may have run meanwhile.
 * What such a copy has acknowledged is missing here, so all partitions recover. Throws `StorageError`.
 *
 * The other nodes accept the directory because of the mark of a replacement. It is written last, into the first shard,
 * where the node keeps its facts. So if this is interrupted, no shard can pass for complete: the others still refuse
 * the node, until this was run again.
 */
export async function reclaim(directory: string): Promise<void> {
  expectData(directory, DATA_OF_A_NODE);
  const lock = new DirectoryLock(directory);
  try {
    const shards = countShards(directory);
    for (let shard = 0; shard < shards; shard++) {
      withStore(shardFile(directory, shard, shards), markAllRecovering);
    }
    withStore(shardFile(directory, 0, shards), markReplacement);
  } finally {
    lock.release();
  }
}
