// Hosts with real TCP between them. Each host is a network namespace, and `line.c` carries their packets.
//
//   await enterOwnNetwork();
//   const wires = await Wires.start(["n1", "n2", "n3", "laptop"]);
//   const cluster = await wires.startCluster(["n1", "n2", "n3"]);
//   await wires.link(["n1"], ["n2", "n3"], { loss: 1 });
//   const { stdout } = await wires.coterie("laptop", ["status", "--cluster", cluster.addresses]);

import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { accessSync, constants as fileConstants } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { coterie, type Finished } from "./coterie-process.ts";
import { RealCluster, temporaryDirectory } from "./real-cluster.ts";

/** The properties of a link, which are the same in both directions. Without any, the link is perfect. */
export interface LinkShape {
  readonly roundTripMs?: number;
  /** Each packet takes up to this much longer. Packets stay in order. */
  readonly jitterMs?: number;
  /** The share of the packets that are dropped at random. 1 cuts the link, and nobody is told. */
  readonly loss?: number;
  /** Of each direction, with the headers of IP and TCP. */
  readonly megabitsPerSecond?: number;
}

/** What a link has carried so far. `out` is the direction from the first hosts of `link` to the others. */
export interface Traffic {
  readonly outBytes: number;
  readonly backBytes: number;
  readonly droppedPackets: number;
}

/** A packet that would wait longer than this for a link with a rate is dropped. */
const QUEUE_MS = 100;
const SUBNET = "10.0.0";
const PORT = 7_400;
/** This variable is set in the process that `enterOwnNetwork` has started. */
const INSIDE = "TEST_IN_OWN_NETWORK";
/** With a namespace for process ids, every process ends with the first one. With one for users, nobody needs root. */
const UNSHARE = ["--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"];

/** Why there can be no wires on this machine. Undefined if there can. */
export function whyNoWires(): string | undefined {
  if (process.platform !== "linux") return "needs Linux";
  const missing = ["cc", "ip", "nsenter", "unshare"].find(
    (program) => spawnSync(program, ["--version"]).error !== undefined,
  );
  if (missing !== undefined) return `needs the program ${missing}`;
  try {
    accessSync("/dev/net/tun", fileConstants.R_OK | fileConstants.W_OK);
  } catch {
    return "needs the right to use /dev/net/tun";
  }
  const { status } = spawnSync("unshare", [...UNSHARE, "true"]);
  return status === 0 ? undefined : "needs the permission to create namespaces";
}

/**
 * Starts this script again in a network of its own, from which no packet can leave. It returns only there. The first
 * process waits, removes all temporary files, and ends with the exit code of the second.
 */
export async function enterOwnNetwork(): Promise<void> {
  if (process.env[INSIDE] !== undefined) return;
  const directory = temporaryDirectory();
  const script = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const env = { ...process.env, [INSIDE]: "1", TMPDIR: directory.path };
  const child = spawn("unshare", [...UNSHARE, ...script], { env, stdio: "inherit" });
  let interruptedCode: number | undefined;
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.removeAllListeners(signal).on(signal, () => {
      interruptedCode = 128 + constants.signals[signal];
      child.kill("SIGKILL");
    });
  }
  const [code] = await once(child, "exit");
  directory.remove();
  process.exit(interruptedCode ?? code ?? 1);
}

/** The first `owners` nodes own the data. */
export interface Founding {
  readonly partitions?: number;
  readonly owners?: number;
}

/**
 * Some named hosts, with perfect links at first. This process is one more host, whose links stay perfect. So
 * `RealCluster` can watch and command all nodes, whatever lies between them.
 */
export class Wires<Host extends string = string> {
  readonly #hosts: readonly Host[];
  readonly #directory = temporaryDirectory();
  readonly #line: ChildProcess;
  readonly #answers: AsyncIterator<string>;
  /** For each host, a process that does nothing but keep its namespace. */
  readonly #keepers = new Map<Host, ChildProcess>();
  readonly #clusters: RealCluster[] = [];
  #lastAnswer: Promise<unknown>;

  private constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
    const line = join(this.#directory.path, "line");
    execFileSync("cc", ["-O2", join(import.meta.dirname, "line.c"), "-o", line]);
    this.#line = spawn(line, [`${hosts.length + 1}`], { stdio: ["pipe", "pipe", "inherit"] });
    this.#answers = createInterface({ input: this.#line.stdout! })[Symbol.asyncIterator]();
    this.#lastAnswer = this.#nextAnswer();
  }

