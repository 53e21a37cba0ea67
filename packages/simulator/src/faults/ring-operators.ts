import { create } from "@bufbuild/protobuf";
import { pick, randomBytes, type SeededRandom, toHex } from "@coterie/core";
import { ownersIn } from "@coterie/hash-ring/internal";
import { isFailure, type StorageNode } from "@coterie/node";
import {
  AmendRingChangeRequestSchema,
  BeginRingChangeRequestSchema,
  Error_Code,
  AmendRingChangeRequest_Order as Order,
} from "@coterie/wire";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { World } from "../world/world.ts";
import { ONE_CELL } from "./cell-plan.ts";
import type { FaultParts } from "./fault-parts.ts";
import { NodeRemoval } from "./node-removal.ts";
import type { RingFault } from "./ring-fault.ts";
import { RingForcing } from "./ring-forcing.ts";
import { type OperatorParts, OWNERS_MIN, type RingOrder } from "./ring-order.ts";

type Told = Awaited<ReturnType<RingOperations["begin" | "amend"]>>;
type RingOperations = StorageNode["operators"]["rings"];

const PATIENCE_MS = 12_000;
/** How long unfinished ring changes may take after everything has healed. */
const END_MS = 300_000;

/**
 * Operators who change the ring and do not know of one another. Like `coterie ring`, they send their orders to any
 * node.
 */
export class RingOperators {
  readonly #world: World;
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  readonly #parts: OperatorParts;
  readonly #acting = new Set<Promise<unknown>>();
  readonly #endings = new Set<Promise<unknown>>();
  #active = true;
  /**
   * One of them is about to force the ring, or has forced it. Until all nodes are back, nobody begins anything else.
   */
  #forcing = false;

  constructor(parts: FaultParts, random: SeededRandom) {
    this.#parts = { ...parts, random, operators: this, isActive: () => this.#active };
    this.#world = parts.world;
    this.#cluster = parts.cluster;
    this.#random = random;
  }

