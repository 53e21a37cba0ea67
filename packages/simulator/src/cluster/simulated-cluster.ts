import {
  assert,
  encodeUtf8,
  fraction,
  type NodeId,
  type Random,
  randomBytes,
  toHex,
} from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import type { Beginning } from "@coterie/node";
import type { Bucket } from "@coterie/quorum";
import { beginChange, type ChangeRequest } from "@coterie/rebalance";
import {
  encodeRowKey,
  type MemorySnapshot,
  parseRowKey,
  partitionOfRow,
} from "@coterie/shard-engine";
import type { World } from "../world/world.ts";
import { disagreementsOf } from "./agreement.ts";
import type { FinalState, ReplicaState } from "./final-state.ts";
import { type Held, HintWatch } from "./hint-watch.ts";
import { type Layout, placesOf } from "./layout.ts";
import { LoadWatch } from "./load-watch.ts";
import type { ProtocolState } from "./protocol-state.ts";
import { ShardWatch } from "./shard-watch.ts";
import { type MachineSettings, SimulatedMachine } from "./simulated-machine.ts";

export interface SimulatedClusterOptions extends Layout, MachineSettings {
  readonly nodes: number;
  /** How many of them own something at first. Default: all. */
  readonly owners?: number;
  readonly partitions: number;
  /** The bucket that clients use. */
  readonly bucket: Bucket;
  readonly reach: (state: ProtocolState) => void;
}

/** The nodes of one run, and what can be done to them. */
export class SimulatedCluster {
  readonly watch: ShardWatch;
  readonly load: LoadWatch;
  /** Nodes that lost their disk and may still lack data, or that are to be removed. */
  readonly mending = new Set<SimulatedMachine>();
  /** The losses of disks since `isWhole` was last true. */
  readonly lostSinceWhole: SimulatedMachine[] = [];
  #lastRing: RingView | undefined;
  /** Nodes that operators gave up. They are not started again. */
  readonly gone = new Set<SimulatedMachine>();
  /** Nodes in `gone` that the ring does without, because others have what they held. */
  readonly released = new Set<SimulatedMachine>();
  /** The release that is installed on new machines, by the highest feature level that it knows. */
  featureLevel: number;
  /** Nodes that stay down until an operator has forced the ring without them. */
  readonly withheld = new Set<SimulatedMachine>();
  readonly #world: World;
  readonly #options: SimulatedClusterOptions;
  readonly #places: NodeId[];
  readonly #zones: string[];
  readonly #nodes: SimulatedMachine[];
  readonly #latencies: Random;
  #copies = 0;

