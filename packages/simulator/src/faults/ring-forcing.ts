import { below, pick } from "@coterie/core";
import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { saysMajorityAnswers } from "../cluster/operator-reading.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { RingFault } from "./ring-fault.ts";
import { type OperatorParts, OWNERS_MIN } from "./ring-order.ts";

export interface RingForcingParts extends OperatorParts {
  readonly fault: Extract<RingFault, { kind: "ringForce" }>;
  /** Gives up a stopped node, and orders its replacement as soon as the ring is `forced`. */
  readonly replace: (node: SimulatedMachine, forced: Promise<void>) => void;
}

/** The pause between two orders, and between two checks of their outcome. */
const AGAIN_MS = 500;
/** The pause between two checks whether the ring is still and no other disk is lost, and the number of these checks. */
const LOOK_MS = 50;
const LOOKS = 200;
const ANSWER_MS = 15_000;

/**
 * A majority of the owners stops at one moment. Their operator assumes that they are gone and forces the ring without
 * them. Then they come back with their old disks, so nothing is lost. They come back one after another, because a
 * majority that is back together behind a network partition would continue under the old ring. When they stop, all
 * nodes serve under one ring, which may be at the end of a change.
 */
export class RingForcing {
  readonly #parts: RingForcingParts;

  constructor(parts: RingForcingParts) {
    this.#parts = parts;
  }

  /** Whether all nodes run and serve under one ring of this phase. */
  #isStill(wanted: "stable" | "switched"): boolean {
    const { nodes } = this.#parts.cluster;
    const epochs = new Set(nodes.map(({ storageNode }) => storageNode?.ring?.record.epoch));
    if (epochs.size !== 1 || epochs.has(undefined)) return false;
    const { phase, owners } = this.#parts.cluster.ring.record;
    return phase === wanted && owners.length > 2;
  }

  async run(): Promise<void> {
    const { world, cluster, fault, isActive, count, random } = this.#parts;
    const phase = !fault.replaces && below(random, 3) === 0 ? "switched" : "stable";
    const isStill = (): boolean => this.#isStill(phase);
    for (let looks = 1; !(isStill() && (await cluster.isWhole()) && isStill());) {
      if (looks++ === LOOKS || !isActive()) return;
      await world.sleep(LOOK_MS);
    }
    if (!isActive()) return;
    const stopped = this.#majority();
    const before = this.#generation();
    for (const node of stopped) {
      node.crash(fault.power);
      cluster.withheld.add(node);
    }
    world.log.add("operator", `loses ${stopped.map(({ id }) => id).join("+")} in a ${phase} ring`);
    count(fault.kind);
    const forced = this.#force(stopped, before);
    const lost = fault.replaces ? stopped.find((node) => this.#mayLose(node)) : undefined;
    if (lost !== undefined) this.#parts.replace(lost, forced);
    await forced;
    for (const node of stopped) {
      cluster.withheld.delete(node);
      cluster.bringUp(node);
      while (!this.#follows(node)) await world.sleep(AGAIN_MS);
    }
  }

  /** New nodes join through the bootstrap node, so it stays. */
  #mayLose(node: SimulatedMachine): boolean {
    const { cluster, isPromised } = this.#parts;
    const { nodes, watch } = cluster;
    return (
      node !== nodes[0] &&
      cluster.nodesIn(node.region).length > OWNERS_MIN &&
      watch.canLose(node.id, isPromised)
    );
  }

  #majority(): SimulatedMachine[] {
    const { cluster, fault } = this.#parts;
    const { owners } = cluster.ring.record;
    return fault.nodes
      .map((place) => cluster.at(place))
      .filter(({ id }) => owners.some((owner) => owner.id === id))
      .slice(0, Math.floor(owners.length / 2) + 1);
  }

  /** Repeats the order until the other nodes follow a new generation of the register. */
  async #force(stopped: readonly SimulatedMachine[], before: number): Promise<void> {
    const { world, cluster, operators, random } = this.#parts;
    const gone = stopped.map(({ id }) => id);
    await world.sleep(this.#parts.fault.downMs);
    for (;;) {
      const running = cluster.takingOrders;
      if (running.length > 0) {
        const order = operators.amend(pick(random, running), Order.FORCE, gone);
        const heard = await Promise.race([order, world.sleep(ANSWER_MS)]);
        const isDone = heard === "done" || saysMajorityAnswers(heard);
        if (isDone && this.#generation() > before) return;
      }
      await world.sleep(AGAIN_MS);
    }
  }

  #follows(node: SimulatedMachine): boolean {
    return this.#parts.cluster.gone.has(node) || generationOf(node) === this.#generation();
  }

  /** The newest generation of the register that any node follows. */
  #generation(): number {
    return Math.max(...this.#parts.cluster.nodes.map(generationOf));
  }
}

function generationOf({ storageNode }: SimulatedMachine): number {
  return storageNode?.register?.generation ?? 0;
}
