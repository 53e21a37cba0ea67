import { setTimeout as sleep } from "node:timers/promises";
import type { BackupGap } from "@coterie/wire";
import type { BackupMark, ReadBackupChangesResponse } from "@coterie/wire/internal";
import { CliError, type ErrorCode } from "../cli-error.ts";
import { type BackupFacts, type BackupLock, lockBackup, openBackup } from "./backup-directory.ts";
import { withUsers } from "./catalog.ts";
import { checkCluster, type FollowedCluster } from "./followed-cluster.ts";
import { LogDirectory } from "./log-directory.ts";
import type { Mark } from "./log-file.ts";
import { LogUpkeep } from "./log-upkeep.ts";
import { LogWriter } from "./log-writer.ts";
import { deleteScan, scanCluster } from "./scan-cluster.ts";
import { untilAborted } from "./sorted-keys.ts";

/** What the follower does. Most events repeat while the state lasts. */
export type FollowerEvent =
  | {
      readonly event: "scanning";
      readonly cause: "new" | "expired" | "damaged";
      readonly faults: readonly string[];
    }
  | {
      readonly event: "progress";
      readonly partitions: number;
      readonly of: number;
      readonly rows: number;
    }
  | { readonly event: "mark"; readonly mark: BackupMark; readonly unread: readonly BackupGap[] }
  | { readonly event: "waiting"; readonly on: "cluster" | "disk"; readonly reason: string }
  | { readonly event: "consolidated"; readonly mark: Mark }
  | { readonly event: "untidy"; readonly reason: string };

export interface FollowOptions {
  readonly cluster: FollowedCluster;
  readonly directory: string;
  readonly keepMs: number;
  /** Ends the work. */
  readonly signal: AbortSignal;
  readonly onEvent: (event: FollowerEvent) => void;
  /** Tests pause for less. */
  readonly pause?: (ms: number, signal: AbortSignal) => Promise<unknown>;
}

/** Each mark is a file, and a short wait for writers of linearizable keys. */
const MARK_PAUSE_MS = 3_000;
/** The pause after an answer without a mark, and after a failure. */
const PAUSE_MS = 1_000;
/** After this long without a mark, the follower says so. */
const OVERDUE_MS = 30_000;
const RENEW_MS = 5_000;
const UPKEEP_MS = 60_000;
const CHECK_MS = 24 * 3_600_000;
/** A consolidation that has failed may have filled the disk, so it is not tried again for this many pauses. */
const PAUSES_AFTER_FAILURE = 10;
/** Errors that do not pass by waiting. */
const LASTING: readonly ErrorCode[] = ["usage", "invalid", "forbidden", "wrong_cluster"];

/**
 * Keeps a backup current until the signal comes. It waits for nodes and for its disk as long as it takes, and throws
 * `CliError` only if waiting cannot help.
 *
 * The nodes find the changes and the marks (`ReadBackupChanges`). The follower appends them to its log (`LogWriter`).
 * When it has no cursor that works, it reads all rows (`scanCluster`). Beside that, `LogUpkeep` bounds the log.
 */
export async function follow(options: FollowOptions): Promise<void> {
  const lock = await lockBackup(options.directory);
  try {
    await new Follower(options, lock).run();
  } catch (error) {
    if (!options.signal.aborted) throw error;
  } finally {
    lock.release();
  }
}

class Follower {
  readonly #options: FollowOptions;
  readonly #lock: BackupLock;
  readonly #log: LogDirectory;
  readonly #failed = new AbortController();
  readonly #signal: AbortSignal;
  /** Monotonic times: of the last answer with changes, and of the last mark. */
  #answeredMs = performance.now();
  #markedMs = performance.now();

  constructor(options: FollowOptions, lock: BackupLock) {
    this.#options = options;
    this.#lock = lock;
    this.#log = new LogDirectory(options.directory, lock);
    this.#signal = AbortSignal.any([options.signal, this.#failed.signal]);
  }

  async run(): Promise<void> {
    const { cluster, directory, keepMs } = this.#options;
    const identity = await this.#patiently(() => this.#unlessStopped(cluster.identify()));
    const { facts } = await openBackup(directory, { ...identity, follows: true });
    const writer = await LogWriter.open(this.#log);
    await deleteScan(directory, writer.afterStep);
    const upkeep = new LogUpkeep(this.#log, keepMs, this.#signal);
    const jobs = [
      this.#follow(facts, writer),
      this.#keepLease(facts),
      this.#checkFiles(),
      this.#keepUp(() => upkeep.tidy()),
      this.#keepUp(async () => {
        const mark = await upkeep.consolidate();
        if (mark !== undefined) this.#options.onEvent({ event: "consolidated", mark });
      }),
    ];
    // No job ends by itself. The lock is held until the last one has stopped writing.
    await Promise.all(jobs.map((job) => job.catch((error) => this.#failed.abort(error))));
    throw this.#signal.reason;
  }

  async #follow(facts: BackupFacts, writer: LogWriter): Promise<never> {
    for (;;) {
      if (writer.chain === undefined) {
        await this.#scan(facts, writer, this.#log.lastStep === 0 ? "new" : "damaged");
      }
      const answer = await this.#patiently(() => this.#changes(facts, writer));
      if (answer === undefined) await this.#scan(facts, writer, "expired");
      else await this.#store(facts, writer, answer);
    }
  }

  /** Undefined if the cursor has expired. */
  async #changes(
    facts: BackupFacts,
    writer: LogWriter,
  ): Promise<ReadBackupChangesResponse | undefined> {
    const { cluster } = this.#options;
    try {
      const answer = await this.#unlessStopped(
        cluster.changes(facts.id, writer.cursor, writer.isStored),
      );
      this.#answeredMs = performance.now();
      return answer;
    } catch (error) {
      // An address may lead to another cluster by now.
      if (error instanceof CliError && error.code !== "unavailable")
        await this.#checkCluster(facts);
      if (error instanceof CliError && error.code === "cursor_expired") return undefined;
      throw error;
    }
  }

