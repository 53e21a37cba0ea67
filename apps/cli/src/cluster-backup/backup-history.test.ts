import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { below, pick, SeededRandom } from "@coterie/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ModelCluster, nameOfRow, stateAt, valueOfParts } from "../../test/model-cluster.ts";
import { openBackup } from "./backup-directory.ts";
import { BackupHistory } from "./backup-history.ts";
import { keysAtStep } from "./log-chain.ts";
import { LogDirectory } from "./log-directory.ts";
import type { LogContent, LogFile } from "./log-file.ts";
import { LogUpkeep } from "./log-upkeep.ts";
import { LogWriter } from "./log-writer.ts";
import { RowFileWriter } from "./row-file.ts";
import { differences } from "./sorted-keys.ts";

const HOUR_MS = 3_600_000;
let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "coterie-log-"));
  vi.useFakeTimers({ toFake: ["Date"] });
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  rmSync(home, { recursive: true });
});

/** Tells each moment at which the files of the directory change. */
class WatchedDirectory extends LogDirectory {
  onChange = (): void => {};

  override async write(content: LogContent): Promise<LogFile> {
    const file = await super.write(content);
    this.onChange();
    return file;
  }

  override async delete(name: string): Promise<void> {
    await super.delete(name);
    this.onChange();
  }
}

/** A following backup of a model, whose steps the test takes one by one. Three files are merged into one. */
class Backup {
  readonly cluster = new ModelCluster();
  readonly path = join(home, "live");
  readonly log = new WatchedDirectory(this.path);
  readonly #random = new SeededRandom(1);
  #upkeep!: LogUpkeep;
  #writer!: LogWriter;

  static async begin(
    keepMs = 1_000 * HOUR_MS,
    prepare?: (backup: Backup) => void,
  ): Promise<Backup> {
    const backup = new Backup();
    backup.cluster.put("carts", "first", "0");
    prepare?.(backup);
    backup.#upkeep = new LogUpkeep(backup.log, keepMs, new AbortController().signal, 3);
    await openBackup(backup.path, { ...(await backup.cluster.identify()), follows: true });
    await backup.restart();
    await backup.scan();
    return backup;
  }

  async restart(): Promise<void> {
    this.#writer = await LogWriter.open(this.log);
  }

  async scan(): Promise<void> {
    const { cursor, buckets } = await this.cluster.changes("", new Uint8Array(0), false);
    const rows = mkdtempSync(join(home, "scan-"));
    await this.cluster.save(rows);
    const plain = await BackupHistory.open(rows);
    await this.#writer.writeScan({
      cursor,
      buckets,
      groupedBuckets: [],
      keys: plain.keysAt(plain.marks[0]!),
    });
  }

  async mark(afterMs = 1_000): Promise<void> {
    vi.advanceTimersByTime(afterMs);
    const answer = await this.cluster.changes("", this.#writer.cursor, false);
    this.#writer.add(answer);
    await this.#writer.writeStep(answer.mark);
  }

  async keepUp(): Promise<void> {
    await this.#upkeep.tidy();
    await this.#upkeep.consolidate();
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
    return readdirSync(this.path)
      .filter((name) => name.startsWith(start))
      .sort();
  }

  /** Opens the directory or a copy of it, and compares each of its marks with the model. */
  async verified(path = this.path): Promise<BackupHistory> {
    const history = await BackupHistory.open(path);
    for (const mark of history.marks) {
      expect(await stateAt(history, mark), `step ${mark.step}`).toEqual(
        this.cluster.states.get(mark.firstMs),
      );
    }
    return history;
  }
}

test("each mark has the state of its moment, through merges, drops and restarts", async () => {
  const backup = await Backup.begin();
  for (let round = 0; round < 6; round++) {
    await backup.run(5);
    await backup.restart();
  }
  const history = await backup.verified();
  expect(history).toMatchObject({ marks: { length: 30 }, gaps: [], faults: [] });
  expect(backup.log.chains[0]!.length).toBeLessThan(10);
});

