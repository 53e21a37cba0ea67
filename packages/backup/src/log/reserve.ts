import { xxh64 } from "@coterie/core";
import {
  copyOf,
  type SavedKey,
  type SortedKeys,
  storedBytesOf,
  untilStopped,
} from "../files/sorted-keys.ts";
import { BackupError } from "../model/backup-error.ts";
import { bytesOfFiles } from "../model/manifest.ts";
import type { Stop } from "../ports/stop.ts";
import { type Catalog, hasBucketIn } from "./catalog.ts";
import { type Chain, catalogAt } from "./log-chain.ts";
import type { LogDirectory } from "./log-directory.ts";
import { readKeys } from "./log-file.ts";
/** What a volume has, and what a write needs together with the reserve. */
export interface Room {
  readonly freeBytes: number;
  readonly neededBytes: number;
}

/** For headers, for the blocks of the file system, and for the lock of the next start. */
const SLACK_BYTES = 64 << 10;
/** If the keys filled the volume, this many would be in the sample. */
const SAMPLES = 20_000;
const SAMPLE_ERROR = 0.1;
/** A write waits this long for the estimate. Then it takes what is known so far. */
const ESTIMATE_MS = 1_000;

/**
 * The space that the follower leaves free. Only a new base lets it delete old steps, so a volume without room for one
 * would stay full for ever.
 *
 * A new base is no larger than the chain. While that much is free, nothing else needs to be known. After that, the
 * size is estimated from a sample of the keys, because the log may have each key once or a thousand times.
 */
export class Reserve {
  readonly #log: LogDirectory;
  readonly #stop: Stop;
  #sample: KeySample | undefined;
  #isSampling = false;
  #baseBytes = 0;

  constructor(log: LogDirectory, stop: Stop) {
    this.#log = log;
    this.#stop = stop;
  }

  /** The bytes count twice, because the next base may grow by as much. */
  async roomFor(bytes: number): Promise<Room> {
    const chain = this.#log.chains.at(-1);
    const freeBytes = await this.#log.directory.freeBytes();
    const besidesBytes = 2 * bytes + SLACK_BYTES;
    const mostBytes = bytesOfFiles(chain ?? []);
    if (chain === undefined || freeBytes >= 2 * mostBytes + besidesBytes)
      return { freeBytes, neededBytes: mostBytes + besidesBytes };
    if (!this.#isSampling) await this.#waitBriefly(this.#estimate(chain, freeBytes));
    const baseBytes = Math.min(mostBytes, Math.max(chain[0].bytes, this.#baseBytes));
    return { freeBytes, neededBytes: baseBytes + besidesBytes };
  }

  /** Throws `noRoom` if a file of this size would take a part of the reserve. */
  async check(bytes: number): Promise<Room> {
    const room = await this.roomFor(bytes);
    if (room.freeBytes < room.neededBytes) throw new BackupError({ type: "noRoom", ...room });
    return room;
  }

  /** Reads the files that the sample has not seen. It never throws. */
  async #estimate(chain: Chain, freeBytes: number): Promise<void> {
    const { name } = chain[0];
    if (this.#sample?.base !== name)
      this.#sample = new KeySample(name, (bytesOfFiles(chain) + freeBytes) / SAMPLES);
    const sample = this.#sample;
    this.#isSampling = true;
    try {
      for (const file of chain.filter(({ last }) => last > sample.step)) {
        const catalog = file.catalogs.length > 0 ? catalogAt(chain, file.last) : undefined;
        await sample.add(
          untilStopped(readKeys(this.#log.directory, file), this.#stop),
          file.last,
          catalog,
        );
        this.#baseBytes = Math.max(this.#baseBytes, sample.mostBytes);
      }
      this.#baseBytes = sample.mostBytes;
    } catch {
      // The file was replaced or cannot be read. The next estimate goes on here, and `LogDirectory` finds damage.
    } finally {
      this.#isSampling = false;
    }
  }

  #waitBriefly(work: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#log.directory.machine.timers.after(ESTIMATE_MS, resolve);
      void work.then(() => timer.cancel()).then(resolve);
    });
  }
}

/**
 * Follows the size of all keys through a chain. A key of `unitBytes` or more is always in the sample. A smaller one is
 * in it with a chance that is its share of a unit, and then counts as a whole unit. The hash of its name decides.
 */
class KeySample {
  readonly base: string;
  /** The last step that it has seen. */
  step = 0;
  /** The largest base at the end of any file so far, with a margin for the error. */
  mostBytes = 0;
  readonly #unitBytes: number;
  readonly #keys = new Map<number, { rowKey: Uint8Array; step: number; bytes: number }>();
  #catalogBytes = 0;

  constructor(base: string, unitBytes: number) {
    this.base = base;
    this.#unitBytes = unitBytes;
  }

  /** Takes the states of the next file, and its last catalog if that has changed. */
  async add(keys: SortedKeys, last: number, catalog: Catalog | undefined): Promise<void> {
    for await (const batch of keys)
      for (const key of batch) if (key.step > this.step) this.#addKey(key);
    if (catalog !== undefined) {
      const hasBucket = hasBucketIn(catalog);
      for (const [id, key] of this.#keys) if (!hasBucket(key)) this.#keys.delete(id);
      this.#catalogBytes = JSON.stringify(catalog).length;
    }
    // A few more units cover the error of a sample that has only a few keys.
    let bytes = 20 * this.#unitBytes;
    for (const key of this.#keys.values()) bytes += key.bytes;
    this.mostBytes = Math.max(
      this.mostBytes,
      Math.ceil((1 + SAMPLE_ERROR) * bytes) + this.#catalogBytes,
    );
    this.step = last;
  }

  #addKey(key: SavedKey): void {
    const { high, low } = xxh64(key.rowKey);
    const chance = (high + low / 2 ** 32) / 2 ** 32;
    const bytes = key.parts.length === 0 ? 0 : storedBytesOf(key);
    if (bytes <= chance * this.#unitBytes) this.#keys.delete(chance);
    else
      this.#keys.set(chance, {
        rowKey: copyOf(key.rowKey),
        step: key.step,
        bytes: Math.max(bytes, this.#unitBytes),
      });
  }
}
