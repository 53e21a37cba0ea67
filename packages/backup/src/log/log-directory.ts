import { damageOf, type Patience, tryReading } from "../files/damage.ts";
import { BackupError, type Damage } from "../model/backup-error.ts";
import type { Mark } from "../model/mark.ts";
import type { Directory } from "../ports/directory.ts";
import { type Chain, chainsOf } from "./log-chain.ts";
import {
  checksumInName,
  isLogFileName,
  type LogContent,
  type LogFile,
  lastStepInName,
  readDamagedBase,
  readLogFile,
  readMarks,
  writeLogFile,
} from "./log-file.ts";

/** The files of a continuous backup, as far as this process has seen them. Others may add and delete files. */
export class LogDirectory {
  readonly directory: Directory;
  /** Why each of these files cannot be used. */
  readonly damaged = new Map<string, Damage>();
  readonly #patience: Patience | undefined;
  readonly #files = new Map<string, LogFile>();

  constructor(directory: Directory, patience?: Patience) {
    this.#patience = patience;
    this.directory = directory;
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
    const names = new Set((await this.directory.list()).filter(isLogFileName));
    for (const name of known) if (!names.has(name)) this.#forget(name);
    for (const name of names) {
      if (this.#files.has(name) || this.damaged.has(name)) continue;
      const file = await this.#read(name, () => readLogFile(this.directory, name));
      if (file !== undefined) this.#files.set(name, file);
    }
  }

  /** Undefined if the file is damaged or gone. Then no chain has it from now on. */
  marksOf(file: LogFile): Promise<readonly Mark[] | undefined> {
    return this.#read(file.name, () => readMarks(this.directory, file));
  }

  /** Compares the checksum of a file. If it is damaged or gone, no chain has it from now on. */
  async check({ name }: LogFile): Promise<boolean> {
    const damage = await damageOf(this.directory, name, checksumInName(name), this.#patience);
    if (damage !== undefined) this.#setAside(name, damage);
    return damage === undefined;
  }

  /** Lets a damaged base begin a chain again, if its header is whole. Only for a reader that accepts the loss. */
  async admit(name: string): Promise<void> {
    const base = await readDamagedBase(this.directory, name).catch(() => undefined);
    if (base !== undefined) this.#files.set(name, base);
  }

  /** Throws `BackupError` unless all are whole. A damaged file must never go into a new one with a right checksum. */
  async checkAll(files: readonly LogFile[]): Promise<void> {
    for (const file of files) {
      if (await this.check(file)) continue;
      const damage = this.damaged.get(file.name) ?? { type: "missing" };
      throw new BackupError({ type: "logBroken", path: this.directory.pathOf(file.name), damage });
    }
  }

  async write(content: LogContent): Promise<LogFile> {
    const file = await writeLogFile(this.directory, content);
    this.#files.set(file.name, file);
    return file;
  }

  async delete(name: string): Promise<void> {
    await this.directory.remove(name);
    this.#forget(name);
  }

  async #read<T>(name: string, read: () => Promise<T>): Promise<T | undefined> {
    const found = await tryReading(this.directory, name, read, this.#patience);
    if (found.type === "read") return found.value;
    this.#setAside(name, found);
    return undefined;
  }

  #forget(name: string): void {
    this.#files.delete(name);
    this.damaged.delete(name);
  }

  #setAside(name: string, damage: Damage): void {
    this.#files.delete(name);
    if (damage.type !== "missing") this.damaged.set(name, damage);
  }
}
