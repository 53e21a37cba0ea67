import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { root } from "../workspace.ts";

let checkout = "";

beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), "coterie-bare-"));
  cpSync(join(root, "package.json"), join(checkout, "package.json"));
  cpSync(join(root, "tools"), join(checkout, "tools"), { recursive: true });
  mkdirSync(join(checkout, "bin"));
  symlinkSync(process.execPath, join(checkout, "bin/node"));
});

afterEach(() => {
  rmSync(checkout, { recursive: true, force: true });
});

const bootstrap = (command: string) => node("24.11.0", "tools/bootstrap.mjs", command);

function node(
  version: string,
  ...args: string[]
): { status: number | null; stdout: string; stderr: string } {
  const preload = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  return spawnSync(process.execPath, ["--import", preload, ...args], {
    cwd: checkout,
    env: { ...process.env, PATH: join(checkout, "bin") },
    encoding: "utf8",
  });
}

test("an older Node is refused, with the way to get a newer one", () => {
  const { status, stderr } = bootstrap("build");
  expect(status).toBe(1);
  expect(stderr).toMatch(/Node 26 or newer is needed; this is 24\.11\.0.*nvm install/);
});

test("on Windows, each script gives the advice to use WSL before it needs `exec`", () => {
  const { scripts } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
  const lines = Object.values<string>(scripts).filter((line) => line.includes("bootstrap.mjs"));
  const preload = `data:text/javascript,Object.defineProperty(process, "platform", { value: "win32" })`;
  expect(lines).toContain(scripts.start);
  // cmd.exe knows `&&` as well.
  for (const first of new Set(lines.map((line) => line.split(" && ")[0]!))) {
    const [program, ...args] = first.split(" ");
    expect(program).toBe("node");
    const { status, stderr } = node("26.0.0", "--import", preload, ...args);
    expect([status, stderr]).toEqual([1, expect.stringContaining("inside WSL")]);
  }
});

test("the shell of `npm start` becomes our program, which therefore gets the signals of npm", () => {
  const { scripts } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"));
  writeFileSync(join(checkout, "tools/bootstrap.mjs"), "console.log(process.pid, process.argv[3])");
  const { pid, stdout } = spawnSync("sh", ["-c", `${scripts.start} --fresh`], { cwd: checkout });
  expect(`${stdout}`).toMatch(new RegExp(`${pid}.* --fresh`));
});

test("a test run that cannot begin still ends with its count", () => {
  expect(bootstrap("test").stdout.trim().split("\n").at(-1)).toBe("0 passed, 1 failed");
});

test("an unknown command is refused with a list of all commands", () => {
  const { status, stderr } = bootstrap("tset");
  expect(status).toBe(1);
  expect(stderr).toContain(
    "There are: start, test, test:full, build, proof, pack, release, lab, docs.",
  );
});
