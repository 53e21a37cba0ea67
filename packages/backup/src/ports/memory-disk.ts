import { base64Decode, base64Encode, getTextEncoding } from "@bufbuild/protobuf/wire";
import { type Clock, xxh64 } from "@coterie/core";
import { BackupError } from "../model/backup-error.ts";
import { joinBytes } from "./directory.ts";
import {
  type BackupLock,
  type Codecs,
  type Disk,
  diskError,
  type FileFacts,
  type ReadableFile,
  type WritableFile,
} from "./machine.ts";

interface MemoryFile {
  bytes: Uint8Array;
  syncedBytes: number;
  writtenMs: number;
}

/** Files in this directory take no space of the volume. */
const TEMPORARY = "/tmp";

/** The content of a disk in memory, for simulations and tests. It outlives the processes that use it. */
export class MemoryVolume {
  /** By their paths. */
  readonly files = new Map<string, MemoryFile>();
  readonly directories = new Set<string>([TEMPORARY]);
  readonly locked = new Set<string>();
  /** A file that is being written takes space even without a name. */
  readonly writing = new Set<MemoryFile>();
  readonly clock: Pick<Clock, "nowMs">;
  capacityBytes = Infinity;

  constructor(clock: Pick<Clock, "nowMs">) {
    this.clock = clock;
  }

  get usedBytes(): number {
    const named = [...this.files].flatMap(([path, file]) => (takesSpace(path) ? file : []));
    return [...new Set([...named, ...this.writing])].reduce(
      (sum, { bytes }) => sum + bytes.length,
      0,
    );
  }

  /** Ends all locks, and loses what was not synced. */
  cutPower(): void {
    this.locked.clear();
    this.writing.clear();
    for (const file of this.files.values()) file.bytes = file.bytes.subarray(0, file.syncedBytes);
  }
}

/** Runs before each call. It may let time pass, throw a `diskError`, or never end, as in a process that is killed. */
export type OnDiskCall = (syscall: string, path: string) => Promise<void> | void;

/** A `MemoryVolume` as one process sees it. */
export class MemoryDisk implements Disk {
  readonly temporaryPath = TEMPORARY;
  readonly #volume: MemoryVolume;
  readonly #onCall: OnDiskCall;

  constructor(volume: MemoryVolume, onCall: OnDiskCall = () => {}) {
    this.#volume = volume;
    this.#onCall = onCall;
  }

  async list(path: string): Promise<string[]> {
    await this.#onCall("scandir", path);
    if (!this.#volume.directories.has(path)) throw diskError("ENOENT", "scandir", path);
    const names = this.#below(path).map((each) => each.slice(path.length + 1));
    return names.filter((name) => !name.includes("/")).sort();
  }

  async stat(path: string): Promise<FileFacts | undefined> {
    await this.#onCall("stat", path);
    if (this.#volume.directories.has(path)) return { bytes: 0, writtenMs: 0, isDirectory: true };
    const file = this.#volume.files.get(path);
    return file && { bytes: file.bytes.length, writtenMs: file.writtenMs, isDirectory: false };
  }

  async open(path: string): Promise<ReadableFile> {
    await this.#onCall("open", path);
    const file = this.#existing("open", path);
    return {
      read: (position, length) => this.#read(path, file, position, length),
      close: async () => {},
    };
  }

  async create(path: string): Promise<WritableFile> {
    await this.#onCall("creat", path);
    if (!this.#volume.directories.has(parentOf(path))) throw diskError("ENOENT", "creat", path);
    const file: MemoryFile = {
      bytes: new Uint8Array(0),
      syncedBytes: 0,
      writtenMs: this.#volume.clock.nowMs(),
    };
    this.#volume.files.set(path, file);
    if (takesSpace(path)) this.#volume.writing.add(file);
    return {
      read: (position, length) => this.#read(path, file, position, length),
      append: async (bytes) => {
        await this.#onCall("write", path);
        if (bytes.length > this.#freeBytes(path)) throw diskError("ENOSPC", "write", path);
        file.bytes = joinBytes([file.bytes, bytes]);
        file.writtenMs = this.#volume.clock.nowMs();
      },
      sync: async () => {
        await this.#onCall("fsync", path);
        file.syncedBytes = file.bytes.length;
      },
      close: async () => void this.#volume.writing.delete(file),
    };
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#onCall("rename", to);
    this.#volume.files.set(to, this.#existing("rename", from));
    this.#volume.files.delete(from);
  }

  async remove(path: string): Promise<void> {
    await this.#onCall("unlink", path);
    for (const each of [path, ...this.#below(path)]) {
      this.#volume.files.delete(each);
      this.#volume.directories.delete(each);
    }
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#onCall("mkdir", path);
    for (let each = path; each !== ""; each = parentOf(each)) this.#volume.directories.add(each);
  }

  async freeBytes(path: string): Promise<number> {
    await this.#onCall("statfs", path);
    return this.#freeBytes(path);
  }

  async lock(path: string): Promise<BackupLock> {
    if (this.#volume.locked.has(path)) throw new BackupError({ type: "inUse", path });
    this.#volume.locked.add(path);
    return { release: () => this.#volume.locked.delete(path) };
  }

  async #read(
    path: string,
    file: MemoryFile,
    position: number,
    length: number,
  ): Promise<Uint8Array> {
    await this.#onCall("read", path);
    return file.bytes.slice(position, position + length);
  }

  #existing(syscall: string, path: string): MemoryFile {
    const file = this.#volume.files.get(path);
    if (file === undefined) throw diskError("ENOENT", syscall, path);
    return file;
  }

  #below(path: string): string[] {
    return [...this.#volume.files.keys(), ...this.#volume.directories].filter((each) =>
      each.startsWith(`${path}/`),
    );
  }

  #freeBytes(path: string): number {
    const isLimited = this.#volume.capacityBytes < Infinity && takesSpace(path);
    return isLimited ? Math.max(0, this.#volume.capacityBytes - this.#volume.usedBytes) : Infinity;
  }
}

function takesSpace(path: string): boolean {
  return !path.startsWith(TEMPORARY);
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

/** For files that never leave a `MemoryDisk`. Both checksums are XXH64, which a browser can compute synchronously. */
export const MEMORY_CODECS: Codecs = {
  sha256() {
    const parts: Uint8Array[] = [];
    return {
      update(bytes) {
        parts.push(bytes);
        return this;
      },
      digest() {
        const { high, low } = xxh64(joinBytes(parts));
        return [high, low].map((half) => half.toString(16).padStart(32, "0")).join("");
      },
    };
  },
  crc32: (bytes, start) => (xxh64(bytes).low ^ start) >>> 0,
  toBase64: base64Encode,
  fromBase64: base64Decode,
  toText: (bytes) => getTextEncoding().decodeUtf8(bytes),
};
