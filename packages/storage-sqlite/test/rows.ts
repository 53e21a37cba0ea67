import {
  encodeRingRecord,
  encodeRowKey,
  type MintCommand,
  type Minted,
  promisedWrite,
  type ShardMailbox,
  stableRing,
} from "@coterie/shard-engine";
import { promisedRow } from "@coterie/shard-engine/local";
import { decodeVersions } from "@coterie/versions";

export function rowOf(key: string): Uint8Array {
  return encodeRowKey("test", new TextEncoder().encode(key));
}

let operations = Math.floor(Math.random() * 2 ** 40);

/** A put of the text `value` under the text `key`. */
export function putOf(key: string, value: string, fields: Partial<MintCommand> = {}): MintCommand {
  return {
    type: "mint",
    epoch: 1,
    rowKey: rowOf(key),
    bucket: { n: 1, mode: "siblings" },
    encodedContext: new Uint8Array(),
    contextTimestamp: undefined,
    follows: [],
    retry: false,
    operationId: (operations++).toString(16).padStart(32, "0"),
    tombstone: false,
    encoding: "utf8",
    expiresAtMs: undefined,
    value: new TextEncoder().encode(value),
    ...fields,
  };
}

/** Installs the ring whose only owner is `a` on every shard. */
export async function installRing(
  shards: readonly ShardMailbox[],
  epoch = 1,
  featureLevel = 3,
): Promise<void> {
  const owners = [{ id: "a", weight: 1, zone: "" }];
  const record = encodeRingRecord(stableRing({ epoch, partitions: 16, owners, featureLevel }));
  for (const shard of shards) {
    const { committed } = promisedWrite(shard, { type: "installRing", self: "a", record });
    const result = await committed;
    if (result.type === "failed") throw new Error(result.detail);
  }
}

/** Puts a row and waits until it is durable. */
export async function put(
  shard: ShardMailbox,
  ...command: Parameters<typeof putOf>
): Promise<Minted> {
  const { staged, committed } = promisedWrite(shard, putOf(...command));
  const minted = await staged;
  if (minted.type !== "minted") throw new Error(JSON.stringify(minted));
  const result = await committed;
  if (result.type === "failed") throw new Error(result.detail);
  return minted;
}

export interface Seen {
  readonly values: readonly string[];
  readonly recovering: boolean;
}

export async function read(shard: ShardMailbox, key: string): Promise<Seen> {
  const bucket = { n: 1, mode: "siblings" } as const;
  const result = await promisedRow(shard, {
    epoch: 1,
    rowKey: rowOf(key),
    bucket,
    want: "versions",
  });
  if (result.type === "refused") throw new Error(result.detail);
  const siblings = result.versions === undefined ? [] : decodeVersions(result.versions).siblings;
  const values = siblings.map(({ value }) => new TextDecoder().decode(value)).sort();
  return { values, recovering: result.recovering };
}
