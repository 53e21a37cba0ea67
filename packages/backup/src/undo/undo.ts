import type { Store } from "@coterie/client/core";
import { encodeUtf8, toHex } from "@coterie/core";
import type { ListBucketsResponse } from "@coterie/wire";
import { BackupError, type KeyChoice } from "../model/backup-error.ts";
import type { Manifest } from "../model/manifest.ts";
import type { OnNote } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";
import type { Checksum, Machine } from "../ports/machine.ts";
import { APART_MS } from "../read/timeline.ts";
import { ChosenKeys } from "./chosen-keys.ts";
import { LiveBucket } from "./live-bucket.ts";
import { makePlan, type PlanOutput } from "./make-plan.ts";
import type { PlanFile, PlanHead } from "./plan-file.ts";
import { type Outcome, runPlan } from "./run-plan.ts";
import { openWindow, type Window, type WindowRequest } from "./window.ts";
export interface UndoParts {
  readonly machine: Machine;
  readonly cluster: Cluster;
  readonly store: Store;
  /** How long a step may fail, and how long the follower may take for its next mark. */
  readonly patienceMs: number;
  readonly onNote: OnNote;
}

export interface UndoRequest
  extends Pick<
    WindowRequest,
    "directory" | "manifest" | "from" | "to" | "acceptLoss" | "progress"
  > {
  readonly bucket: LiveBucket;
  readonly keys: KeyChoice;
  /** The user has agreed beforehand, and will not see the plan before it runs. */
  readonly isUnseen: boolean;
}

/** A window that was found in the backup. Its keys are still to be compared. */
export interface Draft {
  /** May be repeated. `share` goes from 0 to 1. */
  write(
    output: PlanOutput,
    onProgress: (share: number, keys: number) => void,
    onNote: OnNote,
  ): Promise<void>;
}

export interface RunOptions {
  readonly overwrite: boolean;
  /** An earlier command has begun to run this plan. */
  readonly isContinued: boolean;
  readonly onProgress: (keys: number) => void;
}

/** Two wall times, by the cluster's clock. */
export type Times = readonly [fromMs: number, toMs: number];

/** "10:00" means another moment tomorrow, and so does "15m ago". Then the same words begin a new undo. */
const SAME_JOB_MS = 6 * 3_600_000;
/** A larger difference between the clocks of this machine and the cluster gets a note. */
const SKEW_MS = 5_000;
/** The clocks of some nodes are ahead of the time that most have reached. */
const MARGIN_MS = 1_000;

/** The cluster in which writes are undone. */
export interface Target {
  readonly clusterId: string;
  readonly listed: ListBucketsResponse;
  /** How many owners the smallest region has. A write there has no more copies. */
  readonly fewestOwners: number;
}

export async function findTarget(cluster: Cluster): Promise<Target> {
  const { clusterId, nodes } = await cluster.ask("getStatus", {});
  const owners = nodes.filter(({ owner }) => owner);
  cluster.meet(clusterId, owners);
  const sizes = owners.map(({ region }) => owners.filter((each) => each.region === region).length);
  const listed = await cluster.ask("listBuckets", {});
  return { clusterId: toHex(clusterId), listed, fewestOwners: Math.min(...sizes) };
}

/**
 * Takes back the writes of a window in a running cluster, in three steps. `draft` finds the marks of the window. The
 * draft writes a plan, which people can read and edit. `run` carries out a plan, and needs no backup for that.
 */
export class Undo {
  readonly #parts: UndoParts;
  readonly #target: Target;

  constructor(parts: UndoParts, target: Target) {
    this.#parts = parts;
    this.#target = target;
  }

