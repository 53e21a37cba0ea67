// @module-tag long
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

/** It needs two minutes of CPU, and may share a slow core with the clusters of other tests. */
const TIMEOUT_MS = 1_800_000;

// It has a process of its own, because a snapshot of this one's heap would take long.
test(
  "with ever new names and machines, a cluster stores, holds and sends no more after 15 days than after 3",
  async () => {
    const program = join(import.meta.dirname, "../proof/leaks.ts");
    const args = ["--import", "tsx", program, "--days", "15"];
    const ended = await promisify(execFile)(process.execPath, args).catch((error) => error);
    expect(ended.stdout, ended.stderr).toContain("Nothing else keeps growing");
  },
  TIMEOUT_MS,
);
