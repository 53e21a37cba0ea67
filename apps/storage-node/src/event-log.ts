import type { NodeEvent } from "@coterie/node";
import pino, { type Logger } from "pino";
import { prettyFactory } from "pino-pretty";
import type { NodeSettings } from "./config/node-settings.ts";
import { logOutput } from "./log-output.ts";

/**
 * Logs to stderr: readable text on a terminal, JSON lines otherwise. Lines are written synchronously, so that the log
 * is complete up to a crash. With `isJournal`, each line begins with its priority, as journald expects it.
 */
export function openLog(level: NodeSettings["log-level"], isJournal = false): Logger {
  // Reading `process.stderr` also makes a pipe non-blocking. A pipe that nobody reads must not stop the node.
  const { fd, isTTY } = process.stderr;
  const format = isTTY
    ? prettyFactory({ singleLine: true, colorize: !process.env["NO_COLOR"] })
    : (line: string) => (isJournal ? `<${priorityOf(line)}>${line}` : line);
  const write = logOutput(fd, (dropped) => format(droppedLine(dropped)));
  const options = { level, base: null, timestamp: pino.stdTimeFunctions.isoTime };
  return pino(options, { write: (line) => write(format(line)) });
}

/** The priorities of syslog, by the levels of pino. */
const PRIORITIES: Readonly<Record<string, number>> = { 20: 7, 40: 4, 50: 3, 60: 2 };

function priorityOf(line: string): number {
  return PRIORITIES[/^\{"level":(\d+)/.exec(line)?.[1] ?? ""] ?? 6;
}

/** The line that the logger would write, whatever its level. */
function droppedLine(dropped: number): string {
  const time = new Date().toISOString();
  const msg = "some log lines could not be written and are lost";
  return `${JSON.stringify({ level: pino.levels.values["warn"], time, dropped, msg })}\n`;
}

/** Refusals repeat many times a second. The same one is logged at most once in this time. */
const REPEAT_MS = 10_000;
const REFUSALS_MAX = 1_000;
const REPEATED: ReadonlySet<NodeEvent["type"]> = new Set([
  "peerRefused",
  "joinRefused",
  "connectionRefused",
  "plainConnection",
  "accessDenied",
  "noDescriptors",
]);

/** Returns an observer that writes the node's events to the log. */
export function logEvents(log: Logger): (event: NodeEvent) => void {
  const refusals = new Map<string, number>();
  return (whole) => {
    const event = withShortTexts(whole);
    const { type, ...facts } = event;
    if (REPEATED.has(type)) {
      // A client that tries again has another port.
      const host = "from" in event ? event.from.replace(/:\d+$/, "") : undefined;
      // A user who is refused learns each reason. Before that, only the log has them.
      const isTold = event.type === "accessDenied" && event.isEnforced;
      const reason = !isTold && "reason" in event && event.reason;
      const what = JSON.stringify({ ...event, from: host, reason });
      const monotonicMs = performance.now();
      if (monotonicMs - (refusals.get(what) ?? Number.NEGATIVE_INFINITY) < REPEAT_MS) return;
      refusals.set(what, monotonicMs);
      if (refusals.size > REFUSALS_MAX) refusals.delete(refusals.keys().next().value!);
    }
    log[levelOf(event)](facts, sentences[type]);
  };
}

const sentences: Readonly<Record<NodeEvent["type"], string>> = {
  born: "created a cluster",
  joining: "asking a member to let this node join",
  joinRefused: "could not join yet; will try again",
  joined: "joined the cluster",
  member: "the state of a member changed",
  circuit: "the circuit to a member opened or closed",
  avoidanceBegan:
    "avoids a member that answers late: if this lasts, check that member's process, CPU, disk and network",
  avoidanceEnded: "no longer avoids a member",
  degraded: "this node became slow or recovered",
  disk: "the disk of this node started or stopped failing",
  damagedLog:
    "a shard's files were damaged, incomplete or old, and this node recovers the lost writes from other replicas: keep this log until all nodes answer `coterie status` and none is recovering, then delete it",
  clock: "the clock of this node became wrong or right",
  peerRefused: "refused a connection with another node",
  waiting: "not ready to serve clients",
  secondCluster: "a node at a member's address belongs to another cluster; this node continues",
  barred: "the other members refuse this node",
  wentBack:
    "the data directory is an older copy, and lacks what another node has heard of: this node starts again, and recovers from the other replicas",
  bucketKnown: "learned of a bucket",
  bucketDropped: "learned that a bucket was dropped",
  droppedRowsRemoved: "deleted the last rows of dropped buckets",
  hintsDrained: "delivered hints",
  recoveryRound: "copied data for recovering partitions from other replicas",
  recoveredInPart:
    "recovered what other replicas have: writes to these buckets that only this node had are lost, because they allow W=1",
  replicasDiffered: "repaired differences between two replicas of a partition",
  collectionRound: "a collection round ended",
  ringInstalled: "a new ring is in use",
  slowRequest: "a request was slow",
  slowRequestsLeftOut: "more requests were slow in this second, and are not in the log",
  connectionRefused: "refused a connection",
  plainConnection: "accepted a connection without TLS",
  certificate: "uses a new certificate",
  certificateFault: "the certificate of this node needs attention",
  clientCertificateExpires: "the certificate of a user expires soon",
  noDescriptors: "no file descriptors are left, so new connections are turned away",
  lowMemory: "this node may be killed for lack of memory",
  hidden: "other machines cannot reach this node",
  accessDenied: "a client asked for something that it has no permission to",
  administered: "an operator asked for a change",
  settingIgnored: "a setting has no effect",
  tracesLost: "traces cannot be sent: check OTEL_EXPORTER_OTLP_ENDPOINT and the collector there",
  fault: "an internal error occurred; the node continues",
};

/** Events may quote what anybody has sent. A stack trace fits. */
const TEXT_MAX = 2_000;

function withShortTexts(event: NodeEvent): NodeEvent {
  const cut = (value: unknown): unknown =>
    typeof value === "string" && value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}…` : value;
  return Object.fromEntries(
    Object.entries(event).map(([name, value]) => [name, cut(value)]),
  ) as NodeEvent;
}

function levelOf(event: NodeEvent): "debug" | "info" | "warn" | "error" {
  switch (event.type) {
    case "noDescriptors":
    case "barred":
    case "secondCluster":
    case "fault":
      return "error";
    case "avoidanceBegan":
    case "damagedLog":
    case "wentBack":
    case "recoveredInPart":
    case "joinRefused":
    case "peerRefused":
    case "waiting":
    case "slowRequest":
    case "slowRequestsLeftOut":
    case "settingIgnored":
    case "tracesLost":
    case "connectionRefused":
    case "certificateFault":
    case "clientCertificateExpires":
    case "lowMemory":
    case "hidden":
    case "accessDenied":
    case "plainConnection":
      return "warn";
    case "member":
      return event.change === "dead" || event.change === "suspected" ? "warn" : "info";
    case "circuit":
      return event.isOpen ? "warn" : "info";
    case "disk":
      return event.reason === undefined ? "info" : "error";
    case "clock":
    case "degraded":
      return event.reason === undefined ? "info" : "warn";
    case "ringInstalled":
      return event.warning === undefined ? "info" : "warn";
    case "collectionRound":
      return event.outcome === "collected" ? "info" : "debug";
    case "recoveryRound":
      return event.recovered + event.fetched > 0 ? "info" : "debug";
    case "joining":
    case "replicasDiffered":
      return "debug";
    default:
      return "info";
  }
}
