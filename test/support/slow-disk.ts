import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** Builds slow-disk.c in the directory. A program that is started behind the returned words has that disk. */
export function slowDisk(directory: string, cachedPages = 4_096): string[] {
  const [source, library] = [join(import.meta.dirname, "slow-disk.c"), join(directory, "slow.so")];
  const slots = `-DSLOT_BITS=${Math.log2(cachedPages)}`;
  execFileSync("cc", ["-O2", "-shared", "-fPIC", slots, source, "-o", library]);
  return ["env", `LD_PRELOAD=${library}`];
}
