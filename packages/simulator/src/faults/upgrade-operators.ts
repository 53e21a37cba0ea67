import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import { isFailure, type StorageNode } from "@coterie/node";
import { Error_Code } from "@coterie/wire";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { World } from "../world/world.ts";
import type { UpgradeFault } from "./fault.ts";
import type { FaultParts } from "./fault-parts.ts";

const NEW = FEATURE_LEVEL;
/** How long the last orders may take. Nodes that crashed never answer theirs. */
const PATIENCE_MS = 12_000;
const FINALIZE_TRIES = 60;

/**
 * Operators who upgrade the nodes one by one, sometimes go back, and finalize the upgrade. From an order to finalize on
 * nobody goes back, unless the answer says that nothing was changed.
 */
export class UpgradeOperators {
  readonly #world: World;
  readonly #cluster: SimulatedCluster;
  readonly #old: number;
  readonly #count: FaultParts["count"];
  readonly #acting = new Set<Promise<void>>();
  /** Orders to finalize that have changed the cluster, or may still do so. */
  #orders = 0;
  #active = true;
  /** Sentences about nodes that were shut out of their cluster. */
  readonly violations: string[] = [];

  constructor({ world, cluster, count }: FaultParts) {
    this.#count = count;
    this.#world = world;
    this.#cluster = cluster;
    this.#old = cluster.featureLevel;
  }

  /** False if the fault does not fit this moment. */
  play(fault: UpgradeFault): boolean {
    if (fault.kind === "release") {
      const node = this.#cluster.at(fault.node);
      const level = fault.isNew ? NEW : this.#old;
      if (node.featureLevel === level || (!fault.isNew && this.#orders > 0)) return false;
      this.#install(node, level, fault.downMs);
      return true;
    }
    const { storageNode } = this.#cluster.at(fault.at);
    if (storageNode?.register === undefined) return false;
    const acting = this.#finalize(fault.at, storageNode).finally(() => this.#acting.delete(acting));
    this.#acting.add(acting);
    return true;
  }

  /** Call this when everything has healed. After an order to finalize, the nodes that were left behind are upgraded. */
  async stop(): Promise<void> {
    this.#active = false;
    const patience = this.#world.sleep(PATIENCE_MS);
    await this.#world.until(Promise.race([Promise.all(this.#acting), patience]), 60_000);
    if (this.#orders > 0) this.#installEverywhere();
  }

  /** Call this after `stop`. Few runs get as far as a finalized upgrade by chance. */
  async complete(): Promise<void> {
    const { nodes } = this.#cluster;
    this.#installEverywhere();
    for (let tries = 0; tries < FINALIZE_TRIES; tries++) {
      await this.#world.run(1_000);
      if (this.#cluster.ring.record.featureLevel === NEW) return;
      const { id, storageNode } = nodes[tries % nodes.length]!;
      if (storageNode?.register !== undefined)
        await this.#world.until(this.#finalize(id, storageNode), 60_000);
    }
    this.violations.push("the upgrade cannot be finalized although all has healed");
  }

  #installEverywhere(): void {
    this.#cluster.featureLevel = NEW;
    for (const node of this.#cluster.nodes) {
      if (node.featureLevel === this.#old) this.#install(node, NEW, 0);
    }
  }

  #install(node: SimulatedMachine, level: number, downMs: number): void {
    this.#world.log.add("operator", `installs the release of feature level ${level} on ${node.id}`);
    node.featureLevel = level;
    if (node.isRunning) node.crash();
    const bringUp = (): void => this.#cluster.bringUp(node);
    if (downMs === 0) bringUp();
    else {
      this.#world.time.after(downMs, () => {
        if (this.#active) bringUp();
      });
    }
  }

  async #finalize(at: string, { operators }: StorageNode): Promise<void> {
    this.#orders++;
    const told = await operators.upgrades.finalize();
    if (isFailure(told)) {
      this.#world.log.add("operator", `hears from ${at}: ${told.message}`);
      if (told.code !== Error_Code.IN_DOUBT) this.#orders--;
      return;
    }
    const { blockers, existed } = told;
    if (blockers.length > 0) {
      const names = blockers.map(({ node }) => node).join(", ");
      this.#world.log.add("operator", `hears from ${at} that the upgrade waits for ${names}`);
      this.#orders--;
      return;
    }
    const what = existed ? "there is nothing to finalize" : "the upgrade is finalized";
    this.#world.log.add("operator", `hears from ${at} that ${what}`);
    if (existed) return;
    this.#count("finalize");
    const { owners, next } = this.#cluster.ring.record;
    for (const { id } of [...owners, ...next]) {
      if (this.#cluster.node(id).featureLevel === NEW) continue;
      this.violations.push(`the upgrade was finalized while ${id} ran the old release`);
    }
  }
}
