// Prints the CPU time of each test file, with that of the processes which it has started and awaited. The time on the
// clock says little, because files run side by side, and many of them wait.
import { existsSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, expect } from "vitest";

/** Node does not tell the time of child processes. Linux does, in ticks of 10 ms. */
const STAT = "/proc/self/stat";

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  const fields = existsSync(STAT) ? readFileSync(STAT, "utf8").split(") ").at(-1)!.split(" ") : [];
  return (user + system) / 1_000 + 10 * (Number(fields[13] ?? 0) + Number(fields[14] ?? 0));
}

const beforeMs = cpuMs();
afterAll(() => {
  if (process.env["COTERIE_TIER"] === undefined) return;
  const file = relative(`${import.meta.dirname}/..`, expect.getState().testPath!);
  process.stdout.write(`CPU ${Math.round(cpuMs() - beforeMs)} ms ${file}\n`);
});
