import type { Clock, Random, Timers } from "@coterie/core";
import type { Dialer } from "@coterie/peer-session";
import type { ShardMailbox } from "@coterie/shard-engine";
import type { ExchangeRequest, ExchangeResponse, RequestCounts } from "@coterie/wire";
import type { AnsweredRequest } from "./local/observation/answered-request.ts";
import type { Spans } from "./local/observation/spans.ts";
import type { NodeEvent } from "./node-event.ts";

/** Everything that a node needs from outside. The app passes sockets and disks, the simulator virtual ones. */
export interface NodePorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly dialer: Dialer<ExchangeRequest, ExchangeResponse>;
  /** One for each shard, in order. The node closes them when it stops. */
  readonly shards: readonly ShardMailbox[];
  /** Copies the shards' files into a new directory. Without it, the node refuses backups. */
  readonly backUp?: (directory: string) => Promise<{
    bytes: number;
    shards: number;
    seconds: number;
  }>;
  /** Free bytes of the shards' disk. Undefined if unknown. */
  readonly freeBytes?: () => Promise<number | undefined>;
  /** The size of that disk. Undefined if unknown. */
  readonly diskBytes?: () => Promise<number | undefined>;
  /** Called for every event, for logs and metrics. Must not throw. */
  readonly onEvent: (event: NodeEvent) => void;
  /** Called for every request of a client when it is answered, for metrics. Must be fast, and must not throw. */
  readonly onRequest?: (request: AnsweredRequest) => void;
  /** What `onRequest` has counted, for the status of the node. */
  readonly requestCounts?: () => RequestCounts;
  /** Changes which events are logged. Without it, the node refuses to. */
  readonly log?: LogLevelPort;
  /** Records traces. */
  readonly spans?: Spans;
  /**
   * Only for a cluster inside a test, where all nodes read the same `clock` and the test sets it ahead. The node then
   * trusts that clock, and does not take a jump for a fault.
   */
  readonly sharedClock?: { onJump(listener: () => void): void };
}

/** The log of the process. */
export interface LogLevelPort {
  /** Events of this level and above are logged. */
  level: string;
}
