// Reads the positions that consumers have stored up to release 0.9.0, which listed a bucket in the order of its tokens.
import { compareBytes, compareTokens, fromHex } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import type { ConsumerPosition } from "@coterie/wire";

/** Whether such a consumer has handled this existing key. In the listing of one group, no key names its group. */
export function isHandledInTokenOrder(
  {
    bucket,
    group: ofConsumer,
  }: { readonly bucket: string; readonly group?: Uint8Array | undefined },
  { after, afterGroup }: NonNullable<ConsumerPosition["listing"]>,
  key: Uint8Array,
  group: Uint8Array | undefined,
): boolean {
  const last = after === undefined ? undefined : fromHex(after);
  if (last === undefined) return false;
  if (ofConsumer !== undefined) return compareBytes(key, last) <= 0;
  const lastGroup = afterGroup === undefined ? undefined : fromHex(afterGroup);
  const order =
    compareTokens(keyToken(bucket, key, group), keyToken(bucket, last, lastGroup)) ||
    Number(group !== undefined) - Number(lastGroup !== undefined) ||
    compareBytes(group ?? key, lastGroup ?? last) ||
    compareBytes(key, last);
  return order <= 0;
}
