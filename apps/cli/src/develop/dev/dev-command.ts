import { join } from "node:path";
import process from "node:process";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { type CertificateFiles, connect } from "@coterie/client";
import { parseAddress } from "@coterie/core";
import { ClusterNotWhole, freePorts, LocalCluster } from "@coterie/local-cluster";
import { CliError } from "../../cli-error.ts";
import { GATEWAY_PORT, startGateway } from "../../cluster/http/start-gateway.ts";
import { tokensIn } from "../../cluster/http/token-file.ts";
import { nodeProgram } from "../../node-program.ts";
import { wholeNumber } from "../../shared/connection/cluster-options.ts";
import { warnOfIdleFlags } from "../../shared/input/idle-flags.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import type { Terminal } from "../../shared/output/terminal.ts";
import { progressBar } from "../../shared/output/terminal-bar.ts";
import { Supervisor } from "../../shared/process/supervisor.ts";
import { type ClusterDirectory, markFounded, openClusterDirectory } from "./cluster-directory.ts";
import { loadDemo } from "./demo.ts";
import type { DevCertificates } from "./dev-certificates.ts";
import { behindLongLinks, nodeNames, regionNames, roundTrip } from "./dev-regions.ts";
import { DevReporter } from "./dev-reporter.ts";

const NODES_MAX = 32;
const BASE_PORT = 7400;
const ROUND_TRIP_MS = 80;
const READY_MS = 60_000;
/** Without a wait, because nobody can know a node whose directory is new. */
const NEW_DIRECTORY = ["--init-wait-ms", "0"];
const RESTART = { afterMs: 1_000, failedStartsMax: 5 };

function declare(command: Command) {
  return command
    .option(
      "--nodes <n>",
      "number of nodes (default: 3, or as many as --data has)",
      wholeNumber(1, NODES_MAX),
    )
    .option(
      "--base-port <port>",
      "port of the first node; the other nodes use the next ones. 0 picks free ports",
      wholeNumber(0, 65_535 - NODES_MAX),
      BASE_PORT,
    )
    .option("--data <dir>", "directory for all data of the cluster", notEmpty, ".coterie/dev")
    .addOption(
      new Option(
        "--status-listen <host:port>",
        "serve metrics and health from this port on, one for each node. The host is always 127.0.0.1",
      )
        .argParser(firstStatusPort)
        .env("COTERIE_STATUS_LISTEN"),
    )
    .option(
      "--regions <names>",
      "spread the nodes over these regions, by default 3 in each",
      regionNames,
    )
    .option(
      "--delay <time>",
      `round trip between two regions (default: ${ROUND_TRIP_MS}ms)`,
      roundTrip,
    )
    .option(
      "--http [port]",
      `also start an HTTP gateway (default: ${GATEWAY_PORT - BASE_PORT} ports above --base-port). 0 picks a free port`,
      wholeNumber(0, 65_535),
    )
    .option("--fresh", "delete the data of earlier runs first")
    .option("--no-restart", "do not restart a node that has died; print the command that starts it")
    .option("--tls", "encrypt all connections, with certificates made for this cluster")
    .option("--demo", "load a public data set (nearly 8,000 languages) and read it back")
    .option(
      "--json",
      "print one line of JSON when the cluster is ready, and events as JSON on stderr",
    );
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (options) => {
    const supervisor = new Supervisor();
    try {
      const fresh = options.fresh === true;
      const { nodes, regions } = options;
      const directory = openClusterDirectory(options.data, { nodes, regions, fresh });
      try {
        if (directory.regions === undefined)
          warnOfIdleFlags(terminal, command, ["--delay"], "without --regions");
        await runCluster(terminal, directory, supervisor, options);
      } finally {
        directory.release();
      }
    } finally {
      supervisor.leave();
    }
  });
}

export const help = (program: string): string => `
Ctrl-C stops all nodes. Their data stays for the next start. A node that dies is reported and started again
after a second.

Examples:
  ${program} dev
  ${program} dev --nodes 5 --base-port 7500 --data ./five
  ${program} dev --regions eu,us --delay 80ms --data ./regions
  ${program} dev --http
  ${program} dev --tls
  ${program} dev --status-listen 127.0.0.1:9400
  ${program} dev --fresh --no-restart      to kill nodes by hand and watch the cluster`;

/** Empty: no metrics. The host is not used: the image sets `[::]`, and nodes without TLS would refuse to start. */
function firstStatusPort(text: string): number | "" {
  if (text === "") return text;
  const address = parseAddress(text);
  if (address !== undefined && address.port <= 65_535 - NODES_MAX) return address.port;
  throw new InvalidArgumentError(
    `Use HOST:PORT, such as 127.0.0.1:9400, with a port up to ${65_535 - NODES_MAX}.`,
  );
}

