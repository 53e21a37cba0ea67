import { below, pick, shuffle } from "@coterie/core";
import type { HarnessParts } from "../../src/clients/harness.ts";
import type { SimulatedMachine } from "../../src/cluster/simulated-machine.ts";
import { CommandLine } from "../../src/disasters/command-line.ts";

export const ZONES = ["a", "b", "c"];
const POLL_MS = 250;
/** What takes longer than this is stuck. */
const PATIENCE_MS = 180_000;

/** Small runs collect and compare all the time. Among many nodes that would be nearly all of their events. */
export function slowDown(node: SimulatedMachine): void {
  node.comparisonIntervalMs = 30_000;
  node.collection = { ...node.collection, intervalMs: 3_000 };
}

/** What happens to a large cluster. Each event lets time pass, and says what it saw. It throws if it gets stuck. */
export class LargeEvents {
  readonly #parts: HarnessParts;
  readonly #isPromised: (operation: string) => boolean;

  constructor(parts: HarnessParts, isPromised: (operation: string) => boolean) {
    this.#parts = parts;
    this.#isPromised = isPromised;
  }

  /** Each owner is stopped, or sometimes killed. The next one follows as soon as it serves again. */
  async rollingRestart(): Promise<string> {
    const { world, cluster, random } = this.#parts;
    const before = new Set(this.#owners.map(({ storageNode }) => storageNode));
    for (const node of shuffle(random, this.#owners)) {
      if (below(random, 4) > 0) await world.until(node.storageNode!.stop(), PATIENCE_MS);
      node.crash();
      await world.run(below(random, 500));
      cluster.bringUp(node);
      await this.#until(`${node.id} serves`, () => serves(node));
    }
    const restarted = this.#owners.filter(({ storageNode }) => !before.has(storageNode));
    return `restarted ${restarted.length} of ${before.size} owners`;
  }

  /** A zone loses its power. By the seed, it returns with its disks or with empty ones, or new nodes replace it. */
  async lostZone(): Promise<string> {
    const { world, cluster, random } = this.#parts;
    const zone = pick(random, ZONES);
    const victims = this.#owners.filter((node) => cluster.zoneOf(node) === zone);
    const survivors = this.#owners.filter((node) => !victims.includes(node));
    for (const node of victims) node.crash(true);
    await this.#until(`zone ${zone} counts as dead`, async () => {
      await world.run(2_000);
      const status = await world.until(survivors[0]!.storageNode!.operators.status(), PATIENCE_MS);
      const dead = "nodes" in status ? status.nodes.filter(({ state }) => state === "dead") : [];
      return victims.every((node) => dead.some(({ id }) => id === node.id));
    });
    const fate = (["returned", "wiped", "replaced"] as const)[world.seed % 3]!;
    const lost = fate === "returned" ? [] : victims.filter((node) => this.#loseDisk(node));
    const install = (node: SimulatedMachine): void => {
      slowDown(node);
      node.beginWith({ type: "join", seeds: survivors.slice(0, 3).map(({ address }) => address) });
    };
    for (const node of lost) install(node);
    const pairs = (fate === "replaced" ? lost : []).map((node) => {
      const place = cluster.nodes.indexOf(node);
      cluster.gone.add(node);
      cluster.renew(node, install);
      return `${node.id} ${cluster.nodes[place]!.id}`;
    });
    for (const node of victims) cluster.bringUp(node);
    await this.#until(`zone ${zone} serves`, () => cluster.nodes.every(serves));
    if (pairs.length > 0) {
      await this.#changeRing(`ring replace ${pairs.join(" ")}`, () =>
        lost.every((node) => cluster.isRemoved(node)),
      );
    }
    await this.#until(`zone ${zone} has recovered`, async () => {
      const stats = Promise.all(this.#owners.map((node) => node.stats()));
      return (await world.until(stats, PATIENCE_MS)).every(
        ({ recoveringPartitions }) => recoveringPartitions.length === 0,
      );
    });
    const count = fate === "returned" ? victims.length : lost.length;
    return `lost zone ${zone}: ${victims.length} dead, ${count} ${fate}`;
  }

  /** All members that own nothing join in one change. */
  async growth(): Promise<string> {
    const { cluster } = this.#parts;
    const before = this.#owners;
    const ids = cluster.nodes.filter((node) => !before.includes(node)).map(({ id }) => id);
    await this.#changeRing(
      `ring join ${ids.join(" ")}`,
      () => this.#owners.length === cluster.nodes.length,
    );
    return `grew from ${before.length} to ${this.#owners.length} owners`;
  }

  get #owners(): SimulatedMachine[] {
    const { cluster } = this.#parts;
    return cluster.ring.record.owners.map(({ id }) => cluster.node(id));
  }

  /** A sloppy write can have all its copies in one zone. The last disk with such a write is spared. */
  #loseDisk(node: SimulatedMachine): boolean {
    const { watch } = this.#parts.cluster;
    if (!watch.canLose(node.id, this.#isPromised)) return false;
    node.wipe();
    watch.lose(node.id);
    return true;
  }

  /** Repeats the command until the change has begun, and waits for its end. */
  async #changeRing(command: string, isDone: () => boolean): Promise<void> {
    const { world, cluster } = this.#parts;
    const commands = new CommandLine(this.#parts, cluster.nodes);
    await this.#until(`${command} is done`, async () => {
      if (cluster.ring.record.change !== undefined) return false;
      if (isDone()) return true;
      await commands.run(command);
      await world.run(1_000);
      return false;
    });
  }

  async #until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
    const { world } = this.#parts;
    const endMs = world.time.monotonicMs() + PATIENCE_MS;
    while (!(await isSo())) {
      if (world.time.monotonicMs() > endMs) throw new Error(`waited in vain until ${what}`);
      await world.run(POLL_MS);
    }
    world.log.add("operator", `sees that ${what}`);
  }
}

function serves({ storageNode }: SimulatedMachine): boolean {
  return storageNode !== undefined && storageNode.monitoring.whyNotReady === undefined;
}
