import { encodeUtf8, type NodeId } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { FaultOf } from "./fault.ts";
import type { FaultParts } from "./fault-parts.ts";

/** How often to check whether every other node knows the new life of the original and will remember it. */
const MEET_TRIES = 40;
const MEET_MS = 250;
const COPY_MS_MAX = 60_000;
/** Time until an operator notices that a second cluster was founded. */
const NOTICE_MS = 2_000;

/**
 * Starts copies of disks beside their originals, and acts as the operator of a bootstrap node that has founded a second
 * cluster.
 */
export class IdentityFaults {
  readonly #options: FaultParts;
  /** The nodes that have founded a second cluster, or joined it. */
  readonly #strays = new Set<NodeId>();
  readonly #playing = new Set<Promise<void>>();
  #active = true;
  /** Sentences about copies that served, and about members that were told to end. */
  readonly violations: string[] = [];

  constructor(options: FaultParts) {
    this.#options = options;
  }

  /** Everything heals, so no node is stopped from now on. */
  stop(): void {
    this.#active = false;
  }

  /** Resolves when every copy was refused or stopped. */
  async ended(): Promise<void> {
    const all = Promise.all(this.#playing);
    await this.#options.world.until(all, COPY_MS_MAX);
  }

  /** The fault counts when the copy is started. False if the fault does not fit this moment. */
  playCopy(fault: FaultOf<"copy">): boolean {
    const { cluster } = this.#options;
    const node = cluster.at(fault.node);
    if (!node.isRunning || cluster.gone.has(node) || !node.storageNode?.clusterId.length)
      return false;
    this.#playing.add(this.#copy(fault, node));
    return true;
  }

  /**
   * The copy lacks a life that all other nodes know of, so it must never serve, whatever else happens. (A copy that is
   * as new as its original may take its place if the original is away for long. A scenario covers that.)
   */
  async #copy({ downMs, awayMs, forMs }: FaultOf<"copy">, node: SimulatedMachine): Promise<void> {
    const { world, cluster, reach, count } = this.#options;
    const disk = node.disk.copy();
    const copiedLife = node.storageNode?.lives.number ?? 0;
    // An operator has just put the original in its place. The copy would have the mark that makes other nodes accept
    // it.
    if (disk.spaces.meta.get(encodeUtf8("node/replaced")) !== undefined) return;
    this.#restart(node, downMs);
    for (let tries = 1; !this.#isMet(node, copiedLife); tries++) {
      if (tries === MEET_TRIES) return;
      await world.sleep(MEET_MS);
    }
    const copy = cluster.copyOf(node, disk);
    if (awayMs > 0 && this.#active) this.#restart(node, awayMs);
    count("copy");
    let isOver = false;
    const started = copy.start().then(
      () => {
        if (isOver) return;
        this.violations.push(`a copy of the disk of ${node.id} was let in as ${node.id}`);
      },
      () => reach("copy refused"),
    );
    await Promise.race([started, world.sleep(forMs)]);
    isOver = true;
    if (copy.isRunning) copy.crash();
    copy.stopListening();
  }

  /** Called with the events of all nodes after the cluster was founded. */
  onEvent(id: NodeId, event: NodeEvent): void {
    const { world, cluster } = this.#options;
    const node = cluster.node(id);
    if (event.type === "born" || (event.type === "joined" && this.#strays.has(event.via))) {
      this.#strays.add(id);
      world.time.after(NOTICE_MS, () => {
        this.#strays.delete(id);
        if (cluster.gone.has(node)) return;
        world.log.add("operator", `${id} is in a second cluster: it joins with an empty disk`);
        if (node.isRunning) node.crash();
        node.wipe();
        node.beginWith({ type: "join", seeds: cluster.addressesBeside(node) });
        cluster.bringUp(node);
      });
    } else if (event.type === "joined" && !event.recovering && this.#isOwner(id)) {
      this.violations.push(`${id} began with an empty disk, and answers for what it lacks`);
    } else if (event.type === "wentBack" && !node.isRolledBack) {
      this.violations.push(
        `${id} was told by ${event.witness} that its disk has gone back, which it has not`,
      );
    } else if (event.type === "barred" && !cluster.gone.has(node) && !cluster.isOutdated(node)) {
      this.violations.push(`${id} was told to end: ${event.reason}`);
    }
  }

  #isOwner(id: NodeId): boolean {
    return this.#options.cluster.ring.record.owners.some((owner) => owner.id === id);
  }

  #isMet(node: SimulatedMachine, copiedLife: number): boolean {
    const { cluster } = this.#options;
    const life = node.storageNode?.lives.number;
    // A node that has lost its disk counts its lives from the start again.
    if (life === undefined || life <= copiedLife || !node.isRunning) return false;
    return cluster.nodes.every(
      (other) => other === node || (other.storageNode?.lives.keptNumberOf(node.id) ?? 0) >= life,
    );
  }

  #restart(node: SimulatedMachine, downMs: number): void {
    const { world, cluster } = this.#options;
    if (node.isRunning) node.crash();
    world.time.after(downMs, () => cluster.bringUp(node));
  }
}
