import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Builds slow-disk.c in the directory. A program that is started behind the returned words has that disk. */
export function slowDisk(directory: string, cachedPages = 4_096): string[] {
  return preload("slow-disk", directory, `SLOT_BITS=${Math.log2(cachedPages)}`);
}

/** The same for a disk whose syncs wait while the directory has a file that is named after the process id. */
export function stallingDisk(directory: string): string[] {
  return preload("stalling-disk", directory, `DIRECTORY=${JSON.stringify(directory)}`);
}

function preload(name: string, directory: string, macro: string): string[] {
  const [source, library] = [join(import.meta.dirname, `${name}.c`), join(directory, `${name}.so`)];
  execFileSync("cc", ["-O2", "-shared", "-fPIC", `-D${macro}`, source, "-o", library]);
  return ["env", `LD_PRELOAD=${library}`];
}
