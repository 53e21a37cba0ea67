import { createHash, randomUUID } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { fromJson, type JsonValue, toJson } from "@bufbuild/protobuf";
import { DirectoryLock, StorageError } from "@coterie/storage-node";
import { refusesLocks } from "@coterie/storage-node/internal";
import { type Bucket, BucketMode, BucketSchema, type User, UserSchema } from "@coterie/wire";
import { IndexSchema } from "@coterie/wire/internal";
import { CliError } from "../cli-error.ts";
import { renameDurably, syncName } from "../output/durable-files.ts";
import { DirectoryLease } from "./directory-lease.ts";
import { BACKUP_FILE_MODE, PARTIAL, type RowFile } from "./row-file.ts";

/** What a backup of a whole cluster consists of. It is the content of `backup.json`. */
export interface BackupFacts {
  readonly id: string;
  /** The cluster that was backed up, in hexadecimal. */
  readonly clusterId: string;
  /** What was acknowledged before this moment is in the backup. */
  readonly begunAt: string;
  /** Undefined while the backup is not complete. */
  readonly endedAt?: string;
  /** True if the backup is not complete only because nodes could not be read. It has all rows of the other nodes. */
  readonly awaitsNodes?: true | undefined;
  readonly partitions: number;
  /** The highest epoch of the ring in which rows were read. Release 0.2.0 does not tell it. */
  readonly epoch?: number;
  /** Not true if release 0.2.0 has read rows. It leaves out fences, and linearizable keys without a majority. */
  readonly hasFences?: boolean;
  readonly buckets: readonly Bucket[];
  /** The generations above 0 that buckets had in the cluster. The rows of a backup have none. */
  readonly generations?: readonly (readonly [bucket: string, generation: number])[];
  /** The feeds, without their entries. Releases before 0.4.0 leave them out. */
  readonly feeds?: readonly { readonly bucket: string; readonly keepMs: number }[];
  /** Buckets that have keys in groups. Undefined if there is none. */
  readonly groupedBuckets?: readonly string[];
  /** Buckets that were dropped while the backup ran. It may have a part of their rows. */
  readonly droppedBuckets?: readonly string[];
  /** All users with their rights. Undefined if an earlier version has made the backup, which left them out. */
  readonly users?: readonly User[];
  /** Revoked certificates, and `node/ID` for each removed node. Release 0.2.0 leaves them out. */
  readonly revoked?: readonly string[];
  /** In the order of the partitions. While the backup is not complete, only the finished ones. */
  readonly files: readonly RowFile[];
  /** Partitions in which acknowledged writes may be missing. With `endedAt`, an operator has accepted that. */
  readonly incompletePartitions: readonly number[];
  /** The buckets of these writes. */
  readonly incompleteBuckets: readonly string[];
  /** The linearizable buckets of which no cut could be taken. Undefined if none was tried. */
  readonly uncutBuckets?: readonly string[] | undefined;
  /** While the backup is not complete: the first cursor for its cut, in base64. */
  readonly cursor?: string | undefined;
  /** The name of the journals for that cursor. Unlike `id`, it stays when a file is replaced. */
  readonly follower?: string;
  /** Sorted files whose rows replace those of `files`, and of earlier ones in this list. */
  readonly changes?: readonly RowFile[] | undefined;
  /** The backup follows its cluster. Then these facts never change, and all data is in its log (`log-file.ts`). */
  readonly follows?: true;
}

/** The newest format. A backup has the lowest one that its content allows, so that earlier releases can read it. */
const FORMAT = 3;
const FACTS = "backup.json";
const SUMS = "SHA256SUMS";
/** What a directory may have before `backup.json` exists. The last one comes with a mounted disk. */
const FIRST_FILES = [`${FACTS}.new`, SUMS, `${SUMS}.new`, "lost+found"];
/** The folder in which a following backup saves the whole cluster, before the rows go to its log. */
export const SCAN = `scan${PARTIAL}`;
/** The files of locks and leases. */
const LOCKS = /^lock(\.pid|\..*\.(probe|lease))?$/;

/** Keeps other backups out of a directory. */
export interface BackupLock {
  /** Only a lease has this method, because only a lease can be lost. It throws then. */
  confirm?(): void;
  release(): void;
}

export function linearizableBucketsOf({ buckets }: BackupFacts): readonly string[] {
  return buckets.filter(({ mode }) => mode === BucketMode.LINEARIZABLE).map(({ name }) => name);
}

/** Whether nobody had to accept a loss for this backup. */
export function lacksNothing({ incompletePartitions, uncutBuckets = [] }: BackupFacts): boolean {
  return incompletePartitions.length === 0 && uncutBuckets.length === 0;
}

export function unreadNodesOf({ files }: BackupFacts): readonly string[] {
  return [...new Set(files.flatMap(({ unread = [] }) => unread))].sort();
}

/** Whether `coterie backup --whole-cluster` has written this directory. */
export async function isClusterBackup(directory: string): Promise<boolean> {
  return (await namesIn(directory)).includes(FACTS);
}