  /** False if the fault does not fit this moment. */
  play(fault: RingFault): boolean {
    if (this.#forcing) return false;
    const { change } = this.#knownRing() ?? {};
    switch (fault.kind) {
      case "ringMove":
        return this.#begin(fault.at, this.#moveOf(fault.nodes));
      case "ringRegroup":
        return this.#begin(fault.at, {
          case: "regroup",
          value: fault.asOne ? { cell: ONE_CELL } : {},
        });
      case "ringRivals": {
        const [one, other] = fault.nodes.map((node) => this.#moveOf([node]));
        const [here, there] = fault.at;
        const begun = this.#begin(here, one);
        return this.#begin(there, other) || begun;
      }
      case "ringWeight": {
        const { id: node } = this.#cluster.at(fault.node);
        return this.#begin(fault.at, {
          case: "weigh",
          value: { node, weight: fault.weight },
        });
      }
      case "ringPause":
        if (change === undefined || change.paused) return false;
        this.#world.time.after(fault.forMs, () => {
          if (this.#active) void this.#resume();
        });
        return this.#amend(fault.at, Order.PAUSE);
      case "ringAbort":
        return change !== undefined && this.#amend(fault.at, Order.ABORT);
      case "ringReplace":
      case "ringRemove":
        return this.#giveUp(fault);
      case "ringForce":
        return this.#force(fault);
    }
  }

  /**
   * From now on there are only orders that finish what was begun: a paused change goes on, a lost node is removed, and
   * a ring is forced.
   */
  async stop(): Promise<void> {
    this.#active = false;
    // Nodes that crashed never answer their orders.
    const patience = this.#world.sleep(PATIENCE_MS);
    await this.#world.until(Promise.race([Promise.all(this.#acting), patience]), 60_000);
    const endings = Promise.all(this.#endings).then(() => true);
    let isOver = false;
    void endings.then(() => {
      isOver = true;
    });
    const endMs = this.#world.time.monotonicMs() + END_MS;
    while (!isOver || this.#knownRing()?.change?.paused === true) {
      if (this.#world.time.monotonicMs() > endMs) return;
      await this.#world.run(1_000);
      await this.#world.until(this.#resume(), 60_000);
    }
  }

  /** Sends an order to a node that runs, and returns its answer. */
  async order(node: SimulatedMachine, change: RingOrder): Promise<string> {
    const { rings } = node.storageNode!.operators;
    const id = toHex(randomBytes(this.#random, 8));
    this.#world.log.add("operator", `orders at ${node.id}: ${JSON.stringify(change)}`);
    const told = await rings.begin(create(BeginRingChangeRequestSchema, { id, change }));
    return this.#hear(node, told);
  }

  /** `gone` are the nodes that the operator gives up when the ring is forced. */
  async amend(node: SimulatedMachine, order: Order, gone: readonly string[] = []): Promise<string> {
    const { rings } = node.storageNode!.operators;
    this.#world.log.add("operator", `orders at ${node.id}: ${Order[order]}`);
    const request = create(AmendRingChangeRequestSchema, { order, gone: [...gone] });
    const told = await rings.amend(request);
    const heard = this.#hear(node, told);
    if (order === Order.ABORT && heard === "done") this.#parts.reach("ring change aborted");
    return heard;
  }

  #hear(node: SimulatedMachine, told: Told): string {
    const { code, message } = isFailure(told) ? told : { code: undefined, message: "done" };
    if (code === Error_Code.INVALID) this.#parts.reach("order refused");
    if (code === Error_Code.IN_DOUBT) this.#parts.reach("order in doubt");
    this.#world.log.add("operator", `hears from ${node.id}: ${message}`);
    return message;
  }

  #begin(place: string, change: RingOrder | undefined): boolean {
    const node = this.#cluster.at(place);
    if (change === undefined || node.storageNode?.register === undefined) return false;
    this.#track(this.#acting, this.order(node, change));
    return true;
  }

  #amend(place: string, order: Order): boolean {
    const node = this.#cluster.at(place);
    if (node.storageNode?.register === undefined) return false;
    this.#track(this.#acting, this.amend(node, order));
    return true;
  }

  async #resume(): Promise<void> {
    if (this.#knownRing()?.change?.paused !== true) return;
    const running = this.#cluster.takingOrders;
    if (running.length === 0) return;
    await this.amend(pick(this.#random, running), Order.RESUME);
  }

  #giveUp(fault: Extract<RingFault, { wiped: boolean }>): boolean {
    const removal = new NodeRemoval({ ...this.#parts, fault, node: this.#cluster.at(fault.node) });
    if (!removal.isPossible()) return false;
    this.#track(this.#endings, removal.run());
    return true;
  }

  #force(fault: Extract<RingFault, { kind: "ringForce" }>): boolean {
    const forcing = new RingForcing({
      ...this.#parts,
      fault,
      replace: (node, forced) => {
        const at = fault.nodes.at(-1)!;
        const loss = { kind: "ringReplace", node: node.id, at, wiped: true, againMs: 0 } as const;
        const removal = new NodeRemoval({ ...this.#parts, fault: loss, node });
        this.#track(this.#endings, removal.giveUp(forced));
      },
    });
    this.#forcing = true;
    const forced = forcing.run().finally(() => {
      this.#forcing = false;
    });
    this.#track(this.#endings, forced);
    return true;
  }

  /** The first node decides whether they join or leave. Those that cannot do the same are left out. */
  #moveOf(places: readonly string[]): RingOrder | undefined {
    const record = this.#knownRing();
    if (record === undefined) return undefined;
    const first = this.#cluster.at(places[0]!);
    const { region } = first;
    const owners = record.owners.filter((owner) => owner.region === region);
    if (region !== undefined && (places.length <= 2 || owners.length === 0))
      return this.#moveInRegion(first, places.length > 1);
    const moved = places.map((place) => this.#cluster.at(place));
    const ids = moved.filter((node) => node.region === region).map(({ id }) => id);
    const owns = (id: string): boolean => record.owners.some((owner) => owner.id === id);
    const nodes = ids.filter((id) => owns(id) === owns(ids[0]!));
    if (!owns(ids[0]!)) {
      const zones = nodes.map((id) => this.#cluster.zoneOf(this.#cluster.node(id)));
      return {
        case: "join",
        value: { nodes, ...(region && { region }), ...(zones[0] && { zones }) },
      };
    }
    // One owner more than necessary stays. A late order may take another one away, and a register of two does not
    // survive the loss of one.
    const spare = Math.min(OWNERS_MIN, owners.length - OWNERS_MIN - 1);
    return spare <= 0 ? undefined : { case: "leave", value: { nodes: nodes.slice(0, spare) } };
  }

  /** The node joins or leaves. So does its whole region if `asRegion` is set, or if the node alone cannot. */
  #moveInRegion(node: SimulatedMachine, asRegion: boolean): RingOrder {
    const region = node.region!;
    const cluster = this.#cluster;
    const owners = ownersIn(cluster.ring.record.owners, region).map(({ id }) => id);
    if (!owners.includes(node.id)) {
      const joining = owners.length === 0 ? cluster.nodesIn(region) : [node];
      const zones = joining.map((each) => cluster.zoneOf(each));
      return { case: "join", value: { nodes: joining.map(({ id }) => id), region, zones } };
    }
    const hasBootstrapNode = region === cluster.nodes[0]!.region;
    // A cluster of one region lets owners leave below N. So a spare one stays, in case a late order takes another.
    const spare = owners.length === cluster.ring.record.owners.length ? 1 : 0;
    if (owners.length > OWNERS_MIN + spare && (hasBootstrapNode || !asRegion)) {
      return { case: "leave", value: { nodes: [node.id] } };
    }
    // The first region stays, so the last one moves in its place.
    if (hasBootstrapNode) return this.#moveInRegion(cluster.nodes.at(-1)!, true);
    return { case: "leave", value: { nodes: owners } };
  }

  #knownRing() {
    return this.#cluster.nodes.some(({ storageNode }) => storageNode?.ring !== undefined)
      ? this.#cluster.ring.record
      : undefined;
  }

  #track(among: Set<Promise<unknown>>, work: Promise<unknown>): void {
    const tracked = work.finally(() => among.delete(tracked));
    among.add(tracked);
  }
}
