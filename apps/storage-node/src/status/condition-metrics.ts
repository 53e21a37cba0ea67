import type { NodeCondition, StorageCondition } from "@coterie/node";
import type { DiskSpace } from "@coterie/storage-sqlite";
import type { ConsumerState } from "@coterie/wire";
import { Counter, Gauge, Registry } from "prom-client";
import type { TlsCondition } from "../node-certificates.ts";

/** The disk of the data directory. */
export interface Condition {
  readonly id: string;
  readonly version: string;
  readonly isReady: boolean;
  readonly comparisonIntervalS: number;
  /** Undefined if the node has no certificate. */
  readonly tls: TlsCondition | undefined;
  readonly node: NodeCondition;
  /** Undefined if the shards did not answer in time. */
  readonly storage: StorageCondition | undefined;
  /** Undefined if it could not be read in time. */
  readonly disk: DiskSpace | undefined;
  readonly consumers?: readonly ConsumerState[];
}

const PHASES = ["stable", "joining", "switched"] as const;
/** To Prometheus, an empty label is no label. */
const NO_OTHER_REGION = { region: "", hints: 0, oldestHintMs: 0, comparedAgoMs: 0 };
const NO_BUCKET = ["", { delayed: 0, refused: 0 }] as const;
const STATES = ["alive", "suspect", "dead", "left", "unknown"] as const;

/**
 * Makes the metrics of one scrape. What is not known has no sample, so that Prometheus shows a gap and not a wrong
 * number. Labels other than `bucket`, `consumer` and `member` have a fixed set of values, which are always there.
 */
