import type { DescMessage } from "@bufbuild/protobuf";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type AdminMethod,
  type AdminRequest,
  type AdminResponse,
  BackupError,
  type Cluster,
  type Faults,
  unreadIn,
} from "@coterie/backup";
import { NodeChoice, type NodeReply, type NodeView } from "@coterie/client/internal";
import { below, pick, sleep, type Timers } from "@coterie/core";
import type { Failure } from "@coterie/node";
import { isFailure, serveOperation } from "@coterie/node";
import { AdminService, create, Error_Code, GetTopologyRequestSchema } from "@coterie/wire";
import type { SimulatedMachine } from "../../cluster/simulated-machine.ts";
import type { Harness } from "../harness.ts";
import type { CursorWatch } from "./cursor-watch.ts";

type Method = AdminMethod | "getTopology";
type AskAt = (node: SimulatedMachine | undefined) => Promise<NodeReply<object>>;

const TIMEOUT_MS = 8_000;
const RETRY_MS = 500;
/** One in this many requests or answers is held back, for up to `LATE_MS_MAX`. */
const LATE_SHARE = 20;
const LATE_MS_MAX = 2_000;
/** One call in this many goes to another node, although the last one has succeeded. */
const MOVE_SHARE = 5;
const TRIES = 5;
/** Only these calls are held back or moved. Otherwise the small calls around each mark would leave few marks. */
const OF_ROWS: readonly Method[] = ["readBackupChanges", "readClusterBackup", "restoreRows"];
const CALL = {
  caller: { identity: undefined, from: "backup" },
  leftMs: TIMEOUT_MS,
  traceparent: undefined,
  show: () => "",
};
const KINDS: Partial<Record<Error_Code, Faults["cluster"]["kind"]>> = {
  [Error_Code.CURSOR_EXPIRED]: "expired",
  [Error_Code.INVALID]: "lasting",
};

export interface Caller {
  /** Those of the calling process, so that no answer reaches it while it is paused or dead. */
  readonly timers?: Timers;
  readonly watch?: CursorWatch | undefined;
  /** The nodes that the operator has named. Default: all. */
  readonly given?: readonly string[];
  readonly sideOf?: string;
  /** Calls go to any node, as behind a load balancer. So nodes that are cut off must give true answers too. */
  readonly isBlind?: boolean;
}

/**
 * The cluster as the commands for backups see it, through the shipped `NodeChoice`. The command reaches all nodes,
 * whatever is cut between them. A call without an answer may still be carried out.
 */
export class BackupCalls implements Cluster {
  readonly #harness: Harness;
  readonly #timers: Timers;
  readonly #caller: Caller;
  readonly #given: readonly string[];
  readonly #choice: NodeChoice;
  #begun: Promise<unknown> | undefined;
  #node: SimulatedMachine | undefined;