test("the changes between two marks are the keys whose states differ", async () => {
  const backup = await Backup.begin(undefined, ({ cluster }) => {
    for (const key of ["same", "back", "gone"]) cluster.put("carts", key, "old");
  });
  await backup.mark();
  backup.cluster.put("carts", "back", "other");
  await backup.mark();
  backup.cluster.put("carts", "back", "old");
  backup.cluster.put("carts", "new", "a+b");
  backup.cluster.delete("carts", "gone");
  await backup.mark();
  const history = await BackupHistory.open(backup.path);
  const changes = [];
  for await (const batch of differences(
    history.keysAt(history.marks[0]!),
    history.keysAt(history.marks[2]!),
  ))
    changes.push(...batch);
  const told = changes.map(({ row, before, after }) => [
    nameOfRow(row),
    valueOfParts(before),
    valueOfParts(after),
  ]);
  expect(told.sort()).toEqual([
    ["carts/gone", "old", ""],
    ["carts/new", "", "a+b"],
  ]);
});

test("comparing finds keys that are gone, and all rows of a bucket that was created again", async () => {
  const backup = await Backup.begin(undefined, ({ cluster }) => cluster.put("users", "ada", "tea"));
  await backup.mark();
  backup.cluster.delete("carts", "first");
  backup.cluster.drop("users");
  backup.cluster.put("users", "ada", "tea");
  await backup.scan();
  await backup.mark();
  const history = await backup.verified();
  const [after, before] = history.marks;
  expect(await stateAt(history, before!)).toEqual({ "users/ada": "tea" });
  expect(history.gaps).toMatchObject([{ after, before }]);
  expect(history.factsAt(after!).generations).toEqual([]);
  expect(history.factsAt(before!).generations).toEqual([["users", 1]]);
});

test("a log that is too long for one merge is read through files that have no name", async () => {
  const backup = await Backup.begin();
  for (let count = 0; count < 20; count++) {
    backup.change();
    await backup.mark();
  }
  const [base, ...log] = backup.log.chains[0]!;
  const huge = log.map((file) => ({ ...file, bytes: 1 << 30, largestBytes: 1 << 30 }));
  const scratch = mkdtempSync(join(home, "scratch-"));
  const state: Record<string, string> = {};
  const made = vi.spyOn(RowFileWriter, "createScratch");
  for await (const batch of keysAtStep(backup.path, [base, ...huge], 21, scratch)) {
    expect(readdirSync(scratch)).toEqual([]);
    for (const { row, parts } of batch) state[nameOfRow(row)] = valueOfParts(parts);
  }
  expect(state).toEqual([...backup.cluster.states.values()].at(-1));
  expect(made.mock.calls.length).toBeGreaterThan(4);
});

test("the backup keeps the time that was asked for, in a bounded number of files and at most two bases", async () => {
  const backup = await Backup.begin(10 * HOUR_MS);
  for (let hour = 0; hour < 60; hour++) {
    await backup.run(1, HOUR_MS);
    expect(backup.names("base-").length).toBeLessThanOrEqual(2);
    expect(backup.names().length).toBeLessThan(20);
    const [newest] = backup.log.chains.at(-1)!;
    if (newest.firstMark)
      expect(Date.now() - newest.firstMark.firstMs).toBeGreaterThanOrEqual(10 * HOUR_MS);
  }
  const history = await backup.verified();
  expect(history).toMatchObject({ gaps: [], faults: [] });
  expect(Date.now() - history.marks[0]!.firstMs).toBeLessThanOrEqual(31 * HOUR_MS);
});

test("a large base that hardly changes is not written again whenever the log is a little too long", async () => {
  const backup = await Backup.begin(200 * HOUR_MS, ({ cluster }) =>
    cluster.put("carts", "large", "x".repeat(1 << 20)),
  );
  const bases = new Set<string>();
  for (let hour = 0; hour < 450; hour += 10) {
    await backup.mark(10 * HOUR_MS);
    await backup.keepUp();
    for (const name of backup.names("base-")) bases.add(name);
  }
  expect(bases.size).toBe(3);
});

test("the last mark that vouches for all buckets is not consolidated away", async () => {
  const backup = await Backup.begin(2 * HOUR_MS);
  await backup.run(3, HOUR_MS);
  backup.cluster.incompleteBuckets = ["carts"];
  await backup.run(12, HOUR_MS);
  const { marks } = await backup.verified();
  expect(marks.filter(({ incompleteBuckets }) => incompleteBuckets.length === 0)).toMatchObject([
    { step: 4 },
  ]);
});

