import type { NodeId, RowKey } from "@coterie/core";
import { jsonOf } from "@coterie/data-types";
import { itemHash } from "@coterie/merkle-tree";
import { readableLinearizableState } from "@coterie/quorum/internal";
import { linearizableKeysOnDisk, type MemorySnapshot, rowsOnDisk } from "@coterie/shard-engine";
import { causalityOf, encodeVersions, type VersionSet } from "@coterie/versions";
import { textOf } from "../clients/client-answer.ts";
import { digestText } from "../world/event-log.ts";

/** One version of a key on a disk. */
export interface StoredVersion {
  readonly operation: string;
  readonly isDeleted: boolean;
  /**
   * What readers see of a key with a data type, as JSON. It stands for all entries, and the rest is that of the newest.
   */
  readonly json?: string;
  /**
   * The name of the write: the process that minted it, and its number there. Of a linearizable key, it is the ballot
   * that was accepted.
   */
  readonly dot: { readonly actor: string; readonly counter: number };
  /** The writer's hybrid clock, in milliseconds since the Unix epoch. */
  readonly writtenAtMs: number;
}

/** What a disk holds of one key, as a row of its own or as a hint for other nodes. */
export interface StoredKey {
  readonly key: string;
  readonly versions: readonly StoredVersion[];
  /** The nodes that it is kept for. Empty: it is the node's own row. */
  readonly hintFor: readonly NodeId[];
  readonly isDamaged: boolean;
  /**
   * What it adds to the Merkle tree of its partition, as 16 hexadecimal digits. Replicas that hold the same versions
   * have the same here, and that is how they find out that they do not.
   */
  readonly checksum: string;
  /** A transaction holds the linearizable key. If it commits, it writes the value of this operation, if any. */
  readonly intent?: { readonly operation: string | undefined };
  /** A transaction has committed in this key, and may still have intents in others. */
  readonly isDecision?: true;
}

/** `bucketOf` names the bucket in which a key is looked for. */
export function storedKeys(disk: MemorySnapshot, bucketOf: (key: string) => string): StoredKey[] {
  const rows = rowsOnDisk(disk)
    .filter(({ bucket, key }) => bucket === bucketOf(textOf(key)))
    .map(({ rowKey, key, versions, hintFor }) => ({
      key: textOf(key),
      hintFor,
      isDamaged: versions === undefined,
      checksum: versions === undefined ? "" : checksumOf(rowKey, versions),
      versions: versions === undefined ? [] : versionsOf(versions),
    }));
  return [...rows, ...storedLinearizableKeys(disk, bucketOf)];
}

function versionsOf(set: VersionSet): StoredVersion[] {
  const versions = set.siblings.map(({ operationId, tombstone, dot, timestamp }) => ({
    operation: operationId,
    isDeleted: tombstone,
    dot: { actor: dot.actor, counter: dot.counter },
    writtenAtMs: timestamp.wallMs,
  }));
  if (!set.siblings.some(({ encoding }) => encoding === "entry")) return versions;
  // What was removed leaves tombstones among the entries.
  const json = jsonOf(set);
  const [newest] = versions.sort((a, b) => b.writtenAtMs - a.writtenAtMs);
  return json === undefined ? [newest!] : [{ ...newest!, isDeleted: false, json }];
}

function storedLinearizableKeys(
  disk: MemorySnapshot,
  bucketOf: (key: string) => string,
): StoredKey[] {
  return linearizableKeysOnDisk(disk).flatMap(({ bucket, key, accepted }) => {
    const name = textOf(key);
    const state = accepted && readableLinearizableState(accepted.state);
    if (bucket !== bucketOf(name) || accepted === undefined || state === undefined) return [];
    const { content, changes, intent, commits } = state;
    const { proposer, counter } = accepted.ballot;
    const version: StoredVersion = {
      // The values of simulated clients are the ids of their operations.
      operation:
        content === undefined ? (changes.at(-1)?.operationId ?? "") : textOf(content.value),
      isDeleted: content === undefined,
      dot: { actor: proposer, counter },
      writtenAtMs: content?.writtenAtMs ?? 0,
    };
    const intended = intent?.write?.content;
    const marks = {
      ...(intent && { intent: { operation: intended && textOf(intended.value) } }),
      ...(commits && { isDecision: true as const }),
    };
    // An intent may come before the first write of its key.
    const versions = intent && content === undefined && changes.length === 0 ? [] : [version];
    return [{ key: name, versions, hintFor: [], isDamaged: false, checksum: "", ...marks }];
  });
}

function checksumOf(rowKey: RowKey, versions: VersionSet): string {
  return digestText(itemHash(rowKey, causalityOf(encodeVersions(versions))));
}
