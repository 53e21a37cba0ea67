import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../workspace.ts";

test("`npx coterie` in a checkout runs the command that was built, and builds nothing", () => {
  const folder = mkdtempSync(join(tmpdir(), "coterie-npx-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  // This checkout has no sources, so an attempt to build it fails.
  const checkout = join(folder, "checkout");
  for (const file of ["package.json", "tools/prepare.mjs"])
    cpSync(join(root, file), join(checkout, file));
  for (const name of [".pnpm", ".bin"])
    mkdirSync(join(checkout, "node_modules", name), { recursive: true });
  writeFileSync(join(checkout, "node_modules/.bin/coterie"), '#!/bin/sh\necho "built: $1"\n', {
    mode: 0o755,
  });

  const { status, stdout, stderr } = spawnSync("npx", ["--offline", "coterie", "status"], {
    cwd: checkout,
    env: {
      PATH: process.env["PATH"],
      HOME: process.env["HOME"],
      npm_config_cache: join(folder, "cache"),
      npm_config_update_notifier: "false",
    },
    encoding: "utf8",
  });
  expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: "built: status\n" });
});