  constructor(options: SimulatedClusterOptions) {
    const { world, partitions, bucket, hintBytesMax, reach } = options;
    this.#world = world;
    this.#options = options;
    this.load = new LoadWatch(world.time);
    this.featureLevel = options.featureLevel ?? FEATURE_LEVEL;
    this.watch = new ShardWatch(
      world,
      new HintWatch({
        partitions,
        bytesMax: hintBytesMax,
        lookAtPrimaries: (key, node, rowKey) =>
          parseRowKey(rowKey).bucket === bucket.name ? this.#look(bucket, key, node) : [],
        regionOf: (id) => this.node(id).region,
        mayHandOver: (id) => this.node(id).storageNode?.ring?.mayKeepHints(id) === false,
      }),
      reach,
    );
    const places = placesOf(options);
    const ids = places.map(({ id }) => id);
    this.#places = ids;
    this.#zones = places.map(({ owner }) => owner.zone);
    for (const { id, owner } of places) world.geography.place(`${id}/clients`, owner.region);
    const owners = places.filter(({ isFirstOwner }) => isFirstOwner).map(({ owner }) => owner);
    // Simulated machines refuse connections at once while they are down, so members call at least once a second.
    const founding = { type: "init", owners, partitions, listenMs: 1_200 } as const;
    this.#nodes = ids.map((id, i) => this.#build(id, id, i === 0 ? founding : this.#joining));
    this.#latencies = world.random.fork();
    for (const node of this.#nodes) this.#connect(node);
  }

  get #joining(): Beginning {
    return { type: "join", seeds: [this.#places[0]!] };
  }

  #build(id: NodeId, place: NodeId, beginning: Beginning): SimulatedMachine {
    return new SimulatedMachine({
      ...this.#options,
      id,
      clientAddress: `${place}/clients`,
      watch: this.watch,
      load: this.load,
      beginning,
      featureLevel: this.featureLevel,
    });
  }

  #connect(node: SimulatedMachine): void {
    const { network } = this.#world;
    for (const other of this.#nodes) {
      if (other !== node) network.delay(node.address, other.address, this.#latencyMs);
    }
  }

  readonly #latencyMs = (): number => latencyMs(this.#latencies);

  /** One node for each place. */
  get nodes(): readonly SimulatedMachine[] {
    return this.#nodes;
  }

  /** The nodes that run and know the ring register, so that operators can give them orders. */
  get takingOrders(): SimulatedMachine[] {
    return this.#nodes.filter(({ storageNode }) => storageNode?.register !== undefined);
  }

  /** In a cluster without regions, the region of every node is undefined. */
  nodesIn(region: string | undefined): SimulatedMachine[] {
    return this.#nodes.filter((node) => node.region === region);
  }

  zoneOf(node: SimulatedMachine): string {
    return this.#zones[this.#nodes.indexOf(node)]!;
  }

  /** The owners among these nodes, cell by cell. The owners of a region that have no cell count as one. */
  byCell(nodes: readonly SimulatedMachine[]): SimulatedMachine[][] {
    const cells = new Map(this.ring.record.owners.map((o) => [o.id, `${o.region} ${o.cell}`]));
    return [...new Set(cells.values())]
      .map((cell) => nodes.filter(({ id }) => cells.get(id) === cell))
      .filter((members) => members.length > 0);
  }

  /** Starts every node that is not `absent`, and waits until all of them belong to the cluster. */
  async startAll(absent: readonly NodeId[] = []): Promise<void> {
    const present = this.nodes.filter(({ id }) => !absent.includes(id));
    const started = Promise.all(present.map((node) => node.start()));
    await this.#world.until(started, 60_000);
    await this.#world.run(2_000);
  }

  /** Finds a node by its id, also one that was given up. */
  node(id: NodeId): SimulatedMachine {
    return [...this.nodes, ...this.gone].find((node) => node.id === id)!;
  }

  /** The node at a place. At first it has the id of the place. If it is given up, another node takes its place. */
  at(place: NodeId): SimulatedMachine {
    return this.nodes[this.#places.indexOf(place)]!;
  }

  /** Puts a new node in the place of one that was given up, with an empty disk and its own id. */
  renew(old: SimulatedMachine, configure?: (node: SimulatedMachine) => void): void {
    const i = this.#nodes.indexOf(old);
    assert(i >= 0 && this.gone.has(old), `${old.id} was not given up`);
    const place = this.#places[i]!;
    const times = [...this.gone].filter(({ id }) => id.startsWith(place)).length;
    this.#install(i, `${place}-${times + 1}`, configure);
  }

  /** Adds a place with a new node, in the region and zone of `neighbour`. */
  addBeside(
    neighbour: SimulatedMachine,
    configure: (node: SimulatedMachine) => void,
    id?: NodeId,
  ): void {
    const place = `${neighbour.region}${this.nodesIn(neighbour.region).length + 1}`;
    this.#world.geography.place(`${place}/clients`, neighbour.region);
    this.#zones.push(this.zoneOf(neighbour));
    this.#places.push(place);
    this.#install(this.#nodes.length, id ?? place, configure);
  }

  #install(i: number, id: NodeId, configure?: (node: SimulatedMachine) => void): void {
    const node = this.#build(id, this.#places[i]!, this.#joining);
    configure?.(node);
    this.#nodes[i] = node;
    this.#connect(node);
    for (const other of this.#nodes) {
      if (other !== node) this.#world.network.delay(other.address, node.address, this.#latencyMs);
    }
    this.bringUp(node);
  }

  /** A separate machine with a copy of the node's disk and with its settings. Nobody watches what it stores. */
  copyOf({ id, featureLevel, region }: SimulatedMachine, disk: MemorySnapshot): SimulatedMachine {
    const world = this.#world;
    const address = `${id}-copy${++this.#copies}`;
    world.geography.place(`${address}/clients`, region);
    const copy = new SimulatedMachine({
      ...this.#options,
      id,
      address,
      clientAddress: `${address}/clients`,
      watch: { watch: (_, mailbox) => mailbox },
      onEvent: () => {},
      beginning: this.#joining,
      featureLevel,
    });
    copy.disk.copyFrom(disk);
    for (const other of this.#nodes) {
      world.network.delay(address, other.address, this.#latencyMs);
      world.network.delay(other.address, address, this.#latencyMs);
    }
    return copy;
  }

  addressesBeside(node: SimulatedMachine): string[] {
    return this.#nodes.filter((other) => other !== node).map(({ address }) => address);
  }

  /** Starts a node, and tries again until it can start. Nodes that are given up or withheld are not started. */
  bringUp(node: SimulatedMachine): void {
    if (node.isRunning || this.gone.has(node) || this.withheld.has(node)) return;
    node.start().catch((error) => {
      this.#world.log.add(node.id, `cannot start: ${error}`);
      this.#world.time.after(500, () => this.bringUp(node));
    });
  }

  /** Cuts the network between the two groups in both directions. Connections stay half-open. */
  splitNetwork(some: readonly NodeId[], others: readonly NodeId[]): void {
    this.#world.log.add("network", `parts ${some.join("+")} from ${others.join("+")}`);
    for (const a of some) {
      for (const b of others) {
        this.#cut(this.at(a), this.at(b));
        this.#cut(this.at(b), this.at(a));
      }
    }
  }

  /** Cuts one node off from all others. Clients still reach it. */
  isolate(node: SimulatedMachine): void {
    const place = this.#places[this.nodes.indexOf(node)]!;
    this.splitNetwork(
      [place],
      this.#places.filter((each) => each !== place),
    );
  }

  /** Cuts only the direction from `from` to `to`. */
  cutOneWay(from: NodeId, to: NodeId): void {
    this.#world.log.add("network", `cuts ${from} -> ${to}`);
    this.#cut(this.at(from), this.at(to));
  }

  /** Opens the network between all nodes again. */
  healNetwork(): void {
    this.#world.log.add("network", "heals");
    const { network } = this.#world;
    for (const { address: from } of this.nodes) {
      for (const { address: to } of this.nodes)
        if (network.isHeld(from, to)) network.release(from, to);
    }
  }

  /** The newest ring that a running node serves under. If none runs now, the last one that was seen. */
  get ring(): RingView {
    let newest: RingView | undefined;
    for (const { storageNode } of this.nodes) {
      const ring = storageNode?.ring;
      if (ring === undefined) continue;
      if (newest === undefined || ring.record.epoch > newest.record.epoch) newest = ring;
    }
    this.#lastRing = newest ?? this.#lastRing;
    assert(this.#lastRing !== undefined, "no node had a ring yet");
    return this.#lastRing;
  }

  /** Whether the node runs a release that its cluster has left behind. */
  isOutdated({ featureLevel }: SimulatedMachine): boolean {
    return featureLevel < (this.ring.record.featureLevel ?? 1);
  }

  /** An operator orders a ring change at one node. Returns "done" or the reason why not. */
  async changeRing(at: NodeId, request: ChangeRequest, acceptLoss: boolean): Promise<string> {
    const { storageNode } = this.node(at);
    if (storageNode?.register === undefined) return `${at} does not run`;
    this.#world.log.add(at, `is asked to change the ring: ${JSON.stringify(request)}`);
    const status = await storageNode.operators.status();
    if (!("nodes" in status)) return status.message;
    const members = new Map(status.nodes.map(({ id, state }) => [id, state === "alive"]));
    const id = toHex(randomBytes(this.#world.random, 8));
    const scene = { id, acceptLoss, members };
    const ordered = await storageNode.ringRegister.replaceRecord((record) =>
      beginChange(record, request, scene),
    );
    const outcome = ordered.type === "done" ? "done" : `${ordered.type}: ${ordered.reason}`;
    this.#world.log.add(at, `is asked to change the ring: ${outcome}`);
    return outcome;
  }

  /** The primaries of a key under the newest ring. During a ring change these are old and new ones. */
  primaries(bucket: Bucket, key: string): readonly NodeId[] {
    const { ring } = this;
    const rowKey = encodeRowKey(bucket.name, encodeUtf8(key));
    return ring.allPrimaries(partitionOfRow(rowKey, ring.record.partitions), bucket.n);
  }

  /**
   * Reads the row at each node that answers reads under the ring of `node`. Undefined for a node that cannot be asked.
   */
  #look(bucket: Bucket, key: string, node: NodeId): Promise<Held | undefined>[] {
    const rowKey = encodeRowKey(bucket.name, encodeUtf8(key));
    const ring = this.node(node).storageNode?.ring;
    if (ring === undefined) return [];
    const partition = partitionOfRow(rowKey, ring.record.partitions);
    return ring
      .readGroups(partition, bucket.n)
      .flat()
      .map(async (id) => {
        const node = this.node(id);
        const held = node.isRunning ? await node.held(bucket, rowKey) : undefined;
        return held && { node: id, versions: held.versions };
      });
  }

  #cut(from: SimulatedMachine, to: SimulatedMachine): void {
    this.#world.network.hold(from.address, to.address);
  }

  /** What each primary holds of the keys. All nodes must run. */
  async finalState(bucket: Bucket, keys: readonly string[]): Promise<FinalState> {
    const state = new Map<string, ReplicaState[]>();
    for (const key of keys) {
      const rowKey = encodeRowKey(bucket.name, encodeUtf8(key));
      const reads = this.primaries(bucket, key).map((id) =>
        this.node(id).replicaState(bucket, rowKey),
      );
      state.set(key, await this.#world.until(Promise.all(reads), 60_000));
    }
    return state;
  }

  /** Whether all nodes that lost a disk have recovered or were removed. Then the budget of losses is whole again. */
  async isWhole(): Promise<boolean> {
    for (const node of this.mending) {
      if (this.gone.has(node)) {
        if (!this.released.has(node)) return false;
        this.mending.delete(node);
        continue;
      }
      if (!node.isRunning || node.isRolledBack || node.disk.isRotten || this.#isApart(node))
        return false;
      const { epoch, recoveringPartitions, suspectRows } = await node.stats();
      // A damaged row that was overwritten lacks its earlier versions until it is repaired.
      if (epoch === 0 || recoveringPartitions.length > 0 || suspectRows > 0) return false;
      this.mending.delete(node);
    }
    // Another disk may have been lost while the nodes were asked.
    if (this.mending.size > 0 || !this.#acceptorsAreCurrent()) return false;
    this.lostSinceWhole.length = 0;
    return true;
  }

  /** Whether the node has founded a second cluster. Its operator is about to wipe it. */
  #isApart(node: SimulatedMachine): boolean {
    const idOf = (each: SimulatedMachine): string =>
      toHex(each.storageNode?.clusterId ?? new Uint8Array());
    const ids = this.nodes.map(idOf);
    return ids.filter((id) => id === idOf(node)).length === 1;
  }

  /** Whether the ring goes on without the node, and the nodes that gained its partitions have the data. */
  isRemoved({ id }: SimulatedMachine): boolean {
    if (this.nodes.every(({ storageNode }) => storageNode?.ring === undefined)) return false;
    const { removed, change } = this.ring.record;
    return removed.includes(id) && change === undefined;
  }

  /**
   * Whether the register counts each owner under the acceptor id that its disk remembers, and no proposal is pending. A
   * node that lost its disk gets a new acceptor id. A pending proposal may name other acceptors, and then a majority of
   * those has to last as well.
   */
  #acceptorsAreCurrent(): boolean {
    if (this.nodes.every(({ storageNode }) => storageNode?.ring === undefined)) return false;
    return this.nodes.every(({ id, storageNode }) => {
      const isOldOrNewOwner = this.ring.isOldOrNewOwner(id);
      const known = storageNode?.register?.value;
      if (storageNode === undefined || known === undefined) return !isOldOrNewOwner;
      if (storageNode.acceptor.acceptedVersion > known.version) return false;
      return !isOldOrNewOwner || known.acceptors.get(id) === storageNode.acceptor.id;
    });
  }

  /** See `disagreementsOf`. All nodes must run. */
  disagreements(): Promise<string[]> {
    return disagreementsOf(this.#world, this.nodes, this.ring);
  }

  /** Sentences about leaves that do not match the rows of their node. All nodes must run. */
  async leafFaults(bucket: Bucket): Promise<string[]> {
    const { partitions } = this.ring.record;
    const faults = this.nodes.map((node) => node.leafFaults(partitions, bucket.n));
    return (await this.#world.until(Promise.all(faults), 60_000)).flat();
  }

  /** Number of hints that wait at running nodes. */
  async waitingHints(): Promise<number> {
    const running = this.nodes.filter(({ isRunning }) => isRunning);
    const stats = Promise.all(running.map((node) => node.stats()));
    let waiting = 0;
    for (const { hints } of await this.#world.until(stats, 60_000)) waiting += hints;
    return waiting;
  }
}

/** The delay of one message on a local network, in milliseconds. Mostly below 1, sometimes up to 11. */
export function latencyMs(random: Random): number {
  const drawn = fraction(random);
  return drawn < 0.95 ? 0.2 + drawn / 2 : 1 + 200 * (drawn - 0.95);
}
