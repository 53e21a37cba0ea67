import { create } from "@bufbuild/protobuf";
import type { NodeId, Timer } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import {
  Error_Code,
  type LogLevelCall,
  LogLevelCallSchema,
  type NodeLogLevel,
  NodeLogLevelSchema,
  type SetLogLevelRequest,
  type SetLogLevelResponse,
  SetLogLevelResponseSchema,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import type { Membership } from "../../cluster/peers/membership.ts";
import type { Peers } from "../../cluster/peers/peers.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import type { LogLevelPort } from "../../node-ports.ts";

export interface LogLevelsParts extends Pick<Core, "self" | "clock" | "timers"> {
  readonly cluster: Pick<Cluster, "hasRing" | "ring">;
  readonly membership: Pick<Membership, "others">;
  readonly peers: Pick<Peers, "call">;
  readonly log: LogLevelPort | undefined;
}

const LEVELS: readonly string[] = ["debug", "info", "warn", "error", "silent"];
/** How long each of the other nodes may take to answer. */
const ASK_TIMEOUT_MS = 1_000;
/** The longest change, a day. Timers cannot wait for ever, and a longer change belongs in the settings. */
const FOR_MS_MAX = 86_400_000;

/**
 * Shows and changes what nodes log while they run. A command does this rather than a signal, because it works from
 * anywhere: for services, in containers and on every system. It also says what is in force, and can end by itself.
 */
export class LogLevels {
  readonly #parts: LogLevelsParts;
  /** A change for a limited time: the level that returns, and when. */
  #limited: { readonly before: string; readonly endMs: number; readonly timer: Timer } | undefined;

  constructor(parts: LogLevelsParts) {
    this.#parts = parts;
  }

  async set({ level, nodes, forMs }: SetLogLevelRequest): Promise<SetLogLevelResponse | Failure> {
    const why = whyInvalid(level, forMs);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const known = this.#nodeIds();
    const stranger = nodes.find((id) => !known.includes(id));
    if (stranger !== undefined) {
      const sentence = `there is no node "${stranger}"; the nodes are ${nodesInWords(known)}`;
      return failure(Error_Code.INVALID, sentence);
    }
    const call = create(LogLevelCallSchema, { level, forMs });
    const asked = nodes.length === 0 ? known : nodes;
    return create(SetLogLevelResponseSchema, {
      nodes: await Promise.all(asked.map((id) => this.#tell(id, call))),
    });
  }

  /** Answers another node. */
  answer({ level, forMs }: LogLevelCall): NodeLogLevel | Failure {
    const { self, clock, log } = this.#parts;
    if (log === undefined) return failure(Error_Code.INVALID, "this node has no log of its own");
    const why = whyInvalid(level, forMs);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    if (level !== "") this.#change(log, level, forMs);
    const { endMs } = this.#limited ?? {};
    const leftMs = endMs === undefined ? 0 : endMs - clock.monotonicMs();
    return create(NodeLogLevelSchema, { nodeId: self, level: log.level, forMs: leftMs });
  }

  #change(log: LogLevelPort, level: string, forMs: number): void {
    const { clock, timers } = this.#parts;
    this.#limited?.timer.cancel();
    const before = this.#limited?.before ?? log.level;
    log.level = level;
    this.#limited = undefined;
    if (forMs === 0) return;
    const timer = timers.after(forMs, () => {
      log.level = before;
      this.#limited = undefined;
    });
    this.#limited = { before, endMs: clock.monotonicMs() + forMs, timer };
  }

  async #tell(id: NodeId, call: LogLevelCall): Promise<NodeLogLevel> {
    const asked = await askPeer(this.#parts.peers, id, "logLevel", call, ASK_TIMEOUT_MS);
    if (asked.type === "answer") return asked.value;
    const error =
      asked.type === "error" ? asked.value : failure(Error_Code.UNAVAILABLE, asked.reason);
    return create(NodeLogLevelSchema, { nodeId: id, error });
  }

  /** All owners and members. Before there is a cluster, this node alone. */
  #nodeIds(): NodeId[] {
    const { self, cluster, membership } = this.#parts;
    const ids = new Set([self, ...membership.others.map(({ id }) => id)]);
    if (cluster.hasRing) for (const { id } of cluster.ring.record.owners) ids.add(id);
    return [...ids].sort();
  }
}

function whyInvalid(level: string, forMs: number): string | undefined {
  if (level !== "" && !LEVELS.includes(level)) {
    return `"${level.slice(0, 80)}" is no log level: use ${LEVELS.join(", ")}`;
  }
  if (forMs >= 0 && forMs <= FOR_MS_MAX) return undefined;
  return "a log level can be changed for a day at most: set log-level to change it for longer";
}
