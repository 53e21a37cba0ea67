import { stderr, stdin, stdout } from "node:process";
import { fileURLToPath } from "node:url";
import { Command } from "@commander-js/extra-typings";
import { expect, test } from "vitest";
import { runHere as coterie } from "../test/run-here.ts";
import { commands } from "./commands.ts";

test("--help names every command, --version the version", async () => {
  const help = await coterie(["--help"]);
  expect(help.code).toBe(0);
  for (const { name, summary } of commands) {
    expect(help.stdout).toContain(`  ${name}`);
    expect(help.stdout).toContain(summary.slice(0, 20));
  }
  expect((await coterie(["--version"])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test("--help shows the commands in groups, the everyday ones first", async () => {
  const sections = (await coterie(["--help"])).stdout.split("\n\n");
  const placeOf = (name: string): number =>
    sections.findIndex((each) => each.includes(`\n  ${name} `));
  const first = Math.min(...commands.map(({ name }) => placeOf(name)));
  expect(sections[first]).toMatch(/^Everyday commands:/);
  for (const name of ["dev", "put", "get", "status", "help"]) expect(placeOf(name)).toBe(first);
  expect(sections[placeOf("quarantine")]).toMatch(/^Back up and repair:/);
});

test("a wrong option leads to the help of its command", async () => {
  expect((await coterie(["dev", "--port", "1"])).stderr).toContain("coterie dev --help`");
  expect((await coterie(["--port", "1"])).stderr).toContain("coterie --help`");
});

test("the help of every command has examples", async () => {
  for (const { name } of commands) {
    const { code, stdout } = await coterie([name, "--help"]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/\nExamples?:\n/);
  }
});

test("help tells the options of every command, also of a command's commands", async () => {
  for (const { name, load } of commands) {
    const command = new Command(name);
    (await load()).define(command, { stdin, stdout, stderr, env: {} });
    for (const inner of command.commands.map((each) => each.name())) {
      const asked = await coterie(["help", name, inner]);
      expect(asked.code).toBe(0);
      expect(asked.stdout).toContain(`Usage: coterie ${name} ${inner} `);
      expect(asked.stdout).toBe((await coterie([name, inner, "--help"])).stdout);
    }
  }
  const unknown = await coterie(["help", "bucket", "creat"]);
  expect(unknown).toMatchObject({ code: 2, stdout: "" });
  expect(unknown.stderr).toMatch(/"creat".*create, list/);
});

test("the help of export says how to read JSON that it writes as a string", async () => {
  const { stdout } = await coterie(["export", "--help"]);
  expect(stdout).toContain('"json-text"');
  expect(stdout).toContain("jq -r '.values[0]'");
});

test("the node's help tells every setting with its default and its variable", async () => {
  const { stdout } = await coterie(["node", "--help"]);
  const flat = stdout.replaceAll(/\s+/g, " ");
  expect(flat).toContain("(default: 127.0.0.1:7400) [COTERIE_LISTEN]");
  expect(flat).toContain("[COTERIE_REQUEST_TIMEOUT_MS]");
});

test("examples name the program as it was called", async () => {
  const direct = await coterie(["put", "--help"]);
  expect(direct.stdout).toContain("  coterie put carts alice milk");
  const throughNpx = await coterie(["put", "--help"], { npm_command: "exec" });
  expect(throughNpx.stdout).toContain("  npx coterie put carts alice milk");
});

test("a mistyped word is answered with the nearest existing one, on stderr, with exit code 2", async () => {
  const command = await coterie(["statsu"]);
  expect(command).toMatchObject({ code: 2, stdout: "" });
  expect(command.stderr).toMatch(/^coterie: .*status/);
  const flag = await coterie(["get", "b", "k", "--jsno"]);
  expect(flag.code).toBe(2);
  expect(flag.stderr).toMatch(/--json/);
});

test("there are no colours with NO_COLOR, or without a terminal", async () => {
  const colour = "\u001b[";
  expect((await coterie(["--help"])).stdout).not.toContain(colour);
  expect((await coterie(["--help"], { FORCE_COLOR: "1" })).stdout).toContain(colour);
  const both = { FORCE_COLOR: "1", NO_COLOR: "1" };
  expect((await coterie(["--help"], both)).stdout).not.toContain(colour);
});

test("a pause that no timer can wait for is refused with the limit", async () => {
  const { code, stderr } = await coterie(["watch", "--every", "2147484"]);
  expect(code).toBe(2);
  expect(stderr).toContain("not a number of seconds up to 2147483");
});

test("a file that the system refuses is named with the reason, and is no bug", async () => {
  const file = fileURLToPath(import.meta.url);
  const args = ["chaos", "--network", "proxies", "--data", `${file}/data`];
  const { code, stderr } = await coterie(args);
  expect(stderr).toBe(`coterie: cannot use ${file}/data: not a directory\n`);
  expect(code).toBe(4);
});
