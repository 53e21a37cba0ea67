import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { V8_FLAGS } from "@coterie/storage-node/v8-flags";
import { expect, onTestFinished, test } from "vitest";
import { nodeProgram } from "./node-program.ts";

const pathOf = (file: string) => fileURLToPath(new URL(file, import.meta.url));
const launcher = pathOf("../bin/coterie");

/** The flags with which the launcher starts Node for this command. `cores`: those that exist, and the usable ones. */
function flagsOf(command: string, cores?: readonly [number, number]): string[] {
  const path = mkdtempSync(join(tmpdir(), "coterie-launcher-"));
  try {
    const script = (name: string, text: string) =>
      writeFileSync(join(path, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    const before = cores ? `os.availableParallelism = () => ${cores[1]};` : "";
    script(
      "node",
      `[ "$1" != -e ] || exec '${process.execPath}' -e "${before}$2"\nprintf "%s\\n" "$@"`,
    );
    if (cores) script("nproc", `echo ${cores[0]}`);
    const env = { PATH: `${path}:${process.env["PATH"]}` };
    const words = execFileSync(launcher, [command], { encoding: "utf8", env }).split("\n");
    return words.filter((word) => word.startsWith("--"));
  } finally {
    rmSync(path, { recursive: true });
  }
}

test("the launcher gives a node the flags that a node of a local cluster gets", () => {
  expect(flagsOf("node")).toEqual(V8_FLAGS);
});

test("a flag that the installed Node lacks does not stop a start", () => {
  const path = mkdtempSync(join(tmpdir(), "coterie-launcher-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  // This Node gets an unknown flag in place of one of ours.
  const node = join(path, "node");
  const renamed = `for word; do shift; [ "$word" != --no-memory-reducer ] || word=--gone; set -- "$@" "$word"; done`;
  const noted = `echo "$@" > '${path}/words'`;
  writeFileSync(node, `#!/bin/sh\n${renamed}\n${noted}\nexec '${process.execPath}' "$@"\n`, {
    mode: 0o755,
  });
  const others = V8_FLAGS.filter((flag) => flag !== "--no-memory-reducer");
  const env = { PATH: `${path}:${process.env["PATH"]}` };
  expect(execFileSync(launcher, ["node", "--help"], { encoding: "utf8", env })).toContain("--join");
  expect(readFileSync(join(path, "words"), "utf8")).toContain(others.join(" "));
  expect(nodeProgram(node).slice(1, -1)).toEqual(others);
});

test.each([
  [2, 2, 0],
  [96, 2, 0],
  [96, 96, 4],
])("on %i cores, of which it may use %i, V8's pool has the size %i", (all, usable, size) => {
  expect(flagsOf("node", [all, usable])).toContain(`--v8-pool-size=${size}`);
});

test.each(["get", "put", "status"])(
  "`coterie %s` has no flags, which would slow its start",
  (name) => {
    expect(flagsOf(name)).toEqual([]);
  },
);

test.each([
  ["get", "<key>"],
  ["node", "--join"],
])("V8 takes the compiled code of `coterie %s`", (command, inItsHelp) => {
  const program = `
    const { filesOf, readCompiled, run } = require(process.argv[1]);
    const { file, compiled } = filesOf(process.argv[2]);
    const { cachedDataRejected } = run(file, readCompiled(compiled));
    process.exitCode = cachedDataRejected === false ? 0 : 1;`;
  const args = ["--eval", program, "--", pathOf("../bin/compiled-command.cjs"), command, "--help"];
  expect(execFileSync("node", [...flagsOf(command), ...args], { encoding: "utf8" })).toContain(
    inItsHelp,
  );
});

test("a command works although its compiled code is damaged", () => {
  const copy = mkdtempSync(join(tmpdir(), "coterie-launcher-"));
  try {
    for (const name of ["bin", "program", "package.json"]) {
      cpSync(pathOf(`../${name}`), join(copy, name), { recursive: true });
    }
    symlinkSync(pathOf("../../../node_modules"), join(copy, "node_modules"));
    const name = readdirSync(join(copy, "program")).find((each) =>
      each.startsWith("data-commands.cjs.v8-"),
    );
    const compiled = join(copy, "program", name!);
    writeFileSync(compiled, readFileSync(compiled).fill(0, 4096, 8192));
    const help = execFileSync(join(copy, "bin/coterie"), ["get", "--help"], { encoding: "utf8" });
    expect(help).toContain("<key>");
  } finally {
    rmSync(copy, { recursive: true });
  }
});

test("a node warns of an override that does not reach it, but not of an update within the range", () => {
  const copy = mkdtempSync(join(tmpdir(), "coterie-launcher-"));
  const warnings = (): string =>
    spawnSync(join(copy, "cli/bin/coterie"), ["node", "--help"], { encoding: "utf8" }).stderr;
  try {
    for (const name of ["bin", "program", "package.json"]) {
      cpSync(pathOf(`../${name}`), join(copy, "cli", name), { recursive: true });
    }
    symlinkSync(pathOf("../../../node_modules"), join(copy, "node_modules"));
    expect(warnings()).toBe("");
    const library = join(copy, "cli/node_modules/@grpc/grpc-js");
    mkdirSync(library, { recursive: true });
    writeFileSync(join(library, "index.js"), "");
    writeFileSync(join(library, "package.json"), '{ "version": "1.14.99" }');
    expect(warnings()).toBe("");
    writeFileSync(join(library, "package.json"), '{ "version": "1.99.0" }');
    expect(warnings()).toContain("@grpc/grpc-js 1.99.0 is installed, but a node runs its own copy");
  } finally {
    rmSync(copy, { recursive: true });
  }
});

test("a command runs under a parent that has blocked SIGHUP", ({ skip }) => {
  const blocked = (...words: string[]) =>
    spawnSync("env", ["--block-signal=HUP", ...words], { encoding: "utf8" });
  if (blocked("true").status !== 0) skip("only the env of GNU can block a signal");
  expect(blocked(launcher, "--version")).toMatchObject({ status: 0, stderr: "" });
});

test("these commands are those of the usual program", () => {
  const main = pathOf("../program/main.js");
  for (const name of ["get", "put", "delete", "add", "remove", "incr", "node"]) {
    const help = execFileSync(launcher, [name, "--help"], { encoding: "utf8" });
    expect(help).toContain(`coterie ${name} `);
    expect(help).toBe(execFileSync("node", [main, name, "--help"], { encoding: "utf8" }));
  }
}, 60_000);
