import { decodeUtf8, type NodeId, type RowKey, sleep, type Timers } from "@coterie/core";
import { decodeVersions, encodeVersions } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import { type Listener, listenTo } from "../replica-calls.ts";
import type {
  MergeOptions,
  Placement,
  ReadOptions,
  ReplicaRead,
  Replicas,
  ReplicaWrite,
  Want,
} from "../replicas.ts";
import type { StoreLink } from "./store-link.ts";
import type { StoreRepair, StoresOfKey } from "./store-repair.ts";

/**
 * The port of the node's reads and writes, over a user's stores. The coordinator is none of the replicas, and the ring
 * never changes. Each call to a store has its own time limit, so requests need no deadline and no hedge.
 */
export class StoreReplicas implements Replicas {
  /** No store has this name. */
  readonly self: NodeId = "";
  readonly #links: ReadonlyMap<NodeId, StoreLink>;
  readonly #storesOf: (key: string) => StoresOfKey;
  readonly #repair: StoreRepair;
  readonly #running = new Set<Promise<unknown>>();

  constructor(
    links: ReadonlyMap<NodeId, StoreLink>,
    storesOf: (key: string) => StoresOfKey,
    repair: StoreRepair,
  ) {
    this.#links = links;
    this.#storesOf = storesOf;
    this.#repair = repair;
  }

  placement(rowKey: RowKey): Placement {
    const { primaries, fallbacks } = this.#storesOf(decodeUtf8(rowKey));
    return { epoch: 0, writeGroups: [primaries], readGroups: [primaries], fallbacks };
  }

  /** A fallback stores its copy like a primary. `StoreRepair` knows by the placement that it must move. */
  mergeFor(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    _bucket: Bucket,
    _options: MergeOptions,
    onReply: Listener<ReplicaWrite>,
  ): void {
    const key = decodeUtf8(rowKey);
    const merging = this.#links.get(to)!.merge(key, decodeVersions(versions));
    const reply = this.#track(
      merging.then((stored) => {
        if (stored.type === "durable") this.#track(this.#repair.catchUp(to));
        else if (!stored.isOfKey) this.#repair.noteMissed(to, key);
        return stored;
      }),
    );
    listenTo(reply, onReply);
  }

  /** Always answers with the whole version set, because a store cannot return a part of its record. */
  readFor(
    from: NodeId,
    rowKey: RowKey,
    _want: Want,
    _bucket: Bucket,
    _options: ReadOptions,
    onRead: Listener<ReplicaRead>,
  ): undefined {
    const reading = this.#links.get(from)!.read(decodeUtf8(rowKey));
    const reply = this.#track(
      reading.then((held): ReplicaRead => {
        if (held.type !== "held") return held;
        this.#track(this.#repair.catchUp(from));
        return { type: "row", versions: encodeVersions(held.set), recovering: false };
      }),
    );
    listenTo(reply, onRead);
  }

  /** Resolves when no call is running. */
  async idle(timers: Timers): Promise<void> {
    do {
      await Promise.all(this.#running);
      // An answer may lead to another call: to a fallback, or a read repair.
      await sleep(timers, 0);
    } while (this.#running.size > 0);
  }

  #track<T>(work: Promise<T>): Promise<T> {
    this.#running.add(work);
    return work.finally(() => this.#running.delete(work));
  }

  mintFor(): never {
    throw new Error("no store mints: `Replicated` makes the version, and all stores merge it");
  }

  rank(nodes: readonly NodeId[]): readonly NodeId[] {
    return nodes;
  }

  expectedLatencyMs(): number {
    return Number.POSITIVE_INFINITY;
  }

  isDown(): boolean {
    return false;
  }

  async agreeOnEpoch(): Promise<void> {}

  /** `mergeFor` has noted it already. */
  onMissed(): void {}
}