  static async start<const Host extends string>(hosts: readonly Host[]): Promise<Wires<Host>> {
    assert(process.env[INSIDE] !== undefined, "call enterOwnNetwork first");
    const wires = new Wires(hosts);
    await wires.#lastAnswer;
    for (const [index, host] of hosts.entries()) {
      const keeper = spawn("unshare", ["--net", "sh", "-c", "echo; exec cat"]);
      wires.#keepers.set(host, keeper);
      await once(keeper.stdout, "data");
      execFileSync("ip", ["link", "set", `wire${index}`, "netns", `${keeper.pid}`]);
      configure(index, wires.via(host));
    }
    configure(hosts.length, []);
    return wires;
  }

  /** The words in front of a command that run it on this host. */
  via(host: Host): string[] {
    return ["nsenter", `--net=/proc/${this.#keepers.get(host)!.pid}/ns/net`];
  }

  /** Founds a cluster with one node on each of these hosts. The nodes have the ids n1, n2 and so on. */
  async startCluster(
    hosts: readonly Host[],
    { partitions = 16, owners = hosts.length }: Founding = {},
  ): Promise<RealCluster> {
    const places = hosts.map((host) => ({
      listen: `${ipOf(this.#indexOf(host))}:${PORT}`,
      via: this.via(host),
    }));
    const cluster = await RealCluster.startAt(
      places,
      ["--insecure", "--partitions", `${partitions}`],
      owners,
    );
    this.#clusters.push(cluster);
    return cluster;
  }

  /** Runs a command of `coterie` on this host. */
  coterie(host: Host, args: readonly string[]): Promise<Finished> {
    return coterie(args, { via: this.via(host) });
  }

  /**
   * Lays one link between two groups of hosts, in place of what connected them. They all share its rate and its queue.
   * The result tells what the link has carried.
   */
  async link(
    some: readonly Host[],
    others: readonly Host[],
    { roundTripMs = 0, jitterMs = 0, loss = 0, megabitsPerSecond = 0 }: LinkShape = {},
  ): Promise<() => Promise<Traffic>> {
    const shape = [roundTripMs / 2, jitterMs, loss, 125 * megabitsPerSecond, QUEUE_MS];
    const [from, to] = [this.#maskOf(some), this.#maskOf(others)];
    const [out] = await this.#ask("link", from, to, ...shape);
    const [back] = await this.#ask("link", to, from, ...shape);
    return async () => {
      const [outBytes = 0, outDrops = 0] = await this.#ask("count", out!);
      const [backBytes = 0, backDrops = 0] = await this.#ask("count", back!);
      return { outBytes, backBytes, droppedPackets: outDrops + backDrops };
    };
  }

  /** Ends the clusters, the hosts and the line. */
  async stop(): Promise<void> {
    for (const cluster of this.#clusters) await cluster.stop();
    for (const child of [this.#line, ...this.#keepers.values()]) {
      if (child.kill()) await once(child, "exit");
    }
    this.#directory.remove();
  }

  #indexOf(host: Host): number {
    assert(this.#hosts.includes(host), `there is no host ${host}`);
    return this.#hosts.indexOf(host);
  }

  #maskOf(hosts: readonly Host[]): number {
    return hosts.reduce((mask, host) => mask | (1 << this.#indexOf(host)), 0);
  }

  #ask(order: "link" | "count", ...numbers: number[]): Promise<number[]> {
    const answer = this.#lastAnswer.then(async () => {
      this.#line.stdin!.write(`${order} ${numbers.join(" ")}\n`);
      return (await this.#nextAnswer()).split(" ").map(Number);
    });
    this.#lastAnswer = answer;
    return answer;
  }

  async #nextAnswer(): Promise<string> {
    const { done, value } = await this.#answers.next();
    if (done) throw new Error("the line has ended");
    return value;
  }
}

function ipOf(index: number): string {
  return `${SUBNET}.${index + 1}`;
}

/** Hosts use CUBIC, which most machines have, so that the figures do not depend on the default of this kernel. */
function configure(index: number, via: readonly string[]): void {
  const [program, ...args] = [...via, "ip", "-batch", "-"];
  const orders = [
    "link set lo up",
    `address add ${ipOf(index)}/32 dev wire${index}`,
    `link set wire${index} txqueuelen 10000 up`,
    `route add ${SUBNET}.0/24 dev wire${index} congctl cubic`,
  ];
  execFileSync(program!, args, { input: `${orders.join("\n")}\n` });
}
