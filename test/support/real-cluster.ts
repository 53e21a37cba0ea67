import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type Store } from "@coterie/client";
import { freePorts, LocalCluster, type NodeProcess } from "@coterie/local-cluster";
import {
  cleanEnvironment,
  command,
  coterie,
  type Finished,
  program,
  type SpawnOptions,
} from "./coterie-process.ts";
import { eventually, PATIENCE_MS } from "./eventually.ts";

/**
 * Number of partitions if the options name none. Tests use few (see `vitest.config.ts`), and proofs the default of the
 * product.
 */
export const PARTITIONS = Number(process.env["TEST_PARTITIONS"] ?? 1_024);

/** Where clusters keep their data. Tests prefer memory (see `vitest.config.ts`), and proofs use the disk. */
export const DATA_PARENT = process.env["TEST_DATA_PARENT"] ?? tmpdir();

const directories = new Set<string>();
const removeDirectory = (path: string): void => {
  directories.delete(path);
  rmSync(path, { recursive: true, force: true });
};
// A suite that is skipped, or that fails at its start, does not clean up.
process.on("exit", () => directories.forEach(removeDirectory));

/** Creates a temporary directory. `remove` deletes it, and otherwise the end of this process does. */
export function temporaryDirectory(parent = tmpdir()): { path: string; remove: () => void } {
  const path = mkdtempSync(join(parent, "coterie-test-"));
  directories.add(path);
  return { path, remove: () => removeDirectory(path) };
}

export interface RealNode {
  readonly id: string;
  readonly address: string;
  readonly dataDirectory: string;
}

/** Where a node runs, if not at a free port of this machine. */
export interface Place {
  /** Default: n1, n2 and so on. */
  readonly id?: string;
  readonly listen: string;
  /** The address for other nodes and for the test. Default: `listen`. */
  readonly advertise?: string;
  /** A command that starts the node's process, such as `ip netns exec NAME`. */
  readonly via: readonly string[];
  readonly region?: string;
}

/** Nodes that listen on this machine, a temporary directory, and commands against the nodes. */
export abstract class Cluster {
  abstract readonly nodes: readonly { readonly id: string; readonly address: string }[];
  readonly #directory = temporaryDirectory(DATA_PARENT);

  abstract node(id: string): { readonly id: string; readonly address: string };
  abstract kill(...ids: string[]): Promise<void>;
  abstract restart(...ids: string[]): Promise<void>;
  abstract settled(): Promise<void>;
  protected abstract stopNodes(): Promise<void>;

  /** The value for `--cluster`. */
  get addresses(): string {
    return this.nodes.map(({ address }) => address).join(",");
  }

  get directory(): string {
    return this.#directory.path;
  }

  /**
   * Carries out a command of `coterie` against all nodes. `program` is the program of another build, which runs in its
   * own process.
   */
  run(
    args: readonly string[],
    { stdin, program: other }: Pick<SpawnOptions, "stdin" | "program"> = {},
  ): Promise<Finished> {
    if (other === undefined) return command(args, this.addresses, stdin);
    return coterie(args, { program: other, env: { COTERIE_CLUSTER: this.addresses } });
  }

  /**
   * Carries out `user set` or `user revoke`, and repeats it until every node has heard of it. A node that is slow for a
   * moment leaves the command in doubt. Resolves to what the command has printed.
   */
  async changeUser(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await eventually(async () => {
      const ended = await this.run(["user", ...args]);
      if (/did not answer|too few nodes answer/.test(ended.stderr)) throw new Error(ended.stderr);
      return ended;
    });
    if (code !== 0) throw new Error(`user ${args.join(" ")} ended with ${code}: ${stderr}`);
    return stdout;
  }

  /** Connects the SDK to all nodes. Its calls have more time than by default, because the machine may be very busy. */
  connect(): Promise<Store> {
    return connect(this.addresses, { timeoutMs: PATIENCE_MS });
  }

  /** Stops all nodes and removes all data. */
  async stop(): Promise<void> {
    await this.stopNodes();
    this.#directory.remove();
  }
}

/**
 * A cluster with a process for each node. A node takes a second of CPU to start, so a test that needs no signals,
 * files, logs or TLS of a node uses `MemoryCluster`.
 */
export class RealCluster extends Cluster {
  readonly nodes: readonly RealNode[];
  readonly #cluster: LocalCluster;
  /** Options of the nodes that are started from now on. */
  options: readonly string[];
  /**
   * A directory with the certificates of all nodes, as `coterie certs` makes it. Nodes that are started from now on run
   * with TLS.
   */
  certificates: string | undefined;
  /** The program of the nodes that are started from now on. Tests with several builds change it. */
  programOf: (id: string) => string;

