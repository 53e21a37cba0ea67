import { execFileSync } from "node:child_process";
import { join } from "node:path";

/** The environment of a program for which all names that end in `.test` have this address, after this time. */
export type TestNames = (ip: string | undefined, delayMs?: number) => Record<string, string>;

/** Builds test-names.c in the directory. Needs Linux. */
export function testNames(directory: string): TestNames {
  const [source, library] = [
    join(import.meta.dirname, "test-names.c"),
    join(directory, "names.so"),
  ];
  execFileSync("cc", ["-O2", "-shared", "-fPIC", source, "-o", library, "-ldl"]);
  return (ip, delayMs = 0) => ({
    LD_PRELOAD: library,
    TEST_NAMES_DELAY_MS: String(delayMs),
    ...(ip !== undefined && { TEST_NAMES_IP: ip }),
  });
}
