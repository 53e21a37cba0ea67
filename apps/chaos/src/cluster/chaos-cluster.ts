import { join } from "node:path";
import { freePorts, LocalCluster, type NodeSpec } from "@coterie/local-cluster";
import { adminClient, type UnaryClient } from "@coterie/transport-grpc";
import type { AdminService } from "@coterie/wire";
import type { FaultyNetwork } from "../network/faulty-network.ts";
import { isIsolated } from "../network/isolated.ts";
import { NamespaceNetwork } from "../network/namespace-network.ts";
import { ProxyNetwork } from "../network/proxy-network.ts";
import { Machine } from "./machine.ts";
import { SmallDisk, unmountOldDisks } from "./small-disk.ts";

export interface ChaosClusterOptions {
  /** Must be empty. */
  readonly directory: string;
  /** The `coterie` command: a program and its first arguments. */
  readonly program: readonly string[];
  readonly owners: number;
  /** Number of nodes that own nothing at first. */
  readonly spares: number;
  /** Called for everything that belongs in the log. */
  readonly onNote: (node: string, what: string) => void;
  /** Called if a process that served has ended by itself. */
  readonly onFall: (node: string, reason: string) => void;
}

/** Few partitions. There is no wait before founding, because nobody can know a node whose directory is new. */
const FOUNDING = ["--partitions", "64", "--init-wait-ms", "0"];
/** Several databases for each node, so that a node that is killed has committed to some of them and not to others. */
const SHARDS = ["--shards", "3"];
const READY_MS = 60_000;
const ASK_MS = 3_000;
/** A process that cannot start is started again, as long as its node is meant to run. */
const RESTART = { afterMs: 500, failedStartsMax: Number.POSITIVE_INFINITY };

/** A local cluster on a network that can inject faults. One node has a small disk of its own. */
export class ChaosCluster {
  readonly network: FaultyNetwork;
  /** The disk of the last node that owns something at first. Undefined if this user may not mount file systems. */
  readonly smallDisk: SmallDisk | undefined;
  readonly #cluster: LocalCluster;
  readonly #nodes: Machine[];
  readonly #specOf: (place: string, id: string) => NodeSpec;
  #renewals = 0;

  private constructor(
    cluster: LocalCluster,
    nodes: Machine[],
    network: FaultyNetwork,
    smallDisk: SmallDisk | undefined,
    specOf: (place: string, id: string) => NodeSpec,
  ) {
    this.#cluster = cluster;
    this.#nodes = nodes;
    this.network = network;
    this.smallDisk = smallDisk;
    this.#specOf = specOf;
  }

  /** Resolves when all nodes serve. Throws `ClusterNotWhole`. */
  static async found(options: ChaosClusterOptions): Promise<ChaosCluster> {
    const { directory, program, owners, spares, onNote, onFall } = options;
    unmountOldDisks(directory);
    const ids = Array.from({ length: owners + spares }, (_, i) => `n${i + 1}`);
    const nodes: Machine[] = [];
    const { network, places } = isIsolated()
      ? inNamespaces(ids)
      : await behindProxies(ids, (i) => nodes[i]?.process.pid);
    const specOf = (place: string, id: string): NodeSpec => {
      const files = { dataDirectory: join(directory, id), logFile: join(directory, `${id}.log`) };
      return { id, ...places[ids.indexOf(place)]!, ...files };
    };
    const cluster = new LocalCluster({
      specs: ids.map((id) => specOf(id, id)),
      program: () => program,
      // These addresses do not look like loopback addresses, but they are reachable from this machine only.
      settings: () => (isIsolated() ? ["--insecure", ...SHARDS] : SHARDS),
      founding: { owners, settings: FOUNDING },
      restart: RESTART,
      events: {
        back: ({ id }) => onNote(id, "serves"),
        died: async ({ id }, reason, wasServing) => {
          if (wasServing) onFall(id, reason);
          else onNote(id, `cannot start: ${reason}`);
          // biome-ignore lint/plugin: the run tests that the node gives this advice
          if (!reason.includes("coterie quarantine")) return;
          // An operator would do the same.
          onNote(id, await nodes.find((node) => node.id === id)!.putDamagedAside());
        },
      },
    });
    nodes.push(...cluster.nodes.map((node) => new Machine(node.id, node)));
    const smallDisk = SmallDisk.mount(nodes[owners - 1]!.spec.dataDirectory);
    const founded = new ChaosCluster(cluster, nodes, network, smallDisk, specOf);
    try {
      await cluster.start(READY_MS);
    } catch (error) {
      await founded.close();
      throw error;
    }
    return founded;
  }

