import process from "node:process";
import {
  adminClient,
  DialCredentials,
  OwnCertificates,
  type UnaryClientOptions,
} from "@coterie/transport-grpc/client";
import { NodeProcess, type NodeSpec } from "./node-process.ts";

/** What to do when a node ends by itself. */
export interface RestartPolicy {
  readonly afterMs: number;
  /** After this many failed starts in a row, the node is no longer restarted. */
  readonly failedStartsMax: number;
}

/** Events after the cluster is up. */
export interface LocalClusterEvents {
  /** The node serves again. */
  back?(node: NodeProcess): void;
  /** The node has ended by itself. If it is to be restarted, that waits for the returned promise. */
  died?(node: NodeProcess, reason: string, wasServing: boolean): void | Promise<void>;
  /** The node has failed too often and is no longer restarted. */
  gaveUp?(node: NodeProcess): void;
}

export interface LocalClusterOptions {
  readonly specs: readonly NodeSpec[];
  /** The `coterie` command that a node is started with: a program and its first arguments. */
  readonly program: (spec: NodeSpec) => readonly string[];
  /** Further arguments of every `coterie node`. */
  readonly settings?: () => readonly string[];
  /** The certificate file of a node, if it runs with TLS. Asked at each start. */
  readonly certificateOf?: (id: string) => string | undefined;
  /** How to found the cluster, which the first node does. "over" if it was founded before. */
  readonly founding: Founding | "over";
  /** Undefined: nodes that end are not restarted. */
  readonly restart?: RestartPolicy | undefined;
  readonly environment?: NodeJS.ProcessEnv;
  readonly events?: LocalClusterEvents;
}

/** The properties of a new cluster. */
interface Founding {
  /** This many of the first nodes own all data. */
  readonly owners: number;
  /** Further arguments of the bootstrap node, such as `--partitions 64`. */
  readonly settings?: readonly string[];
}

/** What `whole` demands in addition to nodes that serve and see one another. */
export interface Wholeness {
  /** No node is recovering. */
  readonly recovered?: boolean;
}

/** The cluster did not start or did not become whole in time. The message says what is wrong. */
export class ClusterNotWhole extends Error {
  override readonly name = "ClusterNotWhole";
}

const POLL_MS = 50;
const ASK_MS = 3_000;

/** Settings that differ from node to node. They are removed from the environment, which all nodes share. */
const ownSettings =
  /^COTERIE_(LISTEN|STATUS_LISTEN|ADVERTISE|DATA|ID|INIT|JOIN|OWNERS|CONFIG|TLS_.*)$/;

/**
 * A cluster of node processes on this machine. It founds the cluster, says whether it is whole, restarts nodes that
 * end, and stops them. `coterie dev`, `coterie chaos` and the tests all run nodes in this way.
 */
export class LocalCluster {
  readonly #options: LocalClusterOptions;
  readonly #nodes: NodeProcess[];
  readonly #environment: NodeJS.ProcessEnv;
  readonly #failedStarts = new Map<NodeProcess, number>();
  readonly #timers = new Map<NodeProcess, NodeJS.Timeout>();
  #isFounded: boolean;
  #isUp = false;
  #failure: string | undefined;

  constructor(options: LocalClusterOptions) {
    this.#options = options;
    this.#isFounded = options.founding === "over";
    const given = Object.entries(options.environment ?? process.env);
    this.#environment = Object.fromEntries(given.filter(([name]) => !ownSettings.test(name)));
    this.#nodes = options.specs.map((spec) => this.#build(spec));
  }

  get nodes(): readonly NodeProcess[] {
    return this.#nodes;
  }

  node(id: string): NodeProcess {
    const found = this.#nodes.find((node) => node.id === id);
    if (found === undefined) throw new Error(`there is no node ${id}`);
    return found;
  }

