import type { Timers } from "@coterie/core";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import type { LinearizableKvClient } from "../messages/linearizable-kv-client.ts";
import { WaitingSender } from "../messages/waiting-sender.ts";
import { onAbort } from "../on-abort.ts";

const WAIT_MS_MAX = 30_000;

/** A key, with the version at which it was last read. */
export interface KeyAtVersion {
  readonly key: string;
  readonly version: number;
}

/** Tells locks and elections when to read again. Their safety does not depend on it. */
export class VersionWatch {
  readonly #sender: RequestSender;
  readonly #client: LinearizableKvClient;
  readonly #timers: Timers;

  constructor(sender: RequestSender, client: LinearizableKvClient, timers: Timers) {
    this.#sender = sender;
    this.#client = client;
    this.#timers = timers;
  }

  /** Waits until one of the keys has another version, or for `ms`. Returns false if the caller must poll. */
  async wait(
    bucket: string,
    keys: readonly KeyAtVersion[],
    signal: AbortSignal | undefined,
    ms = WAIT_MS_MAX,
  ): Promise<boolean> {
    const sender = this.#sender;
    if (ms < 1 || signal?.aborted) return false;
    const ended = new AbortController();
    const stopListening = signal && onAbort(signal, () => ended.abort());
    const changes = keys.map(async ({ key, version }) => {
      const waiting = new WaitingSender(sender, WAIT_MS_MAX, { version });
      await this.#client.get(sender.begin(bucket, key, { signal: ended.signal }), waiting);
      return waiting.watched !== undefined;
    });
    try {
      return await Promise.race([
        ...changes,
        this.pause(Math.min(ms, WAIT_MS_MAX), ended.signal).then(() => true),
      ]);
    } catch (error) {
      if (error instanceof CoterieError) return false;
      throw error;
    } finally {
      stopListening?.();
      ended.abort();
    }
  }

  /** The pause of a caller that polls. */
  pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
    return this.#sender.pause(Math.max(0, ms), signal, this.#timers);
  }
}
