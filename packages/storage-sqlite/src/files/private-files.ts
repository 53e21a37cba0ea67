import {
  accessSync,
  closeSync,
  constants,
  fchownSync,
  openSync,
  readdirSync,
  statSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";

// Files and directories that hold data are for their owner only. What exists keeps its permissions and its owner.

export const PRIVATE_DIRECTORY = 0o700;
export const PRIVATE_FILE = 0o600;

/**
 * Creates an empty file, if it is missing. SQLite takes it for a new database, and gives the files that it keeps beside
 * it the same permissions and owner. If the file cannot be created, SQLite will say why.
 */
export function createPrivateFile(file: string): void {
  let handle: number;
  try {
    handle = openSync(file, "wx", PRIVATE_FILE);
  } catch {
    return;
  }
  giveToOwnerOf(dirname(file), handle);
}

/** For a directory that was just created. `place` is the one that was there before. */
export function ownDirectoryLike(place: string, directory: string): void {
  if (process.getuid?.() !== 0) return;
  const { O_DIRECTORY, O_NOFOLLOW, O_RDONLY } = constants;
  giveToOwnerOf(place, openSync(directory, O_RDONLY | O_DIRECTORY | O_NOFOLLOW));
}

/**
 * Names the first file that this process may not read and write: of a directory, or of a database and those beside it.
 * SQLite only says that it cannot open one. Undefined if permissions are not the cause.
 */
export function whyNotPermitted(path: string): string | undefined {
  try {
    const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory();
    const directory = isDirectory ? path : dirname(path);
    const isOurs = (name: string): boolean =>
      isDirectory ? /^(lock|shard-)/.test(name) : name.startsWith(basename(path));
    const names = isDenied(directory) ? [""] : readdirSync(directory).filter(isOurs);
    const denied = names.map((name) => join(directory, name)).find(isDenied);
    if (denied === undefined) return undefined;
    const [{ uid, mode }, own] = [statSync(denied), process.getuid?.()];
    const cure =
      uid === own
        ? `its permissions are ${(mode & 0o777).toString(8)}: run \`chmod -R u+rwX ${directory}\``
        : `it belongs to user ${uid}, and this process runs as user ${own}: run \`sudo chown -R ${own} ${directory}\``;
    return `no permission to read and write ${denied}, because ${cure}`;
  } catch {
    return undefined;
  }
}

function isDenied(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EACCES";
  }
}

/**
 * An operator may repair as root what a service with a user of its own must write later. Closes the handle. A path
 * would not be safe here, because the owner of the directory could put a link in its place.
 */
function giveToOwnerOf(directory: string, handle: number): void {
  try {
    if (process.getuid?.() !== 0) return;
    const { uid, gid } = statSync(directory);
    fchownSync(handle, uid, gid);
  } catch {
    // In some containers, root has no permission to do this.
  } finally {
    closeSync(handle);
  }
}
