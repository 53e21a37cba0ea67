import { execFile } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { ENGINE_FLAGS } from "../../src/engine-flags.ts";
import type { Mutation, ScenarioName } from "./mutation.ts";

/** What has shown a planted bug. */
export type Finding =
  | { readonly by: "seed"; readonly seed: number; readonly checker: string }
  | { readonly by: "scenario" | "nothing" };

/** How many seeds look for a bug, and how many operations each has. */
const SEARCH = { seedsMax: 500, operations: 500 };

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const cwd = pathOf("../..");

/** Plants the bug in a process of its own, and runs its scenario or seeds there. */
export function findBug(mutation: Mutation, { seedsMax, operations } = SEARCH): Promise<Finding> {
  const { scenario } = mutation;
  if (scenario !== undefined) return runScenario(mutation, scenario);
  return runSeeds(mutation, seedsMax, operations);
}

async function runSeeds(
  { edits, setting }: Mutation,
  seedsMax: number,
  operations: number,
): Promise<Finding> {
  const args = [edits, 1, seedsMax, operations, setting].map((each) => JSON.stringify(each));
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [...ENGINE_FLAGS, pathOf("hunt.mjs"), ...args],
    {
      cwd,
    },
  );
  const { found } = JSON.parse(stdout) as { found?: { seed: number; checker: string } };
  return found ? { by: "seed", seed: found.seed, checker: found.checker } : { by: "nothing" };
}

/** The part of vitest's JSON report that is needed here. */
interface Report {
  readonly testResults: readonly {
    readonly message: string;
    readonly assertionResults: readonly {
      readonly status: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

/**
 * Only a failed expectation or an assertion of the store counts. A bug that breaks the program in some other way shows
 * nothing. That the scenario passes without the bug is seen by the usual tests.
 */
async function runScenario({ edits }: Mutation, { file, title }: ScenarioName): Promise<Finding> {
  const manifest = createRequire(import.meta.url).resolve("vitest/package.json");
  const args = [
    ...[join(dirname(manifest), "vitest.mjs"), "run", `test/scenarios/${file}`],
    ...["--testNamePattern", title, "--config", pathOf("planting.config.mjs"), "--reporter=json"],
  ];
  const env = { ...process.env, PLANTED_EDITS: JSON.stringify(edits) };
  const output = await new Promise<string>((resolve, reject) => {
    execFile(process.execPath, args, { cwd, env }, (error, stdout) =>
      stdout === "" ? reject(error) : resolve(stdout),
    );
  });
  const { testResults } = JSON.parse(output) as Report;
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  if (!tests.some(({ status }) => status === "passed" || status === "failed")) {
    throw new Error(`no scenario "${title}" ran in ${file}. ${testResults[0]?.message ?? ""}`);
  }
  const failures = tests.flatMap(({ failureMessages }) => failureMessages);
  const isShown = failures.some((message) => message.startsWith("AssertionError"));
  return { by: isShown ? "scenario" : "nothing" };
}
