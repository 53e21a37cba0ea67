import { setTimeout as pause } from "node:timers/promises";
import {
  type AdminMethod,
  BackupError,
  type Cluster,
  type Faults,
  unreadIn,
} from "@coterie/backup";
import { FailedAttempts, judgeFailure } from "@coterie/client/core";
import type { NodeChoice, NodeReply } from "@coterie/client/internal";
import type { UnaryResult } from "@coterie/transport-grpc/client";
import { CliError } from "../cli-error.ts";
import { refusedBy } from "../shared/connection/ask-cluster.ts";
import { cliErrorOf } from "../shared/connection/client-error.ts";
import {
  type Admin,
  type AdminCall,
  ClusterAdmin,
  callOf,
  type Method,
  type RequestOf,
  type ResponseOf,
} from "../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";
import { type ClusterTime, clusterTime } from "../shared/connection/cluster-time.ts";
import { passes } from "../shared/connection/passing-errors.ts";
import { signOfLife, whileAlive } from "../shared/connection/while-alive.ts";

/** How long a node that shows signs of life may take for one answer. A slow link may need minutes for a page. */
const ANSWER_MS = 900_000;
/** The pause after all nodes were asked in vain. A connection is also kept for at least this long. */
const PAUSE_MS = 500;
/** These calls move the rows of work that has an end. Each answer is progress. */
const MOVES_ROWS: ReadonlySet<Method> = new Set(["readClusterBackup", "readRows", "restoreRows"]);

interface Manner {
  /** Before the members are known, a wrong address fails at once, unless this is set. */
  readonly waitsAtFirst?: boolean;
  /** In a cluster that is split, the side of this node is asked. */
  readonly sideOf?: string | undefined;
}

/** Connects the port of `@coterie/backup` to the nodes of `--cluster`. */
export async function withCluster<T>(
  access: ClusterOptions,
  use: (cluster: Cluster, nodes: NodeChoice) => Promise<T>,
  manner: Manner = {},
): Promise<T> {
  const cluster = new RemoteCluster(access, manner);
  try {
    return await use(cluster, cluster.admin.nodes);
  } finally {
    cluster.close();
  }
}

interface Connection {
  readonly client: Admin;
  readonly openedMs: number;
  calls: number;
}

/**
 * Carries the thousands of calls of a backup, a restore or an undo to the nodes that `NodeChoice` names, over
 * connections that stay open. A call fails `timeoutMs` after each node was first asked in vain. It waits on while other
 * calls move rows, because a busy cluster may pass over the same one many times.
 */
export class RemoteCluster implements Cluster {
  readonly admin: ClusterAdmin;
  readonly passedMs: ClusterTime = clusterTime({
    ask: (method, request) => this.#untilAnswered(method, request, false),
  });
  readonly #patienceMs: number;
  readonly #connections = new Map<string, Connection>();
  /** Replaced connections whose calls have not ended. */
  readonly #retired = new Set<Connection>();
  #members: readonly { readonly id: string; readonly address: string }[] = [];
  #waits: boolean;
  /** When rows were last read or written. */
  #progressMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(access: ClusterOptions, { waitsAtFirst = false, sideOf }: Manner) {
    this.admin = new ClusterAdmin(access, { sideOf, reconnect: (at) => this.#reconnect(at) });
    this.#patienceMs = access.timeoutMs;
    this.#waits = waitsAtFirst;
  }

  readonly ask: Cluster["ask"] = (method, request) =>
    translated(() =>
      this.#waits ? this.#untilAnswered(method, request, false) : this.admin.ask(method, request),
    );

  readonly write: Cluster["write"] = (method, request) =>
    translated(() => this.#untilAnswered(method, request, true));

  /** A member that is out of reach gets the request by relay. */
  async tellAll(method: AdminMethod, timeoutMs: number): Promise<void> {
    const call = callOf(method, {});
    const addresses = this.admin.nodes.reachable();
    const [relay] = await this.admin.chooseFirst();
    await Promise.all(
      this.#members.map(({ id: nodeId, address }) =>
        this.#send(addresses.includes(address) ? address : relay!, (client) =>
          call(client, { timeoutMs, nodeId }),
        ),
      ),
    );
  }

  meet(clusterId: Uint8Array, members: readonly { id: string; address: string }[]): void {
    this.#members = members;
    this.#waits = true;
    this.admin.nodes.meet(clusterId, members);
  }

  close(): void {
    this.#isClosed = true;
    this.admin.close();
    for (const { client } of [...this.#connections.values(), ...this.#retired]) client.close();
  }

  /** Throws `CliError`. For a call that `writes`, the error says whether it is in doubt. */
  async #untilAnswered<M extends Method>(
    method: M,
    request: RequestOf<M>,
    writes: boolean,
  ): Promise<ResponseOf<M>> {
    const call: AdminCall<ResponseOf<M>> = callOf(method, request);
    const attempts = new FailedAttempts();
    let reason = "";
    const askAt = async (address: string): Promise<NodeReply<ResponseOf<M>>> => {
      const result = await this.#send(address, (client) =>
        whileAlive(call(client, { timeoutMs: ANSWER_MS }), () => signOfLife(client)),
      );
      if (result.type === "ok")
        return { type: "answer", value: result.response, unread: unreadIn(result.response) };
      reason = result.error.message;
      attempts.add(judgeFailure(result.error, writes));
      if (attempts.isRefused || passes(refusedBy(result.error)) !== "soon")
        throw cliErrorOf(attempts.error({}), reason);
      return { type: "failed", isSilent: result.isSilent === true };
    };
    await this.admin.chooseFirst();
    for (let sinceMs: number | undefined; ; await pause(PAUSE_MS)) {
      const response = await this.admin.nodes.ask(askAt);
      if (response !== undefined) {
        if (MOVES_ROWS.has(method)) this.#progressMs = performance.now();
        return response;
      }
      // To find out that the only connection is dead may take long. Then a new one must still get its chance.
      sinceMs ??= performance.now();
      const untilMs = Math.max(sinceMs, this.#progressMs) + this.#patienceMs;
      if (performance.now() > untilMs) throw cliErrorOf(attempts.error({}), reason);
    }
  }

  async #send<T>(
    address: string,
    call: (client: Admin) => Promise<UnaryResult<T>>,
  ): Promise<UnaryResult<T>> {
    // A follower that is stopped does not wait for its questions. They must not keep the process alive.
    if (this.#isClosed) throw new CliError("unavailable", "the command has ended");
    const connection = this.#connections.get(address) ?? {
      client: this.admin.open(address),
      openedMs: performance.now(),
      calls: 0,
    };
    this.#connections.set(address, connection);
    connection.calls++;
    const result = await call(connection.client);
    if (--connection.calls === 0 && this.#retired.delete(connection)) connection.client.close();
    return result;
  }

  #reconnect(address: string): void {
    const connection = this.#connections.get(address);
    if (connection === undefined || performance.now() < connection.openedMs + PAUSE_MS) return;
    this.#connections.delete(address);
    if (connection.calls === 0) connection.client.close();
    else this.#retired.add(connection);
  }
}

/** The `CliError` of a call becomes the cause of a `BackupError`, from which `wordedError` takes it again. */
async function translated<T>(call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (cause) {
    if (!(cause instanceof CliError)) throw cause;
    const kind = kindOf(cause);
    throw new BackupError({ type: "cluster", kind, message: cause.message }, { cause });
  }
}

function kindOf(error: CliError): Faults["cluster"]["kind"] {
  if (error.code === "cursor_expired") return "expired";
  if (error.code === "unavailable") return "unavailable";
  return passes(error) === "never" ? "lasting" : "passing";
}
