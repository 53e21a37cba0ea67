import { below, type NodeId, type SeededRandom, shuffle } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import type { Bucket } from "@coterie/quorum";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { FaultParts } from "../faults/fault-parts.ts";
import { mayLose, noteLoss } from "../faults/loss-budget.ts";
import type { World } from "../world/world.ts";

/** A write that its coordinator has staged. */
export interface Mint {
  readonly node: NodeId;
  readonly key: string;
  readonly tombstone: boolean;
}

/** A hint that a node is about to write. */
export interface HintBegun {
  readonly node: NodeId;
  readonly key: string;
}

type Phase = Extract<NodeEvent, { readonly type: "ringInstalled" }>["phase"];

/** A step of a ring change, and the first node that serves under it. */
export interface PhaseBegun {
  readonly node: NodeId;
  readonly epoch: number;
  readonly phase: Phase;
}

export interface EventHeard {
  readonly node: NodeId;
  readonly event: NodeEvent;
}

/** How long an ambush waits for a ring change before it gives up. */
export const CHANGE_MS = 12_000;

/** Moments of one kind that ambushes wait for. */
class Moments<T> {
  #waiters: { readonly wanted: (moment: T) => boolean; readonly tell: (moment: T) => void }[] = [];

  /** Resolves with the next moment that fits. */
  next(wanted: (moment: T) => boolean): Promise<T> {
    return new Promise((tell) => this.#waiters.push({ wanted, tell }));
  }

  /** Reports a moment to all who wait for it. */
  add(moment: T): void {
    const waiting = this.#waiters;
    this.#waiters = waiting.filter(({ wanted }) => !wanted(moment));
    for (const { wanted, tell } of waiting) if (wanted(moment)) tell(moment);
  }
}

/** What an ambush can wait for, and what it can do. `heal` repairs the network and the disks. */
export class AmbushScene {
  readonly cluster: SimulatedCluster;
  readonly bucket: Bucket;
  readonly random: SeededRandom;
  readonly #world: World;
  readonly #isPromised: (operationId: string) => boolean;
  readonly #mints = new Moments<Mint>();
  readonly #hints = new Moments<HintBegun>();
  readonly #phases = new Moments<PhaseBegun>();
  readonly #events = new Moments<EventHeard>();
  #newestEpoch = 1;
  #active = true;

  constructor({ world, cluster, isPromised }: FaultParts, bucket: Bucket, random: SeededRandom) {
    this.#world = world;
    this.cluster = cluster;
    this.bucket = bucket;
    this.random = random;
    this.#isPromised = isPromised;
    cluster.watch.onMint = (node, key, tombstone) => this.#mints.add({ node, key, tombstone });
    cluster.watch.onHint = (node, key) => this.#hints.add({ node, key });
  }

  get isActive(): boolean {
    return this.#active;
  }

  stop(): void {
    this.#active = false;
  }

  onEvent(node: NodeId, event: NodeEvent): void {
    if (event.type === "ringInstalled" && event.epoch > this.#newestEpoch) {
      const { epoch, phase } = event;
      this.#newestEpoch = epoch;
      this.#phases.add({ node, epoch, phase });
    }
    this.#events.add({ node, event });
  }

  /** Resolves with the next write that fits, when it is staged and not yet durable anywhere. */
  mint(wanted: (mint: Mint) => boolean = () => true): Promise<Mint> {
    return this.#mints.next(wanted);
  }

  /** Resolves with the next hint that fits, when a node's shard gets it and has not committed it yet. */
  hint(wanted: (hint: HintBegun) => boolean): Promise<HintBegun> {
    return this.#hints.next(wanted);
  }

  /** Resolves when the first node has the next ring of this phase in force. The other nodes do not know of it yet. */
  phase(wanted: Phase): Promise<PhaseBegun> {
    return this.#phases.next(({ phase }) => phase === wanted);
  }

  /** Resolves with the next event that fits, of any node. */
  event(wanted: (heard: EventHeard) => boolean): Promise<EventHeard> {
    return this.#events.next(wanted);
  }

  /** Waits for `ms` virtual milliseconds, and at random for up to `more` in addition. */
  sleep(ms: number, more = 0): Promise<undefined> {
    return this.#world.sleep(more === 0 ? ms : ms + below(this.random, more));
  }