  bucketOfBackup({ path }: Directory, { clusterId }: Manifest, name: string): LiveBucket {
    if (clusterId !== this.#target.clusterId)
      throw new BackupError({ type: "wrongCluster", path, isPlan: false });
    return this.#bucket(name);
  }

  bucketOfPlan({ path, head }: PlanFile): LiveBucket {
    if (head.clusterId !== this.#target.clusterId)
      throw new BackupError({ type: "wrongCluster", path, isPlan: true });
    const bucket = this.#bucket(head.bucket);
    if (bucket.definition.generation === head.generation) return bucket;
    throw new BackupError({ type: "planOutdated", path, bucket: head.bucket });
  }

  /** Differs if the words of two requests do. An interrupted undo finds its plan by it. */
  nameOf({ manifest, bucket, from, to, keys }: UndoRequest): string {
    const { codecs } = this.#parts.machine;
    const sumOf = (json: unknown): Checksum =>
      codecs.sha256().update(encodeUtf8(JSON.stringify(json)));
    const chosen = sumOf([keys.prefix ?? "", keys.group]);
    for (const key of keys.listed ?? []) chosen.update(encodeUtf8(`${key}\n`));
    const { name, generation } = bucket.definition;
    const job = [manifest.id, name, generation, from?.text, to?.text, chosen.digest("hex")];
    return sumOf(job).digest("hex").slice(0, 12);
  }

  /** Whether a request still means the plan that its words have made earlier. */
  continues({ from }: UndoRequest, { plannedMs, fromMs }: PlanHead): boolean {
    const isSameMoment = fromMs !== undefined && fromMs === from?.ms;
    return isSameMoment || this.#parts.machine.clock.nowMs() - plannedMs <= SAME_JOB_MS;
  }

  async draft(request: UndoRequest): Promise<Draft> {
    const { machine, cluster, patienceMs, onNote } = this.#parts;
    const { clusterId, listed, fewestOwners } = this.#target;
    const { directory, manifest, bucket } = request;
    const { name, generation, w, wLowest, wMin } = bucket.definition;
    const chosen = new ChosenKeys(name, request.keys, machine.codecs);
    const nowMs = await this.#clusterMs();
    const window = await openWindow({
      ...request,
      ...{ bucket: name, nowMs, cluster, listed, patienceMs, onNote },
      copies: Math.min(wLowest || w, wMin, fewestOwners),
      isChosen: (rowKey) => chosen.has(rowKey),
    });
    if (request.isUnseen) refuseWide(window);
    const { beginMs, earliestMs, endMs, fromMs, toMs } = window;
    const head: PlanHead = {
      ...{ clusterId, bucket: name, generation, beginMs, earliestMs, endMs },
      backup: manifest.follows ? directory.path : undefined,
      fromMs,
      toMs,
      plannedMs: machine.clock.nowMs(),
    };
    return {
      async write(output, onProgress, onWarning) {
        await makePlan(bucket, window, head, output, machine.codecs, onProgress);
        chosen.checkFound(onWarning);
      },
    };
  }

  /** Counts in `outcome`, also if it fails. Returns a window with all its writes, after the one that it has undone. */
  async run(plan: PlanFile, outcome: Outcome, options: RunOptions): Promise<Times> {
    const { clock } = this.#parts.machine;
    const { endMs, plannedMs } = plan.head;
    const bucket = this.bucketOfPlan(plan);
    const beganMs = clock.monotonicMs();
    const clusterBeganMs = (await bucket.runUntil(endMs)).nowMs || clock.nowMs();
    await runPlan(bucket, plan, options.overwrite, outcome, options.onProgress);
    const nowMs = clock.nowMs();
    const earlierMs = options.isContinued ? nowMs - plannedMs : 0;
    const fromMs = Math.max(endMs, Math.floor(clusterBeganMs - earlierMs));
    const passedMs = clusterBeganMs + clock.monotonicMs() - beganMs;
    const endedMs = nowMs - passedMs > SKEW_MS ? passedMs : Math.max(passedMs, nowMs);
    return [fromMs, Math.ceil(Math.max(fromMs, endedMs) + MARGIN_MS)];
  }

  /** Marks have the times of the cluster, and the user may have read times from another clock. */
  async #clusterMs(): Promise<number> {
    const { machine, cluster, onNote } = this.#parts;
    const { passedMs } = await cluster.ask("listBuckets", {});
    const ownMs = machine.clock.nowMs();
    if (!passedMs || Math.abs(ownMs - passedMs) <= SKEW_MS) return Math.max(ownMs, passedMs ?? 0);
    onNote({ type: "clockDiffers", aheadMs: ownMs - passedMs });
    return passedMs;
  }

  #bucket(name: string): LiveBucket {
    const { machine, cluster, store, patienceMs: timeoutMs } = this.#parts;
    const { listed } = this.#target;
    const definition = listed.buckets.find((bucket) => bucket.name === name);
    if (definition === undefined) throw new BackupError({ type: "noBucket", bucket: name, listed });
    const raw = store.rawBucket(name);
    const queue = store.callQueue(name, { timeoutMs });
    return new LiveBucket({ cluster, definition, raw, queue, random: machine.random, timeoutMs });
  }
}

/** Whoever agrees to a window has not agreed to a much wider one. A short window may grow by less than a long one. */
function refuseWide({ earliestMs, endMs, fromMs, toMs }: Window): void {
  if (fromMs === undefined) return;
  const widerMs = Math.max(0, fromMs - earliestMs) + Math.max(0, endMs - toMs);
  const allowedMs = Math.min(APART_MS, Math.max(APART_MS / 2, toMs - fromMs));
  if (widerMs > allowedMs) throw new BackupError({ type: "tooWide", widerMs });
}
