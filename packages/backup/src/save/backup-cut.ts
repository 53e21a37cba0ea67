import { sleep, type Timer } from "@coterie/core";
import {
  type BackupMark,
  type ReadBackupChangesResponse,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire";
import { RowFileWriter } from "../files/row-file.ts";
import { ChangedKeys, writeKeys } from "../files/sorted-keys.ts";
import type { RowFile } from "../model/manifest.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";

const RENEW_MS = 60_000;
const PAUSE_MS = 1_000;
/** The changed keys that are sorted in memory for one file. */
const FILE_BYTES = 64 << 20;
const CHANGES = "changes-";

export interface CutOptions {
  /** The first cursor. */
  readonly cursor: Uint8Array;
  /** For how long further cuts are tried while a mark is not good enough. */
  readonly patienceMs: number;
  readonly isGoodEnough: (mark: BackupMark) => boolean;
  readonly onAnswer: (answer: ReadBackupChangesResponse) => void;
}

export interface SavedCut {
  /** Their rows replace those of the base. */
  readonly changes: readonly RowFile[];
  readonly mark: BackupMark;
  readonly gaps: ReadBackupChangesResponse["gaps"];
}

/**
 * Brings the linearizable buckets of a plain backup to one moment. Before the rows are read, the nodes begin journals
 * for it. Afterwards they send the keys that have changed meanwhile, up to a cut. Each call throws `BackupError`.
 */
export class BackupCut {
  readonly follower: string;
  readonly #cluster: Cluster;
  readonly #leaseMs: number;
  readonly #directory: Directory;
  readonly #beganMs: number;
  #renewal: Timer | undefined;

  /** The backup `id` can be continued for `leaseMs` after it was stopped. Then the nodes delete its journals. */
  constructor(cluster: Cluster, directory: Directory, id: string, leaseMs: number) {
    this.#directory = directory;
    this.#beganMs = directory.machine.clock.monotonicMs();
    this.#cluster = cluster;
    this.follower = id;
    this.#leaseMs = leaseMs;
  }

  /** Returns the first cursor. */
  async begin(): Promise<Uint8Array> {
    return (await this.#ask({})).cursor;
  }

  /** Renews the lease until `close`. */
  keepJournals(): void {
    this.#renewal?.cancel();
    this.#renewal = this.#directory.machine.timers.after(RENEW_MS, () => {
      this.#ask({ step: Step.RENEW }).catch(() => {});
      this.keepJournals();
    });
  }

  /** Saves all changes since the first cursor, in place of those of an earlier attempt. */
  async save(options: CutOptions): Promise<SavedCut> {
    const directory = this.#directory;
    const { clock, timers } = directory.machine;
    const { patienceMs, isGoodEnough, onAnswer } = options;
    await deleteChanges(directory);
    const changes: RowFile[] = [];
    let keys = new ChangedKeys();
    let untilMs: number | undefined;
    for (let { cursor } = options; ;) {
      const answer = await this.#ask({ cursor });
      const { mark, gaps } = answer;
      ({ cursor } = answer);
      onAnswer(answer);
      keys.add(answer.rows);
      if (mark !== undefined) untilMs ??= clock.monotonicMs() + patienceMs;
      const isLast = mark !== undefined && (isGoodEnough(mark) || clock.monotonicMs() >= untilMs!);
      if (keys.bytes > (isLast ? 0 : FILE_BYTES)) {
        changes.push(await writeChanges(directory, changes.length, keys));
        keys = new ChangedKeys();
      }
      if (isLast) return { changes, mark, gaps };
      if (!answer.more) await sleep(timers, PAUSE_MS);
    }
  }

  /** Lets the nodes delete the journals. A node that does not hear of it does so when the lease is over. */
  async end(): Promise<void> {
    this.close();
    await this.#ask({ step: Step.END }).catch(() => {});
  }

  close(): void {
    this.#renewal?.cancel();
  }

  #ask(request: { step?: Step; cursor?: Uint8Array }): Promise<ReadBackupChangesResponse> {
    const { clock } = this.#directory.machine;
    // The lease is also the time for which the nodes keep each entry.
    const leaseMs = this.#leaseMs + Math.ceil(clock.monotonicMs() - this.#beganMs);
    const own = { follower: this.follower, leaseMs, onlyLinearizable: true };
    return this.#cluster.ask("readBackupChanges", { ...own, ...request });
  }
}

async function deleteChanges(directory: Directory): Promise<void> {
  for (const name of await directory.list())
    if (name.startsWith(CHANGES)) await directory.remove(name);
}

async function writeChanges(
  directory: Directory,
  number: number,
  keys: ChangedKeys,
): Promise<RowFile> {
  const name = CHANGES + String(number).padStart(2, "0");
  const writer = await RowFileWriter.create(directory, name);
  try {
    await writeKeys(writer, [keys.sorted(number + 1)]);
    return await writer.finish(name);
  } finally {
    await writer.close();
  }
}
