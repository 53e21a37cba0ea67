import { below, type NodeId, pick, shuffle } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import type { MemorySnapshot } from "@coterie/shard-engine";
import type { Loss } from "../checkers/excuses.ts";
import type { Violation } from "../checkers/violation.ts";
import type { FinalState } from "../cluster/final-state.ts";
import { asksToReuseIds } from "../cluster/operator-reading.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import { DISASTER_KINDS } from "../faults/region-plan.ts";
import { CommandLine } from "./command-line.ts";
import { DisasterClients, type DisasterParts } from "./disaster-clients.ts";
import type { Tellers } from "./tellers.ts";

/** As in a real cluster. Frequent comparisons would soon hide a replica that wrongly counts as complete. */
const COMPARISON_MS = 600_000;
/** A recovery takes minutes, and constant rounds would be most of its events. */
const COLLECTION_MS = 2_000;
/** The time in which a node that has started meets the others. */
const MEET_MS = 3_000;
/** The time after which the others take a silent node for dead. */
const DEAD_MS = 15_000;
const ATTEMPTS_MAX = 10;
const ADVICE_MS = 1_000;
const ADVICE_ROUNDS = 120;

/**
 * The last act of a run. Under load, a zone, a region, or a region and one more node are lost. The operator first tries
 * commands at random, and then follows only the advice of `coterie ring status`. That must make the cluster well.
 */
export class Disaster {
  readonly kind: (typeof DISASTER_KINDS)[number];
  readonly violations: Violation[] = [];
  readonly #parts: DisasterParts;
  /** The region that is hit. */
  readonly #region: string;
  #victims: readonly SimulatedMachine[];
  readonly #survivors: readonly SimulatedMachine[];
  readonly #backups: ReadonlyMap<SimulatedMachine, MemorySnapshot>;
  readonly #commands: CommandLine;
  readonly #clients: DisasterClients;
  readonly #tellers: Tellers | undefined;

  /** The cluster must be well. */
  constructor(parts: DisasterParts, tellers?: Tellers) {
    const { world, cluster, random } = parts;
    const spared = pick(random, cluster.ring.regions);
    this.#parts = parts;
    this.kind = pick(random, DISASTER_KINDS);
    this.#region = shuffle(random, world.geography.regions).find((name) => name !== spared)!;
    this.#victims = this.#drawVictims();
    this.#survivors = cluster.nodes.filter((node) => !this.#victims.includes(node));
    this.#backups = new Map(this.#victims.map((node) => [node, node.disk.copy()]));
    this.#commands = new CommandLine(parts, this.#survivors);
    this.#clients = new DisasterClients(parts);
    this.#tellers = tellers;
  }

  #drawVictims(): SimulatedMachine[] {
    const { cluster, random } = this.#parts;
    const region = cluster.nodesIn(this.#region);
    const others = cluster.nodes.filter((node) => !region.includes(node));
    if (this.kind === "regionLoss") return region;
    if (this.kind === "regionAndNodeLoss") return [...region, pick(random, others)];
    // If the ring knows no zones, one of them can hold two replicas of a key.
    const zone = cluster.zoneOf(pick(random, region));
    return zone === ""
      ? region.slice(0, 2)
      : region.filter((node) => cluster.zoneOf(node) === zone);
  }