  constructor(harness: Harness, caller: Caller = {}) {
    const { world, cluster } = harness;
    this.#harness = harness;
    this.#timers = caller.timers ?? world.time;
    this.#caller = caller;
    const given = caller.given?.map((id) => cluster.node(id)) ?? cluster.nodes;
    this.#given = given.map(({ address }) => address);
    this.#choice = new NodeChoice({
      given: this.#given,
      clock: world.time,
      sideOf: caller.sideOf,
      look: (address, timeoutMs) => this.#look(address, timeoutMs),
    });
  }

  async ask<M extends AdminMethod>(method: M, fields: AdminRequest<M>): Promise<AdminResponse<M>> {
    const { input, output }: Record<"input" | "output", DescMessage> = AdminService.method[method];
    const request = create(input, fields);
    let message = "no answer";
    const askAt = async (node: SimulatedMachine | undefined): Promise<NodeReply<object>> => {
      const askedMs = this.#harness.world.time.monotonicMs();
      const answer = node && (await this.#exchange(node, method, request));
      if (answer !== undefined) this.#caller.watch?.see(request, answer, askedMs);
      if (answer !== undefined && !isFailure(answer)) {
        const value = fromBinary(output, toBinary(output, create(output, { ...answer })));
        return { type: "answer", value, unread: unreadIn(value) };
      }
      message = answer?.message ?? "no answer";
      this.#harness.world.log.add("backup", `fails with ${method} at ${node?.id}: ${message}`);
      const kind = answer && KINDS[answer.code];
      if (kind !== undefined) throw new BackupError({ type: "cluster", kind, message });
      return { type: "failed", isSilent: answer === undefined };
    };
    for (let tries = 1; ; tries++) {
      const answer = await (this.#caller.isBlind ? this.#askAny(method, askAt) : this.#ask(askAt));
      if (answer !== undefined) return answer as AdminResponse<M>;
      if (tries === TRIES) throw new BackupError({ type: "cluster", kind: "unavailable", message });
      await sleep(this.#timers, (tries - 1) * RETRY_MS);
    }
  }

  write<M extends AdminMethod>(method: M, fields: AdminRequest<M>): Promise<AdminResponse<M>> {
    return this.ask(method, fields);
  }

  async tellAll(method: AdminMethod): Promise<void> {
    const request = create(AdminService.method[method].input);
    await Promise.all(
      this.#harness.cluster.nodes.map((node) => this.#exchange(node, method, request)),
    );
  }

  meet(clusterId: Uint8Array, members: readonly { address: string }[]): void {
    this.#choice.meet(clusterId, members);
  }

  async passedMs(): Promise<number> {
    return (await this.ask("listBuckets", {})).passedMs ?? -Infinity;
  }

  async #ask(askAt: AskAt): Promise<object | undefined> {
    this.#begun ??= this.#choice.begin(this.#given[0]!, TIMEOUT_MS, true);
    await this.#begun;
    return this.#choice.ask((address) => askAt(this.#machineAt(address)));
  }

  async #askAny(method: AdminMethod, askAt: AskAt): Promise<object | undefined> {
    const { cluster, random } = this.#harness;
    if (this.#node === undefined || (OF_ROWS.includes(method) && below(random, MOVE_SHARE) === 0))
      this.#node = pick(random, cluster.nodes);
    const node = this.#node;
    const reply = await askAt(node).catch((error: unknown) => {
      this.#node = undefined;
      throw error;
    });
    if (reply.type === "answer") return reply.value;
    this.#node = undefined;
    return undefined;
  }

  async #look(address: string, timeoutMs: number): Promise<NodeView | undefined> {
    const node = this.#machineAt(address);
    const request = create(GetTopologyRequestSchema, { knowsCells: true });
    const answer = node && (await this.#exchange(node, "getTopology", request, timeoutMs));
    return answer === undefined || isFailure(answer) ? undefined : (answer as NodeView);
  }

  #machineAt(address: string): SimulatedMachine | undefined {
    return this.#harness.cluster.nodes.find((node) => node.address === address);
  }

  async #exchange(
    node: SimulatedMachine,
    method: Method,
    request: object,
    timeoutMs = TIMEOUT_MS,
  ): Promise<object | Failure | undefined> {
    const { world } = this.#harness;
    const exchange = async (): Promise<object | undefined> => {
      await this.#travel(method);
      while (node.isPaused) await world.sleep(RETRY_MS);
      world.log.add("backup", `calls ${method} at ${node.id}`);
      const answer =
        node.storageNode && (await serveOperation(node.storageNode, method, request, CALL));
      await this.#travel(method);
      return answer;
    };
    const answer = await Promise.race([exchange(), world.sleep(timeoutMs)]);
    await sleep(this.#timers, 0);
    return answer;
  }

  #travel(method: Method): Promise<unknown> {
    const { world, random, isOver } = this.#harness;
    const isLate = !isOver && OF_ROWS.includes(method) && below(random, LATE_SHARE) === 0;
    return world.sleep(isLate ? below(random, LATE_MS_MAX) : 1);
  }
}
