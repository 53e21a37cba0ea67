import { systemClock, systemRandom, systemTimers } from "@coterie/core";
import { freePorts, LocalCluster } from "@coterie/local-cluster";
import { type Beginning, StorageNode } from "@coterie/node";
import { MemoryStore, ShardEngine } from "@coterie/shard-engine";
import { LocalMailbox } from "@coterie/shard-engine/local";
import { GrpcDialer, type GrpcServer } from "@coterie/transport-grpc";
import { ReplicaService } from "@coterie/wire";
import { buildServer } from "../../apps/storage-node/src/services.ts";
import { MortalPorts } from "../../packages/testing/src/mortal-ports.ts";
import { eventually, PATIENCE_MS } from "./eventually.ts";
import { Cluster, PARTITIONS } from "./real-cluster.ts";
import { refusingAddress } from "./refusing-address.ts";

/** Each default is that of `RealCluster`. */
interface Options {
  /** This many of the first nodes own the data. Default: all. */
  readonly owners?: number;
  /** The region of each owner. */
  readonly regions?: readonly string[];
  readonly partitions?: number;
  readonly replicasDefault?: number;
  readonly valueBytesMax?: number;
  readonly collection?: { readonly graceMs: number; readonly intervalMs: number };
}

interface Running {
  readonly node: StorageNode;
  readonly server: GrpcServer;
  readonly ports: MortalPorts;
}

/**
 * Real nodes inside the test's process, with their data in memory. They serve gRPC on loopback, so commands and other
 * processes reach them. They have no files, logs, metrics or TLS, and stand still while the test blocks, as in
 * `spawnSync`.
 */
export class MemoryCluster extends Cluster {
  readonly nodes: readonly { readonly id: string; readonly address: string }[];
  readonly #options: Options;
  readonly #disks = new Map<string, MemoryStore>();
  readonly #running = new Map<string, Running>();
  /** The node that is cut off, and where the connections between it and the others lead. */
  #cut: { readonly address: string; readonly nowhere: string } | undefined;

  private constructor(ports: readonly number[], options: Options) {
    super();
    this.nodes = ports.map((port, i) => ({ id: `n${i + 1}`, address: `127.0.0.1:${port}` }));
    this.#options = options;
  }

  /** Founds a cluster. Resolves when all nodes see one another, and any majority of the owners can go on. */
  static async start(size = 3, options: Options = {}): Promise<MemoryCluster> {
    const cluster = new MemoryCluster(await freePorts(size), options);
    try {
      await cluster.#found();
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  node(id: string): { readonly id: string; readonly address: string } {
    return this.nodes.find((node) => node.id === id)!;
  }

  /** Ends these nodes at once. Their disks keep what they have acknowledged. */
  async kill(...ids: string[]): Promise<void> {
    for (const id of ids) {
      this.#running.get(id)?.ports.die();
      this.#running.get(id)?.server.stop();
      this.#running.delete(id);
      this.#disks.get(id)?.crash();
    }
    // A server cuts its connections in the next turn.
    await new Promise(setImmediate);
  }

  /** Ends these nodes in order. */
  async end(...ids: string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.#running.get(id)?.node.stop()));
    await this.kill(...ids);
  }

  /** Starts nodes that have ended. Resolves when they serve. */
  async restart(...ids: string[]): Promise<void> {
    const seedsOf = (id: string): string[] =>
      this.nodes.filter((node) => node.id !== id).map(({ address }) => address);
    const joining = (seeds: string[]): Beginning | undefined =>
      seeds.length === 0 ? undefined : { type: "join", seeds };
    await Promise.all(ids.map((id) => this.#start(id, joining(seedsOf(id)))));
  }

  /** Gives a node that has ended an empty disk. */
  wipe(id: string): void {
    this.#disks.delete(id);
  }

  /** Restarts a node so that it and the other nodes no longer reach each other. Clients still reach all nodes. */
  async cutOff(id: string): Promise<void> {
    await this.kill(id);
    this.#cut = { address: this.node(id).address, nowhere: await refusingAddress() };
    await this.restart(id);
  }

  async settled(asked: { readonly recovered?: boolean } = {}): Promise<void> {
    // This cluster starts no process. It only asks the nodes at these addresses.
    const specs = this.nodes.map((node) => ({ ...node, dataDirectory: "", logFile: "" }));
    await new LocalCluster({ specs, program: () => [], founding: "over" }).whole(
      PATIENCE_MS,
      asked,
    );
  }

  protected stopNodes(): Promise<void> {
    return this.kill(...this.#running.keys());
  }

  async #found(): Promise<void> {
    const { owners: count, regions, partitions = PARTITIONS } = this.#options;
    const owners = this.nodes
      .slice(0, count)
      .map(({ id }, i) => ({ id, weight: 1, zone: "", ...(regions && { region: regions[i]! }) }));
    await this.#start("n1", { type: "init", owners, partitions, listenMs: 0 });
    const seeds = [this.node("n1").address];
    await Promise.all(
      this.nodes.slice(1).map(({ id }) => this.#start(id, { type: "join", seeds })),
    );
    await this.settled();
    // Until the other owners have their votes on the ring, the first one is the whole majority.
    const [first, ...others] = owners.map(({ id }) => this.#running.get(id)!.node);
    await eventually(async () => {
      await first!.ringRegister.renewAcceptors(first!.register!.value);
      const sets = [first!, ...others].flatMap(({ register }) => register!.membership.sets);
      if (sets.some(({ length }) => length < owners.length))
        throw new Error("an owner has no vote");
    });
  }

  async #start(id: string, beginning: Beginning | undefined): Promise<void> {
    const { address } = this.node(id);
    const { valueBytesMax = 1 << 20, collection } = this.#options;
    const { replicasDefault = this.nodes.length === 1 ? 1 : 3 } = this.#options;
    const limits = { requestTimeoutMs: 2_000, requestTimeoutMsMax: 60_000, valueBytesMax };
    const ports = new MortalPorts(systemClock, systemTimers);
    const shared = { clock: ports, random: systemRandom };
    const disk = this.#disks.get(id) ?? new MemoryStore();
    this.#disks.set(id, disk);
    const engine = ShardEngine.open(disk.reopen(), {
      ...shared,
      shard: 0,
      shards: 1,
      valueBytesMax,
    });
    const grpc = new GrpcDialer(ReplicaService.method.exchange);
    const node = await StorageNode.open(
      { id, address, limits, replicasDefault, ...(collection && { collection }) },
      {
        ...shared,
        timers: ports,
        dialer: ports.dialer({ dial: (to, events) => grpc.dial(this.#route(address, to), events) }),
        shards: [new LocalMailbox(engine, { timers: ports, scrubRows: 256 })],
        onEvent: () => {},
      },
    );
    const server = buildServer(node, () => {});
    this.#running.set(id, { node, server, ports });
    const bound = await server.bind(address);
    if (bound.type === "failed") throw new Error(`${id}: ${bound.reason}`);
    await node.begin(beginning);
    server.setServing(true);
  }

  #route(from: string, to: string): string {
    const cut = this.#cut;
    return cut !== undefined && (from === cut.address) !== (to === cut.address) ? cut.nowhere : to;
  }
}
