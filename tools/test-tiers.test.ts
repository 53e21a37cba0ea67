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
