import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BackupRowSchema, BucketSchema, create } from "@coterie/wire";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { checkBackup, lockBackup, openBackup, readFacts, writeFacts } from "./backup-directory.ts";
import { RowFileWriter } from "./row-file.ts";

const home = mkdtempSync(join(tmpdir(), "coterie-backup-"));
afterAll(() => rmSync(home, { recursive: true }));

const CLUSTER = { clusterId: "ab".repeat(16), partitions: 2 };
const directory = join(home, "monday");
const silent = { begin: () => {}, step: () => {} };

beforeAll(async () => {
  const lock = await lockBackup(directory);
  const { facts } = await openBackup(directory, CLUSTER);
  lock.release();
  const files = [];
  for (const name of ["rows-00", "rows-01"]) {
    const writer = await RowFileWriter.create(join(directory, name));
    const row = create(BackupRowSchema, {
      row: Uint8Array.of(1, 2, 3),
      versions: new Uint8Array(50),
    });
    await writer.write([row]);
    files.push(await writer.finish(name));
  }
  const buckets = [create(BucketSchema, { name: "carts", n: 3 })];
  await writeFacts(directory, { ...facts, buckets, files, endedAt: new Date().toISOString() });
});

test("a complete backup is read back with its buckets", async () => {
  expect(await checkBackup(directory, silent)).toMatchObject({
    buckets: [{ name: "carts", n: 3 }],
  });
});

test("only its owner can read a backup, also in a directory that others can read", async () => {
  const open = join(home, "open");
  mkdirSync(open, { mode: 0o755 });
  await openBackup(open, CLUSTER);
  const files = [directory, open].flatMap((path) =>
    readdirSync(path).map((name) => join(path, name)),
  );
  expect(files).toHaveLength(5);
  for (const file of files) expect(statSync(file).mode & 0o777, file).toBe(0o600);
});

test("a change of any byte of any file is found, and the error names the file", async () => {
  const names = readdirSync(directory).filter((name) => name !== "SHA256SUMS");
  expect(names.sort()).toEqual(["backup.json", "rows-00", "rows-01"]);
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom(...names),
      fc.nat(),
      fc.integer({ min: 1, max: 255 }),
      async (name, at, flip) => {
        const path = join(directory, name);
        const bytes = readFileSync(path);
        const bad = Uint8Array.from(bytes);
        bad[at % bad.length]! ^= flip;
        writeFileSync(path, bad);
        try {
          const refused = expect(checkBackup(directory, silent)).rejects;
          // A damaged `backup.json` may also look like one that is unfinished or newer.
          await refused.toThrow(name === "backup.json" ? directory : `${path} is damaged`);
        } finally {
          writeFileSync(path, bytes);
        }
      },
    ),
    { seed: 1, numRuns: 60 },
  );
});

test.each(["rows-01", "SHA256SUMS"])("a file that is missing is called so: %s", async (name) => {
  const path = join(directory, name);
  const bytes = readFileSync(path);
  rmSync(path);
  const checked = checkBackup(directory, silent).finally(() => writeFileSync(path, bytes));
  await expect(checked).rejects.toThrow(`${path} is missing. Use another copy`);
});

test("a backup is continued only for its own cluster, and never overwritten", async () => {
  await expect(openBackup(directory, CLUSTER)).rejects.toThrow(/complete backup already/);
  const unfinished = join(home, "tuesday");
  const { facts } = await openBackup(unfinished, CLUSTER);
  expect(await openBackup(unfinished, CLUSTER)).toEqual({ facts, continued: true });
  const other = { ...CLUSTER, clusterId: "cd".repeat(16) };
  await expect(openBackup(unfinished, other)).rejects.toThrow(
    /unfinished backup of another cluster/,
  );
  await expect(checkBackup(unfinished, silent)).rejects.toThrow(/not complete/);
  await expect(openBackup(home, CLUSTER)).rejects.toThrow(/not empty/);
  expect(existsSync(join(home, "backup.json"))).toBe(false);
});

test("a backup that was stopped in its first or its last step is continued", async () => {
  const stopped = join(home, "stopped");
  mkdirSync(stopped);
  writeFileSync(join(stopped, "backup.json.new"), "{");
  const { facts } = await openBackup(stopped, CLUSTER);
  const begun = readFileSync(join(stopped, "backup.json"));
  const endedAt = new Date().toISOString();
  // A directory in its place keeps `backup.json` from being replaced.
  mkdirSync(join(stopped, "backup.json.new"));
  await expect(writeFacts(stopped, { ...facts, endedAt })).rejects.toThrow();
  expect(readFileSync(join(stopped, "backup.json"))).toEqual(begun);
  rmSync(join(stopped, "backup.json.new"), { recursive: true });
  expect(await openBackup(stopped, CLUSTER)).toMatchObject({ continued: true });
});

test("a backup of a newer format says that a newer version is needed", async () => {
  const newer = join(home, "newer");
  await openBackup(newer, CLUSTER);
  const path = join(newer, "backup.json");
  writeFileSync(path, readFileSync(path, "utf8").replace('"format": 1', '"format": 4'));
  await expect(readFacts(newer)).rejects.toThrow(/use a newer version of coterie/);
});

test("only one backup at a time goes into a directory", async () => {
  const shared = join(home, "shared");
  const lock = await lockBackup(shared);
  await openBackup(shared, CLUSTER);
  await expect(lockBackup(shared)).rejects.toThrow(/in use by [^:]+: [^:]+ another directory$/);
  lock.release();
  const next = await lockBackup(shared);
  expect(await openBackup(shared, CLUSTER)).toMatchObject({ continued: true });
  next.release();
});
