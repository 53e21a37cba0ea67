import { createHash } from "node:crypto";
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
import {
  backupToContinue,
  beginBackup,
  openBackup,
  type PlainManifest,
  RowFileWriter,
  writeManifest,
} from "@coterie/backup";
import { BackupRowSchema, BucketSchema, create } from "@coterie/wire";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { withWordedFaults } from "./fault-text.ts";
import { localDirectory } from "./local-directory.ts";

const home = mkdtempSync(join(tmpdir(), "coterie-backup-"));
afterAll(() => rmSync(home, { recursive: true }));

const CLUSTER = { clusterId: "ab".repeat(16), partitions: 2 };
const directory = join(home, "monday");
const checkBackup = (path: string) =>
  withWordedFaults(async () => (await openBackup(localDirectory(path))).manifest);
const lockBackup = (path: string) => withWordedFaults(() => localDirectory(path).lock());
const toContinue = (path: string, cluster = CLUSTER) =>
  withWordedFaults(() => backupToContinue(localDirectory(path), cluster));

async function begin(path: string): Promise<PlainManifest> {
  (await lockBackup(path)).release();
  return beginBackup(localDirectory(path), CLUSTER);
}

beforeAll(async () => {
  const manifest = await begin(directory);
  const files = [];
  for (const name of ["rows-00", "rows-01"]) {
    const writer = await RowFileWriter.create(localDirectory(directory), name);
    const row = create(BackupRowSchema, {
      row: Uint8Array.of(1, 2, 3),
      versions: new Uint8Array(50),
    });
    await writer.write([row]);
    files.push(await writer.finish(name));
  }
  const buckets = [create(BucketSchema, { name: "carts", n: 3 })];
  await writeManifest(localDirectory(directory), {
    ...manifest,
    buckets,
    files,
    endedAt: new Date().toISOString(),
  });
});

test("a complete backup is read back with its buckets", async () => {
  expect(await checkBackup(directory)).toMatchObject({
    buckets: [{ name: "carts", n: 3 }],
  });
});

test("only its owner can read a backup, also in a directory that others can read", async () => {
  const open = join(home, "open");
  mkdirSync(open, { mode: 0o755 });
  await begin(open);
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
    fc.property(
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
          const refused = expect(checkBackup(directory)).rejects;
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
  const checked = checkBackup(directory).finally(() => writeFileSync(path, bytes));
  await expect(checked).rejects.toThrow(`${path} is missing. Use another copy`);
});

test("a backup is continued only for its own cluster", async () => {
  const unfinished = join(home, "tuesday");
  const manifest = await begin(unfinished);
  expect(await toContinue(unfinished, CLUSTER)).toEqual(manifest);
  const other = { ...CLUSTER, clusterId: "cd".repeat(16) };
  await expect(toContinue(unfinished, other)).rejects.toThrow(
    /unfinished backup of another cluster/,
  );
  await expect(checkBackup(unfinished)).rejects.toThrow(/not complete/);
  await expect(toContinue(home, CLUSTER)).rejects.toThrow(/not empty/);
  expect(existsSync(join(home, "backup.json"))).toBe(false);
});

test("a backup that was stopped in its first or its last step is continued", async () => {
  const stopped = join(home, "stopped");
  mkdirSync(stopped);
  writeFileSync(join(stopped, "backup.json.new"), "{");
  expect(await toContinue(stopped)).toBeUndefined();
  const manifest = await begin(stopped);
  const begun = readFileSync(join(stopped, "backup.json"));
  const endedAt = new Date().toISOString();
  // A directory in its place keeps `backup.json` from being replaced.
  mkdirSync(join(stopped, "backup.json.new"));
  await expect(writeManifest(localDirectory(stopped), { ...manifest, endedAt })).rejects.toThrow();
  expect(readFileSync(join(stopped, "backup.json"))).toEqual(begun);
  rmSync(join(stopped, "backup.json.new"), { recursive: true });
  expect(await toContinue(stopped, CLUSTER)).toMatchObject(CLUSTER);
});

test("a backup of a newer format says that a newer version is needed", async () => {
  const newer = join(home, "newer");
  await begin(newer);
  const path = join(newer, "backup.json");
  writeFileSync(path, readFileSync(path, "utf8").replace('"format": 1', '"format": 5'));
  await expect(checkBackup(newer)).rejects.toThrow(/use a newer version of coterie/);
});

test("only one backup at a time goes into a directory", async () => {
  const shared = join(home, "shared");
  const lock = await lockBackup(shared);
  await beginBackup(localDirectory(shared), CLUSTER);
  await expect(lockBackup(shared)).rejects.toThrow(/in use by [^:]+: [^:]+ another directory$/);
  lock.release();
  const next = await lockBackup(shared);
  expect(await toContinue(shared, CLUSTER)).toMatchObject(CLUSTER);
  next.release();
});

test("the checksum of a file is its SHA-256", () => {
  const sum = createHash("sha256")
    .update(readFileSync(join(directory, "rows-00")))
    .digest("hex");
  expect(readFileSync(join(directory, "SHA256SUMS"), "utf8")).toContain(`${sum}  rows-00`);
});
