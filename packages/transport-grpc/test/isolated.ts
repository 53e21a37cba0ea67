import { execFile, spawnSync } from "node:child_process";
import { promisify } from "node:util";

const UNSHARE = ["-rnm", "sh", "-ec"];
const LOOPBACK = "ip link set lo up mtu 1500";

/** Whether this user can make a network of its own. That needs Linux, `unshare` and `ip`. */
export const canIsolate: boolean = spawnSync("unshare", [...UNSHARE, LOOPBACK]).status === 0;

/**
 * Runs a program of `programs/` in a network of its own, after the shell commands `setup`. Resolves to its output. The
 * programs use the built package.
 */
export async function runIsolated(
  setup: string,
  program: string,
  ...args: string[]
): Promise<string> {
  const path = new URL(`programs/${program}`, import.meta.url).pathname;
  const script = `${LOOPBACK}\n${setup}\nexec "$@"`;
  const words = [...UNSHARE, script, "-", process.execPath, path, ...args];
  const { stdout } = await promisify(execFile)("unshare", words, { timeout: 120_000 });
  return stdout.trim();
}
