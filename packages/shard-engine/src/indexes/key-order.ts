// Rows lie in the order of their tokens, with all buckets mixed. The *key order* is an index that every shard has, one
// for its rows and one for its linearizable keys. It has an entry for each key with a value, so an overwrite leaves it
// alone. The key of an entry is: id of the index u32 | generation u32 | length u8 | bucket | position.
//
//   position of a key without a group:  0 | key
//   position of a key in a group:       1 | group, with a 1 after each 0 | 0 0 | key
//
// So positions sort by group and then by key, and the groups with one prefix lie together.
import { summaryOf } from "@coterie/caspaxos";
import { CodecError, cutBytes, type RowKey } from "@coterie/core";
import { hasValue, prefixEnd } from "@coterie/versions";
import type { RowChange } from "../changes/row-changer.ts";
import type { IndexDefinition } from "../commands/index-commands.ts";
import { linearizableRowOf } from "../linearizable/linearizable-row-codec.ts";
import { causalityOfRow, type StoredRow } from "../row-format/row-codec.ts";
import { parseRowKey, type RowName } from "../row-format/row-key.ts";
import { writeUint32 } from "../row-format/uint32.ts";
import { ID_BYTES, NO_BYTES } from "./entry-format.ts";
import { joined } from "./positions.ts";
import type { TermRange } from "./terms.ts";

/** The two indexes. They have no fields, and serve all buckets. */
export const KEY_ORDERS: readonly IndexDefinition[] = [false, true].map((linearizable) => ({
  bucket: "",
  generation: 0,
  linearizable,
  fields: [],
}));

export function isKeyOrder({ fields }: Pick<IndexDefinition, "fields">): boolean {
  return fields.length === 0;
}

/**
 * The value of the entry of a linearizable key whose delete this replica has accepted. That delete may never be chosen,
 * and the replica may be the only one of a majority that has had the value. So the entry stays until it is *settled*.
 */
export const UNSETTLED: Uint8Array = Uint8Array.of(1);

const [PLAIN, GROUPED] = [0, 1];
const GENERATION_BYTES = 4;

/** The value of a row's entry: `NO_BYTES`, or `UNSETTLED`. Undefined if the row needs no entry. */
export function keyEntryValue(
  space: RowChange["space"],
  stored: StoredRow | undefined,
): Uint8Array | undefined {
  if (stored === undefined) return undefined;
  if (space === "rows")
    return hasValue(stored.versions, causalityOfRow(stored)) ? NO_BYTES : undefined;
  const state = linearizableRowOf(stored).accepted?.state;
  return state && (versionOfDelete(state) === undefined ? NO_BYTES : UNSETTLED);
}

/** Undefined unless the state is that of a deleted key, without an intent that could bring it a value. */
export function versionOfDelete(state: Uint8Array): number | undefined {
  try {
    const summary = summaryOf(state);
    return summary?.isDeleted && !summary.isUnfinished ? summary.version : undefined;
  } catch (error) {
    // A shard accepts any bytes as a state.
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** Throws `CodecError` if the row's key is damaged. */
export function keyEntryKey(id: number, rowKey: RowKey): Uint8Array {
  const name = parseRowKey(rowKey);
  return keyInBucket(id, name, positionOfKey(name.key, name.keyGroup));
}

export function keyInBucket(
  id: number,
  { bucket, generation = 0 }: Pick<RowName, "bucket" | "generation">,
  position: Uint8Array,
): Uint8Array {
  const nameAt = ID_BYTES + GENERATION_BYTES + 1;
  const key = cutBytes(nameAt + bucket.length + position.length);
  writeUint32(key, 0, id);
  writeUint32(key, ID_BYTES, generation);
  key[nameAt - 1] = bucket.length;
  for (let i = 0; i < bucket.length; i++) key[nameAt + i] = bucket.charCodeAt(i);
  key.set(position, nameAt + bucket.length);
  return key;
}

/** With an empty key, it is the position before all keys of the group. */
export function positionOfKey(key: Uint8Array, group: Uint8Array | undefined): Uint8Array {
  const head = group === undefined ? [PLAIN] : [...beginningOf(group), 0, 0];
  const position = cutBytes(head.length + key.length);
  position.set(head);
  position.set(key, head.length);
  return position;
}

function beginningOf(group: Uint8Array): number[] {
  const bytes = [GROUPED];
  for (const byte of group) {
    if (byte === 0) bytes.push(0, 1);
    else bytes.push(byte);
  }
  return bytes;
}

/** The positions of the groups that begin with a prefix. Without one, those of all keys. */
export function positionsOfGroups(prefix: Uint8Array | undefined): TermRange {
  if (prefix === undefined) return { from: Uint8Array.of(PLAIN), to: Uint8Array.of(GROUPED + 1) };
  const from = Uint8Array.from(beginningOf(prefix));
  return { from, to: prefixEnd(from) };
}

/** What the positions of all keys in the same group begin with. */
export function headOfPosition(position: Uint8Array): Uint8Array {
  let at = position[0] === PLAIN ? -1 : position.indexOf(0);
  while (at > 0 && position[at + 1] === 1) at = position.indexOf(0, at + 2);
  return position.subarray(0, at < 0 ? 1 : at + 2);
}

export function keyOfPosition(position: Uint8Array): { key: Uint8Array; group?: Uint8Array } {
  if (position[0] === PLAIN) return { key: position.subarray(1) };
  const { length } = headOfPosition(position);
  const name = position.subarray(1, length - 2);
  const group = name.includes(0) ? name.filter((_, at) => name[at - 1] !== 0) : name;
  return { key: position.subarray(length), group };
}

/** The positions of the keys from `from` to `to` in the group with this head. An empty `to` is no bound. */
export function positionsInGroup(head: Uint8Array, { from, to }: TermRange): TermRange {
  return { from: joined(head, from), to: to.length > 0 ? joined(head, to) : prefixEnd(head) };
}
