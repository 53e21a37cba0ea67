import { fraction, type NodeId, type Random, type Timer } from "@coterie/core";
import type { SimulatedClient } from "../clients/simulated-client.ts";
import { latencyMs, type SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { World } from "../world/world.ts";
import {
  type CellCrash,
  type Fault,
  type FaultKind,
  type FaultOf,
  IDENTITY_FAULT_KINDS,
  type PlannedFault,
  type RefusalFault,
  type RegionCut,
} from "./fault.ts";
import type { FaultParts } from "./fault-parts.ts";
import type { FaultSchedule } from "./fault-schedule.ts";
import type { IdentityFaults } from "./identity-faults.ts";
import { layLink } from "./link-fault.ts";
import { mayLose, mayLoseInSecondRegion, noteLoss } from "./loss-budget.ts";
import type { RingOperators } from "./ring-operators.ts";
import { Rollbacks } from "./rollbacks.ts";
import type { UpgradeOperators } from "./upgrade-operators.ts";

export interface NemesisOptions extends FaultParts {
  readonly clients: readonly SimulatedClient[];
  readonly schedule: FaultSchedule;
  /** Carry out what the schedule does to the ring. */
  readonly operators: RingOperators;
  readonly identities: IdentityFaults;
  readonly upgraders: UpgradeOperators;
  /** Whether to play the fault with this number. */
  readonly isKept: (number: number) => boolean;
}

/** These take place later or not at all, and are counted then. */
const COUNTED_LATER: readonly FaultKind[] = [
  "wipe",
  "restore",
  "rollback",
  "rot",
  ...IDENTITY_FAULT_KINDS,
  "ringReplace",
  "ringRemove",
  "ringForce",
  "finalize",
];

/** These slow down or break links without a cut between two addresses. */
const HARMS_OF_LINKS: readonly FaultKind[] = [
  "reset",
  "hang",
  "slowNetwork",
  "thinLink",
  "longLink",
  "regionCut",
];
/** For so long after such a fault, an attempt to connect may still suffer from it. */
const AFTERMATH_MS = 1_000;

/** Carries out a schedule of faults, and undoes each fault when its time is over. */
export class Nemesis {
  readonly #world: World;
  readonly #random: Random;
  readonly #cluster: SimulatedCluster;
  readonly #options: NemesisOptions;
  readonly #played: PlannedFault[] = [];
  readonly #normalDelay: () => number;
  /** Functions that undo leaps of clocks, and thin and long links. Each runs once. */
  readonly #undos = new Set<() => void>();
  readonly #rollbacks: Rollbacks;
  #linksHarmedUntilMs = 0;
  #startMs = 0;
  #cutUntilMs = 0;
  #active = false;
  #next: Timer | undefined;

  constructor(options: NemesisOptions) {
    const { world, cluster } = options;
    this.#options = options;
    this.#world = world;
    this.#cluster = cluster;
    this.#random = world.random.fork();
    const latencies = world.random.fork();
    this.#normalDelay = () => latencyMs(latencies);
    this.#rollbacks = new Rollbacks({
      ...options,
      mayLose: (node) => this.#mayLose(node),
      isActive: () => this.#active,
      areLinksHarmed: () => world.time.monotonicMs() < this.#linksHarmedUntilMs,
      normalDelay: this.#normalDelay,
    });
  }

  /** The faults that were done. */
  get played(): readonly PlannedFault[] {
    return this.#played;
  }

  start(): void {
    this.#active = true;
    this.#startMs = this.#world.time.monotonicMs();
    this.#await();
  }

  /** Stops all faults and undoes them: every node runs, and the network and the disks are well. */
  healAll(): void {
    this.#active = false;
    this.#next?.cancel();
    this.#options.identities.stop();
    this.#cluster.healNetwork();
    for (const undo of [...this.#undos]) undo();
    for (const node of this.#cluster.nodes) {
      this.#setDelay(node, this.#normalDelay);
      node.disk.heal();
      node.clock.rate = 1;
      node.refusesWrites = false;
      node.disarm();
      if (node.isPaused) node.resume();
      this.#cluster.bringUp(node);
    }
  }

  /** A cut between regions outlasts `healAll`, or short runs would never see a long one. */
  async waitForRegions(): Promise<void> {
    await this.#world.run(Math.max(0, this.#cutUntilMs - this.#world.time.monotonicMs()));
  }

  #await(): void {
    const planned = this.#options.schedule.next();
    if (planned === undefined) return;
    const dueMs = this.#startMs + planned.atMs - this.#world.time.monotonicMs();
    this.#next = this.#world.time.after(Math.max(0, dueMs), () => {
      if (this.#options.isKept(planned.number) && this.#do(planned.fault)) {
        this.#played.push(planned);
        const kind = countedAs(planned.fault);
        if (!COUNTED_LATER.includes(kind)) this.#options.count(kind);
      }
      this.#await();
    });
  }

  #cutRegions({ from, to, isOneWay, forMs }: RegionCut): boolean {
    const { geography, time } = this.#world;
    for (const other of to) {
      geography.cutOneWay(from, other);
      if (!isOneWay) geography.cutOneWay(other, from);
    }
    this.#cutUntilMs = time.monotonicMs() + forMs;
    time.after(forMs, () => geography.heal());
    return true;
  }

  #crashInEachCell({ nodes, downMs }: CellCrash): boolean {
    const cluster = this.#cluster;
    const running = nodes.map((place) => cluster.at(place)).filter(({ isRunning }) => isRunning);
    const victims = cluster.byCell(running).map(([first]) => first!);
    for (const node of victims) {
      node.crash();
      this.#later(downMs, () => cluster.bringUp(node));
    }
    return victims.length > 0;
  }

  #refuse({ node: id, forMs }: RefusalFault): boolean {
    const node = this.#cluster.at(id);
    if (node.refusesWrites) return false;
    this.#note(id, "refuses clients' writes");
    node.refusesWrites = true;
    this.#later(forMs, () => {
      node.refusesWrites = false;
    });
    return true;
  }

  #leap({ nodes, byMs, forMs }: FaultOf<"clockLeap">): boolean {
    this.#note(nodes.join("+"), `have clocks ${Math.round(byMs / 60_000)} minutes ahead`);
    const jump = (ms: number): void => {
      for (const id of nodes) this.#cluster.at(id).clock.offsetMs += ms;
    };
    jump(byMs);
    this.#undoAfter(forMs, () => jump(-byMs));
    return true;
  }

  #failSync({ node: id, comesBack, crashMs, downMs }: FaultOf<"syncError">): boolean {
    const node = this.#cluster.at(id);
    if (!node.isRunning) return false;
    this.#note(id, "does not sync its next commit");
    const onCommit = (afterMs: number): void => {
      if (crashMs === undefined) return;
      this.#later(afterMs + crashMs, () => {
        if (!node.isRunning) return;
        node.crash();
        this.#later(downMs, () => this.#cluster.bringUp(node));
      });
    };
    node.disk.failNextSync({ comesBack, onCommit });
    return true;
  }

  /** False if the fault does not fit this moment. */
  #do(fault: Fault): boolean {
    const { clients, operators, identities, upgraders } = this.#options;
    const { network } = this.#world;
    const node = "node" in fault ? this.#cluster.at(fault.node) : undefined;
    if (HARMS_OF_LINKS.includes(fault.kind)) {
      const endMs = this.#world.time.monotonicMs() + ("forMs" in fault ? fault.forMs : 0);
      this.#linksHarmedUntilMs = Math.max(this.#linksHarmedUntilMs, endMs + AFTERMATH_MS);
    }
    switch (fault.kind) {
      case "crash":
        if (!node!.isRunning) return false;
        node!.dieAt(fault, () => this.#later(fault.downMs, () => this.#cluster.bringUp(node!)));
        return true;
      case "pause":
        if (!node!.isRunning || node!.isPaused) return false;
        node!.pause();
        this.#later(fault.forMs, () => node!.resume());
        return true;
      case "partition":
        this.#cluster.splitNetwork(fault.some, fault.others);
        this.#later(fault.forMs, () => this.#cluster.healNetwork());
        return true;
      case "oneWay":
        this.#cluster.cutOneWay(fault.from, fault.to);
        this.#later(fault.forMs, () => this.#cluster.healNetwork());
        return true;
      case "reset":
        this.#note("network", `resets ${fault.from} and ${fault.to}`);
        network.break(...this.#addressesOf(fault));
        return true;
      case "hang":
        this.#note("network", `hangs ${fault.from} and ${fault.to}`);
        network.hang(...this.#addressesOf(fault));
        return true;
      case "slowNetwork":
        this.#note("network", `is slow around ${fault.node}`);
        this.#setDelay(node!, () => fault.delayMs * (0.5 + fraction(this.#random)));
        this.#later(fault.forMs, () => this.#setDelay(node!, this.#normalDelay));
        return true;
      case "slowDisk":
        this.#note(fault.node, "has a slow disk");
        node!.disk.commitMs = fault.commitMs;
        this.#later(fault.forMs, () => node!.disk.heal());
        return true;
      case "diskError":
        this.#note(fault.nodes.join("+"), "meet a disk error at their next commit");
        for (const id of fault.nodes) this.#cluster.at(id).disk.failNextCommit();
        return true;
      case "diskFull":
        this.#note(fault.nodes.join("+"), "have full disks");
        for (const id of fault.nodes) this.#cluster.at(id).disk.isFull = true;
        this.#later(fault.forMs, () => {
          for (const id of fault.nodes) this.#cluster.at(id).disk.heal();
        });
        return true;
      case "clockJump":
        node!.clock.offsetMs += fault.byMs;
        this.#note(fault.node, `has a clock off by ${node!.clock.offsetMs} ms`);
        return true;
      case "clockDrift":
        node!.clock.rate = fault.rate;
        this.#note(fault.node, `has a clock of rate ${fault.rate.toFixed(3)}`);
        return true;
      case "refound":
      case "wipe":
        void this.#lose(fault, node!, () => node!.wipe());
        return true;
      case "rot":
        void this.#rot(fault, node!);
        return true;
      case "restore": {
        if (!node!.isRunning) return false;
        const copy = node!.disk.copy();
        this.#later(fault.ageMs, () => {
          void this.#lose(fault, node!, () => node!.restoreCopy(copy));
        });
        return true;
      }
      case "rollback":
        return this.#rollbacks.play(fault);
      case "clientVanish":
        clients[fault.client % clients.length]!.vanish();
        return true;
      case "syncError":
        return this.#failSync(fault);
      case "clockLeap":
        return this.#leap(fault);
      case "refusal":
        return this.#refuse(fault);
      case "regionCut":
        return this.#cutRegions(fault);
      case "cellCrash":
        return this.#crashInEachCell(fault);
      case "thinLink":
      case "longLink":
        this.#undoAfter(fault.forMs, layLink(this.#world, this.#cluster, fault));
        return true;
      case "copy":
        return identities.playCopy(fault);
      case "release":
      case "finalize":
        return upgraders.play(fault);
      default:
        return operators.play(fault);
    }
  }

  /** Does nothing if the loss exceeds the budget that the design promises to survive. */
  async #lose(
    { kind, downMs, againMs }: FaultOf<"wipe" | "restore" | "refound">,
    node: SimulatedMachine,
    lose: () => void,
  ): Promise<void> {
    if (!(await this.#mayLose(node))) return;
    if (node.isRunning) node.crash();
    lose();
    noteLoss(this.#cluster, node);
    this.#options.count(kind);
    this.#later(downMs, () => {
      this.#cluster.bringUp(node);
      this.#later(againMs, () => {
        if (!node.isRunning) return;
        node.crash();
        this.#cluster.bringUp(node);
      });
    });
  }

  async #rot({ kind, rows }: FaultOf<"rot">, node: SimulatedMachine): Promise<void> {
    if (!(await this.#mayLose(node))) return;
    node.rot(rows);
    noteLoss(this.#cluster, node);
    this.#options.count(kind);
  }

  async #mayLose(node: SimulatedMachine): Promise<boolean> {
    const { cluster, isPromised } = this.#options;
    const isFirst = await mayLose(cluster, node, isPromised);
    return (isFirst || mayLoseInSecondRegion(cluster, node, isPromised)) && this.#active;
  }

  #addressesOf({ from, to }: { from: NodeId; to: NodeId }): [string, string] {
    return [this.#cluster.at(from).address, this.#cluster.at(to).address];
  }

  #setDelay(node: SimulatedMachine, delayMs: () => number): void {
    for (const peer of this.#cluster.nodes) {
      if (peer === node) continue;
      this.#world.network.delay(node.address, peer.address, delayMs);
      this.#world.network.delay(peer.address, node.address, delayMs);
    }
  }

  #later(afterMs: number, undo: () => void): void {
    this.#world.time.after(afterMs, () => {
      if (this.#active) undo();
    });
  }

  /** Calls `undo` after this time, or in `healAll` if that comes first. */
  #undoAfter(afterMs: number, undo: () => void): void {
    const once = (): void => {
      if (this.#undos.delete(once)) undo();
    };
    this.#undos.add(once);
    this.#world.time.after(afterMs, once);
  }

  #note(who: string, what: string): void {
    this.#world.log.add(who, what);
  }
}

function countedAs(fault: Fault): FaultKind {
  if (fault.kind === "regionCut") return fault.isOneWay ? "oneWay" : "partition";
  if (fault.kind === "ringRegroup") return "ringMove";
  return fault.kind === "cellCrash" ? "crash" : fault.kind;
}
