import {
  bytesOfRead,
  type CallQueue,
  CoterieError,
  mapConcurrently,
  type RawBucket,
  type RawRead,
  type Store,
} from "@coterie/client/core";
import { randomBytes, sleep, toHex, whyNotJson } from "@coterie/core";
import { renewed } from "@coterie/data-types";
import { parseRowKey } from "@coterie/shard-engine";
import { encodeVersions, live, type VersionSet } from "@coterie/versions";
import type { BackupRow } from "@coterie/wire";
import { partsToSend, type SavedKey, versionsOf } from "../files/sorted-keys.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Machine } from "../ports/machine.ts";

/** Keys of a backup that were deleted in the cluster since. */
export interface DeletedKeys {
  /** Number of keys that have the values of the backup again. */
  readonly restored: number;
  readonly kept: number;
}

export type Row = Pick<BackupRow, "row" | "versions">;

/** Several pages are looked at together, and each has thousands of rows. */
const KEYS_AT_ONCE = 16;
/** Between two attempts to read a key. */
const PAUSE_MS = 500;

export interface UndeleterOptions {
  readonly store: Store;
  readonly cluster: Cluster;
  readonly machine: Machine;
  /** False: deleted keys are only counted. */
  readonly undelete: boolean;
  /** Merges a row into the cluster. */
  readonly merge: (row: Row) => Promise<void>;
  readonly timeoutMs: number;
}

/**
 * Looks at the keys of a backup after their rows were merged into a cluster that has data. A delete that came after the
 * backup covers the versions of the backup, so merging them brings nothing back. Only a new write does.
 */
export class Undeleter {
  readonly #options: UndeleterOptions;
  /** The actor of versions that are written again without a node that mints them. */
  readonly #actor: string;
  readonly #queue: CallQueue;
  #dots = 0;
  #restored: number;
  #kept: number;

  /** `before`: what an earlier run has found, which this one continues. */
  constructor(options: UndeleterOptions, before: DeletedKeys = { restored: 0, kept: 0 }) {
    this.#options = options;
    this.#actor = toHex(randomBytes(options.machine.random, 8));
    // The keys of all buckets share the link.
    this.#queue = options.store.callQueue("", { timeoutMs: options.timeoutMs });
    this.#restored = before.restored;
    this.#kept = before.kept;
  }

  get found(): DeletedKeys {
    return { restored: this.#restored, kept: this.#kept };
  }

  /** Call this when the keys are merged. */
  async lookAt(keys: readonly SavedKey[]): Promise<void> {
    const looks = mapConcurrently(keys, KEYS_AT_ONCE, (key) => this.#look(key));
    for await (const _ of looks);
  }

  /** Waits for replicas that are away, like the rest of a restore. */
  async #read(bucket: RawBucket, key: Uint8Array): Promise<RawRead> {
    const { timeoutMs, machine } = this.#options;
    let untilMs = Number.POSITIVE_INFINITY;
    const get = (): Promise<RawRead> => {
      untilMs = Math.min(untilMs, machine.clock.monotonicMs() + timeoutMs);
      return bucket.get(key, { timeoutMs });
    };
    for (;;) {
      try {
        return await this.#queue.run(get, { receivedBytes: bytesOfRead });
      } catch (error) {
        const mayPass = error instanceof CoterieError && error.retryable;
        if (!mayPass || machine.clock.monotonicMs() >= untilMs) throw error;
        await sleep(machine.timers, PAUSE_MS);
      }
    }
  }

  async #look({ rowKey, parts }: SavedKey): Promise<void> {
    const { store, undelete, timeoutMs, cluster, machine } = this.#options;
    const set = versionsOf(parts);
    const [value, another] = live(set, await cluster.passedMs());
    if (value === undefined) return;
    const { bucket: name, key, keyGroup } = parseRowKey(rowKey);
    const bucket = keyGroup ? store.rawBucket(name).group(keyGroup) : store.rawBucket(name);
    const there = await this.#read(bucket, key);
    if (there.siblings.length > 0) return;
    if (!undelete) {
      this.#kept++;
      return;
    }
    const { value: bytes, encoding, expiresAtMs } = value;
    if (another !== undefined || encoding === "entry") {
      const nextDot = () => ({ actor: this.#actor, counter: ++this.#dots });
      const drawId = () => toHex(randomBytes(machine.random, 16));
      await this.#mergeAll(rowKey, renewed(set, { nextDot, drawId }));
    } else {
      // In an `lww` bucket, only a node can give the write a time after that of the delete.
      const basis = bucket.isLinearizable ? "unseen" : there;
      // Earlier releases have stored any bytes as JSON. Nodes take such a value only as bytes, as an export has it.
      const isMismarked = encoding === "json" && whyNotJson(bytes) !== undefined;
      const raw = { bytes, encoding: isMismarked ? "bytes" : encoding } as const;
      const put = () => bucket.put(key, raw, basis, { expiresAtMs, timeoutMs });
      await this.#queue.run(put, { sentBytes: bytes.length });
    }
    this.#restored++;
  }

  /**
   * Siblings and the entries of a data type come back in one message, or an interruption would lose some of them. Only
   * what is larger than a message takes several.
   */
  async #mergeAll(rowKey: Uint8Array, set: VersionSet): Promise<void> {
    for (const versions of partsToSend(encodeVersions(set)))
      await this.#options.merge({ row: rowKey, versions });
  }
}
