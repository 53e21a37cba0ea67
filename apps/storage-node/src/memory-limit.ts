// How a node fits into the memory that it may use. docs/sizing.md has the same figures.
import { totalmem } from "node:os";
import { defaultShards, shardsOf } from "@coterie/storage-sqlite";
import { type NodeSettings, nodeSettingsSchema } from "./config/node-settings.ts";

const MIB = 1 << 20;
const PROCESS_BYTES = 150 * MIB;
const SHARD_BYTES = 150 * MIB;
/** The memory for each byte of `cache-bytes`. */
const CACHE_FACTOR = 1.4;
const SHARD_CACHE_MAX = 1_024 * MIB;
const CACHE_DEFAULT = nodeSettingsSchema.shape["cache-bytes"].parse(undefined);

/** The limit of this process's own control group, such as a container or a systemd unit, or the machine's memory. */
export function memoryLimit(): number {
  return Math.min(process.constrainedMemory() || Infinity, totalmem());
}

/** Lowers the defaults of the shards and the cache until they fit. `warning` says so if the node still needs more. */
export function withinMemory(
  config: NodeSettings,
  limitBytes: number,
): { readonly config: NodeSettings; readonly warning?: string } {
  const neededBy = (shards: number, cacheBytes: number): number =>
    PROCESS_BYTES +
    shards * SHARD_BYTES +
    CACHE_FACTOR * Math.min(cacheBytes, Math.max(1, shards) * SHARD_CACHE_MAX);
  // Their number is fixed for good. So they leave half of the room to bursts, and to the system's cache of their files.
  const fitting = Math.floor((limitBytes - neededBy(0, config["cache-bytes"])) / SHARD_BYTES / 2);
  const shardsDefault = config["shards-default"] ?? Math.max(1, Math.min(defaultShards(), fitting));
  const existing = shardsIn(config.data);
  const shards = existing || (config.shards ?? shardsDefault);
  const roomBytes = Math.max(0, Math.floor((limitBytes - neededBy(shards, 0)) / CACHE_FACTOR));
  const asked = config["cache-bytes"];
  const cacheBytes = asked === CACHE_DEFAULT ? Math.min(asked, roomBytes) : asked;
  const fitted = { ...config, "shards-default": shardsDefault, "cache-bytes": cacheBytes };
  const neededBytes = neededBy(shards, cacheBytes);
  if (neededBytes <= limitBytes) return { config: fitted };
  const mib = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;
  const cures = [
    "raise the limit",
    ...(cacheBytes > 0 ? ["lower cache-bytes"] : []),
    ...(shards > 1 ? ["start the node in an empty directory with fewer shards"] : []),
  ];
  const what = `${shards} shard${shards === 1 ? "" : "s"} and a cache of ${mib(cacheBytes)}`;
  const warning = `with ${what}, it needs about ${mib(neededBytes)} of memory, and may use ${mib(limitBytes)}: ${cures.join(", or ")}`;
  return { config: fitted, warning };
}

/** 0 for a new directory. Whatever is wrong with one is reported when it is opened. */
function shardsIn(directory: string): number {
  try {
    return shardsOf(directory);
  } catch {
    return 0;
  }
}
