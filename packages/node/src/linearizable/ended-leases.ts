import { decodeUtf8, encodeUtf8, type RowKey, randomBytes, toHex } from "@coterie/core";
import type { LinearizableCoordinator, LinearizableKey, LinearizableState } from "@coterie/quorum";
import { readableLinearizableState } from "@coterie/quorum/internal";
import { encodeRowKey, parseRowKey, type ScannedLinearizableKey } from "@coterie/shard-engine";
import { isLeaseBucket, QUEUE_PREFIX } from "@coterie/wire";
import { bucketNameOf } from "../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../cluster/core/core.ts";
import type { ClusterRegisters } from "./cluster-registers.ts";
import { COUNTED_SHARE } from "./lease-ages.ts";
import { keyOf } from "./partition-keys.ts";

export interface EndedLeasesParts extends CoreWith<"cluster"> {
  readonly linearizableCoordinator: Pick<LinearizableCoordinator, "read" | "change">;
  readonly registers: Pick<ClusterRegisters, "read">;
}

/** Since when this node has known a write, and how old the write must be before its key is read. */
interface Sighting {
  readonly sinceMs: number;
  readonly waitMs: number;
}

/** A write of a lease bucket that is old enough. */
interface OldWrite {
  readonly rowKey: RowKey;
  readonly name: string;
}

/** A lock keeps its key for this long after its TTL, so that a late renewal still succeeds. */
const GRACE_MS = 600_000;
const TIMEOUT_MS = 3_000;
/** The id of a claim, as every release of the SDK makes it. */
const CLAIM_ID = /^[\da-f]{16}$/;
const LOCK_FIELDS = ["holder", "about", "ttlMs", "token", "renewedAtMs"];

/**
 * Deletes the keys of locks and elections that nobody renews, and the queues that crashed waiters have left.
 *
 * The node acts like a client that takes the lock over and releases it. It has seen one write for longer than the TTL
 * on its monotonic clock, a read finds that write chosen, and the delete names its version. `LeaseAges` says why that
 * is safe. Its memory is not used here, because it forgets locks when there are many.
 */
export class EndedLeases {
  readonly #parts: EndedLeasesParts;
  /** By partition and layout, the writes that the last scan has found. */
  readonly #sightings = new Map<string, Map<string, Sighting>>();

  constructor(parts: EndedLeasesParts) {
    this.#parts = parts;
  }

  /** Notes the keys that a scan has just found, with the beginnings of their states. Returns the old writes. */
  see(place: string, keys: readonly ScannedLinearizableKey[]): OldWrite[] {
    const fresh = { sinceMs: this.#parts.clock.monotonicMs(), waitMs: GRACE_MS };
    const before = this.#sightings.get(place);
    const sightings = new Map<string, Sighting>();
    const old: OldWrite[] = [];
    for (const { rowKey, state: head } of keys) {
      const state = isLeaseRow(rowKey) ? readableLinearizableState(head) : undefined;
      if (state?.content === undefined) continue;
      const name = nameOf(rowKey, state);
      const sighting = before?.get(name) ?? fresh;
      sightings.set(name, sighting);
      if (this.#isOld(sighting)) old.push({ rowKey, name });
    }
    if (sightings.size > 0) this.#sightings.set(place, sightings);
    else this.#sightings.delete(place);
    return old;
  }

  /** Deletes the key if it is a lock that has ended, or the queue of a free lock. False: it has no majority. */
  async removeIfEnded(place: string, { rowKey, name }: OldWrite, n: number): Promise<boolean> {
    const { clock, cluster, random, linearizableCoordinator, registers } = this.#parts;
    const deadlineMs = (): number => clock.monotonicMs() + TIMEOUT_MS;
    const key: LinearizableKey = { rowKey, n };
    const read = await linearizableCoordinator.read(key, deadlineMs());
    if (read.type === "failed") return false;
    const { state } = read;
    const sightings = this.#sightings.get(place);
    const seen = sightings?.get(name);
    if (seen === undefined || state === undefined || nameOf(rowKey, state) !== name) return true;
    const { ttlMs, queueOf } = meaningOf(rowKey, state);
    const sighting = { sinceMs: seen.sinceMs, waitMs: ttlMs + GRACE_MS };
    sightings?.set(name, sighting);
    if (!this.#isOld(sighting)) return true;
    if (queueOf !== undefined) {
      // Waiters write nothing while the lock is held, and must keep their order.
      const lock = await registers.read({ rowKey: queueOf, n }, deadlineMs());
      if (lock.type === "failed" || lock.state?.content !== undefined) return true;
    }
    const change = {
      operationId: toHex(randomBytes(random, 16)),
      retry: false,
      sinceEpoch: cluster.ring.record.epoch,
      ifVersion: state.version,
      fence: undefined,
      content: undefined,
    };
    await linearizableCoordinator.change(key, change, deadlineMs());
    return true;
  }

  #isOld({ sinceMs, waitMs }: Sighting): boolean {
    return COUNTED_SHARE * (this.#parts.clock.monotonicMs() - sinceMs) >= waitMs;
  }
}

export function isLeaseRow(rowKey: RowKey): boolean {
  return isLeaseBucket(bucketNameOf(rowKey) ?? "");
}

function nameOf(rowKey: RowKey, { version, changes }: LinearizableState): string {
  return [version, changes.at(-1)?.operationId, keyOf({ rowKey })].join();
}

/** The TTL of a lock, or the lock of a queue. A key that does not have exactly the SDK's form lasts for ever. */
function meaningOf(
  rowKey: RowKey,
  { content }: LinearizableState,
): { ttlMs: number; queueOf?: RowKey } {
  const foreign = { ttlMs: Number.POSITIVE_INFINITY };
  const { bucket, key, generation, keyGroup } = parseRowKey(rowKey);
  if (content?.encoding !== "json" || keyGroup?.length) return foreign;
  let name: string;
  let value: Record<string, unknown> | null;
  try {
    name = decodeUtf8(key);
    value = JSON.parse(decodeUtf8(content.value));
  } catch {
    return foreign;
  }
  if (name.startsWith(QUEUE_PREFIX)) {
    if (!Array.isArray(value) || value.length === 0 || !value.every(isClaimId)) return foreign;
    const lock = encodeUtf8(name.slice(QUEUE_PREFIX.length));
    return lock.length === 0
      ? foreign
      : { ttlMs: 0, queueOf: encodeRowKey(bucket, lock, generation) };
  }
  const { holder, ttlMs } = value ?? {};
  if (!isClaimId(holder) || typeof ttlMs !== "number" || ttlMs <= 0) return foreign;
  return Object.keys(value!).every((field) => LOCK_FIELDS.includes(field)) ? { ttlMs } : foreign;
}

function isClaimId(id: unknown): boolean {
  return typeof id === "string" && CLAIM_ID.test(id);
}
