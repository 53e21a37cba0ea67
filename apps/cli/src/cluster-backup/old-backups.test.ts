import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { lockBackup, openBackup, writeFacts } from "./backup-directory.ts";
import { deleteEarlierAttempts, deleteOldBackups } from "./old-backups.ts";

const CLUSTER = "ab".repeat(16);
let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "coterie-old-backups-"));
});
afterEach(() => rmSync(home, { recursive: true }));

/** A backup of this day of the month. */
async function backup(day: number, { isComplete = true, clusterId = CLUSTER } = {}): Promise<void> {
  const directory = join(home, `day-${day}`);
  const { facts } = await openBackup(directory, { clusterId, partitions: 2 });
  const begunAt = `2026-01-0${day}T03:00:00.000Z`;
  const end = isComplete ? { endedAt: `2026-01-0${day}T04:00:00.000Z` } : {};
  await writeFacts(directory, { ...facts, begunAt, ...end });
}

const clean = (keep: number) => deleteOldBackups(join(home, "day-9"), CLUSTER, keep);

test("the newest complete backups stay, and all that is older goes, also what was never completed", async () => {
  for (const day of [1, 3, 5, 9]) await backup(day);
  for (const day of [2, 7]) await backup(day, { isComplete: false });
  expect(await clean(2)).toHaveLength(3);
  expect(readdirSync(home)).toEqual(["day-5", "day-7", "day-9"]);
});

test("a backup that a wrong clock has dated in the future pushes out no other", async () => {
  for (const day of [1, 9]) await backup(day);
  const directory = join(home, "future");
  const { facts } = await openBackup(directory, { clusterId: CLUSTER, partitions: 2 });
  await writeFacts(directory, { ...facts, endedAt: "2999-01-01T00:00:00.000Z" });
  await clean(1);
  expect(readdirSync(home)).toEqual(["day-9", "future"]);
});

test("with fewer complete backups than are to be kept, nothing is deleted", async () => {
  await backup(1, { isComplete: false });
  await backup(9);
  expect(await clean(2)).toEqual([]);
  expect(readdirSync(home)).toEqual(["day-1", "day-9"]);
});

test("what is no backup of this cluster stays, and so does a backup that another command continues", async () => {
  mkdirSync(join(home, "letters"));
  await backup(1, { clusterId: "cd".repeat(16) });
  await backup(2, { isComplete: false });
  await backup(9);
  const lock = await lockBackup(join(home, "day-2"));
  expect(await clean(1)).toEqual([]);
  lock.release();
  expect(await clean(1)).toEqual([join(home, "day-2")]);
  expect(readdirSync(home)).toEqual(["day-1", "day-9", "letters"]);
});

test("a backup that waits for nodes replaces only earlier ones that wait for these nodes too", async () => {
  const attempt = async (day: number, unread: string[], end = {}) => {
    const directory = join(home, `day-${day}`);
    const { facts } = await openBackup(directory, { clusterId: CLUSTER, partitions: 2 });
    const files = [{ name: "rows-00", bytes: 0, rows: 0, sha256: "", unread }];
    const saved = { ...facts, begunAt: `2026-01-0${day}`, files, awaitsNodes: true as const };
    await writeFacts(directory, { ...saved, ...end });
    return saved;
  };
  await backup(1);
  await attempt(2, ["n1", "n2"], { endedAt: "2026-01-02" });
  await attempt(3, ["n1", "n2", "n3"]);
  await attempt(4, ["n2", "n3"]);
  await attempt(5, ["n1", "n2"]);
  await deleteEarlierAttempts(join(home, "day-6"), await attempt(6, ["n1", "n2"]));
  expect(readdirSync(home)).toEqual(["day-1", "day-2", "day-4", "day-6"]);
});
