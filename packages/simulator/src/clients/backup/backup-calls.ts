import type { DescMessage } from "@bufbuild/protobuf";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type AdminMethod,
  type AdminRequest,
  type AdminResponse,
  BackupError,
  type Cluster,
  type Faults,
} from "@coterie/backup/internal";
import { below, pick, sleep, type Timers } from "@coterie/core";
import type { Failure } from "@coterie/node";
import { isFailure } from "@coterie/node";
import { serveOperation } from "@coterie/node/internal";
import { AdminService, create, Error_Code } from "@coterie/wire";
import type { SimulatedMachine } from "../../cluster/simulated-machine.ts";
import type { Harness } from "../harness.ts";
import type { CursorWatch } from "./cursor-watch.ts";

const TIMEOUT_MS = 8_000;
const RETRY_MS = 500;
/** One in this many requests or answers is held back, for up to `LATE_MS_MAX`. */
const LATE_SHARE = 20;
const LATE_MS_MAX = 2_000;
/** One call in this many goes to another node, although the last one has succeeded. */
const MOVE_SHARE = 5;
const TRIES = 5;
/** Only these calls are held back or moved. Otherwise the small calls around each mark would leave few marks. */
const OF_ROWS: readonly AdminMethod[] = ["readBackupChanges", "readClusterBackup", "restoreRows"];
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

/** The cluster as the commands for backups see it. A call without an answer may still be carried out. */
export class BackupCalls implements Cluster {
  readonly #harness: Harness;
  readonly #timers: Timers;
  readonly #watch: CursorWatch | undefined;
  #node: SimulatedMachine | undefined;

  /** `timers` are those of the calling process, so that no answer reaches it while it is paused or dead. */
  constructor(harness: Harness, timers: Timers = harness.world.time, watch?: CursorWatch) {
    this.#harness = harness;
    this.#timers = timers;
    this.#watch = watch;
  }

  async ask<M extends AdminMethod>(method: M, fields: AdminRequest<M>): Promise<AdminResponse<M>> {
    const { input, output }: Record<"input" | "output", DescMessage> = AdminService.method[method];
    const request = create(input, fields);
    for (let tries = 1; ; tries++) {
      const askedMs = this.#harness.world.time.monotonicMs();
      const answer = await this.#call(method, request);
      if (answer !== undefined) this.#watch?.see(request, answer, askedMs);
      if (answer !== undefined && !isFailure(answer))
        return fromBinary(
          output,
          toBinary(output, create(output, { ...answer })),
        ) as AdminResponse<M>;
      const kind = answer && KINDS[answer.code];
      if (kind !== undefined || tries === TRIES)
        throw new BackupError({
          type: "cluster",
          kind: kind ?? "unavailable",
          message: answer?.message ?? "no answer",
        });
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

  /** It knows all machines anyway. */
  meet(): void {}

  async passedMs(): Promise<number> {
    return (await this.ask("listBuckets", {})).passedMs ?? -Infinity;
  }

  async #call(method: AdminMethod, request: object): Promise<object | Failure | undefined> {
    const { world, cluster, random } = this.#harness;
    if (this.#node === undefined || (OF_ROWS.includes(method) && below(random, MOVE_SHARE) === 0))
      this.#node = pick(random, cluster.nodes);
    const node = this.#node;
    const answer = await this.#exchange(node, method, request);
    if (answer !== undefined && !isFailure(answer)) return answer;
    world.log.add(
      "backup",
      `fails with ${method} at ${node.id}: ${answer?.message ?? "no answer"}`,
    );
    this.#node = undefined;
    return answer;
  }

  async #exchange(
    node: SimulatedMachine,
    method: AdminMethod,
    request: object,
  ): Promise<object | undefined> {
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
    const answer = await Promise.race([exchange(), world.sleep(TIMEOUT_MS)]);
    await sleep(this.#timers, 0);
    return answer;
  }

  #travel(method: AdminMethod): Promise<unknown> {
    const { world, random, isOver } = this.#harness;
    const isLate = !isOver && OF_ROWS.includes(method) && below(random, LATE_SHARE) === 0;
    return world.sleep(isLate ? below(random, LATE_MS_MAX) : 1);
  }
}