  private constructor(
    places: readonly Place[],
    options: readonly string[],
    owners: number | "founded",
    programOf: (id: string) => string,
  ) {
    super();
    this.options = options;
    this.programOf = programOf;
    const partitions = ["--partitions", String(PARTITIONS)];
    this.#cluster = new LocalCluster({
      specs: places.map((place, index) => {
        const { id = `n${index + 1}`, listen, advertise, via, region } = place;
        const dataDirectory = join(this.directory, id);
        const files = { dataDirectory, logFile: `${dataDirectory}.log` };
        return {
          id,
          region,
          address: listen,
          ...(advertise && { advertise }),
          launcher: via,
          ...files,
        };
      }),
      program: ({ id }) => [this.programOf(id)],
      certificateOf: (id) => this.certificates && join(this.certificates, `${id}.crt`),
      settings: () => this.options,
      founding:
        owners === "founded"
          ? "over"
          : {
              owners,
              settings: [
                ...(options.includes("--partitions") ? [] : partitions),
                // Released builds do not have this flag.
                ...(programOf("n1") === program ? ["--init-wait-ms", "0"] : []),
              ],
            },
      environment: cleanEnvironment(),
    });
    this.nodes = this.#cluster.nodes.map(({ id, address, spec }) => {
      return { id, address, dataDirectory: spec.dataDirectory };
    });
  }

  /**
   * Founds a cluster. The first `owners` nodes own the data, which is all of them by default. Resolves when all nodes
   * see one another.
   */
  static async start(
    size = 3,
    options: readonly string[] = [],
    owners = size,
    programOf: (id: string) => string = () => program,
  ): Promise<RealCluster> {
    return RealCluster.startAt(await freePlaces(size), options, owners, programOf);
  }

  /** A cluster that was founded elsewhere. The test puts its data into `directory`, and starts the nodes. */
  static async unstarted(ids: readonly string[]): Promise<RealCluster> {
    const places = (await freePlaces(ids.length)).map((place, i) => ({ ...place, id: ids[i]! }));
    return new RealCluster(places, [], "founded", () => program);
  }

  /** The same, with one node at each of these places. */
  static async startAt(
    places: readonly Place[],
    options: readonly string[] = [],
    owners = places.length,
    programOf: (id: string) => string = () => program,
  ): Promise<RealCluster> {
    const cluster = new RealCluster(places, options, owners, programOf);
    try {
      await cluster.#cluster.start(PATIENCE_MS);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  node(id: string): RealNode {
    return this.nodes.find((node) => node.id === id)!;
  }

  process(id: string): NodeProcess {
    return this.#cluster.node(id);
  }

  /** Sends SIGKILL to all of them at the same moment. Resolves when they are gone. */
  async kill(...ids: string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.process(id).stop("SIGKILL")));
  }

  /** Sends SIGTERM, so that the nodes end in order. */
  async end(...ids: string[]): Promise<void> {
    const endings = await Promise.all(ids.map((id) => this.process(id).stop()));
    const bad = ids.find((_, index) => endings[index]?.code !== 0);
    if (bad !== undefined) throw new Error(`${bad} did not end well:\n${this.log(bad)}`);
  }

  /** Starts nodes that have ended, as an operator would. Resolves when they serve. */
  async restart(...ids: string[]): Promise<void> {
    const started = ids.map((id) => this.process(id));
    for (const node of started) node.start();
    for (const node of started) {
      const fault = await within(PATIENCE_MS, node.served());
      if (fault !== undefined) throw new Error(`${node.id}: ${fault}\n${this.log(node.id)}`);
    }
  }

  /** Resolves when every node sees all others alive. With `recovered`, also no node may lack data. */
  async settled(asked: { readonly recovered?: boolean } = {}): Promise<void> {
    await this.#cluster.whole(PATIENCE_MS, asked);
  }

  /** Everything that a node has printed so far. */
  log(id: string): string {
    return readFileSync(this.process(id).spec.logFile, "utf8");
  }

  protected stopNodes(): Promise<void> {
    return this.#cluster.stop();
  }
}

async function freePlaces(count: number): Promise<Place[]> {
  const addresses = (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
  return addresses.map((address) => ({ listen: address, advertise: address, via: [] }));
}

/** Resolves like `answer`, or to a complaint if that takes too long. */
async function within(
  limitMs: number,
  answer: Promise<string | undefined>,
): Promise<string | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string>((resolve) => {
    timer = setTimeout(() => resolve(`does not serve after ${limitMs / 1_000} s`), limitMs);
  });
  try {
    return await Promise.race([answer, late]);
  } finally {
    clearTimeout(timer);
  }
}
