import { below, pick, SeededRandom } from "@coterie/core";
import { expect } from "vitest";
import { LogDirectory } from "../src/log/log-directory.ts";
import { LOG_LIMITS, type LogLimits } from "../src/log/log-limits.ts";
import { LogUpkeep } from "../src/log/log-upkeep.ts";
import { LogWriter } from "../src/log/log-writer.ts";
import { Directory } from "../src/ports/directory.ts";
import { Stop } from "../src/ports/stop.ts";
import type { Backup } from "../src/read/backup.ts";
import { openBackup } from "../src/read/open-backup.ts";
import { beginBackup } from "../src/save/backup-directory.ts";
import { MemoryMachine } from "./memory-machine.ts";
import { ScriptedChanges, stateAt } from "./scripted-changes.ts";
export const HOUR_MS = 3_600_000;

/** A continuous backup whose steps the test takes one by one. Three files are merged into one. */
export class ScriptedBackup {
  readonly cluster = new ScriptedChanges();
  readonly machine = new MemoryMachine();
  readonly directory = new Directory(this.machine, "/backups/live");
  readonly log = new LogDirectory(this.directory);
  limits: LogLimits = { ...LOG_LIMITS, mergedFiles: 3, steadySteps: 0 };
  readonly #random = new SeededRandom(1);
  upkeep!: LogUpkeep;
  #writer!: LogWriter;

  static async begin(
    keepMs = 1_000 * HOUR_MS,
    prepare?: (backup: ScriptedBackup) => void,
  ): Promise<ScriptedBackup> {
    const backup = new ScriptedBackup();
    backup.cluster.put("carts", "first", "0");
    prepare?.(backup);
    backup.upkeep = new LogUpkeep(
      backup.log,
      keepMs,
      new Stop(backup.machine.timers),
      backup.limits,
    );
    await backup.directory.make();
    await beginBackup(backup.directory, { clusterId: "ab", partitions: 1, follows: true });
    await backup.restart();
    await backup.scan();
    return backup;
  }

  async restart(): Promise<void> {
    this.#writer = await LogWriter.open(this.log, this.limits);
  }

  async scan(): Promise<void> {
    const { cursor, buckets } = this.cluster.since(new Uint8Array(0), 0);
    await this.#writer.writeScan({
      cursor,
      buckets,
      groupedBuckets: [],
      keys: [this.cluster.keys()],
    });
  }

  async mark(afterMs = 1_000): Promise<void> {
    this.machine.clock.advance(afterMs);
    const answer = this.cluster.since(this.#writer.cursor, this.machine.clock.nowMs());
    this.#writer.add(answer);
    await this.#writer.writeStep(answer.mark);
  }

  async keepUp(): Promise<void> {
    await this.upkeep.tidy();
    await this.upkeep.consolidate();
  }

  /** Changes a few keys, and now and then drops a bucket. */
  change(): void {
    const random = this.#random;
    for (let count = below(random, 6); count > 0; count--) {
      const [bucket, key] = [pick(random, ["carts", "users"]), `k${below(random, 8)}`];
      const kind = below(random, 20);
      if (kind === 0) this.cluster.drop(bucket);
      else if (kind < 6) this.cluster.delete(bucket, key);
      else
        this.cluster.put(bucket, key, pick(random, ["a", "b", "a+b", `${below(random, 1_000)}`]));
    }
  }

  async run(marks: number, everyMs?: number): Promise<void> {
    for (let count = 0; count < marks; count++) {
      this.change();
      await this.mark(everyMs);
      await this.keepUp();
    }
  }

  names(start = ""): string[] {
    return [...this.machine.volume.files.keys()]
      .map((path) => path.split(`${this.directory.path}/`)[1] ?? "")
      .filter(Boolean)
      .filter((name) => name.startsWith(start))
      .sort();
  }

  /** Changes the first file whose name begins like this, and returns its name. Without bytes, it is deleted. */
  spoil(start: string, change: (bytes: Buffer) => Uint8Array | undefined): string {
    const { files } = this.machine.volume;
    const name = this.names(start)[0]!;
    const path = this.directory.pathOf(name);
    const bytes = change(Buffer.from(files.get(path)!.bytes));
    if (bytes === undefined) files.delete(path);
    else files.get(path)!.bytes = new Uint8Array(bytes);
    return name;
  }

  link(from: Directory, to: Directory, names: readonly string[]): void {
    const { files } = this.machine.volume;
    for (const name of names) files.set(to.pathOf(name), files.get(from.pathOf(name))!);
  }

  /** Opens the directory or a copy of it, and compares each of its marks with the model. */
  async verified(directory = this.directory): Promise<Backup> {
    const history = await openBackup(directory);
    for (const mark of history.timeline.marks) {
      expect(await stateAt(history, mark), `step ${mark.step}`).toEqual(
        this.cluster.states.get(mark.firstMs),
      );
    }
    return history;
  }
}
