import type { Clock } from "@coterie/core";
import { QUEUE_PREFIX } from "@coterie/wire";
import type { LinearizableBucket, VersionedRead } from "../buckets/linearizable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import type { KeyAtVersion } from "./version-watch.ts";

/** Each waiter reads the whole queue, so it is kept small. Further claims wait behind it until there is room. */
const LENGTH_MAX = 256;
/** The queue may have other replicas than its lock. If these do not answer, the lock must still be usable. */
const TIMEOUT_MS = 1_000;
/** Where the home is far away, an update takes as long as this many reads. */
const READS_IN_UPDATE = 4;
/** Of those who join at the same moment, one succeeds. The others spread out, so that the holder can leave. */
const BACKOFF_MS = { first: 50, factor: 4, max: 2_000 };
/**
 * The queue of a lock that nobody takes expires. Otherwise, waiters that have crashed would for ever hold up callers
 * that give up before they are first. Waiters that are alive join again.
 */
const IDLE_EXPIRY = { ttlMs: 10_000, keepExpiry: true };

/**
 * The place of one claim among those that wait for a lock. The queue is a list of their ids, under a key of its own:
 * any change of the lock's key would take the lock from its holder.
 *
 * The queue only decides who tries next. Mutual exclusion does not depend on it. So a claim goes on if a call fails
 * here.
 */
export class LockQueue {
  readonly #bucket: LinearizableBucket<unknown>;
  readonly #key: string;
  readonly #id: string;
  readonly #clock: Clock;
  #ahead: readonly string[] = [];
  /** `maybe`: the write that joins was not confirmed. */
  #joined: "no" | "maybe" | "yes" = "no";
  #limits = { timeoutMs: TIMEOUT_MS };
  #version = 0;
  #backoffMs = 0;
  #hasSetExpiry = false;
  #early: Promise<VersionedRead<unknown>> | undefined;

  constructor(bucket: LinearizableBucket<unknown>, name: string, id: string, clock: Clock) {
    this.#clock = clock;
    this.#bucket = bucket;
    this.#key = `${QUEUE_PREFIX}${name}`;
    this.#id = id;
  }

  /** The claims that are ahead of this one, as last read. */
  get ahead(): readonly string[] {
    return this.#ahead;
  }

  /** The longest pause before the next `refresh`, if the last one has tried in vain to join. Otherwise 0. */
  get backoffMs(): number {
    return this.#joined === "maybe" ? this.#backoffMs : 0;
  }

  get lastRead(): KeyAtVersion {
    return { key: this.#key, version: this.#version };
  }

  get hasJoined(): boolean {
    return this.#joined === "yes";
  }

  /** Begins the read of the next `refresh`, so that it runs beside that of the lock. */
  readEarly(): void {
    this.#early = this.#read();
    this.#early.catch(() => {});
  }

  /**
   * Reads the queue. If this claim is not in it and `shouldJoin` says so then, it goes to the end. `isIdle`: the lock
   * is free, or its holder seems to have crashed.
   */
  async refresh(isIdle: boolean, shouldJoin: () => boolean): Promise<void> {
    try {
      const reading = this.#early ?? this.#read();
      this.#early = undefined;
      const read = await reading;
      this.#version = read.version;
      const ids = read.kind === "value" ? read.value : [];
      if (!Array.isArray(ids)) return;
      const place = ids.indexOf(this.#id);
      this.#ahead = place < 0 ? ids : ids.slice(0, place);
      this.#joined = place < 0 ? "no" : "yes";
      if (place >= 0) return;
      if (ids.length >= LENGTH_MAX || !shouldJoin()) {
        if (isIdle && ids.length > 0 && !this.#hasSetExpiry) await this.#writeExpiring(ids, ids);
        return;
      }
      this.#joined = "maybe";
      const { first, factor, max } = BACKOFF_MS;
      this.#backoffMs = Math.min(this.#backoffMs * factor || first, max);
      const longer = [...ids, this.#id];
      if (isIdle) await this.#writeExpiring(ids, longer);
      else await this.#bucket.put(this.#key, longer, { ...this.#limits, ifVersion: read.version });
      this.#joined = "yes";
    } catch (error) {
      if (!(error instanceof CoterieError) || error.code === "FORBIDDEN") throw error;
    }
  }

  async #read(): Promise<VersionedRead<unknown>> {
    const askedMs = this.#clock.monotonicMs();
    const read = await this.#bucket.get(this.#key, this.#limits);
    const readMs = Math.min(TIMEOUT_MS, Math.floor(this.#clock.monotonicMs() - askedMs));
    this.#limits = { timeoutMs: TIMEOUT_MS + READS_IN_UPDATE * readMs };
    return read;
  }

  /** Only an update keeps an earlier expiry. Like a conditional put, this one fails if the queue has changed. */
  async #writeExpiring(before: readonly string[], after: readonly string[]): Promise<void> {
    this.#hasSetExpiry = true;
    let tries = 0;
    const replace = (ids: unknown = []): unknown => {
      if (tries++ === 0 && String(ids) === String(before)) return after;
      throw new CoterieError("ABORTED", "the queue has changed");
    };
    await this.#bucket.update(this.#key, replace, { ...this.#limits, ...IDLE_EXPIRY });
  }

  /** Takes this claim out. One that has got the lock also takes out those before it, which have missed their chance. */
  async leave(hasLock: boolean): Promise<void> {
    const gone = new Set(hasLock ? this.#ahead : []);
    if (this.#joined !== "no") gone.add(this.#id);
    if (gone.size === 0) return;
    const withoutGone = (ids: unknown): unknown => {
      if (!Array.isArray(ids)) return ids;
      const rest = ids.filter((id) => !gone.has(id));
      return rest.length > 0 ? rest : undefined;
    };
    // If this fails, the next claim that gets the lock takes them out.
    await this.#bucket
      .update(this.#key, withoutGone, { ...this.#limits, keepExpiry: !hasLock })
      .catch(() => {});
  }
}
