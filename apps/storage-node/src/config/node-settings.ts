import { ADDRESS_FORM, isNodeId, parseAddress } from "@coterie/core";
import { REPLICAS_MAX, VALUE_BYTES_LARGEST } from "@coterie/node";
import * as z from "zod";

const address = z
  .string()
  .refine((text) => parseAddress(text) !== undefined, `is not ${ADDRESS_FORM}`);

const peerAddress = address.refine(
  (text) => parseAddress(text)?.port !== 0,
  "has port 0, which no other node can reach",
);

const nodeId = z
  .string()
  .refine(isNodeId, "is not a node id: 1 to 64 characters of A-Z a-z 0-9 . _ -");

const whole = (min: number, max: number) =>
  z
    .number(`is not a whole number from ${min} to ${max}`)
    .int(`is not a whole number from ${min} to ${max}`)
    .min(min, `is below ${min}`)
    .max(max, `is above ${max}`);

const path = z.string().min(1, "is empty");

const owner = z.strictObject({
  id: nodeId,
  weight: whole(1, 100).default(1),
  zone: z.string().max(64, "has a zone of more than 64 characters").default(""),
  region: z
    .string()
    .refine(
      (name) => isNodeId(name) && name !== "all",
      'is not the name of a region: 1 to 64 characters of A-Z a-z 0-9 . _ -, and not "all"',
    )
    .exactOptional(),
  cell: z
    .string()
    .refine(isNodeId, "is not the name of a cell: 1 to 64 characters of A-Z a-z 0-9 . _ -")
    .exactOptional(),
});

/**
 * All settings of a node, by their names on the command line. `--help` shows the descriptions. If a higher or lower
 * value has a cost, they say so.
 */
