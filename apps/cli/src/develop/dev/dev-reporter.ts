import { relative, resolve } from "node:path";
import process from "node:process";
import { type NodeProcess, type NodeSpec, nodeArguments } from "@coterie/local-cluster";
import { commandToPaste, quote } from "../../shared/connection/command-to-paste.ts";
import { countToText, quantityToText } from "../../shared/output/table.ts";
import {
  colors,
  isNpmScript,
  note,
  print,
  programName,
  type Terminal,
} from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import type { ClusterDirectory } from "./cluster-directory.ts";
import { DEMO_BUCKET, type DemoReport } from "./demo.ts";

/**
 * The output of `coterie dev`. The line that says that the cluster is ready goes to stdout, and the rest to stderr.
 * With `--json` each line is an object.
 */
export class DevReporter {
  readonly #terminal: Terminal;
  readonly #json: boolean;

  constructor(terminal: Terminal, json: boolean) {
    this.#terminal = terminal;
    this.#json = json;
  }

  starting({ path, nodes, isFounded }: ClusterDirectory): void {
    const what = isFounded ? "starting the" : "founding a";
    const text = `${what} cluster of ${quantityToText(nodes, "node")} in ${here(path)}`;
    this.#say("starting", { nodes, dataDir: path }, text);
  }

  /** `http` is the address of the gateway, if there is one. */
  ready(nodes: readonly NodeProcess[], http?: string, httpTokenFile?: string): void {
    const facts = nodes.map(({ spec, pid }) => ({
      id: spec.id,
      pid,
      region: spec.region,
      address: spec.advertise ?? spec.address,
      dataDir: spec.dataDirectory,
      metrics: spec.statusAddress && `http://${spec.statusAddress}/metrics`,
    }));
    if (this.#json) {
      print(this.#terminal, JSON.stringify({ nodes: facts, http, httpTokenFile }));
      return;
    }
    const { green, bold } = colors(this.#terminal);
    print(this.#terminal, green(bold(up(nodes.length))));
    for (const { id, pid, address, dataDir, metrics } of facts) {
      print(this.#terminal, `  ${bold(id)}  ${address}  process ${pid}  data in ${here(dataDir)}`);
      if (metrics !== undefined) print(this.#terminal, `      ${metrics}`);
    }
    if (http !== undefined) print(this.#terminal, `  ${bold("HTTP gateway")}  ${http}`);
  }

  /** Prints two lines: what the demo did, and how fast it was. */
  demo(report: DemoReport, nodes: number): void {
    if (this.#json) {
      // JSON: --demo adds this line:
      print(this.#terminal, JSON.stringify({ demo: report }));
      return;
    }
    const { records, written, writeSeconds, reads, readSeconds, failures } = report;
    const what = `${countToText(records)} languages of ISO 639-3`;
    if (failures.length > 0) {
      const status = `${programName(this.#terminal)} status`;
      const text = `${countToText(written)} of ${what} written, ${countToText(reads)} read back. Calls that failed for good: ${failures.length}; the first one: ${failures[0]}`;
      print(this.#terminal, `\nThe demo is not complete: ${text}`);
      print(this.#terminal, `The cluster goes on. See \`${status}\`, and start again with --demo.`);
      return;
    }
    const writes =
      written === 0
        ? `All ${what} are there from an earlier start`
        : `Wrote ${written === records ? what : `${countToText(written)} of ${what}`} through quorums in ${speed(written, writeSeconds, "writes")}`;
    print(this.#terminal, `\n${writes}.`);
    print(
      this.#terminal,
      `Read them back through each of the ${nodes} nodes in ${speed(reads, readSeconds, "reads")}: every value is what was written.`,
    );
  }

  /** Prints commands that a newcomer may want to try next. `certificate`: the user's, if the cluster has TLS. */
  next(
    nodes: readonly NodeProcess[],
    demo: boolean,
    certificate: string | undefined,
    http?: string,
    tokenFile?: string,
  ): void {
    if (this.#json) return;
    const token =
      tokenFile === undefined ? "" : ` -H "Authorization: Bearer $(cat ${quote(tokenFile)})"`;
    const cluster = nodes
      .filter(({ spec }) => spec.region === nodes[0]!.spec.region)
      .map(({ spec }) => spec.advertise ?? spec.address)
      .join(",");
    const far = nodes.find(({ spec }) => spec.region !== nodes[0]!.spec.region);
    const isScript = isNpmScript(this.#terminal);
    const program = isScript ? "coterie" : programName(this.#terminal);
    const { dim } = colors(this.#terminal);
    const lines = [
      "",
      "In another terminal:",
      // In a clone of this project, npx would take 2 s for each command, and 8 s for the first.
      ...(isScript ? [`  export PATH=${quote(resolve("node_modules/.bin"))}:$PATH`] : []),
      `  export COTERIE_CLUSTER=${cluster}`,
      ...(certificate === undefined ? [] : [`  export COTERIE_TLS_CERT=${quote(certificate)}`]),
      `  ${program} put carts alice milk`,
      `  ${program} get carts alice`,
      ...(http === undefined ? [] : [`  curl${token} ${http}/v1/buckets/carts/keys/alice`]),
      ...(far
        ? [
            `  ${program} get carts alice --cluster ${far.address}   # in ${far.spec.region}`,
            `  kill -USR2 ${process.pid}   # cuts the links between the regions, or repairs them`,
          ]
        : []),
      ...(demo ? [`  ${program} get ${DEMO_BUCKET} nld`] : []),
      `  ${program} status`,
      `  ${program} console`,
      ...(nodes.length === 1 ? ["", dim(ALONE)] : []),
      "",
      dim("Ctrl-C stops it and keeps the data; --fresh begins anew."),
    ];
    print(this.#terminal, lines.join("\n"));
  }

  died(spec: NodeSpec, reason: string, restarts: boolean, beginning: readonly string[]): void {
    const { id, logFile } = spec;
    const command = [...nodeArguments(spec), ...beginning];
    const again = restarts
      ? "starting it again"
      : `bring it back with\n  ${this.#toPaste(command)}`;
    const text = `node ${id} died: ${reason}; the others go on. Log: ${here(logFile)}; ${again}`;
    this.#say("died", { id, reason, restarts, command }, text);
  }

  back({ spec, pid }: NodeProcess): void {
    this.#say("back", { id: spec.id, pid }, `node ${spec.id} is back, process ${pid}`);
  }

  gaveUp(spec: NodeSpec, beginning: readonly string[]): void {
    const { id, logFile } = spec;
    const command = [...nodeArguments(spec), ...beginning];
    const text = `node ${id} dies at every start and is left alone. See ${here(logFile)}, then\n  ${this.#toPaste(command)}`;
    this.#say("gaveUp", { id, command }, text);
  }

  longLinks(cut: boolean, roundTripMs: number): void {
    const state = cut ? "are cut" : `have a round trip of ${roundTripMs} ms`;
    this.#say(
      "longLinks",
      { cut, roundTripMs, pid: process.pid },
      `the links between the regions ${state}`,
    );
  }

  stopping(): void {
    this.#say("stopping", {}, "stopping all nodes");
  }

  #toPaste([name, ...flags]: readonly string[]): string {
    return commandToPaste(this.#terminal, [name!], undefined, flags);
  }

  #say(event: string, facts: Readonly<Record<string, unknown>>, text: string): void {
    if (this.#json) note(this.#terminal, JSON.stringify({ event, ...facts }));
    else note(this.#terminal, `coterie: ${text}`);
  }
}

function up(nodes: number): string {
  return nodes === 1 ? "1 node is up" : `${nodes} nodes are up and see one another`;
}

const ALONE = `One node keeps one copy: the buckets that are made here have n=1 for ever, and their data is
lost with this disk. Three nodes, the default, keep three copies.`;

/** Returns a text such as "1.9 s (4,100 writes/s)". */
function speed(count: number, seconds: number, unit: string): string {
  return `${seconds.toFixed(1)} s (${countToText(Math.round(count / seconds))} ${unit}/s)`;
}

/** Shortens paths below the working directory. */
function here(path: string): string {
  const short = relative(process.cwd(), path);
  return visible(short.startsWith("..") || short === "" ? path : short);
}
