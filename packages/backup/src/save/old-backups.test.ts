import { beforeEach, expect, test } from "vitest";
import { MemoryMachine } from "../../test/memory-machine.ts";
import { writeManifest } from "../files/manifest-file.ts";
import type { Directory } from "../ports/directory.ts";
import { beginBackup } from "./backup-directory.ts";
import { deleteEarlierAttempts, deleteOldBackups } from "./old-backups.ts";

const CLUSTER = "ab".repeat(16);
let machine: MemoryMachine;
let home: Directory;
beforeEach(async () => {
  machine = new MemoryMachine();
  home = await machine.make("/backups");
});

/** A backup of this day of the month. */
async function backup(day: number, { isComplete = true, clusterId = CLUSTER } = {}): Promise<void> {
  const directory = await machine.make(home.pathOf(`day-${day}`));
  const manifest = await beginBackup(directory, { clusterId, partitions: 2 });
  const begunAt = `2026-01-0${day}T03:00:00.000Z`;
  const end = isComplete ? { endedAt: `2026-01-0${day}T04:00:00.000Z` } : {};
  await writeManifest(directory, { ...manifest, begunAt, ...end });
}

const clean = (keep: number) => deleteOldBackups(home.child("day-9"), CLUSTER, keep);

test("the newest complete backups stay, and all that is older goes, also what was never completed", async () => {
  for (const day of [1, 3, 5, 9]) await backup(day);
  for (const day of [2, 7]) await backup(day, { isComplete: false });
  expect(await clean(2)).toHaveLength(3);
  expect(await home.list()).toEqual(["day-5", "day-7", "day-9"]);
});

test("a backup that a wrong clock has dated in the future pushes out no other", async () => {
  for (const day of [1, 9]) await backup(day);
  const directory = await machine.make(home.pathOf("future"));
  const manifest = await beginBackup(directory, { clusterId: CLUSTER, partitions: 2 });
  await writeManifest(directory, { ...manifest, endedAt: "2999-01-01T00:00:00.000Z" });
  await clean(1);
  expect(await home.list()).toEqual(["day-9", "future"]);
});

test("with fewer complete backups than are to be kept, nothing is deleted", async () => {
  await backup(1, { isComplete: false });
  await backup(9);
  expect(await clean(2)).toEqual([]);
  expect(await home.list()).toEqual(["day-1", "day-9"]);
});

test("what is no backup of this cluster stays, and so does a backup that another command continues", async () => {
  await home.child("letters").make();
  await backup(1, { clusterId: "cd".repeat(16) });
  await backup(2, { isComplete: false });
  await backup(9);
  const lock = await home.child("day-2").lock();
  expect(await clean(1)).toEqual([]);
  lock.release();
  expect(await clean(1)).toEqual([home.pathOf("day-2")]);
  expect(await home.list()).toEqual(["day-1", "day-9", "letters"]);
});

test("a backup that waits for nodes replaces only earlier ones that wait for these nodes too", async () => {
  const attempt = async (day: number, unread: string[], end = {}) => {
    const directory = await machine.make(home.pathOf(`day-${day}`));
    const manifest = await beginBackup(directory, { clusterId: CLUSTER, partitions: 2 });
    const files = [{ name: "rows-00", bytes: 0, rows: 0, sha256: "", unread }];
    const saved = { ...manifest, begunAt: `2026-01-0${day}`, files, awaitsNodes: true as const };
    await writeManifest(directory, { ...saved, ...end });
    return saved;
  };
  await backup(1);
  await attempt(2, ["n1", "n2"], { endedAt: "2026-01-02" });
  await attempt(3, ["n1", "n2", "n3"]);
  await attempt(4, ["n2", "n3"]);
  await attempt(5, ["n1", "n2"]);
  await deleteEarlierAttempts(home.child("day-6"), await attempt(6, ["n1", "n2"]));
  expect(await home.list()).toEqual(["day-1", "day-2", "day-4", "day-6"]);
});
