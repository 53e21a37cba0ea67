import { CoterieError, type LinearizableBucket, type Store } from "@coterie/client";
import {
  CONSUMERS_GROUP,
  type ConsumerId,
  type ConsumerPosition,
  LEASE_BUCKETS,
  lockOfConsumer,
  POSITION_AT_START,
  POSITION_SUFFIX,
  type SavedKey,
  taskOf,
  timestampOf,
  withTask,
} from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { visible } from "../../shared/output/visible.ts";

/** How often a change is tried if the consumer saves its place in between. */
const TRIES = 20;

/** The records of one named consumer, as an operator changes them. */
export class SavedConsumer {
  readonly #store: Store;
  readonly #id: ConsumerId;
  readonly #lock: string;
  readonly #key: string;
  readonly #places: LinearizableBucket<ConsumerPosition>;

  constructor(store: Store, id: ConsumerId) {
    this.#store = store;
    this.#id = id;
    this.#lock = lockOfConsumer(id);
    this.#key = this.#lock + POSITION_SUFFIX;
    this.#places = store.bucket<ConsumerPosition>(LEASE_BUCKETS.locks, { mode: "linearizable" });
  }

  /** Throws `CliError` if there is no such consumer. It does not create the bucket of the locks. */
  async read(): Promise<{ readonly place: ConsumerPosition; readonly version: number }> {
    const raw = await this.#store.rawBucket(LEASE_BUCKETS.locks).get(this.#key);
    const read = raw.siblings.length > 0 ? await this.#places.get(this.#key) : undefined;
    if (read?.kind === "value") return { place: read.value, version: read.version };
    const { bucket, name, group } = this.#id;
    throw new CliError(
      "not_found",
      `bucket "${visible(bucket)}" has no consumer "${visible(name)}"${group ? " in this group" : ""}: see "coterie consumer list"`,
    );
  }

  async reset(from: "start" | "now"): Promise<void> {
    const { clusterId } = this.#store;
    const place =
      from === "start"
        ? POSITION_AT_START
        : { clusterId, cursor: await this.#store.rawBucket(this.#id.bucket).feedCursor() };
    await this.#replace(place);
  }

  /** Gives this key up, if the consumer is still at it. */
  async skip(key: SavedKey): Promise<void> {
    const whole = this.#store.rawBucket(this.#id.bucket);
    const bucket = key[1] === undefined ? whole : whole.group(Buffer.from(key[1], "hex"));
    const skip = timestampOf((await bucket.get(Buffer.from(key[0], "hex"))).siblings);
    await this.#replace((place) => {
      const task = taskOf(place);
      if (task !== undefined && `${task.key}` === `${key}`)
        return withTask({ ...place, token: undefined }, { ...task, skip });
      throw new CliError("not_found", "the consumer has got past that key: nothing was skipped");
    });
  }

  /** Takes the consumer's lock, because a process that runs would save its place again. */
  async remove(): Promise<void> {
    const taking = this.#store.lock(this.#lock, { waitMs: 0, about: "coterie consumer remove" });
    await using lock = await taking.catch(async (error: unknown) => {
      if (!(error instanceof CoterieError && error.code === "LOCKED")) throw error;
      const who = (await this.#store.lease(this.#lock).holder())?.about || "a process";
      throw new CliError("locked", `${visible(who)} runs this consumer: stop it first`);
    });
    await this.#places
      .atomic()
      .delete(this.#key)
      .delete(this.#lock, { group: CONSUMERS_GROUP })
      .commit({ fence: lock.token });
  }

  /**
   * Writes with a fence just above the token of the running process, and below that of each later turn. So that process
   * cannot save any more. It takes its lock again, and goes on from the new place.
   */
  async #replace(
    next: ConsumerPosition | ((place: ConsumerPosition) => ConsumerPosition),
  ): Promise<void> {
    for (let tries = 1; ; tries++) {
      const { place, version } = await this.read();
      const holder = await this.#store.lease(this.#lock).holder();
      const isDerived = typeof next === "function";
      try {
        await this.#places.put(this.#key, isDerived ? next(place) : next, {
          fence: holder && holder.token + 1,
          // A busy consumer saves too often for a compare-and-set. Without one, it finds a turn that begins now.
          ifVersion: isDerived || holder?.overdue !== false ? version : undefined,
        });
        return;
      } catch (error) {
        const isOutrun =
          error instanceof CoterieError && ["FENCED", "VERSION_MISMATCH"].includes(error.code);
        if (!isOutrun || tries === TRIES) throw error;
      }
    }
  }
}
