import { type Clock, type RowKey, surplusKeys, xxh64 } from "@coterie/core";
import type { LinearizableState } from "@coterie/quorum";
import { readableLinearizableState } from "@coterie/quorum/internal";
import { isLeaseBucket } from "@coterie/wire";
import { bucketNameOf } from "../cluster/buckets/bucket-of-row.ts";

/** The held locks that a node remembers. Each takes about 250 bytes, however long its name is. */
export const LEASES_MAX = 50_000;

/** Of the time that has passed, a node tells this share. So its clock may run a tenth too fast. */
export const COUNTED_SHARE = 0.9;

/** The last write of a key that this node has seen, and since when, on its monotonic clock. */
interface Sighting {
  readonly version: number;
  readonly operationId: string | undefined;
  readonly sinceMs: number;
}

/**
 * Remembers for how long this node has known the last write of each held lock. A client may take a lock over when
 * nobody has renewed it for a whole TTL. With the age from here, the client need not live that long itself.
 *
 * An age is safe if it is not longer than the time since the holder first sent that write, because the holder counts
 * from then. No node can see a write before it was sent, so any sighting of the same write will do:
 *
 * - A replica sees a write when it accepts it, before it is chosen. Another write may be chosen with the same version.
 *   So a sighting names the operation as well, and an age is told only for the state that a read has found chosen.
 * - A ring change chooses the same write again with another ballot, which leaves its age as it is.
 * - After a restart, on a new replica, or past `LEASES_MAX`, the age begins at the next read. That only delays a taker.
 *
 * Nothing is stored, no wall clock is read, and the client's write still names the version that it replaces.
 */
export class LeaseAges {
  readonly #clock: Clock;
  readonly #isClockShared: boolean;
  /** By a hash of the key: keys that share one only restart each other's age. The least recently seen comes first. */
  readonly #sightings = new Map<number, Sighting>();

  /** If all nodes share one clock, as in a test cluster, the date of a write tells its exact age. */
  constructor(clock: Clock, isClockShared = false) {
    this.#clock = clock;
    this.#isClockShared = isClockShared;
  }

  /** To be called when this node has accepted a state of any linearizable key. */
  noteAccepted(rowKey: RowKey, state: Uint8Array): void {
    if (isLeaseBucket(bucketNameOf(rowKey) ?? ""))
      this.#see(rowKey, readableLinearizableState(state));
  }

  /** The age of the state that a read has found, in whole milliseconds. Undefined unless the key is a held lock. */
  ageMsOf(
    bucket: string,
    rowKey: RowKey,
    state: LinearizableState | undefined,
  ): number | undefined {
    return isLeaseBucket(bucket) ? this.#see(rowKey, state) : undefined;
  }

  #see(rowKey: RowKey, state: LinearizableState | undefined): number | undefined {
    const sightings = this.#sightings;
    const { high, low } = xxh64(rowKey);
    const name = high * 2 ** 21 + (low >>> 11);
    const before = sightings.get(name);
    sightings.delete(name);
    if (state?.content === undefined) return undefined;
    if (this.#isClockShared) return Math.max(0, this.#clock.nowMs() - state.content.writtenAtMs);
    const { version } = state;
    const operationId = state.changes.at(-1)?.operationId;
    const monotonicMs = this.#clock.monotonicMs();
    const isSame = before?.version === version && before.operationId === operationId;
    const sighting = isSame ? before : { version, operationId, sinceMs: monotonicMs };
    sightings.set(name, sighting);
    for (const oldest of surplusKeys(sightings, LEASES_MAX)) sightings.delete(oldest);
    return Math.floor(COUNTED_SHARE * (monotonicMs - sighting.sinceMs));
  }
}
