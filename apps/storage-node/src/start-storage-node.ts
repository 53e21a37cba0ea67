import { createHash } from "node:crypto";
import { createServer } from "node:net";
import {
  formatAddress,
  type NodeId,
  parseAddress,
  systemClock,
  systemRandom,
  systemTimers,
} from "@coterie/core";
import {
  type Beginning,
  checkStart,
  JoinRefused,
  type LogLevelPort,
  type NodeEvent,
  type NodePorts,
  StartRefused,
  StorageNode,
  type StorageNodeConfig,
  StoreFailure,
  Tick,
} from "@coterie/node";
import type { MetaEntry } from "@coterie/shard-engine";
import { diskSpaceOf, reclaim } from "@coterie/storage-sqlite";
import { GrpcDialer, type GrpcServer, ipsToListen } from "@coterie/transport-grpc";
import { ReplicaService } from "@coterie/wire";
import { whyUsersNeedTls } from "./config/layered-config.ts";
import type { NodeSettings } from "./config/node-settings.ts";
import { watchDescriptors } from "./descriptor-watch.ts";
import { memoryLimit, withinMemory } from "./memory-limit.ts";
import { NodeCertificates } from "./node-certificates.ts";
import { openData } from "./open-data.ts";
import { buildServer, tellFault } from "./services.ts";
import { StartFailure } from "./start-failure.ts";
import { RequestTally } from "./status/request-tally.ts";
import type { StatusPages } from "./status/status-pages.ts";
import { readOtelVariables } from "./traces/otel-variables.ts";
import type { OtlpTraces } from "./traces/otlp-traces.ts";

/** Longer deadlines are shortened to this, unless the default deadline is longer itself. */
const REQUEST_TIMEOUT_MS_MAX = 60_000;
/**
 * The name under which health checks learn whether this node's disk takes writes. Without a working disk the node as a
 * whole is still SERVING, because it answers reads, and other nodes take its writes.
 */
const DISK_HEALTH = "coterie.disk";
/** How long calls in progress may take after the node has stopped. */
const FINISH_MS = 2_000;

type Dialer = NodePorts["dialer"];

export interface StorageNodeOptions {
  /** Observes what the node does. Must not throw. */
  readonly onEvent: (event: NodeEvent) => void;
  /** The log, whose level operators may change while the node runs. */
  readonly log?: LogLevelPort;
}

/** A node that listens, and serves as soon as it belongs to a cluster. */
export interface RunningNode {
  readonly id: NodeId;
  /** The address for other nodes. */
  readonly address: string;
  readonly dataDirectory: string;
  /** Where metrics and health are served. Undefined if `status-listen` is not set. */
  readonly statusAddress: string | undefined;
  /** Resolves when clients are served, or if the node was stopped before. Rejects with `StartFailure`. */
  readonly serving: Promise<void>;
  /** Resolves only if the node cannot continue. Then stop it and end the process. */
  readonly broken: Promise<StartFailure>;
  /**
   * Refuses new requests, ends those in progress, and closes sessions, sockets and files. Can be called more than once.
   */
  stop(): Promise<void>;
}

/** Opens the data, listens and begins. Throws `StartFailure`. Then nothing is left open or locked. */
export async function startStorageNode(
  settings: NodeSettings,
  options: StorageNodeOptions,
): Promise<RunningNode> {
  const { config, warning } = withinMemory(settings, memoryLimit());
  if (warning !== undefined) options.onEvent({ type: "lowMemory", reason: warning });
  return startReclaiming(config, options);
}

/** If the node hears that its disk has gone back, this stops it, marks its directory, and starts it again. */
async function startReclaiming(
  config: NodeSettings,
  options: StorageNodeOptions,
): Promise<RunningNode> {
  let hasGoneBack = false;
  let isStopped = false;
  let onWentBack!: () => void;
  const wentBack = new Promise<void>((resolve) => {
    onWentBack = resolve;
  });
  const onEvent = (event: NodeEvent): void => {
    options.onEvent(event);
    hasGoneBack ||= event.type === "wentBack";
    if (hasGoneBack) onWentBack();
  };
  const first = await startWithStatus(config, { ...options, onEvent });
  const next = wentBack.then(async () => {
    await first.stop();
    if (isStopped) return first;
    await reclaim(config.data);
    return startReclaiming(config, options);
  });
  const nextBroken = next
    .then((node) => Promise.race([node.serving.then(() => node.broken), node.broken]))
    .catch((cause: Error) =>
      cause instanceof StartFailure ? cause : new StartFailure("failed", cause.message, { cause }),
    );
  return {
    ...first,
    serving: first.serving.then(async () => (hasGoneBack ? (await next).serving : undefined)),
    broken: Promise.race([
      first.broken.then((failure) => (hasGoneBack ? nextBroken : failure)),
      nextBroken,
    ]),
    async stop() {
      isStopped = true;
      await (hasGoneBack ? await next.catch(() => first) : first).stop();
    },
  };
}

