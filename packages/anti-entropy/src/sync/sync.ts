import { checkOptions, OPTION } from "@coterie/core";
import type { Send } from "@coterie/merkle-tree/internal";
import { syncHandler } from "./sync-handler.ts";
import {
  decodeMessage,
  encodeMessage,
  KEYS_MAX,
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

/** The options of `sync`. */
export interface SyncOptions<T> {
  /**
   * Returns the value that both sides get if theirs differ. It runs only on this side. Its result should not depend on
   * the order of the two, and merging it again with either should change nothing.
   */
  readonly merge?: ((local: T, remote: T, key: string) => T) | undefined;
  /** Makes the local store a copy of the remote one, which is not changed. Deletes keys that only the local one has. */
  readonly mirror?: boolean | undefined;
}

/** What a `sync` has done. */
export interface SyncResult {
  /** How many keys were written or deleted in the local store. */
  readonly pulled: number;
  /** How many keys were written in the remote store. */
  readonly pushed: number;
  /** How many remote keys were not written, because they changed during the sync. The next sync merges them. */
  readonly skipped: number;
}

/** An error names this many keys. */
const NAMED_MAX = 5;

/**
 * Makes two stores equal, and sends only the keys that differ (Dynamo §4.7). `remote` is a store, or a function that
 * carries a request to a `syncHandler` and returns its reply.
 *
 * A key that only one side has is copied to the other. If both have it with different values, `merge` decides. Without
 * `merge`, such keys stay as they are, and the sync rejects after it has copied all others. A sync that has failed can
 * simply run again.
 */
export async function sync<T>(
  local: SyncStore<T>,
  remote: SyncStore<T> | Send,
  options: SyncOptions<T> = {},
): Promise<SyncResult> {
  checkStore("sync: the local store", local);
  if (typeof remote !== "function")
    checkStore("sync: the remote side, unless it is a function that sends a request,", remote);
  checkOptions("sync", options, {
    merge: { ...OPTION.callback, otherNames: ["resolve", "resolver", "onConflict", "conflict"] },
    mirror: { ...OPTION.flag, otherNames: ["pull", "pullOnly", "oneWay", "direction", "delete"] },
  });
  if (options.merge?.length === 1)
    throw new TypeError(
      "sync: merge gets two values, and no list: write it as (local, remote) => …, also if it uses only one",
    );
  if (options.mirror && options.merge !== undefined)
    throw new TypeError(
      "sync: a mirror takes the remote values as they are, so it has no use for merge",
    );
  if (options.mirror && typeof local.delete !== "function")
    throw new TypeError("sync: for a mirror, the local store needs delete(key)");
  return new SyncRun(
    local,
    typeof remote === "function" ? remote : syncHandler(remote),
    options,
  ).run();
}

/** One sync: it compares the indexes, and then settles each key that differs. One request is under way at a time. */
class SyncRun<T> {
  readonly #local: SyncStore<T>;
  readonly #send: Send;
  readonly #options: SyncOptions<T>;
  readonly #result = { pulled: 0, pushed: 0, skipped: 0 };
  readonly #conflicts: string[] = [];
  /** Remote writes that wait for their request, and the length of their values. */
  #writes: Write[] = [];
  #writesLength = 0;

  constructor(local: SyncStore<T>, send: Send, options: SyncOptions<T>) {
    this.#local = local;
    this.#send = send;
    this.#options = options;
  }

  async run(): Promise<SyncResult> {
    let requests = 0;
    const index = await indexOf(this.#local);
    const { onlyHere, onlyThere, different } = await index.compare((body) =>
      this.#ask({ type: requests++ === 0 ? "begin" : "compare", body }, "compared"),
    );
    // A mirror asks once more before it deletes a key. A push needs no such care, because it names what it expects.
    const { mirror } = this.#options;
    if (!mirror) for (const key of onlyHere) await this.#settle(key, undefined);
    const keys = [...onlyThere, ...different, ...(mirror ? onlyHere : [])];
    for (let done = 0; done < keys.length;) {
      const asked = keys.slice(done, done + KEYS_MAX);
      const found = await this.#ask({ type: "get", body: asked }, "got");
      if (found.length === 0 || found.length > asked.length) throw new Error(OTHER_REQUEST);
      for (const [at, [key, value]] of found.entries()) {
        if (key !== asked[at]) throw new Error(OTHER_REQUEST);
        await this.#settle(key, value as T | undefined);
      }
      done += found.length;
    }
    await this.#push();
    if (this.#conflicts.length > 0) throw conflictError(this.#conflicts);
    return this.#result;
  }

  /** Gives both sides the same value. It reads the local one again, which may have changed since the comparison. */
  async #settle(key: string, theirs: T | undefined): Promise<void> {
    const there = fingerprintOf(key, theirs);
    await withValue(this.#local, key, (ours) => {
      const here = fingerprintOf(key, ours);
      if (here === there) return undefined;
      const agreed = this.#agreedValue(key, ours, theirs);
      if (agreed === undefined && !this.#options.mirror) return this.#conflicts.push(key);
      const fingerprint = fingerprintOf(key, agreed);
      if (fingerprint !== there) {
        const json = jsonOf(key, agreed);
        this.#writes.push([key, there, JSON.parse(json)]);
        this.#writesLength += json.length;
      }
      if (fingerprint === here) return undefined;
      this.#result.pulled++;
      return agreed === undefined ? this.#local.delete!(key) : this.#local.set(key, agreed);
    });
    if (this.#writes.length === KEYS_MAX || this.#writesLength >= VALUES_LENGTH_MAX)
      await this.#push();
  }

  /** Undefined if a mirror must delete the key, or if the values differ and nothing can merge them. */
  #agreedValue(key: string, ours: T | undefined, theirs: T | undefined): T | undefined {
    const { merge, mirror } = this.#options;
    if (mirror || ours === undefined) return theirs;
    if (theirs === undefined) return ours;
    if (merge === undefined) return undefined;
    const merged = merge(ours, theirs, key);
    if (merged !== undefined && !Number.isNaN(merged)) return merged;
    throw new TypeError(
      `sync: merge has returned no value for ${JSON.stringify(key)}. It is called as merge(local, remote, key)`,
    );
  }

  async #push(): Promise<void> {
    const writes = this.#writes;
    if (writes.length === 0) return;
    this.#writes = [];
    this.#writesLength = 0;
    const skipped = await this.#ask({ type: "set", body: writes }, "skipped");
    this.#result.pushed += writes.length - skipped.length;
    this.#result.skipped += skipped.length;
  }

  async #ask<Type extends Message["type"]>(
    request: Message,
    type: Type,
  ): Promise<Extract<Message, { type: Type }>["body"]> {
    const send = this.#send;
    const reply = decodeMessage(await send(encodeMessage(request)), "the reply of a syncHandler");
    if (reply.type === "refused")
      throw new Error(`the other side has refused the sync: ${reply.body}`);
    if (reply.type !== type) throw new Error(OTHER_REQUEST);
    return reply.body as never;
  }
}

const OTHER_REQUEST = "the sync has failed: a reply belongs to another request";

function conflictError(keys: readonly string[]): Error {
  const named = keys
    .slice(0, NAMED_MAX)
    .map((key) => JSON.stringify(key))
    .join(", ");
  const more = keys.length > NAMED_MAX ? ` and ${keys.length - NAMED_MAX} more keys` : "";
  return new Error(
    `the two sides have different values for ${named}${more}. Give sync() the option merge or mirror to decide. All other keys are synced`,
  );
}
