import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BACKUP_FILE_MODE, BackupError } from "@coterie/backup/internal";

const RENEW_MS = 1_000;
/** A holder that has missed this many renewals in a row is taken for dead. */
const MISSED_MAX = 15;
const LEASE = /^lock\..*\.lease$/;

/**
 * Keeps other backups out of a directory whose file system has no locks.
 *
 * Each command first creates a file of its own, and then looks for the files of others. So of two commands, at least
 * one sees the other. A holder changes its file every second. A newcomer gives up if another file changes, and deletes
 * a file that stays the same. It compares no times, because the clocks of the two machines may differ.
 *
 * A holder that was only paused has lost the directory when its file is gone. So it calls `confirm` before each step
 * that gives a file its final name.
 */
export class DirectoryLease {
  readonly #directory: string;
  readonly #name = `lock.${randomUUID()}.lease`;
  readonly #renewing: NodeJS.Timeout;
  #renewals = 0;

  private constructor(directory: string) {
    this.#directory = directory;
    this.#write("wx");
    this.#renewing = setInterval(() => {
      try {
        this.confirm();
      } catch {
        // The holder learns of it before its next step.
      }
    }, RENEW_MS).unref();
  }

  /** Undefined if another command has the directory. After a holder was killed, this takes 15 seconds. */
  static async take(directory: string): Promise<DirectoryLease | undefined> {
    const lease = new DirectoryLease(directory);
    let isAlone = false;
    try {
      isAlone = await lease.#outlastOthers();
      return isAlone ? lease : undefined;
    } finally {
      if (!isAlone) lease.release();
    }
  }

  /** Renews the lease. Throws `BackupError` if another command has taken the directory. */
  confirm(): void {
    try {
      this.#write("r+");
    } catch (error) {
      if (!isGone(error)) throw error;
      throw new BackupError({ type: "lockLost", path: this.#directory });
    }
  }

  release(): void {
    clearInterval(this.#renewing);
    rmSync(join(this.#directory, this.#name), { force: true });
  }

  /** Waits until the files of others are gone or dead. False if one of them lives. */
  async #outlastOthers(): Promise<boolean> {
    const names = readdirSync(this.#directory).filter(
      (name) => LEASE.test(name) && name !== this.#name,
    );
    const others = new Map(names.map((name) => [name, this.#read(name)]));
    for (let missed = 0; others.size > 0 && missed < MISSED_MAX; missed++) {
      await new Promise((resolve) => setTimeout(resolve, RENEW_MS));
      for (const [name, before] of others) {
        const now = this.#read(name);
        if (now === undefined) others.delete(name);
        else if (now !== before) return false;
      }
    }
    for (const name of others.keys()) rmSync(join(this.#directory, name), { force: true });
    return true;
  }

  /** Opens and closes the file each time, because a network share promises fresh content only then. */
  #write(flag: "wx" | "r+"): void {
    const text = `${this.#renewals++}\n`;
    writeFileSync(join(this.#directory, this.#name), text, { flag, mode: BACKUP_FILE_MODE });
  }

  #read(name: string): string | undefined {
    try {
      return readFileSync(join(this.#directory, name), "latin1");
    } catch (error) {
      if (!isGone(error)) throw error;
      return undefined;
    }
  }
}

/** NFS says ESTALE if another machine has deleted a file that this one remembers. */
function isGone(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "ENOENT" || code === "ESTALE";
}
