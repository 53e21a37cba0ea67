import { BackupError, type Damage } from "../model/backup-error.ts";
import type { Directory } from "../ports/directory.ts";
/** What a reader has found in a file. */
export type Reading<T> = { readonly type: "read"; readonly value: T } | Damage;

/** Runs `read`, which throws if the file does not have its format. */
export async function tryReading<T>(
  directory: Directory,
  name: string,
  read: () => Promise<T>,
): Promise<Reading<T>> {
  try {
    return { type: "read", value: await read() };
  } catch (error) {
    if (!(await directory.has(name))) return { type: "missing" };
    return { type: "malformed", detail: (error as Error).message };
  }
}

/** Undefined if the file has this checksum. */
export async function damageOf(
  directory: Directory,
  name: string,
  sha256: string,
): Promise<Damage | undefined> {
  const found = await tryReading(directory, name, async () => {
    const hash = directory.machine.codecs.sha256();
    for await (const chunk of directory.chunks(name)) hash.update(chunk);
    return hash.digest("hex");
  });
  if (found.type !== "read") return found;
  return found.value === sha256 ? undefined : { type: "checksum" };
}

export function damaged(
  directory: Directory,
  name: string,
  damage: Damage,
  canLeaveOut = false,
): BackupError {
  return new BackupError({
    type: "damaged",
    path: directory.pathOf(name),
    name,
    damage,
    canLeaveOut,
  });
}