  async play(): Promise<Loss> {
    const { world, random } = this.#parts;
    await this.#prepare();
    const loss = await this.#strike();
    if (below(random, 2) === 0) await this.#giveUpAtOnce();
    for (let left = below(random, ATTEMPTS_MAX + 1); left > 0; left--) {
      await world.run(pick(random, [0, 300, 1_000, 6_000]));
      await this.#attempt();
    }
    if ((await this.#followAdvice()) && (await this.#addRegion())) await this.#tidyUp();
    await this.#clients.stop();
    await this.#tellers?.stop();
    await this.#commands.repair();
    return loss;
  }

  /** Call this when the nodes agree. */
  async judge(final: FinalState): Promise<Violation[]> {
    return [
      ...(await this.#clients.judge(final)),
      ...((await this.#tellers?.judge(this.#commands.hasAcceptedLoss)) ?? []),
    ];
  }

  /** A real process ends when it is barred. */
  onEvent(id: NodeId, { type }: NodeEvent): void {
    const { world, cluster } = this.#parts;
    const node = cluster.node(id);
    if (type !== "barred" || !this.#victims.includes(node)) return;
    cluster.gone.add(node);
    world.time.after(0, () => node.crash());
  }

  async #prepare(): Promise<void> {
    const { world, cluster, random } = this.#parts;
    for (const node of cluster.nodes) this.#configure(node);
    await this.#restart(cluster.nodes, 0);
    if (below(random, 4) > 0) await this.#addRegion();
    await this.#clients.begin();
    await this.#tellers?.begin();
    await world.run(below(random, 2_000));
    if (below(random, 3) > 0) return;
    // An outage leaves replicas behind, and the operator repairs them.
    await this.#restart(cluster.nodesIn(pick(random, cluster.ring.regions)), 3_000);
    await this.#clients.checkRepair(() => this.#commands.repair());
  }

  async #strike(): Promise<Loss> {
    const { world, cluster, random } = this.#parts;
    if (!cluster.ring.regions.includes(this.#region)) await this.#join(this.#region);
    else if (below(random, 2) === 0) await this.#changeRing();
    await world.run(below(random, pick(random, [300, 3_000])));
    if (below(random, 2) === 0) {
      world.geography.cutOff(this.#region);
      await world.run(pick(random, [500, 10_000, 10_000]));
    }
    const nodes = this.#victims.map(({ id }) => id);
    world.log.add("operator", `loses ${nodes.join("+")} in a ${cluster.ring.record.phase} ring`);
    for (const node of this.#victims) {
      node.crash(true);
      cluster.watch.lose(node.id);
    }
    world.geography.heal();
    this.#tellers?.onLoss(nodes, cluster.ring);
    return this.#clients.onLoss(nodes, cluster.ring);
  }

  #changeRing(): Promise<unknown> {
    const { cluster, random } = this.#parts;
    const { id, region } = pick(random, cluster.nodes);
    if (!cluster.ring.isOldOrNewOwner(id)) return this.#join(region!);
    const changes = [`weight ${id} 4`, `leave ${id}`, `leave --region ${this.#region}`];
    return this.#commands.run(`ring ${pick(random, changes)}`);
  }

  /** The two obvious first moves. Random attempts seldom get their order right. */
  async #giveUpAtOnce(): Promise<unknown> {
    const { world, cluster, random } = this.#parts;
    await world.run(DEAD_MS);
    if (cluster.ring.regions.length > 2 && below(random, 2) === 0)
      return this.#commands.run(`ring remove --region ${this.#region} --accept-loss`);
    const owners = this.#victims.filter(({ id }) => cluster.ring.isOldOrNewOwner(id));
    await this.#commands.run(`ring force ${idsOf(owners)} --yes`);
    return this.#replace(owners, " --accept-loss");
  }

  /** One thing that an operator in a hurry may try. The product has to refuse what is unsafe. */
  async #attempt(): Promise<unknown> {
    const { cluster, random } = this.#parts;
    const down = this.#victims.filter(({ isRunning }) => !isRunning);
    const owners = down.filter(({ id }) => cluster.ring.isOldOrNewOwner(id));
    const some = below(random, 3) > 0 ? owners : owners.filter(() => below(random, 2) === 0);
    const flag = below(random, 4) > 0 ? " --accept-loss" : "";
    const homed = cluster.ring.record.linearizable?.find(({ home }) => home === this.#region);
    return pick<() => unknown>(random, [
      () => this.#commands.run(`ring force ${idsOf(owners)} --yes`),
      () => this.#commands.run(`ring force ${idsOf(some)} --yes`),
      () => this.#commands.run("ring abort"),
      () => this.#commands.run("ring resume --accept-loss"),
      () => this.#commands.run(`ring remove ${idsOf(some)}${flag}`),
      () => this.#commands.run(`ring remove --region ${this.#region}${flag}`),
      () => this.#replace(some, flag),
      () => this.#replace(owners, flag),
      () => homed && this.#commands.run(`bucket drop ${homed.name} --yes`),
      () => this.#commands.run(`repair${flag}`),
      () => this.#join(this.#region),
      () => this.#bringBack(some),
      () => this.#restart([pick(random, this.#survivors)], below(random, 1_000)),
    ])();
  }

  async #replace(lost: readonly SimulatedMachine[], flag: string): Promise<void> {
    await this.#renew(lost);
    const pairs = lost.flatMap((old) => [old, this.#successorOf(old)]);
    await this.#commands.run(`ring replace ${idsOf(pairs)}${flag}`);
  }

  /** With their own disks, empty ones or old copies. One after the other, as the manual demands after a force. */
  async #bringBack(lost: readonly SimulatedMachine[]): Promise<void> {
    const { world, cluster, random } = this.#parts;
    const disks = pick(random, [["own"], ["empty"], ["copy"], ["own", "empty", "copy"]]);
    for (const node of lost.filter((each) => !cluster.gone.has(each))) {
      const disk = pick(random, disks);
      if (disk === "empty") node.wipe();
      if (disk === "copy") node.restoreCopy(this.#backups.get(node)!);
      this.#startOnce(node);
      await world.run(MEET_MS);
    }
  }

  /** Returns whether the cluster got well. */
  async #followAdvice(): Promise<boolean> {
    const { world, cluster } = this.#parts;
    let waitsFor = "";
    for (let round = 0; round < ADVICE_ROUNDS; round++) {
      await this.#renew(this.#victims.filter((node) => !node.isRunning || cluster.isRemoved(node)));
      await this.#addSpares();
      const { state, advice } = (await this.#commands.ringStatus()) ?? {};
      const isStable = state?.phase === "stable" && state.epoch === cluster.ring.record.epoch;
      if (isStable && advice === undefined) return true;
      const blockers = state?.blockers.map(({ node, reason }) => `${node}: ${reason}`);
      waitsFor = `it says "${advice?.text ?? ""}", [${advice?.withoutData ?? ""}] lack data, and the ${state?.phase} ring waits for [${blockers}]`;
      if (advice?.command.length)
        await this.#commands.run([...advice.command, ...advice.flags].join(" "));
      if (advice && asksToReuseIds(advice.text)) await this.#reuse(advice.lost);
      await world.run(ADVICE_MS);
    }
    const detail = `the advice of ring status does not make the cluster well: ${waitsFor}`;
    this.violations.push({ checker: "recovery", key: undefined, detail });
    return false;
  }

  /** If the region is not in the ring, it joins, perhaps under a name that was used before. */
  async #addRegion(): Promise<boolean> {
    if (!this.#parts.cluster.ring.regions.includes(this.#region)) await this.#join(this.#region);
    return this.#followAdvice();
  }

  /** Removes the lost nodes that owned nothing. Then the power of all removed machines may return at once. */
  async #tidyUp(): Promise<void> {
    const { world, cluster, random } = this.#parts;
    for (const node of this.#victims) {
      if (node.isRunning || cluster.isRemoved(node)) continue;
      await this.#commands.run(`ring remove ${node.id} --accept-loss`);
      await this.#followAdvice();
    }
    if (below(random, 2) === 0) return;
    const removed = this.#victims.filter((node) => cluster.isRemoved(node));
    for (const node of removed) this.#startOnce(node);
    await world.run(MEET_MS);
    for (const node of removed) await this.#clients.checkRemoved(node);
    for (const node of removed) node.crash();
  }

  async #join(region: string): Promise<void> {
    const spares = this.#sparesIn(region);
    if (spares.length > 0)
      await this.#commands.run(`ring join ${idsOf(spares)} --region ${region}`);
  }

  /** Gives these machines up, and starts new ones in their places. */
  async #renew(lost: readonly SimulatedMachine[]): Promise<void> {
    const { world, cluster } = this.#parts;
    const present = lost.filter((node) => cluster.nodes.includes(node));
    for (const node of present) {
      if (node.isRunning) node.crash();
      cluster.gone.add(node);
      cluster.renew(node, (successor) => this.#configure(successor));
    }
    if (present.length > 0) await world.run(MEET_MS);
  }

  /** Starts empty machines under the ids of lost ones. */
  async #reuse(ids: readonly NodeId[]): Promise<void> {
    const { world, cluster } = this.#parts;
    for (const old of this.#victims.filter(({ id }) => ids.includes(id))) {
      this.#victims = this.#victims.filter((node) => node !== old);
      cluster.gone.delete(old);
      old.wipe();
      cluster.addBeside(this.#successorOf(old), (node) => this.#configure(node), old.id);
      await world.run(MEET_MS);
    }
  }

  /** Each lost owner needs a member in its region that owns nothing. The first successors may have joined instead. */
  async #addSpares(): Promise<void> {
    const { world, cluster } = this.#parts;
    const { ring } = cluster;
    if (ring.record.phase !== "stable") return;
    const lost = [...cluster.gone].filter(({ id }) => ring.isOldOrNewOwner(id));
    for (const node of lost) {
      const needed = lost.filter(({ region }) => region === node.region).length;
      if (this.#sparesIn(node.region!).length >= needed) continue;
      cluster.addBeside(this.#successorOf(node), (spare) => this.#configure(spare));
      await world.run(MEET_MS);
    }
  }

  #sparesIn(region: string): SimulatedMachine[] {
    const { cluster } = this.#parts;
    return cluster.nodesIn(region).filter(({ id }) => !cluster.ring.isOldOrNewOwner(id));
  }

  #successorOf({ clientAddress }: SimulatedMachine): SimulatedMachine {
    return this.#parts.cluster.nodes.find((node) => node.clientAddress === clientAddress)!;
  }

  #configure(node: SimulatedMachine): void {
    node.comparisonIntervalMs = COMPARISON_MS;
    node.collection = { ...node.collection, intervalMs: COLLECTION_MS };
    node.beginWith({ type: "join", seeds: this.#survivors.map(({ address }) => address) });
  }

  #startOnce(node: SimulatedMachine): void {
    node.start().catch((error) => this.#parts.world.log.add(node.id, `cannot start: ${error}`));
  }

  async #restart(nodes: readonly SimulatedMachine[], downMs: number): Promise<void> {
    const { world, cluster } = this.#parts;
    for (const node of nodes) node.crash();
    await world.run(downMs);
    for (const node of nodes) cluster.bringUp(node);
    await world.run(MEET_MS);
  }
}

function idsOf(nodes: readonly SimulatedMachine[]): string {
  return nodes.map(({ id }) => id).join(" ");
}
