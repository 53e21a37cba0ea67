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

/** As under Node 20, which has version 9 of Node-API. */
const bootstrap = (command: string) => node(9, "tools/bootstrap.mjs", command);

function node(
  napi: number,
  ...args: string[]
): { status: number | null; stdout: string; stderr: string } {
  const { CXX: _, ...env } = process.env;
  const preload = `data:text/javascript,Object.defineProperty(process.versions, "napi", { value: "${napi}" })`;
  return spawnSync(process.execPath, ["--import", preload, ...args], {
    cwd: checkout,
    env: { ...env, PATH: join(checkout, "bin") },
    encoding: "utf8",
  });
}

test("each missing requirement is named, with the command that installs it", () => {
  const { status, stderr } = bootstrap("build");
  expect(status).toBe(1);
  expect(stderr).toContain("Missing: a C++ compiler, make, python3.");
  expect(stderr).toMatch(
    /apt-get install -y g\+\+ make python3|dnf install|xcode-select --install/,
  );
});

test("only what is missing is named", () => {
  for (const present of ["g++", "make"]) {
    writeFileSync(join(checkout, "bin", present), "", { mode: 0o755 });
  }
  expect(bootstrap("build").stderr).toContain("Missing: python3.");
});

test("a Node that can load the prebuilt SQLite goes on without a compiler", () => {
  const check = 'import("./tools/bootstrap/requirements.mjs").then((it) => it.checkRequirements())';
  expect([9, 10].map((napi) => node(napi, "-e", check).status)).toEqual([1, 0]);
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
    const { status, stderr } = node(10, "--import", preload, ...args);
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
