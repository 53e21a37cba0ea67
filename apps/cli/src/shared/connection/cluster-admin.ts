import { performance } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import type { MessageShape } from "@bufbuild/protobuf";
import { NodeChoice, type NodeView } from "@coterie/client/internal";
import { type NodeId, parseAddress, systemClock } from "@coterie/core";
import {
  adminClient,
  CertificateFault,
  DialCredentials,
  findAddresses,
  isIp,
  kvClient,
  OwnCertificates,
  type UnaryCallOptions,
  type UnaryClient,
  type UnaryResult,
} from "@coterie/transport-grpc/client";
import type { AdminService, GetTopologyResponse, KvService } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { askCluster } from "./ask-cluster.ts";
import { clusterAddresses } from "./cluster-address.ts";
import { type ClusterAccess, type ClusterOptions, certificateOf } from "./cluster-options.ts";
import { signOfLife, whileAlive } from "./while-alive.ts";

export type Admin = UnaryClient<typeof AdminService>;
export type AdminCall<T> = (client: Admin, options: UnaryCallOptions) => Promise<UnaryResult<T>>;
export type Method = Exclude<keyof Admin, "close">;
export type RequestOf<M extends Method> = Parameters<Admin[M]>[0];
export type ResponseOf<M extends Method> = MessageShape<(typeof AdminService.method)[M]["output"]>;

/** The compiler checks callers, but cannot see here that the method and the request belong together. */
export function callOf<M extends Method>(
  method: M,
  request: RequestOf<M>,
): AdminCall<ResponseOf<M>> {
  type Send = (request: unknown, options: UnaryCallOptions) => Promise<never>;
  return (client, options) => (client[method] as Send)(request, options);
}

/** The address behind a name may change. So one attempt does not take all the time. */
const ATTEMPT_MS = 3_000;
const PAUSE_MS = 250;
/** How long a command waits for a node to say whom it hears: at most this time, and this share of its own. */
const LOOK = { short: { ms: 1_000, share: 0.1 }, long: { ms: 3_000, share: 0.3 } };
/** Among more addresses, so many may be silent that a command cannot wait for each. */
const ONE_BY_ONE_MAX = 9;

/** A command that makes thousands of calls. It also asks the other members, and ends with `close`. */
interface LongWork {
  readonly reconnect?: (address: string) => void;
  readonly sideOf?: NodeId | undefined;
}

/** The nodes of `--cluster`, for operators' commands. Commands for data use the SDK (see `withBucket`). */
export class ClusterAdmin {
  readonly nodes: NodeChoice;
  readonly #addresses: readonly string[];
  readonly #credentials: DialCredentials | undefined;
  readonly #timeoutMs: number;
  readonly #prefers: "first" | "quick" | LongWork;
  /** The connections that wait for the view of a node. */
  readonly #looks = new Set<{ close(): void }>();
  #isClosed = false;
  /** Deadline of the whole command, counted from its first request. */
  #endMs: number | undefined;
  #ordered: Promise<readonly string[]> | undefined;

  /** `prefers`: whether the command waits for the first address of a short list, or takes any node that is quick. */
  constructor(
    { timeoutMs, ...access }: ClusterOptions,
    prefers: "first" | "quick" | LongWork = "first",
  ) {
    this.#prefers = prefers;
    this.#addresses = clusterAddresses(access.cluster);
    this.#credentials = credentialsOf(access);
    this.#timeoutMs = timeoutMs;
    this.nodes = new NodeChoice({
      ...(typeof prefers === "object" && prefers),
      given: this.#addresses,
      clock: systemClock,
      look: (address, withinMs) => this.#look(address, withinMs),
    });
  }

