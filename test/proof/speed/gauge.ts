// Measures the speed of the nodes' core, which on a shared machine can halve from one second to the next.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { separateCores } from "./cores.ts";
import { mean } from "./offered-load.ts";

const SAMPLES_A_SECOND = 10;
/** Prints the CPU time of a fixed piece of work again and again. It is short, so that the nodes keep their CPU. */
const PROGRAM = `
  const rows = Array.from({ length: 40 }, (_, n) => ({ key: "user" + n, n, tags: [n, n + 1] }));
  setInterval(() => {
    const before = process.cpuUsage();
    for (let round = 0; round < 25; round++) JSON.parse(JSON.stringify(rows));
    const { user, system } = process.cpuUsage(before);
    console.log(user + system);
  }, ${1_000 / SAMPLES_A_SECOND});
  process.stdin.on("end", () => process.exit()).resume();
`;

/** Also resolves to the speed in each whole second of the work. Only the ratios of speeds have a meaning. */
export async function withSpeeds<T>(
  seconds: number,
  work: () => Promise<T>,
): Promise<[result: T, speeds: number[]]> {
  const [program = "", ...args] = [...separateCores().nodes, process.execPath, "-e", PROGRAM];
  const gauge = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  const samples: { readonly atMs: number; readonly cpuUs: number }[] = [];
  const lines = createInterface(gauge.stdout);
  lines.on("line", (line) => samples.push({ atMs: performance.now(), cpuUs: Number(line) }));
  try {
    await once(lines, "line");
    const beganMs = performance.now();
    const result = await work();
    const speeds = Array.from({ length: Math.floor(seconds) }, (_, second) => {
      const distanceMs = (atMs: number): number =>
        Math.abs(atMs - beganMs - 1_000 * (second + 0.5));
      const nearest = samples.toSorted((a, b) => distanceMs(a.atMs) - distanceMs(b.atMs));
      return mean(nearest.slice(0, SAMPLES_A_SECOND).map(({ cpuUs }) => 1 / cpuUs));
    });
    return [result, speeds];
  } finally {
    gauge.kill();
  }
}
