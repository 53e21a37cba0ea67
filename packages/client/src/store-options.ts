import type { Clock, Random, Timers } from "@coterie/core";
import type { LinkLimits } from "@coterie/peer-session";
import type { Tracer } from "./attempts/spans.ts";
import type { ClientDialer } from "./links/node-link.ts";
import type { CallDefaults } from "./options/call-options.ts";
import { checkBound, checkDuration, checkName, refuse } from "./options/option-checks.ts";
import type { AsyncStorage } from "./writes/running-functions.ts";

/** Options of a store. All have defaults. */
export interface StoreOptions {
  /** The time limit of each call, including its retries, in milliseconds. Default 5000. */
  readonly timeoutMs?: number;
  /** Options for all calls of all buckets, such as `{ strict: true }`. Calls that lack an option ignore it. */
  readonly defaults?: CallDefaults | undefined;
  /**
   * How long opening waits until the first node answers, in milliseconds. Time in which the process is frozen does not
   * count. Default 5000.
   */
  readonly connectTimeoutMs?: number;
  /**
   * The highest number of calls at the same time. Further ones are refused as `OVERLOADED`. A higher limit takes more
   * memory when the cluster is slow. The calls that keep locks are sent in any case. A call of a quiet bucket takes
   * the place of one that waits in a busy bucket. Default 4096.
   */
  readonly callsMax?: number;
  /**
   * Whether the client learns the other nodes from those at the given addresses, and first asks a key's own replicas.
   * While it reaches none of them, as behind a tunnel or a load balancer, it uses the given addresses. With `false` it
   * never connects to others. Every call works either way. Default `true`.
   */
  readonly discover?: boolean;
  /**
   * With `true`, a call asks each node once and does not wait for nodes that cannot be reached. So a person soon hears
   * what is wrong. With `false`, a call tries until its `timeoutMs`, and so survives a restart or a lost connection.
   * Default `false`.
   */
  readonly failFast?: boolean;
  /**
   * Called with a warning about something that works but is probably a mistake, such as a bucket with more replicas
   * than there are nodes. Default: `process.emitWarning`.
   */
  readonly onWarning?: (sentence: string) => void;
  /**
   * Records a span for each request to the cluster, and lets nodes that record traces continue it. This is a tracer of
   * OpenTelemetry, such as `trace.getTracer("shop")` from `@opentelemetry/api`. Default: none.
   */
  readonly tracer?: Tracer;
  /** The region whose nodes this client asks. Default: `COTERIE_REGION`, or the region of the first address. */
  readonly region?: string | undefined;
  /** The zone in which this client runs. It prefers the replicas there. Default: `COTERIE_ZONE`, or none. */
  readonly zone?: string | undefined;
  /**
   * Which calls go to the nearest other region while no node of the own one answers: all (`true`) or none (`false`).
   * Default: those that are neither strict nor monotonic, because a call may miss recent writes there.
   */
  readonly failover?: boolean | undefined;
  /** The name of this client in the logs of the nodes. */
  readonly name?: string;
  /** Low-level limits and timeouts of each connection. */
  readonly limits?: Partial<LinkLimits>;
}

/** The ports of a store, if they are not those of the machine. */
export interface StorePorts {
  readonly dialer: ClientDialer;
  readonly clock?: Clock;
  readonly timers?: Timers;
  /** The time by which locks and elections end, if a test moves it. Default: `clock` and `timers`. */
  readonly lockTime?: Pick<Clock, "monotonicMs"> & Timers;
  readonly random?: Random;
  /**
   * For this store alone: `new AsyncLocalStorage()` of `node:async_hooks`. With it, an update that was called in the
   * function of another one is refused if each waits for the other, and a slip in `transact` gets its warning. Without
   * it, the store notices only the calls before the first `await` of a function.
   */
  readonly asyncStorage?: AsyncStorage;
  /** SHAKE256, with which bookmarks encrypt the keys written in groups. Without it, their text shows these keys. */
  readonly keystream?: (secret: Uint8Array, length: number) => Uint8Array;
  /** Tells operators which process runs a consumer. Without it, they see the `name` of the client. */
  readonly aboutProcess?: () => string;
  /** How many keys or writes each table remembers, of all buckets. Simulations make it small. Default 10000. */
  readonly tableSize?: number;
}

/** Checks the options of a store. Throws like `checkCallOptions`. */
export function checkStoreOptions(options: StoreOptions): void {
  const { timeoutMs, connectTimeoutMs, callsMax, limits = {}, tracer } = options;
  if (timeoutMs !== undefined) checkDuration("timeoutMs", timeoutMs);
  // This time limit is not part of a message, and may be infinite.
  if (connectTimeoutMs !== undefined && connectTimeoutMs !== Number.POSITIVE_INFINITY) {
    checkDuration("connectTimeoutMs", connectTimeoutMs);
  }
  for (const name of ["region", "zone"] as const) {
    if (options[name] !== undefined) checkName(name, options[name], `the name of a ${name}`);
  }
  const { failover = false } = options;
  if (typeof failover !== "boolean") refuse("failover", failover, "true or false");
  if (callsMax !== undefined) checkBound("callsMax", callsMax, 1);
  if (tracer !== undefined && typeof tracer.startSpan !== "function") {
    refuse("tracer", tracer, 'a tracer of OpenTelemetry, such as trace.getTracer("shop")');
  }
  for (const [name, value] of Object.entries(limits)) {
    if (value === undefined) continue;
    if (!name.endsWith("Ms")) checkBound(`limits.${name}`, value, 1);
    else if (value !== 0) checkDuration(`limits.${name}`, value);
  }
}
