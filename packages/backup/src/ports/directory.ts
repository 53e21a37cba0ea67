import type { BackupLock, FileFacts, Machine, ReadableFile, WritableFile } from "./machine.ts";

const CHUNK_BYTES = 256 * 1024;

/** A directory of a machine. It need not exist. Each call throws `DiskError`. */
export class Directory {
  readonly machine: Machine;
  /** Absolute. */
  readonly path: string;

  constructor(machine: Machine, path: string) {
    this.machine = machine;
    this.path = path;
  }

  get name(): string {
    return this.path.slice(this.path.lastIndexOf("/") + 1);
  }

  get parent(): Directory {
    return new Directory(this.machine, this.path.slice(0, this.path.lastIndexOf("/")) || "/");
  }

  child(name: string): Directory {
    return new Directory(this.machine, this.pathOf(name));
  }

  pathOf(name: string): string {
    return this.path === "/" ? `/${name}` : `${this.path}/${name}`;
  }

  make(): Promise<void> {
    return this.machine.disk.makeDirectory(this.path);
  }

  /** Keeps other backups out of the directory, and creates it. */
  async lock(): Promise<BackupLock> {
    await this.make();
    return this.machine.disk.lock(this.path);
  }

  list(): Promise<string[]> {
    return this.machine.disk.list(this.path);
  }

  freeBytes(): Promise<number> {
    return this.machine.disk.freeBytes(this.path);
  }

  stat(name: string): Promise<FileFacts | undefined> {
    return this.machine.disk.stat(this.pathOf(name));
  }

  async has(name: string): Promise<boolean> {
    return (await this.stat(name)) !== undefined;
  }

  open(name: string): Promise<ReadableFile> {
    return this.machine.disk.open(this.pathOf(name));
  }

  create(name: string): Promise<WritableFile> {
    return this.machine.disk.create(this.pathOf(name));
  }

  rename(from: string, to: string): Promise<void> {
    return this.machine.disk.rename(this.pathOf(from), this.pathOf(to));
  }

  remove(name: string): Promise<void> {
    return this.machine.disk.remove(this.pathOf(name));
  }

  /** Opens the file when the first chunk is asked for. */
  async *chunks(name: string, chunkBytes = CHUNK_BYTES): AsyncGenerator<Uint8Array> {
    const file = await this.open(name);
    try {
      yield* chunksOf(file, chunkBytes);
    } finally {
      await file.close();
    }
  }

  async read(name: string): Promise<Uint8Array> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.chunks(name)) chunks.push(chunk);
    return joinBytes(chunks);
  }

  /** After a crash, the file has its old content or the new one. */
  async replace(name: string, bytes: Uint8Array): Promise<void> {
    const file = await this.create(`${name}.new`);
    try {
      await file.append(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await this.rename(`${name}.new`, name);
  }
}

/** Reads one chunk ahead, so that the disk works while the caller does. */
export async function* chunksOf(
  file: ReadableFile,
  chunkBytes: number,
): AsyncGenerator<Uint8Array> {
  let next = file.read(0, chunkBytes);
  for (let position = 0; ;) {
    const chunk = await next;
    if (chunk.length === 0) return;
    position += chunk.length;
    next = file.read(position, chunkBytes);
    // The caller may never ask for this chunk.
    next.catch(() => {});
    yield chunk;
  }
}

export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
