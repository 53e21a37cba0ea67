import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import {
  type BackupMark,
  type ReadBackupChangesResponse,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire/internal";
import type { NodePool } from "./node-pool.ts";
import { type RowFile, RowFileWriter } from "./row-file.ts";
import { ChangedKeys, writeKeys } from "./sorted-keys.ts";

/** Nodes take cuts from this feature level on. */
export const CUTS_LEVEL = 6;

const RENEW_MS = 60_000;
const PAUSE_MS = 1_000;
/** The changed keys that are sorted in memory for one file. */
const FILE_BYTES = 64 << 20;
const CHANGES = "changes-";

export interface CutOptions {
  readonly directory: string;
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
 * for it. Afterwards they send the keys that have changed meanwhile, up to a cut. Each call throws `CliError`.
 */
export class BackupCut {
  readonly follower: string;
  readonly #pool: NodePool;
  readonly #leaseMs: number;
  readonly #beganMs = performance.now();
  #renewal: NodeJS.Timeout | undefined;

  /** The backup `id` can be continued for `leaseMs` after it was stopped. Then the nodes delete its journals. */
  constructor(pool: NodePool, id: string, leaseMs: number) {
    this.#pool = pool;
    this.follower = id;
    this.#leaseMs = leaseMs;
  }

  /** Returns the first cursor. */
  async begin(): Promise<Uint8Array> {
    return (await this.#ask({})).cursor;
  }

  /** Renews the lease until `close`. */
  keepJournals(): void {
    const renew = (): void => void this.#ask({ step: Step.RENEW }).catch(() => {});
    this.#renewal ??= setInterval(renew, RENEW_MS).unref();
  }

  /** Saves all changes since the first cursor, in place of those of an earlier attempt. */
  async save(options: CutOptions): Promise<SavedCut> {
    const { directory, patienceMs, isGoodEnough, onAnswer } = options;
    await deleteChanges(directory);
    const changes: RowFile[] = [];
    let keys = new ChangedKeys();
    let untilMs: number | undefined;
    for (let { cursor } = options; ; ) {
      const answer = await this.#ask({ cursor });
      const { mark, gaps } = answer;
      ({ cursor } = answer);
      onAnswer(answer);
      keys.add(answer.rows);
      if (mark !== undefined) untilMs ??= performance.now() + patienceMs;
      const isLast = mark !== undefined && (isGoodEnough(mark) || performance.now() >= untilMs!);
      if (keys.bytes > (isLast ? 0 : FILE_BYTES)) {
        changes.push(await writeChanges(directory, changes.length, keys));
        keys = new ChangedKeys();
      }
      if (isLast) return { changes, mark, gaps };
      if (!answer.more) await pause(PAUSE_MS);
    }
  }

  /** Lets the nodes delete the journals. A node that does not hear of it does so when the lease is over. */
  async end(): Promise<void> {
    this.close();
    await this.#ask({ step: Step.END }).catch(() => {});
  }

  close(): void {
    clearInterval(this.#renewal);
  }

  #ask(request: { step?: Step; cursor?: Uint8Array }): Promise<ReadBackupChangesResponse> {
    // The lease is also the time for which the nodes keep each entry.
    const leaseMs = this.#leaseMs + Math.ceil(performance.now() - this.#beganMs);
    const own = { follower: this.follower, leaseMs, onlyLinearizable: true };
    return this.#pool.ask("readBackupChanges", { ...own, ...request });
  }
}

async function deleteChanges(directory: string): Promise<void> {
  for (const name of await readdir(directory))
    if (name.startsWith(CHANGES)) await rm(join(directory, name), { force: true });
}

async function writeChanges(
  directory: string,
  number: number,
  keys: ChangedKeys,
): Promise<RowFile> {
  const name = CHANGES + String(number).padStart(2, "0");
  const writer = await RowFileWriter.create(join(directory, name));
  try {
    await writeKeys(writer, [keys.sorted(number + 1)]);
    return await writer.finish(name);
  } finally {
    await writer.close();
  }
}
