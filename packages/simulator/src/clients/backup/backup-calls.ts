import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { below, pick } from "@coterie/core";
import { type Failure, isFailure, type StorageNode } from "@coterie/node";
import { ReadClusterBackupRequestSchema } from "@coterie/wire";
import {
  ReadBackupChangesRequestSchema,
  type ReadBackupChangesResponse,
} from "@coterie/wire/internal";
import type { SimulatedMachine } from "../../cluster/simulated-machine.ts";
import type { Harness } from "../harness.ts";
import { SavedRows } from "./saved-rows.ts";

type ChangesRequest = MessageInitShape<typeof ReadBackupChangesRequestSchema>;

const TIMEOUT_MS = 8_000;
const RETRY_MS = 500;
/** One in this many requests or answers is held back, for up to `LATE_MS_MAX`. */
const LATE_SHARE = 20;
const LATE_MS_MAX = 2_000;
/** One call in this many goes to another node, although the last one has succeeded. */
const MOVE_SHARE = 5;

/** Sends the calls of `coterie backup` to the nodes. A call without an answer may still be carried out. */
export class BackupCalls {
  readonly #harness: Harness;
  #node: SimulatedMachine | undefined;

  constructor(harness: Harness) {
    this.#harness = harness;
  }

  changes(fields: ChangesRequest): Promise<ReadBackupChangesResponse | Failure | undefined> {
    const request = create(ReadBackupChangesRequestSchema, fields);
    return this.#call("changes", ({ backupChanges }) => backupChanges.read(request));
  }

  /** Reads all rows, and repeats each page until it is complete. Undefined if `goesOn` says no before a page. */
  async base(goesOn: () => Promise<boolean>, cursor?: Uint8Array): Promise<SavedRows | undefined> {
    const { world, cluster } = this.#harness;
    const end = cluster.ring.record.partitions;
    const saved = new SavedRows();
    for (
      let next = create(ReadClusterBackupRequestSchema, { end, cursor });
      next.partition < end;
    ) {
      if (!(await goesOn())) return undefined;
      const request = next;
      const page = await this.#call("base", ({ clusterBackup }) => clusterBackup.read(request));
      if (page === undefined || isFailure(page) || page.incomplete.length > 0) {
        this.#node = undefined;
        await world.sleep(RETRY_MS);
        continue;
      }
      saved.add(page.rows, page.buckets);
      next = { ...next, partition: page.nextPartition, from: page.next, have: page.nextHave };
    }
    return saved;
  }

  async #call<Answer extends object>(
    what: string,
    send: (operators: StorageNode["operators"]) => Promise<Answer | Failure>,
  ): Promise<Answer | Failure | undefined> {
    const { world, cluster, random } = this.#harness;
    if (this.#node === undefined || below(random, MOVE_SHARE) === 0)
      this.#node = pick(random, cluster.nodes);
    const node = this.#node;
    const exchange = async (): Promise<Answer | Failure | undefined> => {
      await this.#travel();
      while (node.isPaused) await world.sleep(RETRY_MS);
      world.log.add("backup", `asks ${node.id} for ${what}`);
      const answer = node.storageNode && (await send(node.storageNode.operators));
      await this.#travel();
      return answer;
    };
    const answer = await Promise.race([exchange(), world.sleep(TIMEOUT_MS)]);
    if (answer !== undefined && !isFailure(answer)) return answer;
    world.log.add("backup", `gets no ${what} from ${node.id}: ${answer?.message ?? "no answer"}`);
    this.#node = undefined;
    return answer;
  }

  #travel(): Promise<unknown> {
    const { world, random, isOver } = this.#harness;
    return world.sleep(!isOver && below(random, LATE_SHARE) === 0 ? below(random, LATE_MS_MAX) : 1);
  }
}
