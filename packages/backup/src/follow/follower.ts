import type { Clock } from "@coterie/core";
import type { BackupGap, BackupMark, ReadBackupChangesResponse } from "@coterie/wire";
import { ReadBackupChangesRequest_Step as Step } from "@coterie/wire";
import { untilStopped } from "../files/sorted-keys.ts";
import { withUsers } from "../log/catalog.ts";
import { LogDirectory } from "../log/log-directory.ts";
import { LOG_LIMITS, type LogLimits } from "../log/log-limits.ts";
import { LogUpkeep } from "../log/log-upkeep.ts";
import { LogWriter } from "../log/log-writer.ts";
import type { Room } from "../log/reserve.ts";
import { BackupError, clusterFaultOf, type Damage, type Fault } from "../model/backup-error.ts";
import type { ContinuousManifest } from "../model/manifest.ts";
import { bytesOfFiles } from "../model/manifest.ts";
import type { Mark } from "../model/mark.ts";
import { type Cluster, listUsers } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";
import { type DiskError, isDiskError } from "../ports/machine.ts";
import { Stop } from "../ports/stop.ts";
import { backupToContinue, beginBackup } from "../save/backup-directory.ts";
import { checkCluster, identify } from "./followed-cluster.ts";
import { deleteScan, scanCluster } from "./scan-cluster.ts";

/** What the follower does. Most events repeat while the state lasts. */
export type FollowerEvent =
  | {
      readonly event: "scanning";
      readonly cause: "new" | "expired" | "damaged";
      readonly damaged: ReadonlyMap<string, Damage>;
    }
  | {
      readonly event: "progress";
      readonly partitions: number;
      readonly of: number;
      readonly rows: number;
    }
  | { readonly event: "mark"; readonly mark: BackupMark; readonly unread: readonly BackupGap[] }
  | { readonly event: "waiting"; readonly on: "cluster" | "disk"; readonly error: Error }
  | { readonly event: "filling"; readonly spareBytes: number }
  | { readonly event: "consolidated"; readonly mark: Mark }
  | { readonly event: "untidy"; readonly error: Error };

export interface FollowOptions {
  readonly cluster: Cluster;
  readonly directory: Directory;
  readonly keepMs: number;
  readonly onEvent: (event: FollowerEvent) => void;
  readonly limits?: Partial<FollowerLimits>;
}

export interface FollowerLimits extends LogLimits {
  /** Each mark is a file, and a short wait for writers of linearizable keys. */
  readonly markPauseMs: number;
  /** How long nodes keep their journals for a follower that is away. After that, it has to compare all rows. */
  readonly leaseMs: number;
}

const LIMITS: FollowerLimits = { ...LOG_LIMITS, markPauseMs: 3_000, leaseMs: 24 * 3_600_000 };
/** The pause after an answer without a mark, and after a failure. */
const PAUSE_MS = 1_000;
/** After this long without a mark, the follower says so. */
const OVERDUE_MS = 30_000;
const RENEW_MS = 5_000;
const UPKEEP_MS = 60_000;
const CHECK_MS = 24 * 3_600_000;
/** A consolidation that has failed may have filled the disk, so it is not tried again for this many pauses. */
const PAUSES_AFTER_FAILURE = 10;
/** A file is given up when its disk has failed this often. The pauses between the attempts take 17 minutes in all. */
const READ_FAILURES_MAX = 10;
/** The follower warns this often while less than this share of its space is left. */
const FILLING = { everyMs: 3_600_000, share: 0.2 };
const STOPPED = new Error("the follower was stopped");

/**
 * Keeps a backup current until it is stopped. It waits for nodes and for its disk as long as it takes, and throws
 * `BackupError` only if waiting cannot help.
 *
 * The nodes find the changes and the marks (`ReadBackupChanges`). The follower appends them to its log (`LogWriter`).
 * When it has no cursor that works, it reads all rows (`scanCluster`). Beside that, `LogUpkeep` bounds the log.
 */
