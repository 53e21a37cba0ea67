import { execFileSync, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { listenersOf } from "@coterie/bench/internal";
import { freePorts } from "@coterie/local-cluster";
import { eventually } from "../../support/eventually.ts";
import { succeed } from "../../support/moves.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";
import { slowDisk, stallingDisk } from "../../support/slow-disk.ts";
import { runSkeleton } from "../skeleton/run-skeleton.ts";
import { type Cores, separateCores } from "./cores.ts";
import { copyRows, type Filling, filledShard, readIntoCache } from "./filled-shard.ts";
import {
  configureGarage,
  foundGarage,
  GARAGE_ARGUMENTS,
  type GarageUse,
  garageEnvironment,
} from "./garage.ts";
import { type Load, type LoadProgram, startLoad, together } from "./load.ts";
import type { Store } from "./turns.ts";
import { Follower } from "./watched-command.ts";

export const ROOT = join(import.meta.dirname, "../../..");

type BuildName = "this build" | "the release";
/** Of this build, and of the release if it takes turns. */
type OfBuilds<T> = [T, ...T[]];
export type PeerName = "etcd" | "Garage" | "Redis" | "skeleton";

export interface Coterie extends Store {
  readonly cluster: RealCluster;
}

/** Its processes are the nodes and a backup that follows them. */
interface Followed extends Coterie {
  readonly follower: Follower;
}

/** Its processes are the nodes and the gateway. */
interface Gateway extends Store {
  readonly pid: number;
}

export interface Restartable extends Store {
  /** Ends the node with this index, and starts it again after `downMs`. */
  restart(node: number, signal: "SIGKILL" | "SIGTERM", downMs: number): Promise<void>;
}

/** Its nodes have one core, and its clients another. */
export interface Apart extends Coterie, Restartable {
  /** Starts a further load program on the clients' core. */
  newLoad(): LoadProgram;
}

interface Stallable extends Coterie, Restartable {
  readonly gateway: Store;
  /** The disk of the node stalls while this file exists. */
  stallFileOf(node: number): string;
}

const PROGRAMS = { etcd: "etcd", Garage: "garage", Redis: "redis-server" } as const;
/** One process on one core plays a whole crowd. With the usual heap, its garbage would stop all clients at once. */
const CROWD_HEAP = [
  "--min-semi-space-size=128",
  "--max-semi-space-size=128",
  "--initial-old-space-size=2000",
  "--expose-gc",
  "--no-flush-bytecode",
];
/** Where Debian puts the sources of Go libraries. */
const GO_PATH = "/usr/share/gocode";

/** Such as `etcd 3.4.23`. Undefined if the store is not installed. Some builds of Garage name only their commit. */
export function versionOf(name: keyof typeof PROGRAMS): string | undefined {
  const { stdout } = spawnSync(PROGRAMS[name], ["--version"], { encoding: "utf8" });
  return stdout ? `${name} ${/\d+\.\d+\.\d+|git:\w+/.exec(stdout)}` : undefined;
}

/** Also says so if it is not. */
function isInstalled(name: keyof typeof PROGRAMS): boolean {
  if (versionOf(name) !== undefined) return true;
  console.error(`${name} is not installed, so it takes no turns: see docs/internals/benchmarks.md`);
  return false;
}

/** Starts each cluster when a row first asks for it, and keeps it for the following rows. */
export class Stores {
  readonly #release: string | undefined;
  readonly #filled: string;
  readonly #before: string;
  readonly #started = new Map<string, Promise<Store>>();
  readonly #closers: (() => unknown)[] = [];

  /**
   * `release` and `before` are built copies of the last release and of an earlier commit. `filled` is the directory
   * that keeps the files of large stores. Without `release`, only this build takes turns.
   */
  constructor(release: string | undefined, filled: string, before: string = ROOT) {
    this.#before = before;
    this.#release = release;
    this.#filled = filled;
  }

  /** Three nodes of this build, and three of the release. With `keys`, each node has a filled file. */
  builds(filling: Filling = { keys: 0 }): Promise<OfBuilds<Coterie>> {
    return this.#ofBothBuilds(JSON.stringify(filling), (name, build) =>
      this.#startCoterie(name, build, 3, filling),
    );
  }

  /** Nine nodes of this build in three cells. */
  inCells(): Promise<Coterie> {
    return this.#once("cells", () => this.#startCoterie("cells", ROOT, 9, { keys: 0 }));
  }

  /** Those, and nine that all share partitions with each other. */
  async nine(): Promise<[Coterie, Coterie]> {
    const inOneCell = async (): Promise<Coterie> => {
      const store = await this.#startCoterie("no cells", ROOT, 9, { keys: 0 });
      await succeed(store.cluster, "ring", "regroup", "--cell", "all");
      return store;
    };
    return [await this.inCells(), await this.#once("no cells", inOneCell)];
  }

  /** A cluster of this build that has grown to its size from complete cells, so that its last cell is incomplete. */
  grown(nodes: 8 | 10): Promise<Coterie> {
    const name = `${nodes} nodes`;
    return this.#once(name, async () => {
      const owners = nodes - (nodes % 3);
      const store = await this.#startCoterie(name, ROOT, nodes, { keys: 0 }, { owners });
      const added = store.cluster.nodes.slice(owners).map(({ id }) => id);
      await succeed(store.cluster, "ring", "join", ...added);
      return store;
    });
  }

  /** Three clusters of three that count as one store. */
  threeClusters(): Promise<Store> {
    const name = "three clusters";
    return this.#once(name, async () => {
      const all: Store[] = [];
      while (all.length < 3) all.push(await this.#startCoterie(name, ROOT, 3, { keys: 0 }));
      const load = together(all.map((each) => each.load));
      return { name, load, pids: () => all.flatMap((each) => each.pids()) };
    });
  }

  /** Three empty nodes of this build. */
  present(): Promise<Coterie> {
    return this.#once("present", () => this.#startCoterie("this build", ROOT, 3, { keys: 0 }));
  }

  /** Three nodes of this build, each with a filled file. */
  filled(keys: number): Promise<Coterie> {
    return this.#once(`filled ${keys}`, () => this.#startCoterie("this build", ROOT, 3, { keys }));
  }

  /** Two equal clusters of this build. A backup follows the first. */
  async withAndWithoutBackup(): Promise<[Followed, Coterie]> {
    const start = (name: string): Promise<Coterie> =>
      this.#startCoterie(name, ROOT, 3, { keys: 0 });
    const follow = async (): Promise<Followed> => {
      const store = await start("with a backup");
      const follower = new Follower(store.cluster, join(this.#directory(), "backup"));
      this.#closers.push(() => follower.stop().catch(console.error));
      await follower.catchUp();
      return { ...store, follower, pids: () => [...store.pids(), follower.pid] };
    };
    return [
      await this.#once("with a backup", follow),
      await this.#once("without a backup", () => start("without a backup")),
    ];
  }

  /** Three filled nodes of each build, with a small cache of rows. */
  cold(filling: Filling, disk: "slow" | "real"): Promise<OfBuilds<Coterie>> {
    return this.#ofBothBuilds(disk, async (name, build) => {
      const via = disk === "slow" ? slowDisk(this.#directory()) : [];
      const store = await this.#startCoterie(name, build, 3, filling, {
        options: ["--cache-bytes", "8000000"],
        via,
      });
      // After a start, a node verifies all its rows. Unless it is asked to hurry, that takes CPU during all turns.
      await succeed(store.cluster, "repair", "--verify");
      return store;
    });
  }

  /** Three owners of this build, and the member n4. Each name has a cluster of its own. */
  withSpare(name: string, partitions: number): Promise<Coterie> {
    const settings = { owners: 3, options: ["--partitions", String(partitions)] };
    return this.#once(name, () => this.#startCoterie("this build", ROOT, 4, { keys: 0 }, settings));
  }

  /** Three empty nodes of this build, with a gateway. */
  withStallingDisks(): Promise<Stallable> {
    return this.#once("stalling", async (): Promise<Stallable> => {
      const directory = this.#directory();
      const via = stallingDisk(directory);
      const store = await this.#startCoterie("this build", ROOT, 3, { keys: 0 }, { via });
      const { cluster, pids } = store;
      return {
        ...store,
        gateway: await this.newGateway("this build", store),
        stallFileOf: (node) => join(directory, String(pids()[node])),
        restart: restartOf(cluster),
      };
    });
  }

  /** Three empty nodes of this build on one core, with their clients on another. */
  apart(): Promise<Apart> {
    return this.#once("apart", async (): Promise<Apart> => {
      const { nodes: via, clients: loadVia } = separateCores();
      const store = await this.#startCoterie("this build", ROOT, 3, { keys: 0 }, { via, loadVia });
      const { cluster } = store;
      const newLoad = (): LoadProgram => this.#sdkLoad(ROOT, cluster.addresses, loadVia);
      return { ...store, restart: restartOf(cluster), newLoad };
    });
  }

  /** etcd on the same two cores, if it is installed. */
  async etcdApart(): Promise<Restartable[]> {
    if (!isInstalled("etcd")) return [];
    const start = () => this.#startPeer("etcd", "writes", "etcd", separateCores());
    return [await this.#once("etcd apart", start)];
  }

  before(): Promise<Coterie> {
    return this.#once("before", () =>
      this.#startCoterie("the earlier build", this.#before, 3, { keys: 0 }),
    );
  }

  /** A `coterie http` of this build, and one of the release. Both stand in front of the nodes of `present`. */
  gateways(): Promise<OfBuilds<Gateway>> {
    return this.#ofBothBuilds("gateway", (name) => this.newGateway(name));
  }

  /** A further one, which has had no requests. */
  async newGateway(of: BuildName, nodes?: Coterie): Promise<Gateway> {
    const name = `the gateway of ${of}`;
    const { cluster, pids } = nodes ?? (await this.present());
    const program = buildPeerLoad(this.#directory());
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const args = ["http", "--cluster", cluster.addresses, "--listen", address];
    const { pid } = this.#spawn(join(this.#copyOf(of), "apps/cli/bin/coterie"), args);
    await listening(name, [address]);
    const load = this.#load(program, ["coterie-gateway", address]);
    return { name, pid, pids: () => [...pids(), pid], load };
  }

  /** etcd, if it is installed. With `etcd-gateway`, its load program speaks JSON over HTTP. */
  async etcd(protocol: "etcd" | "etcd-gateway" = "etcd"): Promise<Restartable[]> {
    if (!isInstalled("etcd")) return [];
    return [await this.#once(protocol, () => this.#startPeer("etcd", "writes", protocol))];
  }

  /** Those of the peers that are installed, set up for this operation. */
  async peers(names: readonly PeerName[], operation: Load["operation"] = "put"): Promise<Store[]> {
    const stores: Store[] = [];
    for (const name of names) {
      const use = name === "Garage" && ["get", "range"].includes(operation) ? "reads" : "writes";
      if (name === "skeleton") stores.push(await this.#once(name, () => this.#startSkeleton()));
      else if (isInstalled(name))
        stores.push(await this.#once(`${name} ${use}`, () => this.#startPeer(name, use)));
    }
    return stores;
  }

  /** Stops all clusters, and removes their data. */
  async close(): Promise<void> {
    this.#started.clear();
    for (const close of this.#closers.splice(0).reverse()) await close();
  }

  #once<T extends Store>(key: string, start: () => Promise<T>): Promise<T> {
    if (!this.#started.has(key)) this.#started.set(key, start());
    return this.#started.get(key) as Promise<T>;
  }

  async #ofBothBuilds<T extends Store>(
    key: string,
    start: (name: BuildName, build: string) => Promise<T>,
  ): Promise<OfBuilds<T>> {
    const of = (name: BuildName): Promise<T> =>
      this.#once(`${name} ${key}`, () => start(name, this.#copyOf(name)));
    return [await of("this build"), ...(this.#release ? [await of("the release")] : [])];
  }

  #copyOf(name: BuildName): string {
    return name === "this build" ? ROOT : (this.#release ?? ROOT);
  }

  async #startCoterie(
    name: string,
    build: string,
    nodes: number,
    filling: Filling,
    {
      options = [],
      via = [],
      loadVia = [],
      owners = nodes,
    }: { owners?: number; options?: string[]; via?: string[]; loadVia?: string[] } = {},
  ): Promise<Coterie> {
    const { keys } = filling;
    const filled = keys > 0 && (await filledShard(build, this.#filled, filling));
    console.error(`  ${name}: ${nodes} nodes start with ${keys} keys`);
    const addresses = (await freePorts(nodes)).map((port) => `127.0.0.1:${port}`);
    const cluster = await RealCluster.startAt(
      addresses.map((listen) => ({ listen, advertise: listen, via })),
      ["--shards", "1", ...options],
      owners,
      () => join(build, "apps/cli/bin/coterie"),
    );
    const ids = cluster.nodes.map(({ id }) => id);
    this.#closers.push(() => cluster.kill(...ids).then(() => cluster.stop()));
    await cluster.settled({ recovered: true });
    if (filled) {
      await cluster.end(...ids);
      await Promise.all(
        cluster.nodes.map(({ dataDirectory }) => copyRows(build, filled, dataDirectory)),
      );
      await cluster.restart(...ids);
      await cluster.settled({ recovered: true });
    }
    const pids = (): number[] => ids.flatMap((id) => cluster.process(id).pid ?? []);
    // The system drops idle pages from its cache, and begins with the files that were read first.
    const beforeTurn = async (): Promise<void> => {
      for (const { dataDirectory } of cluster.nodes) await readIntoCache(dataDirectory);
    };
    const load = this.#sdkLoad(build, cluster.addresses, loadVia);
    return { name, cluster, pids, load, ...(filled && { beforeTurn }) };
  }

  async #startSkeleton(): Promise<Store> {
    const { addresses, close } = await runSkeleton(this.#directory());
    this.#closers.push(close);
    const pids = [...listenersOf(addresses).values()];
    return { name: "skeleton", pids: () => pids, load: this.#sdkLoad(ROOT, addresses.join(",")) };
  }

  async #startPeer(
    name: keyof typeof PROGRAMS,
    use: GarageUse,
    protocol: string = name,
    cores: Cores = { nodes: [], clients: [] },
  ): Promise<Restartable> {
    const directory = this.#directory();
    const program = buildPeerLoad(directory);
    const ports = await freePorts(6);
    const addresses = ports.slice(0, 3).map((port) => `127.0.0.1:${port}`);
    const directories = addresses.map((_, index) => join(directory, String(index)));
    for (const each of directories) mkdirSync(each);
    const isGarage = name === "Garage";
    if (isGarage) configureGarage(directories, ports, use);
    const argumentsOf = {
      etcd: etcdArguments,
      Garage: () => GARAGE_ARGUMENTS,
      Redis: redisArguments,
    };
    const env = isGarage ? garageEnvironment() : process.env;
    const start = (node: number) =>
      this.#spawn(...through(cores.nodes, PROGRAMS[name], argumentsOf[name](ports, node)), {
        cwd: directories[node],
        env,
      });
    const nodes = directories.map((_, node) => start(node));
    // The first writes wait for a leader, or for a replica.
    await listening(name, addresses);
    const variables = isGarage ? await foundGarage(directories) : {};
    const load = this.#load(
      ...through(cores.clients, program, [protocol, ...addresses]),
      variables,
    );
    return {
      name,
      pids: () => nodes.map(({ pid }) => pid),
      load,
      putsNewKeys: isGarage && use === "writes",
      restart: async (node, signal, downMs) => {
        process.kill(nodes[node]!.pid, signal);
        await Promise.all([nodes[node]!.ended, sleep(downMs)]);
        nodes[node] = start(node);
        await listening(name, addresses);
      },
    };
  }

  /** The process is detached like our nodes, because Linux may share the CPU between sessions first. */
  #spawn(
    program: string,
    args: readonly string[],
    options: SpawnOptions = {},
  ): { pid: number; ended: Promise<unknown> } {
    const child = spawn(program, args, {
      ...options,
      detached: true,
      stdio: ["ignore", "ignore", "inherit"],
    });
    const kill = (): boolean => child.kill("SIGKILL");
    process.once("exit", kill);
    const ended = once(child, "exit");
    this.#closers.push(() => {
      process.off("exit", kill);
      kill();
      return ended;
    });
    return { pid: child.pid!, ended };
  }

  #sdkLoad(build: string, addresses: string, via: string[] = []): LoadProgram {
    const script = join(import.meta.dirname, "coterie-load.ts");
    const flags = [...process.execArgv, ...(via.length > 0 ? CROWD_HEAP : [])];
    return this.#load(...through(via, process.execPath, [...flags, script, build, addresses]));
  }

  #load(...command: Parameters<typeof startLoad>): LoadProgram {
    const load = startLoad(...command);
    this.#closers.push(load.close);
    return load;
  }

  #directory(): string {
    const { path, remove } = temporaryDirectory();
    this.#closers.push(remove);
    return path;
  }
}

