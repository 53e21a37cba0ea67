import { createHash } from "node:crypto";
import { fsync } from "node:fs";
import { type FileHandle, lstat, mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, resolve } from "node:path";
import { promisify } from "node:util";
import { crc32 } from "node:zlib";
import {
  BACKUP_FILE_MODE,
  BackupError,
  Directory,
  type Disk,
  diskError,
  isDiskError,
  type Machine,
  type WritableFile,
} from "@coterie/backup";
import { systemClock, systemRandom, systemTimers } from "@coterie/core";
import { DirectoryLock, StorageError } from "@coterie/storage-node";
import { diskSpaceOf } from "@coterie/storage-node/internal";
import { renameDurably, syncName } from "../shared/output/durable-files.ts";

const disk: Disk = {
  get temporaryPath() {
    return resolve(tmpdir());
  },
  list: (path) => readdir(path),
  async stat(path) {
    try {
      const own = await lstat(path);
      const { size, mtimeMs } = own.isSymbolicLink() ? await stat(path) : own;
      return { bytes: size, writtenMs: mtimeMs, isDirectory: own.isDirectory() };
    } catch (error) {
      if (isDiskError(error, "ENOENT", "ENOTDIR")) return undefined;
      throw error;
    }
  },
  open: async (path) => fileOf(await open(path)),
  create: async (path) => fileOf(await open(path, "w+", BACKUP_FILE_MODE)),
  rename: async (from, to) => renameDurably(from, to),
  remove: (path) => rm(path, { recursive: true, force: true }),
  async makeDirectory(path) {
    const first = await mkdir(path, { recursive: true, mode: 0o700 });
    if (first === undefined) return;
    for (let made = path; made.length >= first.length; made = dirname(made)) syncName(made);
  },
  async freeBytes(path) {
    try {
      const { sizeBytes, freeBytes } = await diskSpaceOf(path);
      return sizeBytes === 0 ? Infinity : freeBytes;
    } catch (error) {
      if (isDiskError(error, "ENOSYS", "ENOTSUP")) return Infinity;
      throw error;
    }
  },
  async lock(path) {
    try {
      return new DirectoryLock(path);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      if (error.kind === "full") throw diskError("ENOSPC", "lock", path, error.message);
      throw new BackupError({ type: "inUse", path, detail: error.message });
    }
  },
};

/** The ports of `@coterie/backup` on this machine. */
export const localMachine: Machine = {
  disk,
  clock: systemClock,
  timers: systemTimers,
  random: systemRandom,
  codecs: {
    sha256: () => createHash("sha256"),
    crc32,
    toBase64: (bytes) => bufferOf(bytes).toString("base64"),
    fromBase64: (text) => Buffer.from(text, "base64"),
    toText: (bytes) => bufferOf(bytes).toString(),
  },
};

export function localDirectory(path: string): Directory {
  return new Directory(localMachine, resolve(path));
}

function fileOf(handle: FileHandle): WritableFile {
  return {
    async read(position, length) {
      const { buffer, bytesRead } = await handle.read({
        buffer: Buffer.allocUnsafe(length),
        position,
      });
      return buffer.subarray(0, bytesRead);
    },
    append: (bytes) => handle.writeFile(bytes),
    // Under Yarn's Plug'n'Play, a file handle cannot sync by itself.
    sync: () => promisify(fsync)(handle.fd),
    close: () => handle.close(),
  };
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
