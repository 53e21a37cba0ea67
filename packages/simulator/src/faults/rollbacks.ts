import { below, bytesEqual, encodeUtf8, type NodeId, type Random, shuffle } from "@coterie/core";
import type { MemorySnapshot } from "@coterie/shard-engine";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { FaultOf } from "./fault.ts";
import type { FaultParts } from "./fault-parts.ts";
import { noteLoss } from "./loss-budget.ts";

/** How often to look for a witness. The last look is late enough for a beat of the node to have spread. */
const LOOKS = 750;
const LOOK_MS = 20;
const WATCH_MS = 2;
/** Added to the answers of the witness, so that nodes that know nothing answer first. */
const WITNESS_DELAY_MS = 100;

export interface RollbackParts extends FaultParts {
  readonly mayLose: (node: SimulatedMachine) => Promise<boolean>;
  readonly isActive: () => boolean;
  /** Whether a fault may slow down or break a link now. */
  readonly areLinksHarmed: () => boolean;
  readonly normalDelay: () => number;
}

export function drawRollback(random: Random, nodes: readonly NodeId[]): FaultOf<"rollback"> {
  const duration = (): number => 20 * 2 ** below(random, 6);
  const [node, other] = shuffle(random, [...nodes]) as [NodeId, NodeId?];
  const behind = below(random, 2) === 0 ? other : undefined;
  const restarts = below(random, 4) > 0;
  return { kind: "rollback", node, restarts, behind, ageMs: 2 * duration(), downMs: duration() };
}

/**
 * Rolls disks back in place, and marks nothing. Such a disk is held to all promises if a *witness* can be asked: a node
 * that has heard of something that the disk lacks.
 */
export class Rollbacks {
  readonly #parts: RollbackParts;

  constructor(parts: RollbackParts) {
    this.#parts = parts;
  }

  /** The fault counts when the disk is rolled back. False if the fault does not fit this moment. */
  play(fault: FaultOf<"rollback">): boolean {
    const { cluster } = this.#parts;
    const node = cluster.at(fault.node);
    if (cluster.gone.has(node) || !node.storageNode?.clusterId.length) return false;
    const copy = node.disk.copy();
    // Other nodes accept a directory with an operator's mark, whatever it lacks.
    if (hasFact(copy, "replaced")) return false;
    void this.#rollBack(fault, node, copy);
    return true;
  }

  async #rollBack(
    { restarts, behind, ageMs, downMs }: FaultOf<"rollback">,
    node: SimulatedMachine,
    copy: MemorySnapshot,
  ): Promise<void> {
    const { world, cluster, mayLose, isActive, count } = this.#parts;
    const [store] = node.disk.revision;
    const copied = node.storageNode!.lives.present;
    const isWitness = (other: SimulatedMachine): boolean => {
      const present = node.storageNode?.lives.present;
      const known = other.storageNode?.lives.lastKnownOf(node.id);
      if (!present || !known || !bytesEqual(known.start, present.start)) return false;
      const isLater = !bytesEqual(known.start, copied.start) || known.beat > copied.beat;
      return isLater && hasFact(copy, `member/${other.id}`);
    };
    if (restarts) {
      node.crash();
      cluster.bringUp(node);
    }
    const away = behind === undefined ? undefined : cluster.at(behind);
    if (away?.isRunning) away.crash();
    await world.sleep(ageMs);
    if (away !== undefined) cluster.bringUp(away);
    const others = (): SimulatedMachine[] => cluster.nodes.filter((other) => other !== node);
    const isKnown = (): boolean => others().some(isWitness);
    for (let looks = 1; !(isKnown() && (await mayLose(node)) && isKnown()); looks++) {
      if (looks === LOOKS || !isActive()) return;
      await world.sleep(LOOK_MS);
    }
    // The disk was lost or restored meanwhile.
    if (node.disk.revision[0] !== store) return;
    const { number, present } = node.storageNode!.lives;
    const hasStored = (other: SimulatedMachine): boolean =>
      isWitness(other) && other.storageNode!.lives.keptNumberOf(node.id) === number;
    const isKnownToAll = !bytesEqual(present.start, copied.start) && others().every(hasStored);
    const witness = others().find(isWitness)!;
    node.crash();
    node.rollBack(copy);
    noteLoss(cluster, node);
    count("rollback");
    world.time.after(downMs, () => cluster.bringUp(node));
    if (!isKnownToAll) await this.#watch(node, witness);
  }

  /** If the witness may fail to answer the node's start, no promise holds. Then an operator marks the disk. */
  async #watch(node: SimulatedMachine, witness: SimulatedMachine): Promise<void> {
    const { world, cluster, areLinksHarmed, normalDelay, isActive } = this.#parts;
    const { network } = world;
    const process = witness.storageNode;
    const isCut = (from: SimulatedMachine, to: SimulatedMachine): boolean =>
      network.isHeld(from.address, to.address);
    const mayFail = (): boolean =>
      witness.storageNode !== process ||
      (node.isRunning && (witness.isPaused || node.isPaused || areLinksHarmed())) ||
      (node.isRunning && (isCut(node, witness) || isCut(witness, node)));
    network.delay(witness.address, node.address, () => WITNESS_DELAY_MS + normalDelay());
    while (node.isRolledBack && isActive() && !mayFail()) await world.sleep(WATCH_MS);
    network.delay(witness.address, node.address, normalDelay);
    if (!node.isRolledBack || !mayFail()) return;
    const wasRunning = node.isRunning;
    if (wasRunning) node.crash();
    node.restoreCopy(node.disk.copy());
    if (wasRunning) cluster.bringUp(node);
  }
}

function hasFact(disk: MemorySnapshot, key: string): boolean {
  return disk.spaces.meta.get(encodeUtf8(`node/${key}`)) !== undefined;
}