/** The program and the arguments that start this program through a command such as `taskset`. */
function through(via: string[], program: string, args: readonly string[]): [string, string[]] {
  const [first, ...others] = [...via, program, ...args];
  return [first!, others];
}

function restartOf(cluster: RealCluster): Restartable["restart"] {
  return async (node, signal, downMs) => {
    const { id } = cluster.nodes[node]!;
    await Promise.all([cluster.process(id).stop(signal), sleep(downMs)]);
    await cluster.restart(id);
  };
}

function listening(name: string, addresses: string[]): Promise<void> {
  return eventually(async () => {
    if (listenersOf(addresses).size < addresses.length) throw new Error(`${name} does not listen`);
  });
}

/** Returns the path of the program. */
function buildPeerLoad(directory: string): string {
  const program = join(directory, "peer-load");
  const cwd = join(import.meta.dirname, "peer-load");
  const env = { ...process.env, GO111MODULE: "off", GOPATH: GO_PATH };
  try {
    execFileSync("go", ["build", "-o", program, "."], { cwd, env });
    return program;
  } catch (error) {
    throw new Error(
      `the load program needs Go and etcd's client, which docs/internals/benchmarks.md names: ${error}`,
    );
  }
}

/** The defaults, but for the quota: a long turn with large values writes more than 2 GiB between two compactions. */
function etcdArguments(ports: readonly number[], index: number): string[] {
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const [client, peer] = [urls[index]!, urls[3 + index]!];
  const members = urls.slice(3).map((url, member) => `e${member}=${url}`);
  return [
    ...["--name", `e${index}`, "--initial-cluster", members.join(",")],
    ...["--listen-client-urls", client, "--advertise-client-urls", client],
    ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
    ...["--quota-backend-bytes", String(8 * 2 ** 30), "--logger", "zap", "--log-level", "error"],
  ];
}

/** The first one is the primary. Each syncs its append-only file after every batch of writes. */
function redisArguments(ports: readonly number[], index: number): string[] {
  return [
    ...["--port", String(ports[index]), "--bind", "127.0.0.1", "--repl-diskless-sync-delay", "0"],
    ...["--appendonly", "yes", "--appendfsync", "always", "--save", ""],
    ...(index === 0 ? [] : ["--replicaof", "127.0.0.1", String(ports[0])]),
  ];
}