test("while no mark vouches for all buckets, the log stays bounded, and its marks keep their states", async () => {
  const backup = await Backup.begin(2 * HOUR_MS);
  await backup.run(3, HOUR_MS);
  backup.cluster.incompleteBuckets = ["carts"];
  await backup.run(12, HOUR_MS);
  const reader = await BackupHistory.open(backup.path);
  for (let hour = 0; hour < 30; hour++) {
    backup.cluster.delete("queue", `job ${hour - 1}`);
    backup.cluster.put("queue", `job ${hour}`, "x".repeat(10_000));
    await backup.run(1, HOUR_MS);
    if (hour % 10 === 9) await backup.verified();
  }
  expect(backup.log.files.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(200_000);
  await expect(stateAt(reader, reader.marks.at(-2)!)).rejects.toThrow(/no longer has the files/);
  backup.cluster.incompleteBuckets = [];
  await backup.run(8, HOUR_MS);
  expect(await backup.verified()).toMatchObject({ faults: [] });
});

test("a copy restores, whenever it lists the directory and whenever it reads each file", async () => {
  // Files never change. So a copy has each file that it has listed, unless that was deleted before it was read.
  const archive = join(home, "archive");
  mkdirSync(archive);
  const moments: { atMs: number; names: string[]; marks: number }[] = [];
  const backup = await Backup.begin(4 * HOUR_MS);
  await backup.mark();
  backup.log.onChange = () => {
    const names = backup.names();
    for (const name of names.filter((each) => !existsSync(join(archive, each)))) {
      linkSync(join(backup.path, name), join(archive, name));
    }
    moments.push({ atMs: Date.now(), names, marks: backup.cluster.states.size });
  };
  await backup.run(24, HOUR_MS / 2);
  expect(readdirSync(archive).filter((name) => name.startsWith("base-")).length).toBeGreaterThan(2);

  const times = [...backup.cluster.states.keys()];
  const newestOf = new Map<string, number>();
  const newestMarkOf = async (names: readonly string[]): Promise<number> => {
    const id = [...new Set(names)].sort().join();
    if (newestOf.has(id)) return newestOf.get(id)!;
    const copy = mkdtempSync(join(home, "copy-"));
    for (const name of new Set(names)) linkSync(join(archive, name), join(copy, name));
    const history = await BackupHistory.open(copy);
    const mark = history.marks.at(-1)!;
    expect(await stateAt(history, mark)).toEqual(backup.cluster.states.get(mark.firstMs));
    // Whatever it cannot reach, it names.
    if (names.some((name) => Number(name.split("-").at(-2)) > mark.step))
      expect(history.faults).not.toEqual([]);
    newestOf.set(id, mark.firstMs);
    return mark.firstMs;
  };
  for (const [at, listed] of moments.entries()) {
    const newestMs = times[listed.marks - 1]!;
    for (const read of moments.slice(at).filter(({ atMs }) => atMs - listed.atMs < 4 * HOUR_MS)) {
      const copied = listed.names.filter((name) => read.names.includes(name));
      const markMs = await newestMarkOf(copied);
      if (read.atMs - listed.atMs < HOUR_MS) expect(markMs).toBe(newestMs);
    }
    // A listing that takes a moment may miss one file and see the next.
    const [second = listed, third = listed] = moments.slice(at + 1);
    const late = third.names.filter((name) => !second.names.includes(name));
    const seen = [...listed.names.filter((name) => third.names.includes(name)), ...late];
    expect(await newestMarkOf(seen)).toBeGreaterThanOrEqual(newestMs);
    // The target may still have all files of an earlier copy.
    for (const earlier of [moments[0]!, moments[at >> 1]!]) {
      expect(await newestMarkOf([...earlier.names, ...listed.names])).toBe(newestMs);
    }
  }
});

test("a reader goes on with the files that have replaced those that it has seen", async () => {
  const backup = await Backup.begin();
  await backup.run(3);
  const history = await BackupHistory.open(backup.path);
  await backup.run(4, HOUR_MS);
  expect(backup.names("log-0000000004-0000000004")).toEqual([]);
  const mark = history.marks.at(-1)!;
  expect(await stateAt(history, mark)).toEqual(backup.cluster.states.get(mark.firstMs));
});

async function backupOfFiveMarks(): Promise<Backup> {
  const backup = await Backup.begin();
  for (let count = 0; count < 5; count++) {
    backup.cluster.put("carts", "count", `value ${count}`);
    await backup.mark();
  }
  return backup;
}

const FAULTS: Record<string, (path: string) => void> = {
  missing: (path) => rmSync(path),
  empty: (path) => truncateSync(path, 0),
  cut: (path) => truncateSync(path, readFileSync(path).length - 3),
  changed: (path) =>
    writeFileSync(path, readFileSync(path, "latin1").replace("value", "valve"), "latin1"),
};

test.each(Object.keys(FAULTS))(
  "the backup ends before a file that is %s, and says so",
  async (fault) => {
    const backup = await backupOfFiveMarks();
    const [name] = backup.names("log-0000000004");
    FAULTS[fault]!(join(backup.path, name!));
    const { marks, faults } = await backup.verified();
    expect(marks.map(({ step }) => step)).toEqual([2, 3]);
    expect(faults.at(-1)).toMatch(
      /lacks a whole file with step 4 of its log, so it ends at \d{4}-/,
    );
    if (fault !== "missing") expect(faults[0]).toContain(`${name} is damaged`);
  },
);

test("a damaged file is not merged into one with a right checksum", async () => {
  const backup = await backupOfFiveMarks();
  FAULTS["changed"]!(join(backup.path, backup.names("log-0000000004")[0]!));
  await expect(backup.keepUp()).rejects.toThrow(/log-0000000004.* is damaged/);
  expect((await backup.verified()).marks).toHaveLength(2);
});

test("a backup without a whole base, or without a mark, says why it has nothing to restore", async () => {
  const backup = await Backup.begin();
  await expect(BackupHistory.open(backup.path)).rejects.toThrow(/no moment to restore yet/);
  await backup.mark();
  FAULTS["cut"]!(join(backup.path, backup.names("base-")[0]!));
  await expect(BackupHistory.open(backup.path)).rejects.toThrow(
    /base-\S+ is damaged.*another copy/,
  );
});

test("a reader that accepts the loss gets the whole pages of a damaged base, and the log", async () => {
  const backup = await Backup.begin(undefined, ({ cluster }) => {
    for (let key = 0; key < 100; key++) cluster.put("carts", `k${key}`, "x".repeat(1_000));
  });
  backup.cluster.put("carts", "later", "1");
  await backup.mark();
  const path = join(backup.path, backup.names("base-")[0]!);
  const bytes = readFileSync(path).fill(0, 12_000, 20_000).fill("y", 60_000, 60_001);
  writeFileSync(path, bytes.subarray(0, -1));
  await expect(BackupHistory.open(backup.path)).rejects.toThrow(/--accept-loss/);
  const history = await BackupHistory.open(backup.path, { leaveOut: () => {} });
  const mark = history.marks[0]!;
  const state = await stateAt(history, mark);
  expect(backup.cluster.states.get(mark.firstMs)).toMatchObject({ ...state, "carts/later": "1" });
  expect(state["carts/later"]).toBe("1");
  // Four pages of eight keys are lost at most.
  expect(Object.keys(state).length).toBeGreaterThanOrEqual(102 - 4 * 8);
  expect(history.damagedBaseAt(mark)).toMatch(/^base-/);
});

test("steps from before and after the directory was put back to an earlier state are not mixed", async () => {
  const backup = await backupOfFiveMarks();
  const copy = join(home, "copy");
  cpSync(backup.path, copy, { recursive: true });
  for (const name of backup.names("log-").slice(1)) rmSync(join(backup.path, name));
  await backup.restart();
  backup.cluster.put("carts", "later", "1");
  await backup.mark();
  rmSync(join(copy, readdirSync(copy).find((name) => name.startsWith("log-0000000003"))!));
  cpSync(backup.path, copy, { recursive: true });
  expect((await backup.verified(copy)).marks).toHaveLength(2);
});

test("the name of each file ends with its SHA-256", async () => {
  const backup = await backupOfFiveMarks();
  for (const name of [...backup.names("base-"), ...backup.names("log-")]) {
    const sum = createHash("sha256")
      .update(readFileSync(join(backup.path, name)))
      .digest("hex");
    expect(name.split("-").at(-1)).toBe(sum);
  }
});