async function startWithStatus(
  config: NodeSettings,
  options: StorageNodeOptions,
): Promise<RunningNode> {
  const statusAddress = config["status-listen"];
  if (statusAddress === undefined) return start(config, options, undefined);
  // Loaded only if needed, because it makes the start tens of milliseconds longer.
  const { StatusPages: Status } = await import("./status/status-pages.ts");
  const status = await Status.open(config, statusAddress, tellFault(options.onEvent));
  try {
    return await start(config, options, status);
  } catch (error) {
    status.close();
    throw error;
  }
}

async function start(
  config: NodeSettings,
  { onEvent, log }: StorageNodeOptions,
  status: StatusPages | undefined,
): Promise<RunningNode> {
  const certificates = NodeCertificates.open(config, onEvent);
  const listen = await withFreePort(config.listen);
  const address = config.advertise ?? listen;
  let breakDown!: (failure: StartFailure) => void;
  const broken = new Promise<StartFailure>((resolve) => {
    breakDown = resolve;
  });
  const nodeConfig = storageNodeConfig(config, address, certificates?.nodeId);
  const newDialer = (): Dialer =>
    new GrpcDialer(ReplicaService.method.exchange, {
      ...(certificates && { credentials: certificates.credentials }),
      compresses: config["compress-between-regions"] === true,
    });
  // The shards share the tick of the node. Otherwise the commands of a turn would leave only in the next.
  const timers = Tick.of(systemTimers);
  const data = await openData(
    config,
    (shard, error) =>
      breakDown(new StartFailure("failed", `the thread of shard ${shard} ended: ${error.message}`)),
    (facts) => refuseEarly(config, nodeConfig, listen, facts, newDialer()),
    timers,
  );
  for (const file of data.damagedLogs) onEvent({ type: "damagedLog", file });
  const traces = await openTraces(config, onEvent);
  const requests = status?.requests ?? new RequestTally();
  let tellDisk = (_isWell: boolean): void => {};
  let node: StorageNode;
  try {
    node = await StorageNode.open(nodeConfig, {
      clock: systemClock,
      timers,
      random: systemRandom,
      dialer: newDialer(),
      shards: data.shards,
      backUp: data.backUp,
      freeBytes: async () => (await diskSpaceOf(config.data)).freeBytes,
      diskBytes: async () => (await diskSpaceOf(config.data)).sizeBytes,
      onEvent: (event) => {
        onEvent(event);
        if (event.type === "disk") tellDisk(event.reason === undefined);
        if (event.type === "barred") breakDown(new StartFailure("refused", event.reason));
      },
      onRequest: requests.count,
      requestCounts: () => requests.totals(),
      ...(traces === undefined ? {} : { spans: traces }),
      ...(log === undefined ? {} : { log }),
    });
  } catch (error) {
    data.discardIfNew();
    await data.close();
    throw startFailure(error);
  }
  status?.show(node, () => certificates?.condition);
  traces?.nameNode(node.id);
  const server = buildServer(node, onEvent, certificates?.server);
  tellDisk = (isWell) => server.setHealth(DISK_HEALTH, isWell);
  tellDisk(true);
  certificates?.watch(node.access);
  const endWatch = watchDescriptors(onEvent);
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopping ??= shutDown(node, server)
      .finally(endWatch)
      .finally(data.close)
      .finally(() => status?.close())
      .finally(() => traces?.close())
      .finally(() => certificates?.close());
    return stopping;
  };
  const failStart = async (error: unknown): Promise<never> => {
    if (node.ring === undefined && !node.belongs) data.discardIfNew();
    await stop();
    throw startFailure(error);
  };
  if (address !== listen) await node.checkOwnAddress().catch(failStart);
  const bound = await server.bind(listen);
  if (bound.type === "failed") return failStart(new StartFailure("failed", bound.reason));
  if (bound.warning !== undefined) onEvent({ type: "hidden", reason: bound.warning });
  const serving = begin(node, server, config).catch(failStart);
  return {
    id: node.id,
    address,
    dataDirectory: config.data,
    statusAddress: status?.address,
    serving,
    broken,
    stop,
  };
}