/** Keeps other backups out of the directory, and creates it. Throws `CliError` if one is running there. */
export async function lockBackup(directory: string): Promise<BackupLock> {
  await create(directory);
  if (refusesLocks(directory)) {
    const lease = await DirectoryLease.take(directory);
    if (lease !== undefined) return lease;
    throw new CliError(
      "usage",
      `${directory} is in use by another backup: wait for it, or name another directory`,
    );
  }
  try {
    return new DirectoryLock(directory);
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    throw new CliError(error.kind === "full" ? "storage" : "usage", error.message);
  }
}

/**
 * Begins a backup in a locked directory, or goes on with one that is not complete yet. With `once`, it also returns a
 * complete backup of this cluster.
 */
export async function openBackup(
  directory: string,
  cluster: Pick<BackupFacts, "clusterId" | "partitions" | "follows">,
  once = false,
): Promise<{ facts: BackupFacts; continued: boolean }> {
  // A backup that was stopped at once has left only its first files.
  const names = (await namesIn(directory)).filter(
    (name) => !LOCKS.test(name) && !FIRST_FILES.includes(name),
  );
  if (names.includes(FACTS)) {
    const facts = await readFacts(directory);
    const isComplete = facts.endedAt !== undefined;
    if (facts.clusterId !== cluster.clusterId) {
      throw new CliError(
        "usage",
        `${directory} has ${isComplete || facts.follows ? "a" : "an unfinished"} backup of another cluster: name a new directory`,
      );
    }
    if (facts.follows !== cluster.follows) {
      const which = facts.follows ? "with --follow: add that flag, or" : "without --follow:";
      throw new CliError(
        "usage",
        `${directory} has a backup that was made ${which} name a new directory`,
      );
    }
    if (isComplete && !once) {
      throw new CliError(
        "usage",
        `${directory} has a complete backup already: name a new directory. In a job that may be repeated, add --once`,
      );
    }
    // An earlier command that has lost its lease cannot finish a file that is gone.
    for (const name of names.filter((each) => each.endsWith(PARTIAL) && each !== SCAN)) {
      await rm(join(directory, name), { force: true });
    }
    return { facts, continued: true };
  }
  if (names.length > 0) {
    throw new CliError("usage", `${directory} is not empty: name a new directory`);
  }
  await create(directory);
  const facts: BackupFacts = {
    id: randomUUID(),
    ...cluster,
    begunAt: new Date().toISOString(),
    buckets: [],
    files: [],
    incompletePartitions: [],
    incompleteBuckets: [],
  };
  await writeFacts(directory, facts);
  return { facts, continued: false };
}

/** In `backup.json`, indexes stand beside the buckets. So an earlier release can still restore the keys. */
interface SavedIndex {
  readonly bucket: string;
  readonly name: string;
  readonly fields: string[];
}

/**
 * Replaces `backup.json`. If the backup is complete now, the checksums of all files come first. So a backup that is
 * stopped between the two can still be continued.
 */
export async function writeFacts(
  directory: string,
  facts: BackupFacts,
  lock?: BackupLock,
): Promise<void> {
  // Only the settings, because earlier releases refuse fields that they do not know.
  const past = {
    generation: 0,
    revision: 0,
    rLowest: 0,
    wLowest: 0,
    indexes: [],
    droppedIndexes: [],
  };
  const all = facts.buckets.flatMap(({ name: bucket, indexes }) =>
    indexes.map(({ name, fields }): SavedIndex => ({ bucket, name, fields })),
  );
  const indexes = all.length === 0 ? undefined : all;
  const buckets = facts.buckets.map((bucket) => toJson(BucketSchema, { ...bucket, ...past }));
  const users = facts.users?.map((user) => toJson(UserSchema, user));
  const format = facts.follows || facts.changes?.length ? 3 : facts.groupedBuckets ? 2 : 1;
  const text = `${JSON.stringify({ format, ...facts, buckets, indexes, users }, undefined, 2)}\n`;
  if (facts.endedAt !== undefined || facts.awaitsNodes || facts.follows) {
    const own = { name: FACTS, sha256: createHash("sha256").update(text).digest("hex") };
    const lines = [own, ...facts.files, ...(facts.changes ?? [])].map(
      ({ name, sha256 }) => `${sha256}  ${name}\n`,
    );
    await replace(join(directory, SUMS), lines.join(""), lock);
  }
  await replace(join(directory, FACTS), text, lock);
}