export class Follower {
  readonly #options: FollowOptions;
  readonly #limits: FollowerLimits;
  readonly #clock: Clock;
  readonly #stop: Stop;
  readonly #log: LogDirectory;
  readonly #upkeep: LogUpkeep;
  /** Monotonic times: of the last answer with changes, of the last mark, and of the last warning. */
  #answeredMs: number;
  #markedMs: number;
  #warnedMs = -Infinity;

  constructor(options: FollowOptions) {
    const { clock, timers } = options.directory.machine;
    this.#options = options;
    this.#limits = { ...LIMITS, ...options.limits };
    this.#clock = clock;
    this.#stop = new Stop(timers);
    this.#log = new LogDirectory(options.directory, (failures, error) =>
      this.#waitForFile(failures, error),
    );
    this.#upkeep = new LogUpkeep(this.#log, options.keepMs, this.#stop, this.#limits);
    this.#answeredMs = this.#markedMs = clock.monotonicMs();
  }

  /** Resolves after `stop`. */
  async run(): Promise<void> {
    const lock = await this.#options.directory.lock();
    try {
      await this.#runJobs(await this.#begin());
    } catch (error) {
      if (error !== STOPPED) throw error;
    } finally {
      lock.release();
    }
  }

  stop(): void {
    this.#stop.stop(STOPPED);
  }

  async #begin(): Promise<ContinuousManifest> {
    const { cluster, directory } = this.#options;
    const identity = await this.#patiently(() => this.#stop.race(identify(cluster)));
    const manifest = await this.#patiently(() => backupToContinue(directory, identity));
    if (manifest === undefined)
      return beginBackup(directory, { ...identity, follows: true as const });
    if (manifest.follows) return manifest;
    throw new BackupError({ type: "ofOtherKind", path: directory.path, isContinuous: false });
  }

  async #runJobs(manifest: ContinuousManifest): Promise<void> {
    const writer = await this.#patiently(() => LogWriter.open(this.#log, this.#limits));
    await this.#patiently(() => deleteScan(this.#options.directory, writer.afterStep));
    const jobs = [
      this.#follow(manifest, writer),
      this.#keepLease(manifest),
      this.#checkFiles(),
      this.#keepUp(() => this.#upkeep.tidy()),
      this.#keepUp(async () => this.#onConsolidated(await this.#upkeep.consolidate())),
    ];
    // No job ends by itself. The lock is held until the last one has stopped writing.
    await Promise.all(jobs.map((job) => job.catch((error) => this.#stop.stop(error))));
    this.#stop.throwIfStopped();
  }

  async #follow(manifest: ContinuousManifest, writer: LogWriter): Promise<never> {
    for (;;) {
      if (writer.chain === undefined) {
        await this.#scan(manifest, writer, this.#log.lastStep === 0 ? "new" : "damaged");
      }
      const answer = await this.#patiently(() => this.#changes(manifest, writer));
      if (answer === undefined) await this.#scan(manifest, writer, "expired");
      else await this.#store(manifest, writer, answer);
    }
  }

  /** Undefined if the cursor has expired. */
  async #changes(
    manifest: ContinuousManifest,
    writer: LogWriter,
  ): Promise<ReadBackupChangesResponse | undefined> {
    try {
      const answer =
        (await this.#changesOfSameBuckets(manifest, writer)) ??
        (await this.#ask(manifest, { cursor: writer.cursor, stored: writer.isStored }));
      this.#answeredMs = this.#clock.monotonicMs();
      return answer;
    } catch (error) {
      const { kind = "unavailable" } = clusterFaultOf(error) ?? {};
      // An address may lead to another cluster by now.
      if (kind !== "unavailable") await this.#checkCluster(manifest);
      if (kind === "expired") return undefined;
      throw error;
    }
  }

  /**
   * Asks without the definitions of the buckets. Undefined if the node has other ones, or does not know digests. Such a
   * node has judged without the cursor's buckets, so neither its rows nor an expiry count.
   */
  async #changesOfSameBuckets(
    manifest: ContinuousManifest,
    { shortCursor, isStored }: LogWriter,
  ): Promise<ReadBackupChangesResponse | undefined> {
    if (shortCursor === undefined) return undefined;
    try {
      const answer = await this.#ask(manifest, { ...shortCursor, stored: isStored });
      return answer.bucketsDigest === shortCursor.bucketsDigest ? answer : undefined;
    } catch (error) {
      if (clusterFaultOf(error)?.kind === "expired") return undefined;
      throw error;
    }
  }

  async #store(
    manifest: ContinuousManifest,
    writer: LogWriter,
    answer: ReadBackupChangesResponse,
  ): Promise<void> {
    const { cluster, onEvent } = this.#options;
    const { mark, gaps: unread, more } = answer;
    if (writer.isFullBefore(answer)) await this.#writeStep(writer);
    writer.add(answer);
    if (mark === undefined) {
      if (this.#clock.monotonicMs() - this.#markedMs > OVERDUE_MS) {
        onEvent({
          event: "waiting",
          on: "cluster",
          error: new BackupError({ type: "noMarkYet", unread }),
        });
      }
      if (!more) await this.#stop.pause(PAUSE_MS);
      return;
    }
    await this.#patiently(async () => {
      await this.#checkCluster(manifest);
      const users = await this.#stop.race(listUsers(cluster));
      writer.catalog = withUsers(writer.catalog, users);
    });
    await this.#writeStep(writer, { ...mark, unreadNodes: unread.length || undefined });
    this.#markedMs = this.#clock.monotonicMs();
    onEvent({ event: "mark", mark, unread });
    if (!more) await this.#stop.pause(this.#limits.markPauseMs);
  }

  #writeStep(writer: LogWriter, mark?: Omit<Mark, "step">): Promise<void> {
    return this.#patiently(async () => {
      this.#warnIfFilling(await this.#upkeep.reserve.check(writer.pendingBytes));
      await writer.writeStep(mark);
    });
  }

  #warnIfFilling({ freeBytes, neededBytes }: Room): void {
    const spareBytes = freeBytes - neededBytes;
    const isFilling = spareBytes < FILLING.share * (bytesOfFiles(this.#log.files) + freeBytes);
    if (!isFilling || this.#clock.monotonicMs() - this.#warnedMs < FILLING.everyMs) return;
    this.#warnedMs = this.#clock.monotonicMs();
    this.#options.onEvent({ event: "filling", spareBytes });
  }

  /** If this fails, the follower goes on waiting for its disk, and has said so. */
  async #makeRoom(): Promise<void> {
    const { cluster, directory } = this.#options;
    try {
      const { passedMs } = await this.#stop.race(cluster.ask("listBuckets", {}));
      this.#onConsolidated(await this.#upkeep.makeRoom(passedMs, () => deleteScan(directory)));
    } catch (error) {
      this.#throwIfLasting(error);
    }
  }

  #onConsolidated(mark: Mark | undefined): void {
    if (mark !== undefined) this.#options.onEvent({ event: "consolidated", mark });
  }

  async #waitForFile(failures: number, error: DiskError): Promise<boolean> {
    if (failures > READ_FAILURES_MAX) return false;
    this.#options.onEvent({ event: "waiting", on: "disk", error });
    await this.#stop.pause(PAUSE_MS * 2 ** (failures - 1));
    return true;
  }

  async #scan(
    manifest: ContinuousManifest,
    writer: LogWriter,
    cause: "new" | "expired" | "damaged",
  ): Promise<void> {
    const { cluster, directory, onEvent } = this.#options;
    const { leaseMs } = this.#limits;
    onEvent({ event: "scanning", cause, damaged: new Map(this.#log.damaged) });
    const onProgress = (partitions: number, of: number, rows: number): void => {
      this.#stop.throwIfStopped();
      onEvent({ event: "progress", partitions, of, rows });
    };
    await this.#patiently(async () => {
      await this.#checkCluster(manifest);
      const { afterStep } = writer;
      const scan = await this.#stop.race(
        scanCluster({ cluster, directory, manifest, leaseMs, afterStep, onProgress }),
      );
      await writer.writeScan({ ...scan, keys: untilStopped(scan.keys, this.#stop) });
    });
    await this.#patiently(() => deleteScan(directory));
    this.#markedMs = this.#clock.monotonicMs();
  }

  async #checkCluster(manifest: ContinuousManifest): Promise<void> {
    const { cluster, directory } = this.#options;
    checkCluster(directory, manifest, await this.#stop.race(identify(cluster)));
  }

  /** Renews the lease while no changes are read: during a scan, or while the disk is full. */
  async #keepLease(manifest: ContinuousManifest): Promise<never> {
    for (;;) {
      await this.#stop.pause(RENEW_MS);
      if (this.#clock.monotonicMs() - this.#answeredMs < RENEW_MS) continue;
      // The calls for changes meet the same failures, and report them.
      await this.#ask(manifest, { step: Step.RENEW }).catch(() => {});
    }
  }

  /** No step after a damaged file can be restored. Such a file ends the chain, so that a new base is saved. */
  async #checkFiles(): Promise<never> {
    for (;;) {
      for (const file of this.#log.chains.at(-1) ?? [])
        await this.#patiently(() => this.#stop.race(this.#log.check(file)));
      await this.#stop.pause(CHECK_MS);
    }
  }

  /** Repeats a job of the upkeep. If it fails, the backup only takes more space. */
  async #keepUp(job: () => Promise<void>): Promise<never> {
    const pauseMs = Math.min(UPKEEP_MS, Math.max(PAUSE_MS, this.#options.keepMs / 10));
    for (;;) {
      try {
        await job();
      } catch (error) {
        this.#throwIfLasting(error);
        this.#options.onEvent({ event: "untidy", error: error as Error });
        await this.#stop.pause(PAUSES_AFTER_FAILURE * pauseMs);
      }
      await this.#stop.pause(pauseMs);
    }
  }

  /** Repeats the work until it succeeds. */
  async #patiently<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      this.#stop.throwIfStopped();
      try {
        return await work();
      } catch (error) {
        const on = this.#throwIfLasting(error);
        this.#options.onEvent({ event: "waiting", on, error: error as Error });
        if (isOutOfRoom(error)) await this.#makeRoom();
      }
      await this.#stop.pause(PAUSE_MS);
    }
  }

  /** Returns what to wait for. */
  #throwIfLasting(error: unknown): "cluster" | "disk" {
    this.#stop.throwIfStopped();
    const on =
      error instanceof BackupError ? awaitedFor(error.fault) : isDiskError(error) && "disk";
    if (!on) throw error;
    return on;
  }

  #ask(
    { id }: ContinuousManifest,
    request: { step?: Step; cursor?: Uint8Array; stored?: boolean; bucketsDigest?: number },
  ): Promise<ReadBackupChangesResponse> {
    const lease = { follower: id, leaseMs: this.#limits.leaseMs };
    return this.#stop.race(
      this.#options.cluster.ask("readBackupChanges", { ...lease, ...request }),
    );
  }
}

/** Undefined if waiting cannot help. */
function awaitedFor(fault: Fault): "cluster" | "disk" | undefined {
  switch (fault.type) {
    case "cluster":
      return fault.kind === "lasting" ? undefined : "cluster";
    case "nodesUnread":
    case "scanSpoiled":
      return "cluster";
    case "damaged":
      return fault.damage.type === "unreadable" ? "disk" : undefined;
    case "logBroken":
    case "noRoom":
      return "disk";
    default:
      return undefined;
  }
}

function isOutOfRoom(error: unknown): boolean {
  return error instanceof BackupError
    ? error.fault.type === "noRoom"
    : isDiskError(error, "ENOSPC", "EDQUOT");
}
