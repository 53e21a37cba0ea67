import { type Change, ChangeSchema, create } from "@coterie/wire";
import type { KeyCallRecord } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import type { KvClient } from "../messages/kv-client.ts";
import type { WriteOptions } from "../options/call-options.ts";
import type { Written } from "../result.ts";

/** The changes that delete a key. */
export function clearAll(): Change[] {
  return [create(ChangeSchema, { act: { case: "clear", value: true } })];
}

/**
 * Deletes a key with a data type. First it asks what is there, because a context cannot say how far a counter was. Then
 * each attempt removes exactly that.
 */
export async function deleteTypedKey(
  operation: Operation,
  kvClient: KvClient,
  call: KeyCallRecord<WriteOptions>,
): Promise<Written> {
  try {
    const changes = await kvClient.lookUp(operation, call, clearAll());
    return await kvClient.update(operation, call, changes, "unseen");
  } catch (error) {
    if (!(error instanceof CoterieError && error.code === "FORBIDDEN")) throw error;
    // This user may write and not read. Then the node looks.
    return kvClient.put(operation, call, undefined, "unseen");
  }
}
