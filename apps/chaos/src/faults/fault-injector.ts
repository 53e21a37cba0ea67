import { fraction, type SeededRandom } from "@coterie/core";
import type { EventLog, RecordedClient } from "@coterie/simulator";
import type { ChaosCluster } from "../cluster/chaos-cluster.ts";
import type { Machine } from "../cluster/machine.ts";
import { damage } from "./damage.ts";
import { type ChaosFault, type ChaosFaultKind, drawFault } from "./fault.ts";
import { RingChanger } from "./ring-changer.ts";

export interface FaultInjectorOptions {
  readonly cluster: ChaosCluster;
  readonly clients: readonly RecordedClient[];
  readonly random: SeededRandom;
  readonly kinds: readonly ChaosFaultKind[];
  readonly log: EventLog;
  /** Whether all copies of all writes are where they belong. Until then no node may lose data. */
  readonly mended: () => Promise<boolean>;
}

/** Mean time between two faults. */
const MEAN_GAP_MS = 1_500;
/** How long to wait until all copies are where they belong. After that, the loss is skipped. */
const MEND_MS = 20_000;

/** Injects faults, several at a time, and undoes each when its time is over. */
export class FaultInjector {
  readonly #options: FaultInjectorOptions;
  readonly #ring: RingChanger;
  readonly #counts = new Map<ChaosFaultKind, number>();
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #underWay = new Set<Promise<void>>();
  #active = true;
  #drawsMissing = false;
  #failure: unknown;
  /** A node is about to lose data. Until the others have all copies, no other fault begins. */
  #mending = false;

  constructor(options: FaultInjectorOptions) {
    this.#options = options;
    this.#ring = new RingChanger(options.cluster, options.log);
    this.#next();
  }

