// The bad networks, and a run of all cases through one of them.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fraction, parseAddress, SeededRandom } from "@coterie/core";
import { type Fault, FaultyProxy, type Line } from "../failures/faulty-proxy.ts";
import { cleanEnvironment } from "../support/coterie-process.ts";
import { PATIENCE_MS } from "../support/eventually.ts";
import { COMMAND_CASES, type CommandCase, RING_CASES } from "./command-cases.ts";
import { SDK_CASES } from "./sdk-cases.ts";
import type { Testbed } from "./testbed.ts";
import { type Tally, type Trial, tryAll, type Way } from "./trial.ts";

export interface Network {
  /** What the client's one address leads to: one node, each node in turn, or what this function starts. */
  readonly entry: "one node" | "each node" | ((bed: Testbed) => Promise<Entry>);
  /** Where the advertised names lead. Default: nowhere. */
  readonly names?: "the nodes" | "another cluster";
  readonly lookupMs?: number;
  readonly tls?: boolean;
  /** What may happen to a connection at any byte. */
  readonly fault?: "reset" | "drop";
  readonly bitsPerSecond?: number;
}

export interface Entry {
  readonly address: string;
  close(): unknown;
}

export const NETWORKS: Readonly<Record<string, Network>> = {
  "a load balancer, while the names lead to another cluster": {
    entry: "each node",
    names: "another cluster",
    tls: true,
  },
  "slow names": { entry: "each node", names: "the nodes", lookupMs: 1_200 },
  resets: {
    entry: "each node",
    names: "the nodes",
    fault: "reset",
    tls: true,
  },
  "silent drops": { entry: "each node", fault: "drop" },
  "one forwarded port of 20 Mbit/s": { entry: "one node", bitsPerSecond: 20e6, tls: true },
};

/** Further combinations, for the long test. */
export const MORE_NETWORKS: Readonly<Record<string, Network>> = {
  "resets behind a load balancer": { entry: "each node", fault: "reset" },
  "silent drops on the way to each node": {
    entry: "each node",
    names: "the nodes",
    fault: "drop",
    tls: true,
  },
};

/** The share of connections that may get a fault. A drop takes seconds to notice, so there are fewer. */
const DOOMED = { reset: 0.7, drop: 0.25 };
/** The chance of a fault in each chunk of such a connection. A short call has about ten chunks. */
const CHANCE = 0.12;
/** A command may wait for all its time if its request is dropped. */
const DROPPED_TIMEOUT_MS = 6_000;
const COMMANDS_AT_ONCE = 6;
const SDK_PROCESS_MS = 4 * PATIENCE_MS;

export interface Result {
  readonly sdk: Tally;
  readonly commands: Tally;
  /** The number of resets or drops. */
  readonly injected: number;
}

let runs = 0;

/** Tries every case whose name matches `only`. */
export async function tryThrough(
  bed: Testbed,
  network: Network,
  seed: number,
  only = /./,
): Promise<Result> {
  const line = new BadLine(network, seed);
  const opened = await open(bed, network, line);
  const isLossy = network.fault !== undefined;
  const way = (part: string): Way => ({
    prefix: `${part}${++runs}`,
    address: opened.address,
    env: {
      ...bed.names(network.names && CLIENT_SIDE, network.lookupMs),
      ...(network.tls && { COTERIE_TLS_CERT: bed.certificate("admin") }),
    },
    isLossy,
    timeoutMs: network.fault === "drop" && part !== "sdk" ? DROPPED_TIMEOUT_MS : PATIENCE_MS,
    valueBytes: network.bitsPerSecond === undefined ? 5_000 : 500_000,
    direct: bed.cluster.addresses,
    seed,
  });
  const chosen = (cases: Readonly<Record<string, CommandCase>>) =>
    Object.entries(cases)
      .filter(([name]) => only.test(name))
      .map(([name, run]) => [name, (trial: Trial) => run(trial, bed)] as const);
  try {
    const [sdk, first] = await Promise.all([
      inOwnProcess(way("sdk"), only),
      tryAll(way("cli"), chosen(COMMAND_CASES), COMMANDS_AT_ONCE),
    ]);
    const ring = await tryAll(way("ring"), chosen(RING_CASES), 1);
    return { sdk, commands: sum(first, ring), injected: line.injected };
  } finally {
    await opened.close();
  }
}

