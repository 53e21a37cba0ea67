import { execFile } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { TEST_FLAGS } from "../test-flags.ts";
import { type Mutation, type ScenarioName, urlOf } from "./mutation.ts";

/** What has shown a planted bug. */
export type Finding =
  | { readonly by: "seed"; readonly seed: number; readonly checker: string }
  | { readonly by: "scenario" | "nothing" };

interface Search {
  /** How many seeds look for a bug. */
  readonly seedsMax?: number;
  /** How many operations each seed has. */
  readonly operations?: number;
  /** The seed that is tried before the others. */
  readonly likelySeed?: number | undefined;
}

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const cwd = pathOf("../..");

/** Plants the bug in a process of its own, and runs its scenario or seeds there. */
export function findBug(mutation: Mutation, search: Search = {}): Promise<Finding> {
  const { scenario } = mutation;
  if (scenario !== undefined) return runScenario(mutation, scenario);
  return runSeeds(mutation, search);
}

function environmentOf({ edits }: Mutation): NodeJS.ProcessEnv {
  return {
    ...process.env,
    PLANTED_EDITS: JSON.stringify(edits),
    // An entry is used only for the text that it was compiled from, so no bug stays behind in it.
    NODE_COMPILE_CACHE: join(cwd, "node_modules/.cache/planted"),
  };
}

async function runSeeds(
  mutation: Mutation,
  { seedsMax = 500, operations = 500, likelySeed = 1 }: Search,
): Promise<Finding> {
  const seeds = new Set([likelySeed, ...Array.from({ length: seedsMax }, (_, i) => i + 1)]);
  const args = [[...seeds], { operations, ...mutation.setting }].map((each) =>
    JSON.stringify(each),
  );
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [...TEST_FLAGS, pathOf("hunt.mjs"), ...args],
    { cwd, env: environmentOf(mutation) },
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
async function runScenario(mutation: Mutation, scenario: ScenarioName): Promise<Finding> {
  const isShown = (message: string): boolean => message.startsWith("AssertionError");
  // A title may fit many tests. The first that fails is nearly always enough.
  for (const flags of [["--bail=1"], []]) {
    if ((await failuresOf(mutation, scenario, flags)).some(isShown)) return { by: "scenario" };
  }
  return { by: "nothing" };
}

async function failuresOf(
  mutation: Mutation,
  scenario: ScenarioName,
  flags: readonly string[],
): Promise<readonly string[]> {
  const { file, title } = scenario;
  const path = fileURLToPath(urlOf(scenario));
  const manifest = createRequire(import.meta.url).resolve("vitest/package.json");
  const args = [
    ...[join(dirname(manifest), "vitest.mjs"), "run", path, "--dir", dirname(path), ...flags],
    ...["--testNamePattern", title, "--config", pathOf("planting.config.mjs")],
  ];
  const env = environmentOf(mutation);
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
  return tests.flatMap(({ failureMessages }) => failureMessages);
}
