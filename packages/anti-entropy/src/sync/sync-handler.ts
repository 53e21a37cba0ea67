import { checkOptions, OPTION } from "@coterie/core";
import type { MerkleIndex } from "@coterie/merkle-tree";
import type { Bytes } from "@coterie/merkle-tree/internal";
import {
  decodeMessage,
  encodeMessage,
  type Found,
  type Message,
  VALUES_LENGTH_MAX,
  type Write,
} from "./sync-messages.ts";
import {
  checkStore,
  fingerprintOf,
  indexOf,
  jsonOf,
  type SyncStore,
  withValue,
} from "./sync-store.ts";

/** The options of `syncHandler`. */
export interface SyncHandlerOptions {
  /** Refuses all writes, so that others can only `mirror` this store. Default: false. */
  readonly readOnly?: boolean | undefined;
}

/**
 * Returns the other side of `sync`: a function from the bytes of a request to those of its reply. It never rejects. A
 * malformed request changes nothing and gets a refusal, and so does an error of the store. `sync` throws the reason.
 *
 * Make one handler for a store and keep it. It holds the index between the requests of a sync.
 */
export function syncHandler<T>(
  store: SyncStore<T>,
  options: SyncHandlerOptions = {},
): (request: Uint8Array | ArrayBuffer) => Promise<Bytes> {
  checkStore("syncHandler: the store", store);
  checkOptions("syncHandler", options, { readOnly: OPTION.flag });
  // Syncs that overlap share the newest index. An exchange allows that its tree changes.
  let index: Promise<MerkleIndex> | undefined;

  async function answer({ type, body }: Message): Promise<Message> {
    switch (type) {
      case "begin":
      case "compare":
        if (type === "begin" || index === undefined) index = indexOf(store);
        return { type: "compared", body: (await index).answer(body) };
      case "get":
        return { type: "got", body: await read(store, body) };
      case "set":
        if (options.readOnly) throw new Error("its store is read-only: use the option mirror");
        return { type: "skipped", body: await write(store, body) };
      default:
        throw new Error("this is a reply, not a request");
    }
  }

  return async (request) => {
    try {
      return encodeMessage(await answer(decodeMessage(request, "a request of sync()")));
    } catch (error) {
      return encodeMessage({
        type: "refused",
        body: error instanceof Error ? error.message : String(error),
      });
    }
  };
}

/** Reads the first of the keys, as many as fit into a reply. */
async function read<T>(store: SyncStore<T>, keys: readonly string[]): Promise<Found[]> {
  const found: Found[] = [];
  let length = 0;
  for (const key of keys) {
    if (length >= VALUES_LENGTH_MAX) break;
    const value = (await store.get(key)) ?? undefined;
    if (value !== undefined) length += jsonOf(key, value).length;
    found.push(value === undefined ? [key] : [key, value]);
  }
  return found;
}

/** Returns the keys that were not written, because somebody has changed them since the sender read them. */
async function write<T>(store: SyncStore<T>, writes: readonly Write[]): Promise<string[]> {
  // A value that this store could not send on, such as one nested too deeply, would stop all its later syncs.
  const fingerprints = writes.map(([key, , value]) => fingerprintOf(key, value));
  const skipped: string[] = [];
  for (const [at, [key, expected, value]] of writes.entries()) {
    await withValue(store, key, (held) => {
      const found = fingerprintOf(key, held);
      // A transport may deliver a request twice.
      if (found === fingerprints[at]) return undefined;
      return found === expected ? store.set(key, value as T) : skipped.push(key);
    });
  }
  return skipped;
}
