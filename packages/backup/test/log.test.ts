import { expect, test } from "vitest";
import { PARTIAL } from "../src/files/row-file.ts";
import { differences } from "../src/files/sorted-keys.ts";
import { keysAtStep } from "../src/log/log-chain.ts";
import { isLogFileName, lastStepInName } from "../src/log/log-file.ts";
import { diskError } from "../src/ports/machine.ts";
import { openBackup } from "../src/read/open-backup.ts";
import { HOUR_MS, ScriptedBackup } from "./scripted-backup.ts";
import { nameOfRow, stateAt, valueOfParts } from "./scripted-changes.ts";

/** A file is only as old as its last step, and has at most this many. */
const FILE_STEPS = 9;

test("each mark has the state of its moment, through merges, drops and restarts", async () => {
  const backup = await ScriptedBackup.begin();
  for (let round = 0; round < 6; round++) {
    await backup.run(5);
    await backup.restart();
  }
  const history = await backup.verified();
  expect(history).toMatchObject({ timeline: { marks: { length: 30 }, gaps: [] }, flaws: [] });
  expect(backup.log.chains[0]!.length).toBeLessThan(10);
});

test("the changes between two marks are the keys whose states differ", async () => {
  const backup = await ScriptedBackup.begin(undefined, ({ cluster }) => {
    for (const key of ["same", "back", "gone"]) cluster.put("carts", key, "old");
  });
  await backup.mark();
  backup.cluster.put("carts", "back", "other");
  await backup.mark();
  backup.cluster.put("carts", "back", "old");
  backup.cluster.put("carts", "new", "a+b");
  backup.cluster.delete("carts", "gone");
  await backup.mark();
  const history = await openBackup(backup.directory);
  const changes = [];
  for await (const batch of differences(
    history.keysAt(history.timeline.marks[0]!),
    history.keysAt(history.timeline.marks[2]!),
  ))
    changes.push(...batch);
  const told = changes.map(({ rowKey, before, after }) => [
    nameOfRow(rowKey),
    valueOfParts(before),
    valueOfParts(after),
  ]);
  expect(told.sort()).toEqual([
    ["carts/gone", "old", ""],
    ["carts/new", "", "a+b"],
  ]);
});

test("comparing finds keys that are gone, and all rows of a bucket that was created again", async () => {
  const backup = await ScriptedBackup.begin(undefined, ({ cluster }) =>
    cluster.put("users", "ada", "tea"),
  );
  await backup.mark();
  backup.cluster.delete("carts", "first");
  backup.cluster.drop("users");
  backup.cluster.put("users", "ada", "tea");
  await backup.scan();
  await backup.mark();
  const history = await backup.verified();
  const [after, before] = history.timeline.marks;
  expect(await stateAt(history, before!)).toEqual({ "users/ada": "tea" });
  expect(history.timeline.gaps).toMatchObject([{ after, before }]);
  expect(history.stateAt(after!).generations).toEqual([]);
  expect(history.stateAt(before!).generations).toEqual([["users", 1]]);
});

test("a log that is too long for one merge is read through files that have no name", async () => {
  const backup = await ScriptedBackup.begin();
  for (let count = 0; count < 20; count++) {
    backup.change();
    await backup.mark();
  }
  const [base, ...log] = backup.log.chains[0]!;
  const huge = log.map((file) => ({ ...file, bytes: 1 << 30, largestBytes: 1 << 30 }));
  const scratch = await backup.machine.make("/scratch");
  const state: Record<string, string> = {};
  let made = 0;
  backup.machine.onCall = (syscall) => {
    if (syscall === "creat") made++;
  };
  for await (const batch of keysAtStep(backup.directory, [base, ...huge], 21, scratch)) {
    expect(await scratch.list()).toEqual([]);
    for (const { rowKey, parts } of batch) state[nameOfRow(rowKey)] = valueOfParts(parts);
  }
  expect(state).toEqual([...backup.cluster.states.values()].at(-1));
  expect(made).toBeGreaterThan(4);
});

test("the backup keeps the time that was asked for, in a bounded number of files and at most two bases", async () => {
  const backup = await ScriptedBackup.begin(10 * HOUR_MS);
  for (let hour = 0; hour < 60; hour++) {
    await backup.run(1, HOUR_MS);
    expect(backup.names("base-").length).toBeLessThanOrEqual(2);
    expect(backup.names().length).toBeLessThan(20);
    const [newest] = backup.log.chains.at(-1)!;
    if (newest.firstMark)
      expect(backup.machine.clock.nowMs() - newest.firstMark.firstMs).toBeGreaterThanOrEqual(
        10 * HOUR_MS,
      );
  }
  const history = await backup.verified();
  expect(history.flaws).toEqual([]);
  expect(history.timeline.gaps.filter(({ cause }) => cause !== "apart")).toEqual([]);
  expect(backup.machine.clock.nowMs() - history.timeline.marks[0]!.firstMs).toBeLessThanOrEqual(
    (31 + FILE_STEPS) * HOUR_MS,
  );
});