  /**
   * Starts all nodes. Resolves when they serve and see one another, or when `cancelled` settles. Throws
   * `ClusterNotWhole` if one of them ends, or after `withinMs`. The other nodes continue.
   */
  async start(withinMs: number, cancelled?: Promise<unknown>): Promise<void> {
    for (const node of this.#nodes) node.start();
    const isWhole = await this.whole(withinMs, {}, cancelled);
    this.#isFounded ||= isWhole;
    this.#isUp = isWhole;
  }

  /**
   * Resolves to true when every node serves and sees all others alive, or to false if `cancelled` settles before.
   * Throws `ClusterNotWhole` after `withinMs`.
   */
  async whole(
    withinMs: number,
    asked: Wholeness = {},
    cancelled?: Promise<unknown>,
  ): Promise<boolean> {
    let isCancelled = false;
    void cancelled?.then(() => {
      isCancelled = true;
    });
    const endMs = performance.now() + withinMs;
    for (;;) {
      const complaints = await this.complaints(asked);
      if (isCancelled) return false;
      if (this.#failure !== undefined) throw new ClusterNotWhole(this.#failure);
      if (complaints.length === 0) return true;
      if (performance.now() > endMs) {
        throw new ClusterNotWhole(`${complaints.join("; ")} after ${withinMs / 1_000} s`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /** Sentences about what is wrong. */
  async complaints(asked: Wholeness = {}): Promise<string[]> {
    const told = await Promise.all(this.#nodes.map((node) => this.#complaintsOf(node, asked)));
    return told.flat();
  }

  /**
   * The arguments that follow the node's own at its next start. After the cluster was founded, no node founds it again,
   * and all nodes join the others.
   */
  beginningOf(node: NodeProcess): string[] {
    const certificate = this.#options.certificateOf?.(node.id);
    const tls = certificate === undefined ? [] : ["--tls-cert", certificate];
    return [...tls, ...this.#membershipOf(node)];
  }

  #membershipOf({ id }: NodeProcess): string[] {
    const { founding } = this.#options;
    const others = this.#nodes.filter((node) => node.id !== id).map(({ address }) => address);
    // A single node can keep only one copy of each key.
    const back = others.length === 0 ? ["--replicas-default", "1"] : ["--join", others.join(",")];
    if (this.#isFounded || founding === "over") return back;
    const [first] = this.#nodes;
    if (id !== first!.id) return ["--join", first!.address];
    const owners = this.#nodes
      .slice(0, founding.owners)
      .map(({ spec }) => (spec.region ? `${spec.id}@${spec.region}` : spec.id));
    const alone = others.length === 0 ? back : [];
    return ["--init", "--owners", owners.join(","), ...(founding.settings ?? []), ...alone];
  }

  /** Starts a new node in the place of one that was given up. */
  replace(old: NodeProcess, spec: NodeSpec): NodeProcess {
    const node = this.#build(spec);
    this.#nodes[this.#nodes.indexOf(old)] = node;
    node.start();
    return node;
  }

  async stop(): Promise<void> {
    this.#isUp = false;
    for (const timer of this.#timers.values()) clearTimeout(timer);
    // A paused node would not notice that it is to end.
    for (const node of this.#nodes) node.signal("SIGCONT");
    await Promise.all(this.#nodes.map((node) => node.stop()));
  }

  #build(spec: NodeSpec): NodeProcess {
    const { program, settings, events } = this.#options;
    const node: NodeProcess = new NodeProcess({
      spec,
      environment: this.#environment,
      commandLine: () => [
        ...program(spec),
        ...nodeArguments(spec),
        ...(settings?.() ?? []),
        ...this.beginningOf(node),
      ],
      serving: () => {
        this.#failedStarts.delete(node);
        if (this.#isUp) events?.back?.(node);
      },
      died: (_, reason, wasServing) => void this.#died(node, reason, wasServing),
    });
    return node;
  }

  async #died(node: NodeProcess, reason: string, wasServing: boolean): Promise<void> {
    const { restart, events } = this.#options;
    if (!this.#isUp) {
      this.#failure ??= `node ${node.id} did not start: ${reason} (log: ${node.spec.logFile})`;
      return;
    }
    await events?.died?.(node, reason, wasServing);
    if (restart === undefined) return;
    const failedStarts = wasServing ? 0 : (this.#failedStarts.get(node) ?? 0) + 1;
    this.#failedStarts.set(node, failedStarts);
    if (failedStarts >= restart.failedStartsMax) {
      events?.gaveUp?.(node);
      return;
    }
    const again = (): void => {
      if (this.#isUp && node.isWanted) node.start();
    };
    this.#timers.set(node, setTimeout(again, restart.afterMs));
  }

  /** A node's own certificate may do everything there. A node that changes over to TLS may still run without. */
  #credentialsFor({ id }: NodeProcess): UnaryClientOptions {
    const cert = this.#options.certificateOf?.(id);
    if (cert === undefined) return {};
    return { credentials: new DialCredentials(new OwnCertificates({ cert }), true) };
  }

  async #complaintsOf(node: NodeProcess, { recovered }: Wholeness): Promise<string[]> {
    if (node.isWanted && !node.isServing) {
      return [`${node.id} does not serve (log: ${node.spec.logFile})`];
    }
    const client = adminClient(node.address, this.#credentialsFor(node));
    try {
      const result = await client.getStatus({}, { timeoutMs: ASK_MS });
      if (result.type === "failed") return [`${node.id}: ${result.error.message}`];
      // Members remember a node that was given up for a while.
      const ids = new Set(this.#nodes.map(({ id }) => id));
      const seen = result.response.nodes.filter(({ id }) => ids.has(id));
      const complaints = seen
        .filter(({ state }) => state !== "alive")
        .map(({ id, state }) => `${node.id} takes ${id} for ${state}`);
      if (seen.length < ids.size) complaints.push(`${node.id} knows ${seen.length} nodes`);
      const own = seen.find(({ id }) => id === node.id);
      const missing = own?.recoveringPartitions ?? 0;
      if (recovered === true && own?.diskSilent) {
        complaints.push(`${node.id} waits for its disk`);
      } else if (recovered === true && missing > 0) {
        complaints.push(`${node.id} still recovers ${missing} partitions`);
      }
      return complaints;
    } finally {
      client.close();
    }
  }
}

/** With these arguments `coterie` starts the node again, whoever started it before. */
export function nodeArguments(spec: NodeSpec): string[] {
  const { id, address, advertise, statusAddress, dataDirectory } = spec;
  const elsewhere = advertise === undefined ? [] : ["--advertise", advertise];
  const status = statusAddress === undefined ? [] : ["--status-listen", statusAddress];
  return [
    "node",
    "--id",
    id,
    "--listen",
    address,
    ...elsewhere,
    ...status,
    "--data",
    dataDirectory,
  ];
}
