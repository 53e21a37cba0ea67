import { createRequire } from "node:module";
import { StorageError } from "@coterie/shard-engine";
import Database from "better-sqlite3";

const USE_URI = "SQLITE_USE_URI";

const { version } = createRequire(import.meta.url)("better-sqlite3/package.json") as {
  version: string;
};

/** From version 13 on, better-sqlite3 comes with its binaries. Version 12 is compiled when it is installed. */
const isPrebuilt = Number.parseInt(version, 10) >= 13;

/** Opens a connection that waits for no lock. Throws `StorageError` if there is no binary for this machine. */
export function openDatabase(file: string, readonly = false): Database.Database {
  // An older Node would crash without a message.
  if (isPrebuilt && Number(process.versions["napi"]) < 10) {
    throw noBinary(
      `needs Node 22.14 or newer (not 23.0 to 23.5), and this is ${process.versions.node}`,
    );
  }
  // `openToRead` needs names that are URIs. better-sqlite3 looks at this variable when it opens its first database.
  const usesUris = process.env[USE_URI];
  process.env[USE_URI] = "1";
  try {
    return new Database(file, { timeout: 0, readonly });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (!isPrebuilt || (code !== "ERR_DLOPEN_FAILED" && code !== "MODULE_NOT_FOUND")) throw error;
    // biome-ignore lint/plugin: Node appends the stack of modules in further lines
    throw noBinary(`has no binary that runs on this machine (${message.split("\n")[0]})`);
  } finally {
    if (usesUris === undefined) delete process.env[USE_URI];
    else process.env[USE_URI] = usesUris;
  }
}

function noBinary(reason: string): StorageError {
  return new StorageError(
    "io",
    `better-sqlite3 ${version} ${reason}. Version 12 works with a C++ compiler, make and python3. ` +
      "In a project, run `npm pkg set allowScripts.better-sqlite3=true --json && npm install --save-exact better-sqlite3@12.11.1` " +
      "(with pnpm or Yarn: override better-sqlite3 with this version). " +
      "For a global installation, run the same in `$(npm root --global)/coterie`. " +
      "In a clone of Coterie, run `npm run build`",
  );
}
