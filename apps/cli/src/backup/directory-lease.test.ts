import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  backupToContinue,
  beginBackup,
  RowFileWriter,
  readManifest,
  writeManifest,
} from "@coterie/backup/internal";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DirectoryLease } from "./directory-lease.ts";
import { localDirectory } from "./local-directory.ts";

const CLUSTER = { clusterId: "ab".repeat(16), partitions: 2 };
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "coterie-lease-"));
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

async function take(): Promise<DirectoryLease | undefined> {
  const taking = DirectoryLease.take(directory);
  await vi.advanceTimersByTimeAsync(20_000);
  return taking;
}

test("a second command is refused while the first one lives, and gets the directory after it", async () => {
  const first = (await take())!;
  expect(await take()).toBeUndefined();
  first.confirm();
  first.release();
  expect(readdirSync(directory)).toEqual([]);
  expect(await take()).toBeDefined();
});

test("of the commands that come at once after a holder was killed, at most one gets the directory", async () => {
  await take();
  vi.clearAllTimers();
  const leases = await Promise.all([take(), DirectoryLease.take(directory)]);
  expect(leases.filter((lease) => lease !== undefined).length).toBeLessThan(2);
});

test("a holder that stood still loses the directory, and can change none of its files", async () => {
  const paused = (await take())!;
  const local = localDirectory(directory);
  const manifest = await beginBackup(local, CLUSTER);
  const writer = await RowFileWriter.create(local, "rows-00");
  vi.clearAllTimers();

  expect(await take()).toBeDefined();
  await backupToContinue(local, CLUSTER);
  await expect(writer.finish("rows-00")).rejects.toThrow("ENOENT");
  await expect(writeManifest(local, { ...manifest, id: "late" }, paused)).rejects.toThrow(
    "lockLost",
  );
  expect(await readManifest(local)).toMatchObject({ id: manifest.id });
});