test("a large base that hardly changes is not written again whenever the log is a little too long", async () => {
  const backup = await ScriptedBackup.begin(200 * HOUR_MS, ({ cluster }) =>
    cluster.put("carts", "large", "x".repeat(1 << 20)),
  );
  const bases = new Set<string>();
  for (let hour = 0; hour < 450 + 10 * FILE_STEPS; hour += 10) {
    await backup.mark(10 * HOUR_MS);
    await backup.keepUp();
    for (const name of backup.names("base-")) bases.add(name);
  }
  expect(bases.size).toBe(3);
});

test("the last mark that vouches for all buckets is not consolidated away", async () => {
  const backup = await ScriptedBackup.begin(2 * HOUR_MS);
  await backup.run(3, HOUR_MS);
  backup.cluster.incompleteBuckets = ["carts"];
  await backup.run(12, HOUR_MS);
  const { marks } = (await backup.verified()).timeline;
  expect(marks.filter(({ incompleteBuckets }) => incompleteBuckets.length === 0)).toMatchObject([
    { step: 4 },
  ]);
});

test("while no mark vouches for all buckets, the log stays bounded, and its marks keep their states", async () => {
  const backup = await ScriptedBackup.begin(2 * HOUR_MS);
  await backup.run(3, HOUR_MS);
  backup.cluster.incompleteBuckets = ["carts"];
  await backup.run(12, HOUR_MS);
  const reader = await openBackup(backup.directory);
  for (let hour = 0; hour < 30; hour++) {
    backup.cluster.delete("queue", `job ${hour - 1}`);
    backup.cluster.put("queue", `job ${hour}`, "x".repeat(10_000));
    await backup.run(1, HOUR_MS);
    if (hour % 10 === 9) await backup.verified();
  }
  expect(backup.log.files.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(200_000);
  await expect(stateAt(reader, reader.timeline.marks.at(-2)!)).rejects.toThrow("momentGone");
  backup.cluster.incompleteBuckets = [];
  await backup.run(8, HOUR_MS);
  expect(await backup.verified()).toMatchObject({ flaws: [] });
});

test("a copy restores, whenever it lists the directory and whenever it reads each file", async () => {
  // Files never change. So a copy has each file that it has listed, unless that was deleted before it was read.
  const moments: { atMs: number; names: string[]; marks: number }[] = [];
  const backup = await ScriptedBackup.begin(4 * HOUR_MS);
  await backup.mark();
  const archive = await backup.machine.make("/archive");
  backup.machine.onCall = () => {
    const names = backup.names().filter((name) => !name.endsWith(PARTIAL));
    if (names.join() === moments.at(-1)?.names.join()) return;
    backup.link(backup.directory, archive, names);
    moments.push({
      atMs: backup.machine.clock.nowMs(),
      names,
      marks: Math.max(...names.filter(isLogFileName).map(lastStepInName)) - 1,
    });
  };
  await backup.run(24, HOUR_MS / 2);
  expect((await archive.list()).filter((name) => name.startsWith("base-")).length).toBeGreaterThan(
    2,
  );

  backup.machine.onCall = () => {};
  const times = [...backup.cluster.states.keys()];
  const newestOf = new Map<string, number>();
  const newestMarkOf = async (names: readonly string[]): Promise<number> => {
    const id = [...new Set(names)].sort().join();
    if (newestOf.has(id)) return newestOf.get(id)!;
    const copy = await backup.machine.make(`/copy-${newestOf.size}`);
    backup.link(archive, copy, names);
    const history = await openBackup(copy);
    const mark = history.timeline.marks.at(-1)!;
    expect(await stateAt(history, mark)).toEqual(backup.cluster.states.get(mark.firstMs));
    // Whatever it cannot reach, it names.
    if (names.some((name) => Number(name.split("-").at(-2)) > mark.step))
      expect(history.flaws).not.toEqual([]);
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
  const backup = await ScriptedBackup.begin();
  await backup.run(3);
  const history = await openBackup(backup.directory);
  await backup.run(4, HOUR_MS);
  expect(backup.names("log-0000000004-0000000004")).toEqual([]);
  const mark = history.timeline.marks.at(-1)!;
  expect(await stateAt(history, mark)).toEqual(backup.cluster.states.get(mark.firstMs));
});

async function backupOfFiveMarks(): Promise<ScriptedBackup> {
  const backup = await ScriptedBackup.begin();
  for (let count = 0; count < 5; count++) {
    backup.cluster.put("carts", "count", `value ${count}`);
    await backup.mark();
  }
  return backup;
}

const FAULTS: Record<string, (bytes: Buffer) => Uint8Array | undefined> = {
  missing: () => undefined,
  empty: (bytes) => bytes.subarray(0, 0),
  cut: (bytes) => bytes.subarray(0, -3),
  changed: (bytes) => Buffer.from(bytes.toString("latin1").replace("value", "valve"), "latin1"),
};

test.each(Object.keys(FAULTS))(
  "the backup ends before a file that is %s, and says so",
  async (fault) => {
    const backup = await backupOfFiveMarks();
    const path = backup.directory.pathOf(backup.spoil("log-0000000004", FAULTS[fault]!));
    const { timeline, flaws } = await backup.verified();
    expect(timeline.marks.map(({ step }) => step)).toEqual([2, 3]);
    expect(flaws.at(-1)).toMatchObject({ type: "step", step: 4, endsAt: { step: 3 } });
    if (fault !== "missing") expect(flaws[0]).toMatchObject({ type: "file", path });
  },
);

test.each([
  [2, []],
  [Infinity, [{ damage: { type: "unreadable" } }, { type: "step" }]],
])("a file whose disk fails %d times is not called damaged", async (times, flaws) => {
  const backup = await backupOfFiveMarks();
  let left = times;
  backup.machine.onCall = (syscall, path) => {
    if (path.includes("log-0000000004") && left-- > 0) throw diskError("EIO", syscall, path);
  };
  expect((await backup.verified()).flaws).toMatchObject(flaws);
});

test("a damaged file is not merged into one with a right checksum", async () => {
  const backup = await backupOfFiveMarks();
  backup.spoil("log-0000000004", FAULTS["changed"]!);
  await expect(backup.keepUp()).rejects.toThrow("logBroken");
  expect((await backup.verified()).timeline.marks).toHaveLength(2);
});

test("a backup without a whole base, or without a mark, says why it has nothing to restore", async () => {
  const backup = await ScriptedBackup.begin();
  await expect(openBackup(backup.directory)).rejects.toMatchObject({
    fault: { type: "noMoment", flaws: [] },
  });
  await backup.mark();
  backup.spoil("base-", FAULTS["cut"]!);
  await expect(openBackup(backup.directory)).rejects.toMatchObject({
    fault: { type: "noMoment", flaws: [{ type: "file" }, { type: "base" }] },
  });
});

test("a reader that accepts the loss gets the whole pages of a damaged base, and the log", async () => {
  const backup = await ScriptedBackup.begin(undefined, ({ cluster }) => {
    for (let key = 0; key < 100; key++) cluster.put("carts", `k${key}`, "x".repeat(1_000));
  });
  backup.cluster.put("carts", "later", "1");
  await backup.mark();
  const name = backup.spoil("base-", (bytes) =>
    bytes.fill(0, 12_000, 20_000).fill("y", 60_000, 60_001).subarray(0, -1),
  );
  await expect(openBackup(backup.directory)).rejects.toMatchObject({
    fault: { hasDamagedBase: true },
  });
  const history = await openBackup(backup.directory, { salvage: true });
  const mark = history.timeline.marks[0]!;
  const state = await stateAt(history, mark);
  expect(backup.cluster.states.get(mark.firstMs)).toMatchObject({ ...state, "carts/later": "1" });
  expect(state["carts/later"]).toBe("1");
  // Four pages of eight keys are lost at most.
  expect(Object.keys(state).length).toBeGreaterThanOrEqual(102 - 4 * 8);
  expect(history.stateAt(mark).lost).toMatchObject([{ name }]);
});

test("steps from before and after the directory was put back to an earlier state are not mixed", async () => {
  const backup = await backupOfFiveMarks();
  const copy = await backup.machine.make("/copy");
  backup.link(backup.directory, copy, backup.names());
  for (const name of backup.names("log-").slice(1)) await backup.directory.remove(name);
  await backup.restart();
  backup.cluster.put("carts", "later", "1");
  await backup.mark();
  await copy.remove((await copy.list()).find((name) => name.startsWith("log-0000000003"))!);
  backup.link(backup.directory, copy, backup.names());
  expect((await backup.verified(copy)).timeline.marks).toHaveLength(2);
});
