import { encodeUtf8, type NodeId } from "@coterie/core";
import type { CollectionOptions, NodeEvent } from "@coterie/node";
import type { Bucket } from "@coterie/quorum";
import type { ChangeRequest } from "@coterie/rebalance";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { judge } from "../checkers/judge.ts";
import type { Violation } from "../checkers/violation.ts";
import { createBucket } from "../clients/create-bucket.ts";
import { SimulatedClient } from "../clients/simulated-client.ts";
import type { Layout } from "../cluster/layout.ts";
import { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import { History } from "../history/history.ts";
import { type Message, MessageReader } from "../recording/messages.ts";
import { untilAgreed } from "../until-agreed.ts";
import { Unhandled } from "../world/unhandled.ts";
import { World } from "../world/world.ts";
import { ScenarioClient } from "./scenario-client.ts";
import { type StoredKey, storedKeys } from "./stored-key.ts";
import { type StoredTree, storedTree } from "./stored-tree.ts";

export type OtherMode = "types" | "linearizable";

export interface ScenarioOptions extends Layout {
  /** Default 5. */
  readonly nodes?: number;
  /** How many of them own something at first. Default: all. */
  readonly owners?: number;
  /** Nodes that are not started with the others. */
  readonly absent?: readonly NodeId[];
  /** Default 1. */
  readonly seed?: number;
  /** Settings of the bucket. Default: N=3, R=W=2, siblings. */
  readonly bucket?: Partial<Bucket>;
  /** Keys that are in buckets of their own, and the modes of these. The checkers do not look at them. */
  readonly otherKeys?: ReadonlyMap<string, OtherMode>;
  /** How long a client waits for an answer. Default 1,000. */
  readonly timeoutMs?: number;
  /** When tombstones are collected. By default after an hour, which is later than most scenarios end. */
  readonly collection?: CollectionOptions;
  /** See `StorageNodeConfig`. */
  readonly countersMax?: number;
  /** The release that the nodes begin with, by the highest feature level that it knows. Default: the newest. */
  readonly featureLevel?: number;
  /** Receives the events of all nodes. */
  readonly onEvent?: (node: NodeId, event: NodeEvent) => void;
  /** Receives each message when it is sent. */
  readonly onMessage?: (message: Message) => void;
  /** Between any two regions. Default 80. */
  readonly roundTripMs?: number;
  /** How many bytes of hints each node keeps. Default 1 MiB. */
  readonly hintBytesMax?: number;
  /** N of the buckets that clients create without one. Default 3. */
  readonly replicasDefault?: number | undefined;
  /** Default 16. */
  readonly partitions?: number;
}

const BUCKET: Bucket = { name: "story", n: 3, r: 2, w: 2, rMin: 2, wMin: 2, mode: "siblings" };

/**
 * A cluster for tests that tell a story. Its methods do what they say, one after the other, on virtual time. Only the
 * delays of messages are random, and they depend on the seed.
 */
export class Scenario {
  readonly cluster: SimulatedCluster;
  readonly world: World;
  readonly #history = new History();
  readonly #bucket: Bucket;
  readonly #otherKeys: ReadonlyMap<string, OtherMode>;
  readonly #timeoutMs: number;
  readonly #unhandled: Unhandled;
  readonly #clients = new Map<string, ScenarioClient>();
  /** The values that were put, by operation id. */
  readonly #values = new Map<string, string>();
  /** What was last read of a disk, and the revision that it had. */
  readonly #disks = new Map<string, { store: object; revision: number; found: unknown }>();
  readonly #valueOf = (operation: string): string => this.#values.get(operation) ?? operation;
  readonly #nameOfBucket = (key: string): string => this.#bucketOf(key).name;

  private constructor({
    nodes = 5,
    seed = 1,
    bucket,
    otherKeys = new Map(),
    timeoutMs = 1_000,
    collection = {},
    onEvent = () => {},
    onMessage,
    partitions = 16,
    hintBytesMax = 1 << 20,
    roundTripMs,
    ...others
  }: ScenarioOptions) {
    const reader = new MessageReader((keeper, key, primary) =>
      this.stored(keeper).some((row) => row.key === key && row.hintFor.includes(primary)),
    );
    this.world = new World(seed, {
      ...(onMessage && { onFrame: (frame) => reader.messagesOf(frame).forEach(onMessage) }),
    });
    this.#bucket = { ...BUCKET, ...bucket };
    this.#otherKeys = otherKeys;
    this.#timeoutMs = timeoutMs;
    this.#unhandled = new Unhandled(this.world.log);
    this.cluster = new SimulatedCluster({
      ...others,
      world: this.world,
      nodes,
      partitions,
      bucket: this.#bucket,
      requestTimeoutMs: timeoutMs,
      collection,
      hintBytesMax,
      onEvent,
      reach: () => {},
    });
    if (roundTripMs !== undefined) this.world.geography.setRoundTrips(() => roundTripMs);
  }

  /** Returns a cluster that is founded and at rest, with its buckets. */
  static async begin(options: ScenarioOptions = {}): Promise<Scenario> {
    const scenario = new Scenario(options);
    await scenario.cluster.startAll(options.absent);
    await createBucket(scenario.world, scenario.cluster, scenario.#bucket);
    for (const mode of new Set(scenario.#otherKeys.values())) {
      const bucket = { ...scenario.#bucket, name: mode, mode };
      await createBucket(scenario.world, scenario.cluster, bucket);
    }
    await scenario.run(1_000);
    return scenario;
  }

  /** Creates linearizable buckets whose home is the first region. With two regions, their first use cannot do that. */
  async createAtHome(...names: readonly string[]): Promise<void> {
    for (const name of names)
      await createBucket(this.world, this.cluster, { ...BUCKET, name, mode: "linearizable" });
  }

  /** The primaries of a key in the order of preference, then the other nodes. Of one region, or of all. */
  nodesOf(key: string, region?: string): NodeId[] {
    const primaries = this.cluster.primaries(this.#bucketOf(key), key);
    const others = this.cluster.nodes.map(({ id }) => id).filter((id) => !primaries.includes(id));
    return [...primaries, ...others].filter((id) => !region || this.machine(id).region === region);
  }

  /** A client with its own memory of what it has seen. It uses the bucket of `key`. Default: the ordinary one. */
  client(name: string, key = ""): ScenarioClient {
    const bucket = this.#bucketOf(key);
    const id = `${name} ${bucket.name}`;
    let client = this.#clients.get(id);
    if (client === undefined) {
      const inner = new SimulatedClient({
        name,
        world: this.world,
        history: bucket === this.#bucket ? this.#history : new History(),
        nodes: this.cluster.nodes.map((node) => node.clientAddress),
        bucket,
        timeoutMs: this.#timeoutMs,
        nodesMs: () => this.cluster.nodes[0]!.clock.nowMs(),
        committersOf: (operation, regions) => this.cluster.watch.committersOf(operation, regions),
      });
      client = new ScenarioClient(
        this.world,
        inner,
        (id) => this.machine(id).clientAddress,
        this.#values,
      );
      this.#clients.set(id, client);
    }
    return client;
  }

  /** The client "alice", asking this node. */
  via(node: NodeId): ScenarioClient {
    return this.client("alice").via(node);
  }

  /** Cuts the network between the two groups. */
  splitNetwork(some: readonly NodeId[], others: readonly NodeId[]): void {
    this.cluster.splitNetwork(some, others);
  }

  /** Cuts one node off from all others. Clients still reach it. */
  isolate(node: NodeId): void {
    this.cluster.isolate(this.cluster.at(node));
  }

  /** Cuts a region off from all others. Clients still reach it, unless they were placed in another region. */
  cutRegion(region: string): void {
    this.world.geography.cutOff(region);
  }

  crossesRegions({ carrier }: Message): boolean {
    return this.world.geography.longLink(carrier.from, carrier.to) !== undefined;
  }

  /** Repairs the network. */
  heal(): void {
    this.world.geography.heal();
    this.cluster.healNetwork();
  }

  crash(...nodes: readonly NodeId[]): void {
    for (const node of nodes) this.machine(node).crash();
  }

  async start(...nodes: readonly NodeId[]): Promise<void> {
    const started = nodes.map((node) => this.machine(node).start());
    await this.world.until(Promise.all(started), 60_000);
  }

  /** The machine of a node, with its disk, its clock and its process. */
  machine(node: NodeId): SimulatedMachine {
    return this.cluster.node(node);
  }

  /** Orders a ring change at one node and returns the outcome. */
  changeRing(at: NodeId, request: ChangeRequest, acceptLoss = false): Promise<string> {
    const ordered = this.cluster.changeRing(at, request, acceptLoss);
    return this.world.until(ordered, 120_000);
  }

  /** Lets time pass. */
  run(ms: number): Promise<void> {
    return this.world.run(ms);
  }

  /** For each primary, the values that it holds of a key, sorted. All nodes must run. */
  async replicas(key: string): Promise<Record<NodeId, string[]>> {
    const final = await this.cluster.finalState(this.#bucket, [key]);
    const held: Record<NodeId, string[]> = {};
    for (const { node, live } of final.get(key)!) held[node] = live.map(this.#valueOf).sort();
    return held;
  }

  /** What is on the disk of a node now, whether it runs or not. */
  stored(node: NodeId): readonly StoredKey[] {
    const { disk } = this.machine(node);
    return this.#read(node, "rows", () => storedKeys(disk.copy(), this.#nameOfBucket));
  }

  /** The Merkle tree that a node has of the partition of a key. */
  tree(node: NodeId, key: string): StoredTree {
    const { disk } = this.machine(node);
    const { partitions } = this.cluster.ring.record;
    const partition = partitionOfRow(
      encodeRowKey(this.#nameOfBucket(key), encodeUtf8(key)),
      partitions,
    );
    return this.#read(node, `tree ${partition}`, () =>
      storedTree(disk.copy(), partition, partitions),
    );
  }

  /** Reads a disk again only if it has changed. Pages ask for each picture. */
  #read<T>(node: NodeId, what: string, read: () => T): T {
    const [store, revision] = this.machine(node).disk.revision;
    const last = this.#disks.get(`${node} ${what}`);
    if (last?.store === store && last.revision === revision) return last.found as T;
    const found = read();
    this.#disks.set(`${node} ${what}`, { store, revision, found });
    return found;
  }

  /** The value that an operation wrote. */
  valueOf(operation: string): string | undefined {
    return this.#values.get(operation);
  }

  /** Ends a scenario that is not judged. */
  close(): void {
    this.#unhandled.close();
  }

  /** Waits until replicas and nodes agree, and then runs every checker. */
  async settle(): Promise<Violation[]> {
    const { world, cluster } = this;
    const history = this.#history;
    const { simulated: client } = this.client("settler");
    const settled = await untilAgreed({ world, cluster, client, history, bucket: this.#bucket });
    this.#unhandled.close();
    const unhandled = this.#unhandled.sentences;
    const { idleRefusals } = cluster.load;
    return judge({ history, watch: cluster.watch, ...settled, unhandled, idleRefusals });
  }

  #bucketOf(key: string): Bucket {
    const mode = this.#otherKeys.get(key);
    return mode === undefined ? this.#bucket : { ...this.#bucket, name: mode };
  }
}