  /** Asks one node something about the cluster. */
  ask<M extends Method>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    return this.send("read", callOf(method, request));
  }

  /** Asks one node for the ring as clients see it. */
  async topology(): Promise<GetTopologyResponse> {
    return askCluster({
      addresses: await this.chooseFirst(),
      endMs: this.#endMs!,
      kind: "read",
      monotonicMs: () => performance.now(),
      call: (address, timeoutMs) => {
        const client = this.openForData(address);
        return client
          .getTopology({ knowsCells: true }, { timeoutMs })
          .finally(() => client.close());
      },
    });
  }

  /** Sends an order or a definition that may be repeated. If there is no answer, it is in doubt. */
  command<M extends Method>(method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    return this.send("write", callOf(method, request));
  }

  /**
   * Waits until the first node answers, whatever it says. Containers of one cluster start in any order, and a new one
   * may have no name in the DNS yet. Returns in time for one more request.
   */
  async untilAnswered(onWait: () => void): Promise<void> {
    this.#endMs ??= performance.now() + this.#timeoutMs;
    for (let attempt = 0; ; attempt++) {
      const timeoutMs = Math.min(this.#endMs - performance.now(), ATTEMPT_MS);
      const result = await this.#call(this.#addresses[0]!, (admin) =>
        admin.getStatus({}, { timeoutMs }),
      );
      const leftMs = this.#endMs - performance.now();
      if (result.type === "ok" || !result.isSilent || leftMs < 2 * PAUSE_MS) return;
      if (attempt === 0) onWait();
      await sleep(PAUSE_MS);
    }
  }

  /** Opens a connection to one node, for commands that make many calls. The caller closes it. */
  open(address: string): Admin {
    const credentials = this.#credentials;
    return adminClient(address, credentials && { credentials });
  }

  /** The same for the calls of clients. */
  openForData(address: string): UnaryClient<typeof KvService> {
    const credentials = this.#credentials;
    return kvClient(address, credentials && { credentials });
  }

  /** For a call that changes the result of each node before it is judged. */
  async send<T>(kind: "read" | "write", call: AdminCall<T>): Promise<T> {
    const addresses = await this.chooseFirst();
    return askCluster<T>({
      addresses,
      endMs: this.#endMs!,
      kind,
      monotonicMs: () => performance.now(),
      call: (address, timeoutMs) =>
        this.#call(address, (admin) =>
          whileAlive(call(admin, { timeoutMs }), () => signOfLife(admin)),
        ),
    });
  }

  /** Finds the node to begin with, once. Returns its address, followed by the other given ones. */
  chooseFirst(): Promise<readonly string[]> {
    this.#endMs ??= performance.now() + this.#timeoutMs;
    this.#ordered ??= this.#answeringFirst().then((found) => this.#bestFirst(found));
    return this.#ordered;
  }

  /** Stops asking nodes for their views. */
  close(): void {
    this.#isClosed = true;
    for (const client of this.#looks) client.close();
  }

  /**
   * Puts an address first that is ready. If the first is not quick, all others are tried at once. In a long list, a
   * node must answer there. In a short one, DNS must have found the name, because slow DNS could take more than each
   * node's share of the time. That name is asked once more for each further IP address that it has.
   * A command that prefers a quick node needs an answer in a short list too.
   */
  async #answeringFirst(): Promise<readonly string[]> {
    const addresses = this.#addresses;
    const clients: Admin[] = [];
    const probe = async (address: string): Promise<readonly string[]> => {
      if (addresses.length <= ONE_BY_ONE_MAX) {
        const host = parseAddress(address)?.host;
        const isName = host !== undefined && !isIp(host);
        const found = isName ? (await findAddresses(host)).addresses.map(() => address) : [address];
        if (this.#prefers === "first" || addresses.length === 1 || found.length > 1) return found;
      }
      const client = this.open(address);
      clients.push(client);
      const result = await client.listBuckets({}, { timeoutMs: this.#timeoutMs / 5 });
      return result.type === "failed" && result.isSilent ? Promise.reject(result) : [address];
    };
    const within = <T>(ms: number, work: Promise<T>): Promise<T | undefined> =>
      Promise.race([work, sleep(Math.max(0, ms), undefined, { ref: false })]).catch(
        () => undefined,
      );
    const untilMs = performance.now() + 0.8 * (this.#endMs! - performance.now());
    // A restore takes the region of the first address as a home, so a distant node gets its time.
    const headMs = typeof this.#prefers === "object" ? ATTEMPT_MS : PAUSE_MS;
    const head = probe(addresses[0]!);
    const found =
      (await within(Math.min(headMs, (untilMs - performance.now()) / 2), head)) ??
      (await within(
        untilMs - performance.now(),
        Promise.any([head, ...addresses.slice(1).map(probe)]),
      )) ??
      [];
    for (const client of clients) client.close();
    return [...new Set([...found, ...addresses]), ...found.slice(1)];
  }

  /** A short command with one address asks that node, which the user may mean. */
  async #bestFirst(addresses: readonly string[]): Promise<readonly string[]> {
    const isLong = typeof this.#prefers === "object";
    if (!isLong && new Set(addresses).size === 1) return addresses;
    const { ms, share } = isLong ? LOOK.long : LOOK.short;
    const best = await this.nodes.begin(
      addresses[0]!,
      Math.min(ms, share * this.#timeoutMs),
      isLong,
    );
    if (!isLong) this.close();
    return best === addresses[0] ? addresses : [best, ...addresses.filter((each) => each !== best)];
  }

  async #look(address: string, timeoutMs: number): Promise<NodeView | undefined> {
    if (this.#isClosed) return undefined;
    const client = this.openForData(address);
    this.#looks.add(client);
    const result = await client.getTopology({ knowsCells: true }, { timeoutMs });
    this.#looks.delete(client);
    client.close();
    return result.type === "ok" ? result.response : undefined;
  }

  async #call<T>(address: string, call: (client: Admin) => Promise<T>): Promise<T> {
    const client = this.open(address);
    try {
      return await call(client);
    } finally {
      client.close();
    }
  }
}

/** Undefined if the command has no certificate. Throws `CliError`. */
function credentialsOf(access: ClusterAccess): DialCredentials | undefined {
  const files = certificateOf(access);
  try {
    return files && new DialCredentials(new OwnCertificates(files));
  } catch (error) {
    if (!(error instanceof CertificateFault)) throw error;
    throw new CliError("usage", `--tls-cert: ${error.message}`, {}, { cause: error });
  }
}
