import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { CliError } from "../cli-error.ts";
import { type BackupLock, faultOf } from "./backup-directory.ts";
import { type Chain, chainsOf } from "./log-chain.ts";
import {
  checksumInName,
  isLogFileName,
  type LogContent,
  type LogFile,
  lastStepInName,
  readDamagedBase,
  readLogFile,
  writeLogFile,
} from "./log-file.ts";

/** The files of a following backup, as far as this process has seen them. Others may add and delete files meanwhile. */
export class LogDirectory {
  readonly path: string;
  /** Why each of these files cannot be used. */
  readonly damaged = new Map<string, string>();
  readonly #lock: BackupLock | undefined;
  readonly #files = new Map<string, LogFile>();

  /** Only the follower writes, and it has the lock. */
  constructor(path: string, lock?: BackupLock) {
    this.path = path;
    this.#lock = lock;
  }

  get files(): LogFile[] {
    return [...this.#files.values()];
  }

  get chains(): Chain[] {
    return chainsOf(this.files);
  }

  /** The highest step that any file has, also a damaged one or one that no chain reaches. */
  get lastStep(): number {
    const names = [...this.#files.keys(), ...this.damaged.keys()];
    return names.reduce((most, name) => Math.max(most, lastStepInName(name)), 0);
  }

  /** Looks which files exist now, and reads the headers of the new ones. */
  async list(): Promise<void> {
    const known = [...this.#files.keys(), ...this.damaged.keys()];
    const names = new Set((await readdir(this.path)).filter(isLogFileName));
    for (const name of known) if (!names.has(name)) this.#forget(name);
    for (const name of names) {
      if (this.#files.has(name) || this.damaged.has(name)) continue;
      try {
        this.#files.set(name, await readLogFile(this.path, name));
      } catch (error) {
        this.#setAside(name, (error as Error).message);
      }
    }
  }

  /** Compares the checksum of a file. If it is damaged or gone, no chain has it from now on. */
  async check({ name }: LogFile): Promise<boolean> {
    const fault = await faultOf(join(this.path, name), checksumInName(name));
    if (fault !== undefined) this.#setAside(name, fault);
    return fault === undefined;
  }

  /** Lets a damaged base begin a chain again, if its header is whole. Only for a reader that accepts the loss. */
  async admit(name: string): Promise<void> {
    const base = await readDamagedBase(this.path, name).catch(() => undefined);
    if (base !== undefined) this.#files.set(name, base);
  }

  /** Throws `CliError` unless all are whole. A damaged file must never go into a new one with a right checksum. */
  async checkAll(files: readonly LogFile[]): Promise<void> {
    for (const file of files) {
      if (await this.check(file)) continue;
      const why = this.damaged.get(file.name);
      throw new CliError(
        "storage",
        `${join(this.path, file.name)} is ${why ? `damaged: ${why}` : "missing"}`,
      );
    }
  }

  async write(content: LogContent): Promise<LogFile> {
    const file = await writeLogFile(this.path, content, this.#lock);
    this.#files.set(file.name, file);
    return file;
  }

  async delete(name: string): Promise<void> {
    this.#lock?.confirm?.();
    await rm(join(this.path, name), { force: true });
    this.#forget(name);
  }

  #forget(name: string): void {
    this.#files.delete(name);
    this.damaged.delete(name);
  }

  #setAside(name: string, why: string): void {
    this.#files.delete(name);
    if (existsSync(join(this.path, name))) this.damaged.set(name, why);
  }
}