  async #store(
    facts: BackupFacts,
    writer: LogWriter,
    answer: ReadBackupChangesResponse,
  ): Promise<void> {
    const { cluster, onEvent } = this.#options;
    const { mark, gaps: unread, more } = answer;
    if (writer.isFullBefore(answer)) await this.#patiently(() => writer.writeStep());
    writer.add(answer);
    if (mark === undefined) {
      if (performance.now() - this.#markedMs > OVERDUE_MS) {
        const reasons = unread.map(({ node, reason }) => `${node} (${reason})`).join(", ");
        const reason = reasons
          ? `it cannot read ${reasons}`
          : "the changes so far make no whole state yet";
        onEvent({ event: "waiting", on: "cluster", reason });
      }
      if (!more) await this.#pause(PAUSE_MS);
      return;
    }
    await this.#patiently(async () => {
      await this.#checkCluster(facts);
      const { users, revoked } = await this.#unlessStopped(cluster.users());
      writer.catalog = withUsers(writer.catalog, users, revoked);
    });
    await this.#patiently(() => writer.writeStep(mark));
    this.#markedMs = performance.now();
    onEvent({ event: "mark", mark, unread });
    if (!more) await this.#pause(MARK_PAUSE_MS);
  }

  async #scan(
    facts: BackupFacts,
    writer: LogWriter,
    cause: "new" | "expired" | "damaged",
  ): Promise<void> {
    const { cluster, directory, onEvent } = this.#options;
    const faults = [...this.#log.damaged].map(([name, why]) => `${name}: ${why}`);
    onEvent({ event: "scanning", cause, faults });
    const onProgress = (partitions: number, of: number, rows: number): void => {
      this.#signal.throwIfAborted();
      onEvent({ event: "progress", partitions, of, rows });
    };
    await this.#patiently(async () => {
      await this.#checkCluster(facts);
      const { afterStep } = writer;
      const scan = await this.#unlessStopped(
        scanCluster({ cluster, directory, facts, afterStep, onProgress }),
      );
      await writer.writeScan({ ...scan, keys: untilAborted(scan.keys, this.#signal) });
    });
    await this.#patiently(() => deleteScan(directory));
    this.#markedMs = performance.now();
  }

  async #checkCluster(facts: BackupFacts): Promise<void> {
    const { cluster, directory } = this.#options;
    checkCluster(directory, facts, await this.#unlessStopped(cluster.identify()));
  }

  /** Renews the lease while no changes are read: during a scan, or while the disk is full. */
  async #keepLease({ id }: BackupFacts): Promise<never> {
    for (;;) {
      await this.#pause(RENEW_MS);
      if (performance.now() - this.#answeredMs < RENEW_MS) continue;
      // The calls for changes meet the same failures, and report them.
      await this.#unlessStopped(this.#options.cluster.renew(id).catch(() => {}));
    }
  }

  /** No step after a damaged file can be restored. Such a file ends the chain, so that a new base is saved. */
  async #checkFiles(): Promise<never> {
    for (;;) {
      for (const file of this.#log.chains.at(-1) ?? [])
        await this.#unlessStopped(this.#log.check(file));
      await this.#pause(CHECK_MS);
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
        this.#options.onEvent({ event: "untidy", reason: (error as Error).message });
        await this.#pause(PAUSES_AFTER_FAILURE * pauseMs);
      }
      await this.#pause(pauseMs);
    }
  }

  /** Repeats the work until it succeeds. */
  async #patiently<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      this.#signal.throwIfAborted();
      try {
        return await work();
      } catch (error) {
        this.#throwIfLasting(error);
        const on = error instanceof CliError && error.code !== "storage" ? "cluster" : "disk";
        this.#options.onEvent({ event: "waiting", on, reason: (error as Error).message });
      }
      await this.#pause(PAUSE_MS);
    }
  }

  #throwIfLasting(error: unknown): void {
    this.#signal.throwIfAborted();
    const isOfDisk = error instanceof Error && "syscall" in error;
    if (error instanceof CliError ? LASTING.includes(error.code) : !isOfDisk) throw error;
    try {
      this.#lock.confirm?.();
    } catch (lost) {
      if (lost instanceof CliError) throw lost;
    }
  }

  /** A node may take minutes for an answer, and the signal does not wait for that. */
  async #unlessStopped<T>(call: Promise<T>): Promise<T> {
    const signal = this.#signal;
    let stop = (): void => {};
    try {
      return await new Promise<T>((resolve, reject) => {
        stop = () => reject(signal.reason);
        signal.addEventListener("abort", stop);
        call.then(resolve, reject);
        signal.throwIfAborted();
      });
    } finally {
      signal.removeEventListener("abort", stop);
    }
  }

  #pause(ms: number): Promise<unknown> {
    const signal = this.#signal;
    return this.#options.pause?.(ms, signal) ?? sleep(ms, undefined, { signal });
  }
}
