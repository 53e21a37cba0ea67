import type { ClientCall } from "./gen/coterie/v1/kv_pb.ts";
import type { PeerCall } from "./gen/coterie/v1/replica_pb.ts";

/** The key or row that a call is about, if it is about one. A link sends the calls for one key in order. */
export function keyOfCall({ body: { value } }: ClientCall | PeerCall): Uint8Array | undefined {
  if (value === undefined) return undefined;
  if ("rowKey" in value) return value.rowKey;
  if ("groupedKey" in value && value.groupedKey !== undefined) return value.groupedKey.key;
  return "key" in value ? value.key : undefined;
}