  /** How often each fault was done. */
  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }

  /** The kinds of faults that were asked for, and have not happened yet. */
  get missing(): readonly ChaosFaultKind[] {
    return this.#options.kinds.filter((kind) => !this.#counts.has(kind));
  }

  /** From now on, draws the kinds that are missing. */
  drawMissing(): void {
    this.#drawsMissing = true;
  }

  /**
   * Whether faults are still injected. False after `healAll`, and if a fault could not be injected. That is not the
   * cluster's error, and `healAll` throws it.
   */
  get isActive(): boolean {
    return this.#active;
  }

  /** Stops all faults and undoes them. From then on every node is meant to run. */
  async healAll(): Promise<void> {
    const { log } = this.#options;
    this.#active = false;
    for (const timer of this.#timers) clearTimeout(timer);
    // A fault in progress may wait for other nodes, and may still stop one of them. So everything is healed before and
    // after it.
    this.#heal();
    await Promise.all(this.#underWay);
    if (this.#failure !== undefined) throw this.#failure;
    this.#heal();
    log.add("chaos", "everything heals");
  }

  #heal(): void {
    const { cluster } = this.#options;
    cluster.network.heal();
    cluster.smallDisk?.empty();
    for (const node of cluster.nodes) {
      node.process.signal("SIGCONT");
      node.start();
    }
  }

  #next(): void {
    const { random, kinds, cluster } = this.#options;
    if (kinds.length === 0) return;
    this.#later(-Math.log(1 - fraction(random)) * MEAN_GAP_MS, () => {
      const nodes = cluster.nodes.map(({ place }) => place);
      const missing = this.#drawsMissing ? this.missing : [];
      const fault = drawFault(random, missing.length > 0 ? missing : kinds, nodes);
      if (!this.#mending) this.#track(this.#do(fault));
      this.#next();
    });
  }

  #track(work: Promise<void>): void {
    const tracked = work
      .catch((error: unknown) => {
        this.#failure ??= error;
        this.#active = false;
      })
      .finally(() => this.#underWay.delete(tracked));
    this.#underWay.add(tracked);
  }

  async #do(fault: ChaosFault): Promise<void> {
    const { cluster, clients } = this.#options;
    const { network } = cluster;
    const node = "node" in fault ? cluster.node(fault.node) : undefined;
    switch (fault.kind) {
      case "kill":
      case "restart":
        if (!node!.process.isWanted) return;
        this.#did(fault, `${node!.id} ${fault.kind === "kill" ? "is killed" : "is stopped"}`);
        await this.#down(node!, fault.kind === "kill" ? "SIGKILL" : "SIGTERM", fault.forMs);
        return;
      case "killAll":
        this.#did(fault, "every node is killed");
        await Promise.all(
          cluster.nodes
            .filter((each) => each.process.isWanted)
            .map((each) => this.#down(each, "SIGKILL", fault.forMs)),
        );
        return;
      case "pause":
        if (!node!.isUp) return;
        this.#did(fault, `${node!.id} is paused for ${fault.forMs} ms`);
        node!.process.signal("SIGSTOP");
        this.#later(fault.forMs, () => node!.process.signal("SIGCONT"));
        return;
      case "partition":
        this.#did(
          fault,
          `the network parts ${fault.some.join("+")} from ${fault.others.join("+")}`,
        );
        for (const a of fault.some) {
          for (const b of fault.others) {
            network.cut(a, b);
            network.cut(b, a);
          }
        }
        this.#later(fault.forMs, () => this.#healNetwork());
        return;
      case "oneWay":
        this.#did(fault, `nothing of ${fault.from} reaches ${fault.to}`);
        network.cut(fault.from, fault.to);
        this.#later(fault.forMs, () => this.#healNetwork());
        return;
      case "reset":
        this.#did(fault, `connections of ${fault.from} and ${fault.to} break`);
        network.reset(fault.from, fault.to);
        return;
      case "slowNetwork":
        this.#did(fault, `${fault.node} is ${fault.delayMs} ms away`);
        network.slow(fault.node, fault.delayMs);
        this.#later(fault.forMs, () => this.#healNetwork());
        return;
      case "diskFull":
        this.#did(fault, "the small disk of one node is full");
        cluster.smallDisk!.fill();
        this.#later(fault.forMs, () => cluster.smallDisk!.empty());
        return;
      case "corrupt":
      case "wipe":
      case "ringReplace":
        await this.#lose(fault, node!);
        return;
      case "ringMove":
        await this.#move(fault, node!);
        return;
      case "clientVanish":
        this.#did(fault, "a client forgets what it has seen");
        clients[fault.client % clients.length]?.vanish();
    }
  }

  async #down(node: Machine, signal: "SIGTERM" | "SIGKILL", forMs: number): Promise<void> {
    await node.process.stop(signal);
    this.#later(forMs, () => node.start());
  }

  #healNetwork(): void {
    const { cluster, log } = this.#options;
    log.add("chaos", "the network heals");
    cluster.network.heal();
  }

  /**
   * Lets a node lose data, within the budget: one node at a time, when all acknowledged writes have all their copies.
   */
  async #lose(
    fault: Extract<ChaosFault, { kind: "corrupt" | "wipe" | "ringReplace" }>,
    node: Machine,
  ): Promise<void> {
    const { random, log } = this.#options;
    this.#mending = true;
    try {
      if (!(await this.#isMended()) || !node.isUp) return;
      await node.process.stop("SIGKILL");
      if (fault.kind === "ringReplace") {
        node.retire();
        this.#did(fault, `${node.id} is killed for good`);
        this.#track(this.#replace(node, fault.at));
        return;
      }
      if (fault.kind === "wipe") {
        node.wipe();
        this.#did(fault, `${node.id} loses its disk`);
      } else {
        const what = damage(node.spec.dataDirectory, fault.how, random);
        this.#did(fault, `${node.id} finds its database damaged: ${what}`);
        if (fault.how === "pages") log.add(node.id, await node.putDamagedAside());
      }
      this.#later(fault.forMs, () => node.start());
    } finally {
      this.#mending = false;
    }
  }

  /** Waits until the ring no longer needs the node, whatever happens meanwhile. Then a new node takes its place. */
  async #replace(node: Machine, at: string): Promise<void> {
    const { cluster, log } = this.#options;
    await this.#ring.replace(node, at);
    const another = cluster.renew(node);
    log.add("chaos", `${another.id} begins where ${node.id} was`);
  }

  async #move(
    fault: Extract<ChaosFault, { kind: "ringMove" }>,
    { id, isUp }: Machine,
  ): Promise<void> {
    const change = isUp ? await this.#ring.moveOf(id, fault.at) : undefined;
    if (change === undefined) return;
    this.#did(fault, `${id} is to ${change.case}`);
    await this.#ring.order(fault.at, change);
  }

  /** Waits until all copies are where they belong. Meanwhile, earlier faults are undone. */
  async #isMended(): Promise<boolean> {
    const endMs = performance.now() + MEND_MS;
    while (this.#active && performance.now() < endMs) {
      if (await this.#options.mended()) return this.#active;
      await new Promise((resolve) => setTimeout(resolve, 250));
    }
    return false;
  }

  #did({ kind }: ChaosFault, what: string): void {
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
    this.#options.log.add("chaos", what);
  }

  #later(afterMs: number, then: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      if (this.#active) then();
    }, afterMs);
    this.#timers.add(timer);
  }
}