async function runCluster(
  terminal: Terminal,
  directory: ClusterDirectory,
  supervisor: Supervisor,
  options: Options,
): Promise<void> {
  const reporter = new DevReporter(terminal, options.json === true);
  const { basePort, statusListen = "", delay = ROUND_TRIP_MS } = options;
  const addresses = await addressesFrom(basePort, directory.nodes);
  const statusAddresses =
    statusListen !== "" ? await addressesFrom(statusListen, directory.nodes) : [];
  const specs = nodeNames(directory).map(({ id, region }, index) => {
    const dataDirectory = join(directory.path, id);
    const [address, statusAddress] = [addresses[index]!, statusAddresses[index]];
    return { id, region, address, statusAddress, dataDirectory, logFile: `${dataDirectory}.log` };
  });
  const ids = specs.map(({ id }) => id);
  const certificates = options.tls && (await makeCertificates(directory, ids));
  const far = directory.regions && (await behindLongLinks(specs, (id) => cluster.node(id).pid));
  const cluster: LocalCluster = new LocalCluster({
    specs: far?.specs ?? specs,
    program: () => nodeProgram(),
    certificateOf: (id) => certificates?.ofNode(id),
    founding: directory.isFounded ? "over" : { owners: directory.nodes, settings: NEW_DIRECTORY },
    restart: options.restart ? RESTART : undefined,
    events: {
      died: (node, reason) =>
        reporter.died(node.spec, reason, options.restart, cluster.beginningOf(node)),
      back: (node) => reporter.back(node),
      gaveUp: (node) => reporter.gaveUp(node.spec, cluster.beginningOf(node)),
    },
  });
  reporter.starting(directory);
  if (far !== undefined) {
    let isCut = false;
    far.network.setRoundTrip(delay);
    reporter.longLinks(isCut, delay);
    process.on("SIGUSR2", () => {
      isCut = !isCut;
      far.network.setCut(isCut);
      reporter.longLinks(isCut, delay);
    });
  }
  let gateway: DevGateway | undefined;
  const tls = certificates && { cert: certificates.ofUser };
  // A gateway with the administrator's certificate must not serve the other users of this machine.
  const tokenFile = tls && join(directory.path, "token");
  // The demo reads what it has just written, so it stays in one region.
  const near = cluster.nodes
    .filter(({ spec }) => spec.region === directory.regions?.[0])
    .map(({ address }) => address);
  /** Resolves when everything is up and reported, or when the user wants to stop. */
  const bringUp = async (): Promise<void> => {
    await cluster.start(READY_MS, supervisor.stopAsked);
    if (supervisor.isStopAsked) return;
    if (!directory.isFounded) markFounded(directory);
    if (options.http !== undefined)
      gateway = await gatewayOf(terminal, near, tls, tokenFile, options);
    reporter.ready(cluster.nodes, gateway?.url, gateway && tokenFile);
    if (options.demo) {
      const report = await loadDemo(near, tls, progressBar(terminal), supervisor.stopAsked);
      if (supervisor.isStopAsked) return;
      reporter.demo(report, near.length);
    }
    reporter.next(cluster.nodes, options.demo === true, tls?.cert, gateway?.url, tokenFile);
  };
  try {
    await bringUp().catch((error: unknown) => {
      if (supervisor.isStopAsked) return;
      throw error instanceof ClusterNotWhole ? new CliError("start_failed", error.message) : error;
    });
    await supervisor.stopAsked;
    reporter.stopping();
  } finally {
    await gateway?.close();
    await cluster.stop();
    far?.network.proxies.close();
  }
}

type DevGateway = Pick<Awaited<ReturnType<typeof startGateway>>, "url" | "close">;

/** The default port moves with `--base-port`, so that two local clusters do not want the same one. */
async function gatewayOf(
  terminal: Terminal,
  nodes: readonly string[],
  tls: CertificateFiles | undefined,
  tokenFile: string | undefined,
  { http, basePort }: Options,
): Promise<DevGateway> {
  const usual = basePort + GATEWAY_PORT - BASE_PORT;
  const port = typeof http === "number" ? http : basePort === 0 || usual > 65_535 ? 0 : usual;
  const tokens = tokenFile === undefined ? [] : tokensIn(tokenFile);
  const { callerTracer } = await import("@coterie/gateway");
  const store = await connect(nodes, {
    name: "coterie http",
    tracer: callerTracer,
    tls: tls ?? false,
    connectTimeoutMs: READY_MS,
  });
  try {
    const settings = { store, host: "127.0.0.1", port, tokens };
    const gateway = await startGateway(terminal, settings, "--http PORT");
    return { url: gateway.url, close: () => gateway.close().finally(() => store.close()) };
  } catch (error) {
    store.close();
    throw error;
  }
}

/** Loaded only if needed, because the library for certificates is large. */
async function makeCertificates(
  directory: ClusterDirectory,
  ids: readonly string[],
): Promise<DevCertificates> {
  const { certificatesFor } = await import("./dev-certificates.ts");
  return certificatesFor(directory, ids);
}

async function addressesFrom(basePort: number, count: number): Promise<string[]> {
  const ports =
    basePort === 0
      ? await freePorts(count)
      : Array.from({ length: count }, (_, index) => basePort + index);
  return ports.map((port) => `127.0.0.1:${port}`);
}