  get ids(): NodeId[] {
    return this.cluster.nodes.map(({ id }) => id);
  }

  /** The owners in the ring as it is now. */
  get owners(): NodeId[] {
    return this.cluster.ring.record.owners.map(({ id }) => id);
  }

  /** The primaries of a key in random order, and all other nodes. */
  aroundKey(key: string): { primaries: NodeId[]; others: NodeId[] } {
    const primaries = shuffle(this.random, [...this.cluster.primaries(this.bucket, key)]);
    return { primaries, others: this.ids.filter((id) => !primaries.includes(id)) };
  }

  /**
   * Cuts these nodes off from all others. Messages on their way between the two groups are lost. Within each group all
   * connections are open again.
   */
  part(some: readonly NodeId[]): void {
    if (!this.#active) return;
    this.note(`${some.join("+")} alone`);
    for (const a of this.ids) {
      for (const b of this.ids) {
        if (a === b) continue;
        if (some.includes(a) === some.includes(b)) this.#way(a, b, "release");
        else this.cut(a, b);
      }
    }
  }

  /** Stops all messages from `a` to `b`. Those on their way are lost. */
  cut(a: NodeId, b: NodeId): void {
    if (!this.#active) return;
    this.#way(a, b, "hold");
    this.#world.network.break(a, b);
  }

  /** Delays all messages from `a` to `b` until `release` or `heal`. */
  hold(a: NodeId, b: NodeId): void {
    if (this.#active) this.#way(a, b, "hold");
  }

  /** Delivers the messages that were delayed. */
  release(a: NodeId, b: NodeId): void {
    if (this.#active) this.#way(a, b, "release");
  }

  fillDisk(id: NodeId): void {
    if (!this.#active) return;
    this.note(`the disk of ${id} is full`);
    this.cluster.node(id).disk.isFull = true;
  }

  fillDiskToReserve(id: NodeId): void {
    if (!this.#active) return;
    this.note(`the disk of ${id} has only its reserve left`);
    this.cluster.node(id).disk.fillToReserve();
  }

  failNextCommit(id: NodeId): void {
    if (this.#active) this.cluster.node(id).disk.failNextCommit();
  }

  /**
   * The next commit is written but not synced, and the next start may find it. Resolves when that commit has failed.
   */
  async failNextSync(id: NodeId): Promise<void> {
    if (!this.#active) return;
    const { disk } = this.cluster.node(id);
    const failsInMs = await new Promise<number>((onCommit) => {
      disk.failNextSync({ comesBack: true, onCommit });
    });
    await this.sleep(failsInMs);
  }

  slowDisk(id: NodeId, commitMs: number): void {
    if (this.#active) this.cluster.node(id).disk.commitMs = commitMs;
  }

  /** Ends the process, and starts it again after `downMs`. */
  async crash(id: NodeId, downMs: number): Promise<void> {
    const node = this.cluster.node(id);
    if (!this.#active || !node.isRunning) return;
    node.crash();
    await this.sleep(downMs);
    if (this.#active) this.cluster.bringUp(node);
  }

  /** Erases the disk if the budget of losses allows it, and restarts the node at once. */
  async wipe(id: NodeId): Promise<boolean> {
    const node = this.cluster.node(id);
    if (!(await mayLose(this.cluster, node, this.#isPromised)) || !this.#active) return false;
    if (node.isRunning) node.crash();
    node.wipe();
    noteLoss(this.cluster, node);
    await this.sleep(20);
    if (this.#active) this.cluster.bringUp(node);
    return true;
  }

  /** Damages every row on the disk, if the budget of losses allows it. */
  async rot(id: NodeId): Promise<boolean> {
    const node = this.cluster.node(id);
    if (!(await mayLose(this.cluster, node, this.#isPromised)) || !this.#active) return false;
    node.rot([...node.disk.rowKeys().keys()]);
    noteLoss(this.cluster, node);
    return true;
  }

  heal(): void {
    if (!this.#active) return;
    this.cluster.healNetwork();
    for (const { disk } of this.cluster.nodes) disk.heal();
  }

  note(what: string): void {
    this.#world.log.add("ambush", what);
  }

  #way(a: NodeId, b: NodeId, verb: "hold" | "release"): void {
    this.#world.network[verb](this.cluster.node(a).address, this.cluster.node(b).address);
  }
}
