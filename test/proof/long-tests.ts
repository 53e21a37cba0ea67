// The proof `long-tests`.
import { spawnSync } from "node:child_process";
import { releasedBuild, withoutRelease } from "../releases/released-build.ts";

// Beside the many nodes of these tests, this build would take longer than a test may wait for it.
if (withoutRelease === undefined) await releasedBuild();
const suites = ["run", "test", "test:tools", "--only", "--concurrency=1", "--continue"];
const args = [...suites, "--", "--tagsFilter=long"];
process.exitCode = spawnSync("turbo", args, { stdio: "inherit" }).status ?? 1;