/** Throws `CliError` if the file is missing or damaged, or of a newer format. */
export async function readFacts(directory: string): Promise<BackupFacts> {
  let text: string;
  try {
    text = await readFile(join(directory, FACTS), "utf8");
  } catch (error) {
    throw new CliError("usage", `${directory} is no backup: ${(error as Error).message}`);
  }
  try {
    const {
      format,
      buckets,
      indexes = [],
      users,
      ...facts
    } = JSON.parse(text) as BackupFacts & {
      format: number;
      indexes?: SavedIndex[];
    };
    if (format > FORMAT) {
      const newer = `${directory} has format ${format}, and this version reads up to ${FORMAT}`;
      throw new CliError("storage", `${newer}: use a newer version of coterie`);
    }
    const decoded = buckets.map((bucket) => fromJson(BucketSchema, bucket as unknown as JsonValue));
    const byName = new Map(decoded.map((bucket) => [bucket.name, bucket]));
    for (const { bucket, ...index } of indexes)
      byName.get(bucket)!.indexes.push(fromJson(IndexSchema, index));
    if (users === undefined) return { ...facts, buckets: decoded };
    const known = users.map((user) => fromJson(UserSchema, user as unknown as JsonValue));
    return { ...facts, buckets: decoded, users: known };
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw damaged(directory, FACTS, (error as Error).message);
  }
}

/**
 * Reads all files of a complete backup and compares their checksums. Throws `CliError` with the name of a damaged one.
 * With `leaveOut`, that function gets each damaged file of rows, and the result lacks it.
 */
export async function checkBackup(
  directory: string,
  progress: { readonly begin: (files: number) => void; readonly step: () => void },
  acceptLoss = false,
  leaveOut?: (file: RowFile) => void,
): Promise<BackupFacts> {
  const facts = await readFacts(directory);
  if (facts.endedAt === undefined && !facts.follows && !(facts.awaitsNodes && acceptLoss)) {
    let advice = "run the same `coterie backup` again to complete it";
    if (facts.awaitsNodes && unreadNodesOf(facts).length === 0)
      advice += ", or add --accept-loss to take it with parts of transactions";
    else if (facts.awaitsNodes)
      advice += `, or add --accept-loss to do without the writes that only ${unreadNodesOf(facts).join(", ")} had`;
    throw new CliError("storage", `the backup in ${directory} is not complete: ${advice}`);
  }
  const sums = await readFile(join(directory, SUMS), "utf8").catch(() => "");
  const own = sums.split("\n").find((line) => line.endsWith(`  ${FACTS}`));
  if (own === undefined) throw damaged(directory, SUMS, `it has no checksum of ${FACTS}`);
  progress.begin(1 + facts.files.length);
  const faultOfFacts = await faultOf(join(directory, FACTS), own.split("  ")[0]!);
  if (faultOfFacts !== undefined) throw damaged(directory, FACTS, faultOfFacts);
  progress.step();
  const files: RowFile[] = [];
  for (const file of facts.files) {
    const fault = await faultOf(join(directory, file.name), file.sha256);
    if (fault === undefined) files.push(file);
    else if (leaveOut !== undefined) leaveOut(file);
    else throw damaged(directory, file.name, fault, ", or restore the rest with --accept-loss");
    progress.step();
  }
  for (const { name, sha256 } of facts.changes ?? []) {
    const fault = await faultOf(join(directory, name), sha256);
    if (fault !== undefined) throw damaged(directory, name, fault);
  }
  return { ...facts, files };
}

/** Why the file is not the one with this checksum. Undefined if it is. */
export async function faultOf(path: string, sha256: string): Promise<string | undefined> {
  const hash = createHash("sha256");
  try {
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  } catch (error) {
    return (error as Error).message;
  }
  const isSame = hash.digest("hex") === sha256;
  return isSame ? undefined : "its SHA-256 is not the one that it had when it was written";
}

/**
 * Deletes a backup, unless a command writes to it. `backup.json` goes last. So if this is stopped, the directory is
 * still a backup, which the next call deletes.
 */
export async function deleteIfIdle(directory: string): Promise<boolean> {
  let lock: BackupLock;
  try {
    lock = await lockBackup(directory);
  } catch (error) {
    if (error instanceof CliError) return false;
    throw error;
  }
  try {
    for (const name of await namesIn(directory)) {
      if (name !== FACTS && !LOCKS.test(name)) await rm(join(directory, name), { recursive: true });
    }
  } finally {
    // NFS cannot delete a directory while one of its files is open.
    lock.release();
  }
  await rm(directory, { recursive: true });
  return true;
}

function damaged(directory: string, name: string, why: string, otherWay = ""): CliError {
  const path = join(directory, name);
  const fault = existsSync(path) ? `is damaged: ${why}` : "is missing";
  const message = `${path} ${fault}. Use another copy of the backup${otherWay}`;
  return new CliError("storage", message, { file: name });
}

async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return [];
    throw new CliError("usage", `cannot read ${directory}: ${message}`);
  }
}

/** Only for its owner, as each file in it (`BACKUP_FILE_MODE`). */
async function create(directory: string): Promise<void> {
  const path = resolve(directory);
  const first = await mkdir(path, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = path; made.length >= first.length; made = dirname(made)) syncName(made);
}

async function replace(path: string, text: string, lock?: BackupLock): Promise<void> {
  lock?.confirm?.();
  await writeFile(`${path}.new`, text, { mode: BACKUP_FILE_MODE, flush: true });
  lock?.confirm?.();
  renameDurably(`${path}.new`, path);
}