/** The address that the names have for clients. The nodes find one another at 127.0.0.1. */
const CLIENT_SIDE = "127.0.0.2";

async function open(bed: Testbed, { entry, names }: Network, line: Line): Promise<Entry> {
  if (typeof entry === "function") return entry(bed);
  const nodes = bed.cluster.nodes.map(({ address }) => parseAddress(address)!);
  const stranger = parseAddress(bed.stranger.addresses)!;
  const named = (names === undefined ? [] : nodes).map((node) =>
    FaultyProxy.before(names === "the nodes" ? node : stranger, CLIENT_SIDE, {
      port: node.port,
      line,
    }),
  );
  const proxies = await Promise.all(named);
  const front = await FaultyProxy.before(entry === "one node" ? nodes[1]! : nodes, CLIENT_SIDE, {
    line,
  });
  return {
    address: `${names === undefined ? CLIENT_SIDE : "entry.test"}:${front.port}`,
    close: () => {
      for (const proxy of [front, ...proxies]) proxy.close();
    },
  };
}

/** The faults come from a seed. Which connection they meet also depends on the timing of the processes. */
class BadLine implements Line {
  injected = 0;
  readonly #network: Network;
  readonly #random: SeededRandom;
  /** When each direction has carried all that it was given. */
  readonly #freeAtMs = [0, 0];

  constructor(network: Network, seed: number) {
    this.#network = network;
    this.#random = new SeededRandom(seed);
  }

  faults(): (bytes: number) => Fault | undefined {
    const { fault: type } = this.#network;
    const random = this.#random.fork();
    if (type === undefined || fraction(random) >= DOOMED[type]) return () => undefined;
    return (bytes) => {
      if (fraction(random) >= CHANCE) return undefined;
      this.injected++;
      // Often the whole chunk arrives, so that a node carries out a request whose answer is lost.
      return { type, after: Math.min(bytes, Math.floor(fraction(random) * 1.5 * bytes)) };
    };
  }

  takesMs(bytes: number, isReply: boolean): number {
    const { bitsPerSecond } = this.#network;
    if (bitsPerSecond === undefined) return 0;
    const [direction, nowMs] = [Number(isReply), performance.now()];
    const endMs = Math.max(this.#freeAtMs[direction]!, nowMs) + (8_000 * bytes) / bitsPerSecond;
    this.#freeAtMs[direction] = endMs;
    return endMs - nowMs;
  }
}

/** Runs the cases of the SDK. It is a fault if their process crashes, or does not end by itself. */
async function inOwnProcess(way: Way, only: RegExp): Promise<Tally> {
  if (!Object.keys(SDK_CASES).some((name) => only.test(name)))
    return { done: 0, failed: [], inDoubt: [], faults: [] };
  const program = join(import.meta.dirname, "sdk-process.ts");
  const child = spawn(
    process.execPath,
    ["--import", "tsx", program, JSON.stringify(way), only.source],
    {
      cwd: import.meta.dirname,
      env: { ...cleanEnvironment(), ...way.env },
      timeout: SDK_PROCESS_MS,
      killSignal: "SIGKILL",
    },
  );
  const [stdout, stderr, [code, signal]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, "close"),
  ]);
  if (code === 0) return JSON.parse(stdout);
  const fault = `the process of the SDK has ended with ${code ?? signal}: ${stdout}${stderr}`;
  return { done: 0, failed: [], inDoubt: [], faults: [fault] };
}

function sum(a: Tally, b: Tally): Tally {
  return {
    done: a.done + b.done,
    failed: [...a.failed, ...b.failed],
    inDoubt: [...a.inDoubt, ...b.inDoubt],
    faults: [...a.faults, ...b.faults],
  };
}
