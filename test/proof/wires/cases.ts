// The cases of the proof `wires`. Each gets a new cluster of three nodes, and a host for its client.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import type { RealCluster } from "../../support/real-cluster.ts";
import type { Founding, Wires } from "../../support/wires.ts";
import { median } from "../report/median.ts";
import { type Call, isStored, PROGRAMS, VALUE_BYTES } from "./programs.ts";

export const NODES = ["n1", "n2", "n3"] as const;
export const HOSTS = [...NODES, "client"] as const;

/** At first, all links are perfect. */
export interface Setup {
  readonly wires: Wires<(typeof HOSTS)[number]>;
  readonly cluster: RealCluster;
}

export interface Result {
  readonly figure: string;
  readonly goal: string;
  readonly isMet: boolean;
  readonly details: string;
}

export interface Case {
  /** What the figure is. */
  readonly title: string;
  readonly founding?: Founding;
  /** Sets up links before the nodes start. */
  layOut?(wires: Setup["wires"]): Promise<unknown>;
  measure(setup: Setup): Promise<Result>;
}

/** The headers of IP and TCP alone make 1.04. */
const BYTES_PER_BYTE_MAX = 1.2;
const NEAR_PERCENT_MIN = 90;
/** More values than the link carries within the deadline of one get of an export. */
const EXPORTED_VALUES = 60;

export const CASES: Readonly<Record<string, Case>> = {
  "large-put": {
    title: "bytes on the link for each byte put (5 Mbit/s, 40 ms)",
    async measure(setup) {
      await fill(setup, 1);
      const shape = { megabitsPerSecond: 5, roundTripMs: 40 };
      const traffic = await setup.wires.link(["client"], NODES, shape);
      const calls = await runProgram(setup, "putLarge", { count: 4 });
      return bytesPerByte((await traffic()).outBytes, calls);
    },
  },

  "large-get": {
    title: "bytes on the link for each byte read (20 Mbit/s, 80 ms)",
    async measure(setup) {
      const count = 8;
      await fill(setup, count);
      const shape = { megabitsPerSecond: 20, roundTripMs: 80 };
      const traffic = await setup.wires.link(["client"], NODES, shape);
      const calls = await runProgram(setup, "getLarge", { count });
      return bytesPerByte((await traffic()).backBytes, calls);
    },
  },

  export: {
    title: "values of 1 MiB that an export writes (20 Mbit/s, 80 ms)",
    async measure(setup) {
      const { wires, cluster } = setup;
      await fill(setup, EXPORTED_VALUES);
      const shape = { megabitsPerSecond: 20, roundTripMs: 80 };
      const traffic = await wires.link(["client"], NODES, shape);
      const file = join(cluster.directory, "files.ndjson");
      const beganMs = performance.now();
      const args = ["export", "files", file, "--cluster", cluster.addresses];
      const { code, stderr } = await wires.coterie("client", args);
      const seconds = Math.round((performance.now() - beganMs) / 1_000);
      const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").length - 1 : 0;
      const ratio = (await traffic()).backBytes / (EXPORTED_VALUES * VALUE_BYTES);
      const ending = code === 0 ? "" : `, exit code ${code}: ${stderr.trim().split("\n").at(-1)}`;
      return {
        figure: `${lines}`,
        goal: `${EXPORTED_VALUES}`,
        isMet: code === 0 && lines === EXPORTED_VALUES,
        details: `${seconds} s, ${ratio.toFixed(2)} bytes for each byte${ending}`,
      };
    },
  },

  "near-site": {
    title: "share of a busy client's calls that go to the near site (2, 30, 70 ms)",
    async measure(setup) {
      const { wires } = setup;
      await fill(setup, 1);
      await wires.link(["client"], ["n1"], { roundTripMs: 2 });
      await wires.link(["client", "n1"], ["n2"], { roundTripMs: 30 });
      await wires.link(["client", "n1"], ["n3"], { roundTripMs: 70 });
      await wires.link(["n2"], ["n3"], { roundTripMs: 50 });
      const pace = { perSecond: 80, seconds: 15 };
      const all = await runProgram(setup, "getSteadily", pace);
      // The SDK gets five seconds to learn the distances.
      const counted = all.slice(5 * pace.perSecond);
      const percents = NODES.map(
        (id) => (100 * counted.filter((coordinator) => coordinator === id).length) / counted.length,
      );
      return {
        figure: `${Math.floor(percents[0]!)} %`,
        goal: `at least ${NEAR_PERCENT_MIN} %`,
        isMet: percents[0]! >= NEAR_PERCENT_MIN,
        details: `the sites got ${percents.map(Math.round).join(", ")} % of ${counted.length} gets`,
      };
    },
  },

  "lost-site": {
    title: "of 800 puts a second, those refused after the loss of the near site (10, 150 ms)",
    async layOut(wires) {
      await wires.link(["client", "n1"], ["n2"], { roundTripMs: 10 });
      await wires.link(["client", "n1", "n2"], ["n3"], { roundTripMs: 150 });
    },
    async measure(setup) {
      await fill(setup, 1);
      const pace = { perSecond: 800, seconds: 30 };
      const loss = sleep(15_000).then(() => setup.cluster.kill("n2"));
      const [calls] = await Promise.all([runProgram(setup, "putSteadily", pace), loss]);
      const later = calls.slice(20 * pace.perSecond);
      const refused = later.filter(({ error }) => error === "OVERLOADED").length;
      return { figure: `${refused}`, goal: "0", isMet: refused === 0, details: summaryOf(later) };
    },
  },

  "far-node": {
    title: "nodes that avoid a far one (120 ms), 25 s after it stalled for 1 s",
    // A way that grows longer later counts as a fault for a minute or two.
    layOut: (wires) => wires.link(["n3"], ["n1", "n2", "client"], { roundTripMs: 120 }),
    async measure(setup) {
      const { cluster } = setup;
      await fill(setup, 1);
      const stall = async (): Promise<[soon: string[], later: string[]]> => {
        await sleep(8_000);
        cluster.process("n3").signal("SIGSTOP");
        await sleep(1_000);
        cluster.process("n3").signal("SIGCONT");
        const later = sleep(25_000).then(() => avoidersOf(cluster, "n3"));
        return Promise.all([avoidersOf(cluster, "n3"), later]);
      };
      const load = runProgram(setup, "putSteadily", { perSecond: 20, seconds: 35 });
      const [calls, [soon, later]] = await Promise.all([load, stall()]);
      return {
        figure: `${later.length}`,
        goal: "0",
        isMet: later.length === 0,
        details: `${soon.length} avoided it right after the stall; ${summaryOf(calls)}`,
      };
    },
  },

  "lossy-link": {
    title: "acknowledged puts that a read misses (loss of 2 % to the client, 1 % between nodes)",
    async measure(setup) {
      const { wires, cluster } = setup;
      await fill(setup, 1);
      const between = { roundTripMs: 10, jitterMs: 2, loss: 0.01 };
      const links = [
        await wires.link(["client"], NODES, { roundTripMs: 40, jitterMs: 10, loss: 0.02 }),
        await wires.link(["n1"], ["n2", "n3"], between),
        await wires.link(["n2"], ["n3"], between),
      ];
      const pace = { perSecond: 10, seconds: 20 };
      const { calls, written, wrong } = await runProgram(setup, "putAndCheck", pace);
      let dropped = 0;
      for (const traffic of links) dropped += (await traffic()).droppedPackets;
      const store = await cluster.connect();
      const found = await Promise.all(written.map((entry) => isStored(store, entry)));
      await store.close();
      const missed = wrong + found.filter((isFound) => !isFound).length;
      return {
        figure: `${missed} of ${written.length}`,
        goal: "0",
        // A run in which most puts fail shows nothing.
        isMet: missed === 0 && 2 * written.length > pace.perSecond * pace.seconds,
        details: `${dropped} packets were dropped; ${summaryOf(calls)}`,
      };
    },
  },
};

