import { StorageError } from "@coterie/shard-engine";
import Database from "better-sqlite3";

const USE_URI = "SQLITE_USE_URI";

/** Opens a connection that waits for no lock. Throws `StorageError` if there is no binary for this machine. */
export function openDatabase(file: string, readonly = false): Database.Database {
  // `openToRead` needs names that are URIs. better-sqlite3 looks at this variable when it opens its first database.
  const usesUris = process.env[USE_URI];
  process.env[USE_URI] = "1";
  try {
    return new Database(file, { timeout: 0, readonly });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "ERR_DLOPEN_FAILED" && code !== "MODULE_NOT_FOUND") throw error;
    // biome-ignore lint/plugin: Node appends the stack of modules in further lines
    throw noBinary(message.split("\n")[0]!);
  } finally {
    if (usesUris === undefined) delete process.env[USE_URI];
    else process.env[USE_URI] = usesUris;
  }
}

function noBinary(reason: string): StorageError {
  return new StorageError(
    "io",
    `better-sqlite3 has no binary that runs on this machine (${reason}). ` +
      "With a C++ compiler, make and python3, compile it: `npm explore better-sqlite3 -- npm run build-release`. " +
      "For a global installation, run that in `$(npm root --global)/coterie`",
  );
}
