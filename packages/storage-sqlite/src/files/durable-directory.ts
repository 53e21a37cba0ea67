import { closeSync, fsync, fsyncSync, openSync } from "node:fs";
import { mkdir, open, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { StorageError } from "@coterie/shard-engine";
import { storageErrorOf } from "../sqlite-error.ts";
import { noLocksIn, refusesLocks } from "./file-locks.ts";
import { ownDirectoryLike, PRIVATE_DIRECTORY } from "./private-files.ts";

/**
 * Creates a directory completely or not at all. It is filled under another name and then renamed. It is durable when
 * the promise resolves. Throws `StorageError` if `directory` exists.
 */
export async function makeDirectory(
  directory: string,
  fill: (directory: string) => Promise<void>,
): Promise<void> {
  const partial = join(dirname(directory), `.${basename(directory)}.partial`);
  try {
    if (await exists(directory)) {
      throw new StorageError("io", `${directory} exists already: name a new directory`);
    }
    await rm(partial, { recursive: true, force: true });
    await ensureDirectory(partial);
    // A copy by SQLite would wait for its lock for ever.
    if (refusesLocks(partial)) throw noLocksIn(directory);
    await fill(partial);
    await syncDirectory(partial);
    await rename(partial, directory);
    await syncDirectory(dirname(directory));
  } catch (error) {
    await rm(partial, { recursive: true, force: true }).catch(() => undefined);
    throw storageErrorOf(error, directory);
  }
}

/** Creates a directory and its missing parents for one user, and makes them durable. Throws `StorageError`. */
export async function ensureDirectory(directory: string): Promise<void> {
  try {
    const first = await mkdir(directory, { recursive: true, mode: PRIVATE_DIRECTORY });
    if (first === undefined) return;
    for (let created = directory; created.length >= first.length; created = dirname(created)) {
      ownDirectoryLike(dirname(first), created);
      await syncDirectory(dirname(created));
    }
  } catch (error) {
    throw storageErrorOf(error, directory);
  }
}

/** Makes the names in a directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, "r");
  try {
    // Under Yarn's Plug'n'Play, a file handle cannot sync by itself.
    await promisify(fsync)(handle.fd);
  } finally {
    await handle.close();
  }
}

/** Like `syncDirectory`, for callers that cannot wait for a promise. */
export function syncDirectoryNow(directory: string): void {
  const descriptor = openSync(directory, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

async function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