/** Throws `StartFailure` for what this machine or other nodes refuse, before a byte of the data has changed. */
async function refuseEarly(
  config: NodeSettings,
  nodeConfig: StorageNodeConfig,
  listen: string,
  facts: readonly MetaEntry[],
  dialer: Dialer,
): Promise<void> {
  const ports = { clock: systemClock, random: systemRandom, timers: systemTimers };
  const refuse = (error: unknown): Promise<never> => Promise.reject(startFailure(error));
  const checked = await checkStart(nodeConfig, beginning(config), facts, ports).catch(refuse);
  const open = checked.hasUsers ? whyUsersNeedTls(config) : undefined;
  if (open !== undefined) throw new StartFailure("usage", open);
  const { host, port } = parseAddress(listen)!;
  const ips = await ipsToListen(host, port);
  if (typeof ips === "string") throw new StartFailure("failed", ips);
  await checked.askOthers(dialer, listen).catch(refuse);
}

/** Undefined if traces are off. The libraries are loaded only if they are on. */
async function openTraces(
  { "trace-percent": percent }: NodeSettings,
  onEvent: StorageNodeOptions["onEvent"],
): Promise<OtlpTraces | undefined> {
  if (percent === undefined) return undefined;
  const { isOff, ignored } = readOtelVariables(process.env);
  for (const reason of ignored) onEvent({ type: "settingIgnored", reason });
  if (isOff) return undefined;
  const { OtlpTraces: Traces } = await import("./traces/otlp-traces.ts");
  return new Traces({ percent, onFailure: (reason) => onEvent({ type: "tracesLost", reason }) });
}

function storageNodeConfig(
  config: NodeSettings,
  address: string,
  certifiedId: NodeId | undefined,
): StorageNodeConfig {
  const id = config.id ?? certifiedId;
  const slowRequestMs = config["slow-request-ms"];
  return {
    ...(id === undefined ? {} : { id }),
    ...(config.init && config.join.every((seed) => seed === address)
      ? { idIfNew: bootstrapIdAt(address) }
      : {}),
    address,
    tls: certifiedId === undefined ? "off" : config["tls-optional"] ? "optional" : "required",
    replicasDefault: config["replicas-default"],
    ...(slowRequestMs === undefined ? {} : { slowRequestMs }),
    showKeys: config["show-keys"],
    throttleBytes: config["throttle-bytes"],
    antiEntropy: { intervalMs: 1000 * config["repair-interval-s"] },
    limits: {
      requestTimeoutMs: config["request-timeout-ms"],
      requestTimeoutMsMax: Math.max(REQUEST_TIMEOUT_MS_MAX, config["request-timeout-ms"]),
      valueBytesMax: config["value-bytes-max"],
      requestsMax: config["requests-max"],
    },
    collection: {
      graceMs: config["collect-grace-ms"],
      intervalMs: config["collect-interval-ms"],
    },
  };
}

/**
 * The id of a bootstrap node that was given none. If it loses its disk and is started in the same way, it has the same
 * id again. Only then can it tell that the members who call it are those of its own cluster, and it founds no second
 * one.
 */
function bootstrapIdAt(address: string): NodeId {
  return `node-${createHash("sha256").update(address).digest("hex").slice(0, 8)}`;
}

async function begin(node: StorageNode, server: GrpcServer, config: NodeSettings): Promise<void> {
  await node.begin(beginning(config));
  server.setServing(true);
}

function beginning(config: NodeSettings): Beginning | undefined {
  const { init, join: seeds, owners, partitions, "init-wait-ms": listenMs } = config;
  if (init) return { type: "init", owners, partitions, seeds, listenMs };
  return seeds.length > 0 ? { type: "join", seeds } : undefined;
}

async function shutDown(node: StorageNode, server: GrpcServer): Promise<void> {
  server.setServing(false);
  await node.stop();
  await server.finish(FINISH_MS);
}

/** Replaces port 0 by a free port, because other nodes get the address before the server listens. */
async function withFreePort(listen: string): Promise<string> {
  const { host, port } = parseAddress(listen)!;
  if (port !== 0) return listen;
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once("error", (error) =>
      reject(new StartFailure("failed", `cannot listen on ${listen}: ${error.message}`)),
    );
    probe.listen(0, host, () => {
      const free = (probe.address() as { port: number }).port;
      probe.close(() => resolve(formatAddress({ host, port: free })));
    });
  });
}

/**
 * `StartRefused` means that the settings do not fit the data directory or the machine, so the operator must change
 * them: that is an error of usage. `JoinRefused` means that the members of the cluster refuse this node.
 */
function startFailure(error: unknown): unknown {
  if (error instanceof StartRefused) {
    return new StartFailure("usage", error.message, { cause: error });
  }
  if (error instanceof JoinRefused) {
    return new StartFailure("refused", error.message, { cause: error });
  }
  if (error instanceof StoreFailure) {
    return new StartFailure("failed", error.message, { cause: error });
  }
  return error;
}
