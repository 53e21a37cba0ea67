import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

// It has a process of its own, because a snapshot of this one's heap would take long.
test("in eight days of all features on the same few keys, no table, row or file but counters keeps growing", async () => {
  const program = join(import.meta.dirname, "../proof/leaks.ts");
  const args = ["--import", "tsx", program, "--days", "8", "--seconds", "10"];
  const ended = await promisify(execFile)(process.execPath, args).catch((error) => error);
  expect(ended.stdout, ended.stderr).toContain("Nothing else keeps growing");
});