  /** The addresses for clients. */
  get addresses(): string[] {
    return this.#nodes.map((node) => node.process.address);
  }

  /** One node for each place. */
  get nodes(): readonly Machine[] {
    return this.#nodes;
  }

  /** The node at a place. At first it has the id of the place. If it is given up, another node takes its place. */
  node(place: string): Machine {
    return this.nodes.find((node) => node.place === place)!;
  }

  /** Starts a new node in the place of one that was given up, with its own id and directory. */
  renew(old: Machine): Machine {
    const id = `${old.place}-${++this.#renewals}`;
    const begun = this.#cluster.replace(old.process, this.#specOf(old.place, id));
    const node = new Machine(old.place, begun);
    this.#nodes[this.#nodes.indexOf(old)] = node;
    return node;
  }

  /** Sentences about what is wrong. The list is empty if every node serves, sees all others alive and lacks no data. */
  async complaints(): Promise<readonly string[]> {
    const told = await this.#cluster.complaints({ recovered: true });
    return [...told, ...(await this.#ringComplaints())];
  }

  /** Number of hints that wait at any node. Undefined if a node did not answer. */
  async waitingHints(): Promise<number | undefined> {
    const [first] = this.nodes;
    return this.ask(first!.place, async (admin) => {
      const result = await admin.listHints({ limit: 1 }, { timeoutMs: ASK_MS });
      if (result.type === "failed") return undefined;
      const { nodes } = result.response;
      const here = nodes.filter(({ nodeId }) => this.nodes.some((node) => node.id === nodeId));
      if (here.some(({ error }) => error !== undefined)) return undefined;
      return here.reduce((sum, { hints }) => sum + hints, 0);
    });
  }

  /** Asks the node at a place as an operator does. */
  async ask<T>(
    place: string,
    how: (admin: UnaryClient<typeof AdminService>) => Promise<T>,
  ): Promise<T> {
    const client = adminClient(this.node(place).process.address);
    try {
      return await how(client);
    } finally {
      client.close();
    }
  }

  /** Ends everything. The data stays, except for the small disk. */
  async close(): Promise<void> {
    await this.#cluster.stop();
    this.network.close();
    this.smallDisk?.unmount();
  }

  /** Sentences about a ring change in progress, and about nodes that it waits for or that have leftovers. */
  #ringComplaints(): Promise<readonly string[]> {
    return this.ask(this.nodes[0]!.place, async (admin) => {
      const result = await admin.getRingChange({}, { timeoutMs: ASK_MS });
      if (result.type === "failed") return [`the ring is not known: ${result.error.message}`];
      const { id = "", kind, blockers = [] } = result.response.state ?? {};
      const waits = blockers.map(({ node, reason }) => `the ring waits for ${node}: ${reason}`);
      return id === "" ? waits : [`the ring is changed: ${kind}`, ...waits];
    });
  }
}

/** Where a node listens, and how to start it there. */
type NodeHost = Pick<NodeSpec, "address" | "advertise" | "launcher">;

function inNamespaces(ids: readonly string[]): {
  network: NamespaceNetwork;
  places: readonly NodeHost[];
} {
  const network = NamespaceNetwork.open(ids);
  const placeOf = (id: string): NodeHost => ({
    address: network.addressOf(id),
    launcher: network.launcherOf(id),
  });
  return { network, places: ids.map(placeOf) };
}

async function behindProxies(
  ids: readonly string[],
  pidOf: (index: number) => number | undefined,
): Promise<{ network: ProxyNetwork; places: readonly NodeHost[] }> {
  const ports = await freePorts(ids.length);
  const network = await ProxyNetwork.open(
    ids.map((id, i) => ({ id, port: ports[i]!, pid: () => pidOf(i) })),
  );
  const places = ids.map((id, i) => ({
    address: `127.0.0.1:${ports[i]}`,
    advertise: network.addressOf(id),
  }));
  return { network, places };
}
