import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SCENARIOS, SLOW } from "./test-tiers.ts";
import { root } from "./workspace.ts";

test("every file that the tiers name exists, so that no renamed file changes its tier unseen", () => {
  const named = { ...SLOW, "packages/simulator/test/scenarios": SCENARIOS };
  const files = Object.entries(named).flatMap(([folder, names]) =>
    names.map((name) => `${folder}/${name}.test.ts`),
  );
  expect(files.filter((file) => !existsSync(join(root, file)))).toEqual([]);
});

test.runIf(process.platform === "linux")("a tier skips a long test that has a condition", () => {
  const vitest = join(root, "node_modules/vitest/vitest.mjs");
  const printed = execFileSync(process.execPath, [vitest, "run", "cluster/storage/slow-disk"], {
    cwd: join(root, "test"),
    env: { ...process.env, COTERIE_TIER: "full", NO_COLOR: "1" },
    encoding: "utf8",
    timeout: 50_000,
  });
  expect(printed).toMatch(/Tests +1 skipped \(1\)/);
});
