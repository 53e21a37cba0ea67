import { pick } from "@coterie/core";
import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { saysNodeIsUnknown } from "../cluster/operator-reading.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import { mayLose, noteLoss } from "./loss-budget.ts";
import type { RingFault } from "./ring-fault.ts";
import { type OperatorParts, OWNERS_MIN, type RingOrder } from "./ring-order.ts";

export interface NodeRemovalParts extends OperatorParts {
  readonly fault: Extract<RingFault, { wiped: boolean }>;
  readonly node: SimulatedMachine;
}

/** The pause between two orders, and between two checks of their outcome. */
const AGAIN_MS = 500;
const ANSWER_MS = 10_000;
/** How often to check whether the budget of losses allows this loss. */
const LOSS_TRIES = 8;
/** Another ring change is aborted after this many attempts, because it may wait for the node that is gone. */
const PATIENCE = 6;

/**
 * The end of one node. It is killed within the budget of losses, and its operator orders its replacement or removal
 * until that is done. If its disk is left, it is started once more and must be refused. Then a new node takes its
 * place.
 */
export class NodeRemoval {
  readonly #parts: NodeRemovalParts;

  constructor(parts: NodeRemovalParts) {
    this.#parts = parts;
  }

  /** Whether the node runs, and enough other nodes exist for N. */
  isPossible(): boolean {
    const { cluster, node } = this.#parts;
    return (
      node.isRunning && !cluster.gone.has(node) && cluster.nodesIn(node.region).length > OWNERS_MIN
    );
  }

  async run(): Promise<void> {
    for (let tries = 1; !(await this.#mayLose()); tries++) {
      if (tries === LOSS_TRIES) return;
      await this.#parts.world.sleep(AGAIN_MS);
    }
    this.#parts.node.crash();
    await this.giveUp();
  }

  /** Gives up the node, which has just stopped. Its operator gives the first order after a pause, or at `ready`. */
  async giveUp(ready?: Promise<void>): Promise<void> {
    const { cluster, node, fault, count } = this.#parts;
    if (fault.wiped) node.wipe();
    noteLoss(cluster, node);
    cluster.gone.add(node);
    count(fault.kind);
    // Members forget a node that owned nothing and is long dead. Then there is nothing to remove.
    const isRefused = await this.#remove(ready);
    cluster.released.add(node);
    if (isRefused && !fault.wiped) await this.#startInVain();
    cluster.renew(node);
  }

  async #mayLose(): Promise<boolean> {
    const { cluster, node, isPromised, isActive } = this.#parts;
    return (await mayLose(cluster, node, isPromised)) && isActive() && this.isPossible();
  }

  /** True when the ring refuses the node's id from now on. False if no node knows it any more. */
  async #remove(ready: Promise<void> | undefined): Promise<boolean> {
    const { world, cluster, node, fault, random } = this.#parts;
    const ignorant = new Set<SimulatedMachine>();
    for (let tries = 1; ; tries++) {
      await (tries === 1 && ready !== undefined ? ready : world.sleep(AGAIN_MS));
      if (cluster.isRemoved(node)) return true;
      const running = cluster.takingOrders;
      if (running.length === 0) continue;
      const meant = cluster.at(fault.at);
      const knowing = running.filter((each) => !ignorant.has(each));
      // All must have said so, because a node that is down may still know it.
      if (cluster.nodes.every((each) => each === node || ignorant.has(each))) return false;
      if (knowing.length === 0) continue;
      const asked = tries === 1 && running.includes(meant) ? meant : pick(random, knowing);
      const heard = await Promise.race([this.#order(asked, tries), world.sleep(ANSWER_MS)]);
      if (saysNodeIsUnknown(heard, node.id)) ignorant.add(asked);
    }
  }

  async #order(asked: SimulatedMachine, tries: number): Promise<string | undefined> {
    const { cluster, node, operators } = this.#parts;
    const { change } = cluster.ring.record;
    if (change === undefined) return operators.order(asked, this.#change());
    const isOurs = change.nodes.includes(node.id) && /replace|remove/.test(change.kind);
    if (isOurs || tries % PATIENCE > 0) return undefined;
    return operators.amend(asked, Order.ABORT);
  }

  #change(): RingOrder {
    const { cluster, node, fault, random } = this.#parts;
    const { removed } = cluster.ring.record;
    const owners = cluster.ring.record.owners.filter(({ region }) => region === node.region);
    const owns = (id: string): boolean => owners.some((owner) => owner.id === id);
    const spares = cluster
      .nodesIn(node.region)
      .filter(({ id, isRunning }) => isRunning && !owns(id) && !removed.includes(id));
    const isNeeded = owners.length <= OWNERS_MIN || fault.kind === "ringReplace";
    if (owns(node.id) && spares.length > 0 && isNeeded) {
      return { case: "replace", value: { old: node.id, by: pick(random, spares).id } };
    }
    return { case: "remove", value: { nodes: [node.id] } };
  }

  /** Starts the node with its old directory. It must find out that it was removed, and serve nobody. */
  async #startInVain(): Promise<void> {
    const { cluster, node, fault } = this.#parts;
    void node.start().catch(() => {});
    await this.#parts.world.sleep(fault.againMs);
    if (node.isRunning) node.crash();
    cluster.watch.lose(node.id);
  }
}
