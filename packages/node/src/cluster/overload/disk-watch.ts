import type { Timers } from "@coterie/core";
import type { ShardStats } from "@coterie/shard-engine";
import { PassLoop } from "../../local/background/pass-loop.ts";

export interface DiskWatchParts {
  readonly timers: Timers;
  readonly store: {
    stats(): Promise<readonly ShardStats[]>;
    /** Commits a few bytes on every shard. Rejects if a disk does not take them. */
    probe(): Promise<void>;
  };
  /** Free bytes of the data directory's disk. Undefined if unknown. */
  readonly freeBytes?: (() => Promise<number | undefined>) | undefined;
  /** Gets a reason when the disk stops taking writes, and undefined when it takes them again. */
  readonly onChange: (reason: string | undefined) => void;
  /** Gets the reason when reads begin to fail, and a sentence whenever damage was found. */
  readonly onReadFault: (reason: string) => void;
}

const LOOK_PAUSE_MS = 5_000;
/** With less free space, the disk is tested even if no write has failed. */
const FREE_BYTES_MIN = 1 << 20;

/**
 * Finds out whether this node's disk takes writes. It reads the shards' counters, which costs writes nothing. After a
 * failed write, or with hardly any free space, it writes a few bytes of its own until the disk takes them again. It
 * also reports reads that have failed.
 */
export class DiskWatch {
  readonly #parts: DiskWatchParts;
  readonly loop: PassLoop;
  #failedBatches = 0;
  #damageFound = 0;
  #reason: string | undefined;
  #readFault: string | undefined;

  constructor(parts: DiskWatchParts) {
    this.#parts = parts;
    const { timers } = parts;
    this.loop = new PassLoop({ timers, pauseMs: () => LOOK_PAUSE_MS, pass: () => this.#look() });
  }

  /** Why reads or writes fail at present, as a sentence. Undefined if they do not. */
  get trouble(): string | undefined {
    const reads = this.#readFault && `its disk fails reads: ${this.#readFault}`;
    const reasons = [this.#reason, reads].filter((reason) => reason !== undefined);
    return reasons.length === 0 ? undefined : reasons.join("; ");
  }

  async #look(): Promise<void> {
    const { store, freeBytes, onReadFault } = this.#parts;
    const shards = await store.stats();
    const readFault = shards.find((shard) => shard.readFault !== undefined)?.readFault;
    if (readFault !== undefined && this.#readFault === undefined) onReadFault(readFault);
    this.#readFault = readFault;
    const damageFound = shards.reduce((sum, shard) => sum + (shard.damageFound ?? 0), 0);
    if (damageFound > this.#damageFound) {
      const cure =
        "other replicas replace lost values, and a damaged index is built again from the values. Check the disk, and run `coterie repair --verify`";
      onReadFault(`data was lost or damaged (places since the start: ${damageFound}): ${cure}`);
    }
    this.#damageFound = damageFound;
    const failedBatches = shards.reduce((sum, shard) => sum + shard.failedBatches, 0);
    const hasFailed = failedBatches > this.#failedBatches;
    this.#failedBatches = failedBatches;
    const free = await freeBytes?.().catch(() => undefined);
    let reason = hasFailed ? shards.find(({ lastFault }) => lastFault)?.lastFault : undefined;
    if (this.#reason !== undefined || (free ?? FREE_BYTES_MIN) < FREE_BYTES_MIN) {
      reason = (await this.#probe()) ?? reason;
    }
    reason = shards.find(({ storage }) => storage?.whyFull)?.storage?.whyFull ?? reason;
    this.#tell(reason === undefined ? undefined : `its disk fails writes: ${reason}${left(free)}`);
  }

  /** Returns the reason if the write failed. */
  async #probe(): Promise<string | undefined> {
    try {
      await this.#parts.store.probe();
      return undefined;
    } catch (error) {
      // The shard counts this failure, too.
      this.#failedBatches++;
      return error instanceof Error ? error.message : String(error);
    }
  }

  #tell(reason: string | undefined): void {
    if (this.loop.isStopped) return;
    const was = this.#reason;
    this.#reason = reason;
    if ((was === undefined) !== (reason === undefined)) this.#parts.onChange(reason);
  }
}

function left(free: number | undefined): string {
  return free === undefined ? "" : ` (${Math.floor(free / 1024)} KiB free)`;
}