export function conditionMetrics(condition: Condition): Registry {
  const { id, version, isReady, comparisonIntervalS, tls } = condition;
  const { node, storage, disk } = condition;
  const { troubles, others, ring, tombstones } = node;
  const registry = new Registry();
  const to = { registers: [registry] };
  const gauge = (name: string, help: string, value: number): void =>
    new Gauge({ name: `coterie_${name}`, help, ...to }).set(value);
  const counter = (name: string, help: string, value: number): void =>
    new Counter({ name: `coterie_${name}`, help, ...to }).inc(value);
  const gauges = <Label extends string>(name: string, help: string, labelNames: Label[]) =>
    new Gauge({ name: `coterie_${name}`, help, labelNames, ...to });

  gauges("node_info", "Always 1; says which node this is", ["node", "version"]).set(
    { node: id, version },
    1,
  );
  gauge("ready", "1 if the node serves clients", Number(isReady));
  const degraded = gauges("degraded", "1 for each kind of trouble that the node has", ["reason"]);
  for (const [reason, why] of Object.entries(troubles)) {
    degraded.set({ reason }, Number(why !== undefined));
  }
  gauge("requests_running", "Client requests that are running", node.requests);
  gauge("waiters", "Requests that wait for a change", node.waiters ?? 0);
  gauge(
    "at_capacity",
    "1 while clients want more than the node can do, so that their calls wait",
    Number(node.isAtCapacity === true),
  );
  const heldBack = new Counter({
    name: "coterie_bucket_overload_total",
    help: "Requests of a bucket that had to wait for their turn, or were refused",
    labelNames: ["bucket", "action"],
    ...to,
  });
  for (const [bucket, counts] of [NO_BUCKET, ...(node.heldBack ?? [])])
    for (const [action, count] of Object.entries(counts)) heldBack.inc({ bucket, action }, count);

  counter(
    "transactions_aborted_total",
    "Attempts at a transaction that this node has aborted, because they were in the way",
    node.transactions?.closed ?? 0,
  );
  counter(
    "transaction_cleanups_total",
    "Keys in which this node has finished what the leader of a transaction left",
    node.transactions?.cleanedUp ?? 0,
  );

  const members = gauges("members", "Other nodes, by their state as this node sees it", [
    "state",
    "owner",
  ]);
  for (const state of STATES) {
    for (const isOwner of [true, false]) {
      const those = others.filter(
        (other) => other.state === state && other.isOldOrNewOwner === isOwner,
      );
      members.set({ state, owner: String(isOwner) }, those.length);
    }
  }
  const open = others.filter(({ isCircuitOpen }) => isCircuitOpen).length;
  gauge("open_circuits", "Other nodes to which calls fail at once", open);
  const avoided = gauges(
    "avoided_seconds",
    "For how long this node has avoided a member that answers late",
    ["member"],
  );
  // Other members have a sample only while they are avoided. Otherwise each pair of nodes would cost a series.
  avoided.labels(id).set(0);
  for (const member of node.avoided ?? []) avoided.labels(member.id).set(member.forMs / 1_000);

  if (ring !== undefined) {
    gauge("ring_epoch", "Number of the ring record in force", ring.epoch);
    const phases = gauges("ring_phase", "1 for the phase of the ring", ["phase"]);
    for (const phase of PHASES) phases.set({ phase }, Number(phase === ring.phase));
  }

  gauge(
    "oldest_hint_age_seconds",
    "Age of the oldest hint that the last delivery left; 0 without hints",
    node.oldestHintMs / 1_000,
  );
  gauge(
    "comparison_age_seconds",
    "Time since the most overdue comparison found both replicas equal",
    node.comparisonAgeMs / 1_000,
  );
  gauge("comparison_interval_seconds", "The setting repair-interval-s", comparisonIntervalS);
  const crossed = new Counter({
    name: "coterie_crossed_bytes_total",
    help: "Approximate size of calls to other zones and regions, with their replies",
    labelNames: ["boundary"],
    ...to,
  });
  for (const [boundary, bytes] of Object.entries(node.crossedBytes ?? {}))
    crossed.inc({ boundary }, bytes);
  const backupLag = gauges(
    "backup_lag_seconds",
    "Time since the last complete moment of a continuous backup; 0 if it was ended",
    ["follower"],
  );
  for (const { id, lagMs } of node.followers?.length ? node.followers : [{ id: "", lagMs: 0 }])
    backupLag.labels(id).set(lagMs / 1_000);
  const byConsumer = (name: string, help: string, figure: ConsumerFigure): void => {
    const family = gauges(name, help, ["bucket", "consumer"]);
    for (const [id, ms] of highestByName(condition.consumers ?? [], figure))
      family.labels(...id.split("/")).set(ms / 1_000);
  };
  byConsumer(
    "consumer_lag_seconds",
    "Age of the oldest change that a consumer has not handled",
    ({ lagMs }) => lagMs,
  );
  byConsumer(
    "consumer_stuck_seconds",
    "For how long a consumer has been stuck at one key; 0 if it is not",
    ({ task }) => (task?.stuck ? task.forMs : 0),
  );
  const byRegion = (name: string, help: string) => gauges(name, help, ["other_region"]);
  const owed = byRegion("region_hints", "Writes that are kept for another region");
  const lag = byRegion("region_lag_seconds", "Age of the oldest of them");
  const compared = byRegion(
    "region_comparison_age_seconds",
    "Time since this node fetched all that it lacked from another region",
  );
  const lags = node.regionLags?.length ? node.regionLags : [NO_OTHER_REGION];
  for (const { region, hints, oldestHintMs, comparedAgoMs } of lags) {
    owed.labels(region).set(hints);
    lag.labels(region).set(oldestHintMs / 1_000);
    if (comparedAgoMs !== undefined) compared.labels(region).set(comparedAgoMs / 1_000);
  }
  gauge(
    "certificate_expiry_timestamp_seconds",
    "When the certificate of this node or an authority above it expires, since the Unix epoch; 0 without TLS",
    (tls?.expiresMs ?? 0) / 1_000,
  );
  gauge(
    "authority_expiry_timestamp_seconds",
    "When the first authority above this node's certificate expires; 0 without TLS",
    (tls?.authorityExpiresMs ?? 0) / 1_000,
  );
  gauge(
    "client_certificate_expiry_timestamp_seconds",
    "When the first certificate of the users of the last two days expires; 0 without any",
    (tls?.clientExpiresMs ?? 0) / 1_000,
  );
  counter(
    "connections_refused_total",
    "Connections without a valid certificate",
    tls?.refusedConnections ?? 0,
  );
  const waiting = gauges("tombstones", "Deleted keys that are still kept, by the reason", [
    "reason",
  ]);
  for (const [reason, count] of Object.entries(tombstones)) waiting.set({ reason }, count);
  counter("collected_rows_total", "Deleted keys that were removed for good", node.collectedRows);
  gauge(
    "removal_backlog_keys",
    "Deleted and expired linearizable keys that this node has yet to remove",
    node.removalBacklog ?? 0,
  );

  gauge(
    "storage_responding",
    "1 if the shards answered this scrape",
    Number(storage !== undefined),
  );
  if (storage !== undefined) {
    gauge("rows", "Rows on this node", storage.rows);
    gauge("row_bytes", "Size of their keys and values", storage.rowBytes);
    gauge("database_bytes", "Size of the database files", storage.fileBytes);
    gauge(
      "database_reusable_bytes",
      "The part of the database files that is free for later rows",
      storage.reusableBytes,
    );
    gauge("wal_bytes", "Size of the write-ahead logs", storage.walBytes);
    counter("commits_total", "Commits on disk", storage.commits);
    counter("commit_seconds_total", "Time spent in commits", storage.commitMs / 1_000);
    counter("commit_failures_total", "Commits that failed", storage.failedCommits);
    gauge("hints", "Writes that are kept for other nodes", storage.hints);
    gauge("hint_bytes", "Size of their keys and values", storage.hintBytes);
    gauge("journal_bytes", "Size of the journals of feeds and backups", storage.journalBytes ?? 0);
    gauge(
      "journal_age_seconds",
      "Running time since their oldest entry",
      (storage.journalAgeMs ?? 0) / 1_000,
    );
    gauge("index_entries", "Entries of all indexes on this node", storage.indexEntries ?? 0);
    gauge("index_bytes", "Size of these entries", storage.indexBytes ?? 0);
    gauge(
      "index_built_ratio",
      "How far the least advanced index is built; 1 if all are",
      storage.indexBuiltShare ?? 1,
    );
    gauge(
      "recovering_partitions",
      "Partitions that may lack data and do not count for reads",
      storage.recoveringPartitions,
    );
    gauge(
      "last_backup_timestamp_seconds",
      "When a backup of the whole cluster was last complete; 0 if this node knows of none",
      (storage.lastBackupMs ?? 0) / 1_000,
    );
    gauge("suspect_rows", "Damaged rows that are not repaired yet", storage.suspectRows);
    counter(
      "damage_found_total",
      "Places on the disk with lost or damaged data",
      storage.damageFound ?? 0,
    );
    gauge(
      "scrub_age_seconds",
      "Time since all stored data was last verified",
      (storage.scrubAgeMs ?? 0) / 1_000,
    );
  }
  if (storage?.ringWork !== undefined) {
    const { toCopy, copied, leftover } = storage.ringWork;
    gauge("ring_partitions_to_copy", "Partitions that the ring change gives this node", toCopy);
    gauge("ring_partitions_copied", "Those that it has copied completely", copied);
    gauge("ring_partitions_leftover", "Partitions that it gave up and still holds", leftover);
  }
  if (disk !== undefined) {
    gauge("disk_free_bytes", "Free space on the disk of the data directory", disk.freeBytes);
    gauge("disk_size_bytes", "Size of the disk of the data directory", disk.sizeBytes);
  }
  return registry;
}

type ConsumerFigure = (consumer: ConsumerState) => number | undefined;

/** By `bucket/name`. Consumers of groups share a series, because the names of groups are many, and data of users. */
function highestByName(
  consumers: readonly ConsumerState[],
  figure: ConsumerFigure,
): Map<string, number> {
  const highest = new Map<string, number>();
  for (const consumer of consumers) {
    const id = `${consumer.bucket}/${consumer.name}`;
    const value = figure(consumer);
    if (value !== undefined) highest.set(id, Math.max(value, highest.get(id) ?? 0));
  }
  return highest.size > 0 ? highest : highest.set("/", 0);
}