type Programs = typeof PROGRAMS;

/** Runs a program in a process on the host of the client. */
export async function runProgram<Name extends keyof Programs>(
  { wires, cluster }: Setup,
  name: Name,
  input: Parameters<Programs[Name]>[1],
): Promise<Awaited<ReturnType<Programs[Name]>>> {
  const script = [process.execPath, ...process.execArgv, join(import.meta.dirname, "program.ts")];
  const words = [...wires.via("client"), ...script, cluster.addresses, name, JSON.stringify(input)];
  const { stdout } = await promisify(execFile)(words[0]!, words.slice(1));
  return JSON.parse(stdout);
}

/** Creates the bucket with this many large values, over the perfect links of this process. */
async function fill({ cluster }: Setup, count: number): Promise<void> {
  const store = await cluster.connect();
  const calls = await PROGRAMS.putLarge(store, { count });
  await store.close();
  assert.deepEqual(errorsOf(calls), []);
}

/** The nodes of which `coterie status` says that they avoid this one. */
async function avoidersOf(cluster: RealCluster, id: string): Promise<string[]> {
  const { stdout } = await cluster.run(["status", "--json"]);
  const { nodes } = JSON.parse(stdout) as { nodes: { id: string; avoided?: { by: string[] } }[] };
  return nodes.find((node) => node.id === id)!.avoided?.by ?? [];
}

function bytesPerByte(linkBytes: number, calls: readonly Call[]): Result {
  const ratio = linkBytes / (calls.length * VALUE_BYTES);
  return {
    figure: ratio.toFixed(2),
    goal: `at most ${BYTES_PER_BYTE_MAX}`,
    isMet: ratio <= BYTES_PER_BYTE_MAX && errorsOf(calls).length === 0,
    details: summaryOf(calls),
  };
}

function errorsOf(calls: readonly Call[]): string[] {
  return calls.flatMap(({ error }) => error ?? []);
}

export function summaryOf(calls: readonly Call[]): string {
  const errors = errorsOf(calls);
  const codes = errors.length === 0 ? "" : ` (${[...new Set(errors)].join(", ")})`;
  const times = calls.map(({ ms }) => ms);
  const took = `median ${Math.round(median(times))} ms, slowest ${Math.round(Math.max(...times))} ms`;
  return `${errors.length} of ${calls.length} calls failed${codes}, ${took}`;
}
