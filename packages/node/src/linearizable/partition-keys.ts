import { ByteWriter, encodeUtf8 } from "@coterie/core";
import type { LinearizableScan, Refused, ScannedLinearizableKey } from "@coterie/shard-engine";
import type { NodeStore } from "../local/storage/node-store.ts";
import { checksumOf } from "../local/wire/tokens.ts";

/** Ballots in one call of a comparison. Between distant nodes, fewer would not keep pace with writes. */
export const BALLOTS_AT_ONCE = 4_096;
const PAGE_ROWS = 1_000;
const NO_STATE = new Uint8Array(0);

/** All linearizable keys of a partition. See `LinearizableScanResult`. */
interface PartitionKeys {
  readonly type: "keys";
  readonly keys: readonly ScannedLinearizableKey[];
  readonly promisedOnly: number;
}

/**
 * Reads all linearizable keys of a partition that this node is a primary of. Only those states stay in memory that
 * `keepsState` asks for.
 */
export async function scanWholePartition(
  store: Pick<NodeStore, "scanLinearizableKeys">,
  scan: Omit<LinearizableScan, "from" | "limit">,
  keepsState: (key: ScannedLinearizableKey) => boolean = () => true,
): Promise<PartitionKeys | Refused> {
  const keys: ScannedLinearizableKey[] = [];
  let promisedOnly = 0;
  let from: Uint8Array | undefined;
  do {
    const page = await store.scanLinearizableKeys({ ...scan, from, limit: PAGE_ROWS });
    if (page.type === "refused") return page;
    for (const key of page.keys) keys.push(keepsState(key) ? key : { ...key, state: NO_STATE });
    promisedOnly += page.promisedOnly;
    from = page.next;
  } while (from !== undefined);
  return { type: "keys", keys, promisedOnly };
}

/** Two replicas with the same keys and ballots have the same digest. */
export function digestOf(keys: readonly ScannedLinearizableKey[]): Uint8Array {
  let digest: Uint8Array = new Uint8Array(8);
  for (const { rowKey, ballot } of keys) {
    const writer = new ByteWriter(rowKey.length + 64).raw(digest).block(rowKey);
    digest = checksumOf(writer.varint(ballot.counter).block(encodeUtf8(ballot.proposer)).finish());
  }
  return digest;
}

/** The row of a linearizable key as a key for a `Map`. */
export function keyOf({ rowKey }: Pick<ScannedLinearizableKey, "rowKey">): string {
  return String.fromCharCode(...rowKey);
}
