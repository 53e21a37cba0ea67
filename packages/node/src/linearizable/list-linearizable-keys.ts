import { ByteWriter, encodeUtf8, xxh64 } from "@coterie/core";
import {
  type LinearizableScan,
  parseRowKey,
  type Refused,
  type ScannedLinearizableKey,
} from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type ListKeysRequest,
  type ListKeysResponse,
  ListKeysResponseSchema,
} from "@coterie/wire";
import type { Cluster } from "../cluster/cluster.ts";
import type { NodeStore } from "../storage/node-store.ts";
import { type Failure, failure } from "../wire/failure.ts";

interface ListLinearizableKeysParts {
  readonly store: Pick<NodeStore, "scanLinearizableKeys">;
  readonly cluster: Pick<Cluster, "ring">;
}

const PAGE_ROWS = 1_000;
const NO_STATE = new Uint8Array(0);
/** An answer continues with further partitions until its keys have this many bytes. */
const ANSWER_BYTES = 64 * 1024;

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

/**
 * Lists one page of the keys of a linearizable bucket that this node's own shards hold, deleted ones included. As for
 * other buckets, other replicas may hold others. If the partition ends with this page, further ones follow.
 */
export async function listLinearizableKeys(
  { bucket, partition, from, further }: ListKeysRequest,
  { store, cluster }: ListLinearizableKeysParts,
): Promise<ListKeysResponse | Failure> {
  const { epoch, partitions } = cluster.ring.record;
  const scan = { epoch, limit: PAGE_ROWS, want: "ballot" } as const;
  const start = from.length === 0 ? undefined : from;
  const first = await store.scanLinearizableKeys({ ...scan, partition, from: start });
  if (first.type === "refused") {
    if (first.reason === "recovering") return create(ListKeysResponseSchema, { recovering: true });
    return failure(Error_Code.UNAVAILABLE, first.detail);
  }
  const keys = keysOf(first.keys, bucket);
  let done = 0;
  for (const each of first.next === undefined ? further : []) {
    const isFull = keys.reduce((sum, key) => sum + key.length, 0) > ANSWER_BYTES;
    if (isFull || each >= partitions) break;
    const page = await store.scanLinearizableKeys({ ...scan, partition: each, from: undefined });
    // The client asks separately for what does not fit or cannot be listed.
    if (page.type === "refused" || page.next !== undefined) break;
    keys.push(...keysOf(page.keys, bucket));
    done++;
  }
  return create(ListKeysResponseSchema, {
    keys,
    next: first.next ?? new Uint8Array(),
    further: done,
  });
}

function keysOf(scanned: readonly ScannedLinearizableKey[], bucket: string): Uint8Array[] {
  const rows = scanned.map(({ row }) => parseRowKey(row));
  return rows.filter((row) => row.bucket === bucket).map(({ key }) => key);
}

/** Two replicas with the same keys and ballots have the same digest. */
export function digestOf(keys: readonly ScannedLinearizableKey[]): Uint8Array {
  let digest = new Uint8Array(8);
  for (const { row, ballot } of keys) {
    const writer = new ByteWriter(row.length + 64).raw(digest).block(row);
    const { high, low } = xxh64(
      writer.varint(ballot.counter).block(encodeUtf8(ballot.proposer)).finish(),
    );
    digest = new Uint8Array(new ByteWriter(8).uint32(high).uint32(low).finish());
  }
  return digest;
}
