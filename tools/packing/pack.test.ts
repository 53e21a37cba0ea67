import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";

function pack(...names: string[]) {
  const args = ["tools/packing/pack.ts", ...names];
  return spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
}

test("a package that people use alone is one file", () => {
  expect(pack("phi-accrual").stdout.match(/(?<=packed\/coterie-)[a-z-]+(?=-\d)/g)).toEqual([
    "phi-accrual",
  ]);
});

test("every named package is packed, and what they share only once", () => {
  const { stdout } = pack("hash-ring", "@coterie/vector-clock");
  expect(stdout.match(/(?<=packed\/coterie-)[a-z-]+(?=-\d)/g)).toEqual([
    "core",
    "hash-ring",
    "vector-clock",
  ]);
});

test("an unknown name is refused, also after a known one", () => {
  const { status, stdout, stderr } = pack("core", "cor");
  expect({ status, stdout }).toEqual({ status: 2, stdout: "" });
  expect(stderr).toContain('there is no package "cor"');
});
