import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { countTests, timesOfFiles } from "./count.mjs";
import { failuresOf } from "./failures.mjs";
import { Failure, root, run } from "./processes.mjs";
import { build, linkCommand, turboFlags } from "./steps.mjs";

/** What each tier runs in addition to its test files (tools/test-tiers.ts). Each is a script of the root. */
const checksOf = {
  quick: ["lint", "typecheck:tests", "deps", "knip", "sherif", "proto"],
  full: ["packages"],
};
const checks = Object.values(checksOf).flat();
const suites = ["test", "test:tools"];
/**
 * The package whose tests start clusters of real processes. It runs after the others. A node waits only half a second
 * for some answers of its peers, so next to compilers it would take them for unreachable.
 */
const realClusters = "@coterie/test";
/** In the full tier, simulations use the CPU that the clusters leave. `vitest.config.ts` lowers their priority. */
const lastOf = { quick: [realClusters], full: [realClusters, "@coterie/simulator"] };

/** @typedef {import("./count.mjs").Count} Count */
/** @typedef {{ taskId: string, task: string, directory: string, logFile: string, execution?: { exitCode: number | null, startTime: number, endTime: number }, cache: { status: string } }} Task */

/**
 * Builds, runs one tier and prints `N passed, N failed` as the last line.
 * @param {NodeJS.ProcessEnv} toolchain
 * @param {"quick" | "full"} tier
 */
export async function runTests(toolchain, tier) {
  // Tools and killed processes leave files behind. Some tests run commands as another user, who needs this folder too.
  const temporary = mkdtempSync(join(tmpdir(), "coterie-"));
  chmodSync(temporary, 0o1777);
  process.once("exit", () => rmSync(temporary, { recursive: true, force: true }));
  const env = { ...toolchain, COTERIE_TIER: tier, TMPDIR: temporary };
  try {
    await build(env);
  } catch (error) {
    // The packages that could be built are still tested. The failed build is counted below.
    if (!(error instanceof Failure) || error.exitCode !== 1) throw error;
  }
  linkCommand();
  const last = lastOf[tier];
  const runs = [
    await runTasks(env, [...suites, ...checksOf[tier], ...last.map((name) => `--filter=!${name}`)]),
    await runTasks(env, ["test", ...last.map((name) => `--filter=${name}`)]),
  ];
  const hasFailed = runs.some(({ code }) => code !== 0);
  // Both runs list the builds.
  const byId = new Map(runs.flatMap((ran) => ran.tasks).map((task) => [task.taskId, task]));
  const tasks = [...byId.values()];
  listCpuTimes(tasks, tier);
  const total = { passed: 0, failed: 0 };
  for (const task of tasks) {
    const { passed, failed } = count(task);
    total.passed += passed;
    total.failed += failed;
    if (failed === 0) continue;
    // Printed again, because the first message is far above, and perhaps only the end of the log is kept.
    console.log(`failed: ${task.taskId}${failed > 1 ? ` (${failed})` : ""}`);
    console.log(failuresOf(readLog(task)).replace(/^/gm, "  "));
  }
  const ours = tasks.filter(({ task }) => [...suites, ...checks].includes(task));
  const cached = ours.filter(({ cache }) => cache.status === "HIT").length;
  if (hasFailed && total.failed === 0) total.failed = 1; // turbo itself has failed and has printed the reason
  console.log(
    `${ours.length} suites and checks, ${cached} of them unchanged since they last passed`,
  );
  console.log(`${total.passed} passed, ${total.failed} failed`);
  return total.failed > 0 ? 1 : 0;
}

/**
 * @param {NodeJS.ProcessEnv} env
 * @param {string[]} selection Names of tasks, and a filter of packages.
 * @returns {Promise<{ code: number, tasks: Task[] }>}
 */
async function runTasks(env, selection) {
  const summaries = join(root, ".turbo/runs");
  rmSync(summaries, { recursive: true, force: true });
  const flags = ["--continue=dependencies-successful", "--summarize", "--output-logs=new-only"];
  const order = process.stdout.isTTY ? "stream" : "grouped";
  const args = ["run", ...selection, ...flags, `--log-order=${order}`, ...turboFlags];
  const code = await run("turbo", args, { env, stopAfterSignal: true });
  return { code, tasks: readTasks(summaries) };
}

/** @param {string} folder @returns {Task[]} */
function readTasks(folder) {
  if (!existsSync(folder)) return [];
  const [summary] = readdirSync(folder).filter((name) => name.endsWith(".json"));
  if (summary === undefined) return [];
  return JSON.parse(readFileSync(join(folder, summary), "utf8")).tasks;
}

/**
 * Keeps the CPU time of every file, and prints the top of that list. A suite from the cache has the times of its run.
 * @param {Task[]} tasks
 * @param {string} tier
 */
function listCpuTimes(tasks, tier) {
  const times = tasks.flatMap((task) => timesOfFiles(readLog(task))).sort((a, b) => b.ms - a.ms);
  const all = { name: `all ${times.length} files`, ms: times.reduce((sum, { ms }) => sum + ms, 0) };
  const lines = [all, ...times].map(
    ({ name, ms }) => `${(ms / 1_000).toFixed(1).padStart(7)} s  ${name}\n`,
  );
  const file = `.coterie/results/cpu-of-${tier}-tests.txt`;
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), lines.join(""));
  process.stdout.write(
    `the files that need the most CPU (${file} has all):\n${lines.slice(0, 21).join("")}`,
  );
}

/**
 * A suite counts its tests, and a check counts as one. A build counts only if it failed, for everything that could not
 * be tested without it. A suite that could not load failed without a failed test, and counts as one failure.
 *
 * @param {Task} task
 * @returns {Count}
 */
function count(task) {
  const ok = task.execution?.exitCode === 0 || task.cache.status === "HIT";
  if (!suites.includes(task.task)) {
    return { passed: ok && checks.includes(task.task) ? 1 : 0, failed: ok ? 0 : 1 };
  }
  if (!ok && task.execution === undefined) return { passed: 0, failed: 1 };
  const { passed, failed } = countTests(readLog(task));
  return { passed, failed: ok ? failed : Math.max(1, failed) };
}

/** @param {Task} task */
function readLog(task) {
  const log = join(root, task.logFile);
  return existsSync(log) ? readFileSync(log, "utf8") : "";
}
