import { systemTimers, type Timers } from "@coterie/core";
import type { NodePorts } from "@coterie/node";
import { type ShardMailbox, StorageError } from "@coterie/shard-engine";
import { CommittedRowCache } from "@coterie/shard-engine/local";
import { type NodeShards, openNodeShards } from "@coterie/storage-sqlite";
import type { NodeSettings } from "./config/node-settings.ts";
import { StartFailure } from "./start-failure.ts";

export interface OpenData {
  /** Rows that were used lately are read from memory, the others from the threads of the shards. */
  readonly shards: readonly ShardMailbox[];
  /** See `OpenShards`. */
  readonly damagedLogs: readonly string[];
  readonly backUp: NonNullable<NodePorts["backUp"]>;
  readonly discardIfNew: NodeShards["discardIfNew"];
  /** Closes all shards and releases the directory for other processes. */
  readonly close: () => Promise<void>;
}

type Check = Parameters<typeof openNodeShards>[1];

/** Opens the data directory and locks it, unless `check` refuses what it holds. Throws `StartFailure`. */
export async function openData(
  config: NodeSettings,
  onFailure: (shard: number, error: Error) => void,
  check: Check = async () => {},
  timers: Timers = systemTimers,
): Promise<OpenData> {
  const { data, shards: count, "shards-default": shardsDefault, durability } = config;
  const options = {
    directory: data,
    ...(count === undefined ? {} : { shards: count }),
    ...(shardsDefault === undefined ? {} : { shardsDefault }),
    durability,
    reserve: true,
    valueBytesMax: config["value-bytes-max"],
    onFailure,
    timers,
  };
  const opened = await openNodeShards(options, check).catch((error) => {
    if (!(error instanceof StorageError)) throw error;
    throw new StartFailure("failed", error.message, { cause: error });
  });
  const { mailboxes, damagedLogs, backUp, discardIfNew, close } = opened;
  const bytesMax = Math.floor(config["cache-bytes"] / mailboxes.length);
  const shards =
    bytesMax === 0
      ? mailboxes
      : mailboxes.map((mailbox) => new CommittedRowCache(mailbox, { bytesMax }));
  return {
    shards,
    damagedLogs,
    backUp: async (directory) => ({ ...(await backUp(directory)), shards: shards.length }),
    discardIfNew,
    close,
  };
}