export const nodeSettingsSchema = z.object({
  listen: address
    .default("127.0.0.1:7400")
    .describe("HOST:PORT to listen on; port 0 picks a free port"),
  advertise: peerAddress
    .optional()
    .describe(
      "HOST:PORT at which other nodes and clients reach this node, if it differs from --listen",
    ),
  "status-listen": address
    .optional()
    .describe(
      "HOST:PORT that serves metrics and health over plain HTTP: /metrics, /livez and /readyz. Port 0 picks a free port (default: off)",
    ),
  data: path.default(".coterie/node").describe("data directory of this node"),
  id: nodeId
    .optional()
    .describe("permanent name of this node (default: the node chooses one at its first start)"),
  init: z
    .boolean()
    .default(false)
    .describe(
      "create a new cluster if there is none. With --join, all nodes listed there must be running and belong to no cluster. See also `coterie init`",
    ),
  "init-wait-ms": whole(0, 60_000)
    .default(3_500)
    .describe(
      "with --init alone: milliseconds to wait for members of an existing cluster before creating a new one. Use 0 only for a directory that never had data",
    ),
  join: z
    .array(peerAddress)
    .default([])
    .describe("members of the cluster to join: HOST:PORT,HOST:PORT,…"),
  owners: z
    .array(owner)
    .default([])
    .describe(
      "with --init: the nodes that store data at first, ID[/CELL][@REGION][:WEIGHT[:ZONE]],… (default: this node and those of --join)",
    ),
  partitions: whole(1, 65_536)
    .refine((q) => (q & (q - 1)) === 0, "is not a power of two")
    .default(1024)
    .describe(
      "with --init: number of partitions, a power of two that can never change. More partitions balance large clusters better and use more memory",
    ),
  shards: whole(1, 64)
    .optional()
    .describe(
      "number of database files, each with a thread of its own; fixed at the first start (default: one for every 4 cores, or fewer if memory is short)",
    ),
  "shards-default": whole(1, 64)
    .optional()
    .describe(
      "like --shards, but only for a new data directory: an existing one keeps its number. For containers, which see more cores than they get",
    ),
  durability: z
    .enum(["full", "normal"], "is neither full nor normal")
    .default("full")
    .describe(
      "full: acknowledged writes survive a power failure. normal: faster, but they survive only a crash of the process",
    ),
  "request-timeout-ms": whole(1, 600_000)
    .default(2_000)
    .describe("deadline in milliseconds of requests that do not set one"),
  "value-bytes-max": whole(1, VALUE_BYTES_LARGEST)
    .default(1 << 20)
    .describe("largest value in bytes that clients may write. Large values delay other requests"),
  "requests-max": whole(1, 1_000_000)
    .default(8_192)
    .describe(
      "client requests that may run at the same time; more are refused, those of the busiest bucket first. A higher limit needs more memory",
    ),
  "repair-interval-s": whole(1, 30 * 86_400)
    .default(600)
    .describe(
      "time in seconds in which every partition is compared with all its replicas. A shorter time finds differences sooner and costs more",
    ),
  "throttle-bytes": whole(0, 2 ** 40)
    .default(0)
    .describe(
      "bytes per second that this node may copy for ring changes, recovery, repair and restores together. 0 sets no limit. The --throttle of a ring change takes its place while that change runs, but a planned change does not limit a recovery",
    ),
  "cache-bytes": whole(0, 2 ** 40)
    .default(64 << 20)
    .describe(
      "memory in bytes for caching rows, at most 1 GiB for each shard. Cached rows are read faster. The default shrinks if memory is short",
    ),
  "collect-grace-ms": whole(0, 2 ** 40)
    .default(3_600_000)
    .describe(
      "time in milliseconds before the tombstone of a deleted key may be removed. A longer time helps clients that retry late and uses more disk space",
    ),
  "collect-interval-ms": whole(100, 2 ** 31 - 1)
    .default(600_000)
    .describe(
      "time in milliseconds between two runs that remove tombstones of deleted keys. A shorter time frees disk space sooner and reads more",
    ),
  "replicas-default": whole(1, REPLICAS_MAX)
    .default(3)
    .describe(
      "default number of copies of each key in new buckets. A bucket keeps its number for ever. Use 1 only to try out a single node: a lost disk then loses data",
    ),
  "compress-between-regions": z
    .boolean()
    .optional()
    .describe(
      "compress the writes that this node sends to other regions, with gzip. Saves traffic if values are text or JSON, and costs CPU at both ends (default: off)",
    ),
  "tls-cert": path
    .optional()
    .describe(
      "certificate of this node, which `coterie certs node` makes. With it, all connections are encrypted, and both ends prove who they are (default: no encryption)",
    ),
  "tls-key": path
    .optional()
    .describe("private key of --tls-cert (default: the file NAME.key beside it)"),
  "tls-ca": path
    .optional()
    .describe(
      "certificates of the cluster's authority (default: the file ca.crt beside --tls-cert)",
    ),
  "tls-optional": z
    .boolean()
    .default(false)
    .describe(
      "with --tls-cert: also accept and make connections without TLS, and do not enforce the permissions of users. Only while a running cluster changes over to TLS",
    ),
  insecure: z
    .boolean()
    .default(false)
    .describe("accept remote connections without TLS or authentication"),
  "ignore-users": z
    .boolean()
    .default(false)
    .describe(
      "with --insecure: start although the cluster has users with permissions. Without TLS these do not count, and everybody may do everything",
    ),
  "slow-request-ms": whole(1, 3_600_000)
    .optional()
    .describe(
      "log requests that take at least this many milliseconds, with the time of each replica and the reason if it is known (default: off)",
    ),
  "trace-percent": whole(0, 100)
    .optional()
    .describe(
      "record traces, and send them by OTLP over HTTP to the address in OTEL_EXPORTER_OTLP_ENDPOINT. Records every request whose client records a trace, and this percentage of the others (default: off)",
    ),
  "show-keys": z
    .boolean()
    .default(false)
    .describe("name the keys of requests in the log of slow requests and in traces"),
  "log-level": z
    .enum(["debug", "info", "warn", "error", "silent"], "is not debug, info, warn, error or silent")
    .default("info")
    .describe("log events of this level and above, on stderr"),
});

/** The settings of a node with their values, from flags, environment, file and defaults. */
export type NodeSettings = z.output<typeof nodeSettingsSchema>;
export type NodeSetting = keyof NodeSettings;
