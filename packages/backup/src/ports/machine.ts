import { type Clock, type Random, randomBytes, type Timers, toHex } from "@coterie/core";
/** The machine on which a backup is written or read. */
export interface Machine {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly timers: Pick<Timers, "after">;
  readonly random: Random;
  readonly codecs: Codecs;
}

/**
 * The permissions of every file of a backup. Whoever reads it reads all data of the cluster, and its directory may be
 * an older one that others can read.
 */
export const BACKUP_FILE_MODE = 0o600;

/** A file system, with absolute paths. Each call throws `DiskError`. */
export interface Disk {
  /** The directory for the temporary files of readers. */
  readonly temporaryPath: string;
  list(path: string): Promise<string[]>;
  /** Undefined if nothing has this name. */
  stat(path: string): Promise<FileFacts | undefined>;
  open(path: string): Promise<ReadableFile>;
  /** Makes an empty file, also in place of another one. */
  create(path: string): Promise<WritableFile>;
  /** The new name outlasts a power cut. The content does only if it was synced. */
  rename(from: string, to: string): Promise<void>;
  /** Deletes a file or a whole directory, if it exists. An open file can still be used. */
  remove(path: string): Promise<void>;
  /** Also makes the directories above it. */
  makeDirectory(path: string): Promise<void>;
  /** `Infinity` if the file system does not tell. */
  freeBytes(path: string): Promise<number>;
  /** Throws the fault `inUse` if another command has the directory. */
  lock(path: string): Promise<BackupLock>;
}

export interface FileFacts {
  readonly bytes: number;
  /** When it was last changed, in wall time. */
  readonly writtenMs: number;
  /** False for a link to a directory. */
  readonly isDirectory: boolean;
}

export interface ReadableFile {
  /** Returns no bytes at the end of the file. */
  read(position: number, length: number): Promise<Uint8Array>;
  /** May be called several times. */
  close(): Promise<void>;
}

export interface WritableFile extends ReadableFile {
  append(bytes: Uint8Array): Promise<void>;
  sync(): Promise<void>;
}

/** Keeps other backups out of a directory. */
export interface BackupLock {
  release(): void;
}

/** Functions that a platform computes many times faster than portable code would. */
export interface Codecs {
  sha256(): Checksum;
  crc32(bytes: Uint8Array, start: number): number;
  toBase64(bytes: Uint8Array): string;
  fromBase64(text: string): Uint8Array;
  /** Decodes UTF-8, and replaces what is not valid. */
  toText(bytes: Uint8Array): string;
}

export interface Checksum {
  update(bytes: Uint8Array): Checksum;
  digest(encoding: "hex"): string;
}

/** An error of the operating system, as Node throws it. */
export interface DiskError extends Error {
  readonly code: string;
  readonly syscall: string;
}

export function diskError(
  code: string,
  syscall: string,
  path: string,
  message = `${code}: ${syscall} '${path}'`,
): DiskError {
  return Object.assign(new Error(message), { code, syscall });
}

/** With `codes`, the error must have one of them. */
export function isDiskError(error: unknown, ...codes: readonly string[]): error is DiskError {
  if (!(error instanceof Error && "syscall" in error)) return false;
  return codes.length === 0 || codes.includes((error as DiskError).code);
}

/** A UUID of version 4. */
export function randomId({ random }: Machine): string {
  return toHex(randomBytes(random, 15)).replace(/(.{8})(.{4})(.{3})(.{3})/, "$1-$2-4$3-8$4-");
}
