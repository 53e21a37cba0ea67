import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createWriteStream, readlinkSync, realpathSync, rmSync } from "node:fs";
import { rm, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { Writable } from "node:stream";
import { getSystemErrorMap } from "node:util";
import { CliError } from "../../cli-error.ts";
import { cleanUpAtSignals } from "../process/clean-up-at-signals.ts";
import { renameDurably } from "./durable-files.ts";

/**
 * Writes a file that the user names. A regular file appears when it is complete, and until then an older one stays. It
 * keeps its permissions, and a link to it stays a link. Anything else, such as a named pipe or a device, is written to
 * directly, because a new file would take its place. Throws `CliError` if the system refuses something.
 */
export async function writeUserFile<T>(
  file: string,
  write: (output: Writable) => Promise<T>,
  modeIfNew = 0o666,
): Promise<T> {
  let partial: string | undefined;
  let output: Writable | undefined;
  const release = cleanUpAtSignals(() => {
    if (partial !== undefined) rmSync(partial, { force: true });
  });
  try {
    const there = await stat(file).catch(ifMissing);
    const isReplaced = there === undefined || there.isFile();
    const target = isReplaced ? behindLinks(file) : file;
    // Two exports to one file may run at the same time. The last one that ends wins.
    if (isReplaced) partial = `${target}.${randomBytes(4).toString("hex")}.partial`;
    output = createWriteStream(partial ?? target, {
      flush: isReplaced,
      mode: there === undefined ? modeIfNew : there.mode & 0o777,
    });
    // The disk may refuse a line at any time, even while the next one is still being made.
    const refused = new Promise<never>((_, reject) => output!.once("error", reject));
    const result = await Promise.race([refused, write(output)]);
    output.end();
    await Promise.race([refused, once(output, "close")]);
    if (partial !== undefined) renameDurably(partial, target);
    return result;
  } catch (error) {
    output?.destroy();
    if (partial !== undefined) {
      // The stream may still be opening the file, and would create it after it was deleted.
      if (output?.closed === false) await new Promise((resolve) => output!.once("close", resolve));
      await rm(partial, { force: true });
    }
    if (error instanceof CliError || !(error instanceof Error) || !("syscall" in error))
      throw error;
    const isMissing = "code" in error && error.code === "ENOENT";
    const why = isMissing ? "its directory does not exist" : error.message;
    throw new CliError("usage", `cannot write ${file}: ${why}`, {}, { cause: error });
  } finally {
    release();
  }
}

/** Says which file the system has refused, and why. Undefined if the error is about something else. */
export function fileFault(error: unknown): string | undefined {
  const { path, errno = 0, message } = error as Partial<NodeJS.ErrnoException>;
  if (!(error instanceof Error) || typeof path !== "string" || !("syscall" in error))
    return undefined;
  const [, reason = message] = getSystemErrorMap().get(errno) ?? [];
  return `cannot use ${path}: ${reason}`;
}

/** The file behind symbolic links, which may still have to be made. */
export function behindLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch (error) {
    ifMissing(error);
    const next = linkAt(path);
    return next === undefined ? path : behindLinks(resolve(dirname(path), next));
  }
}

function linkAt(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

function ifMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
}
