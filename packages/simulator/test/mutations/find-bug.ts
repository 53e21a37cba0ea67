import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Mutation } from "./mutation.ts";

const root = join(import.meta.dirname, "../../../..");

/** Says which texts of a bug no longer fit the code or its test. */
export function staleParts({ edits, test }: Mutation): string[] {
  const count = (file: string, text: string): number => {
    const path = join(root, file);
    return existsSync(path) ? readFileSync(path, "utf8").split(text).length - 1 : 0;
  };
  const stale = edits
    .filter(({ module, find }) => count(module, find) !== 1)
    .map(({ module, find }) => `${module} must have this text once: ${find}`);
  if (count(test.file, test.title) === 0) stale.push(`${test.file} has no title "${test.title}"`);
  return stale;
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
 * Plants the bug in a process of its own, and runs its test there. Returns how the test has failed, or undefined if it
 * has missed the bug. Only a failed expectation or an assertion of the engine counts. A bug that breaks the program in
 * some other way shows nothing.
 */
export async function findBug(mutation: Mutation): Promise<string | undefined> {
  // A title may fit many tests. The first that fails is nearly always enough.
  for (const flags of [["--bail=1"], []]) {
    const failures = await failuresOf(mutation, flags);
    const shown = failures.find((message) => message.startsWith("AssertionError"));
    if (shown !== undefined || failures.length === 0) return shown?.split("\n")[0];
  }
  return undefined;
}

async function failuresOf({ edits, test }: Mutation, flags: readonly string[]): Promise<string[]> {
  const path = join(root, test.file);
  const manifest = createRequire(import.meta.url).resolve("vitest/package.json");
  const args = [
    ...[join(dirname(manifest), "vitest.mjs"), "run", path, "--dir", dirname(path), ...flags],
    ...["--testNamePattern", RegExp.escape(test.title)],
    // Only a test that the continuous integration runs may show a bug.
    ...["--tags-filter", "!long"],
    ...["--config", join(import.meta.dirname, "planting.config.ts")],
  ];
  const cwd = join(root, "packages/simulator");
  const env = {
    ...process.env,
    PLANTED_EDITS: JSON.stringify(edits),
    // An entry is used only for the text that it was compiled from, so no bug stays behind in it.
    NODE_COMPILE_CACHE: join(cwd, "node_modules/.cache/planted"),
  };
  const output = await new Promise<string>((resolve, reject) => {
    execFile(process.execPath, args, { cwd, env }, (error, stdout) =>
      stdout === "" ? reject(error) : resolve(stdout),
    );
  });
  const { testResults } = JSON.parse(output) as Report;
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  if (!tests.some(({ status }) => status === "passed" || status === "failed")) {
    const why = testResults[0]?.message || "A test with the tag long does not count.";
    throw new Error(`no test "${test.title}" has run in ${test.file}. ${why}`);
  }
  return tests.flatMap(({ failureMessages }) => failureMessages);
}
