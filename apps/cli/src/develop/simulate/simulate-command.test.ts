import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { runHere } from "../../../test/run-here.ts";
import { run } from "../../run.ts";

test("simulate gives its verdict, and does not miss what was switched off", async () => {
  const few = ["--ops", "40", "--faults", "crash,partition", "--seed", "7"];
  const { code, stdout } = await runHere(["simulate", ...few]);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^seed 7: no violation in .* of cluster life, /);
  expect(stdout).not.toMatch(/clockJump|ring forced/);
});

test("simulate writes the calls on the linearizable bucket to a file, and refuses to without such a bucket", async () => {
  const folder = mkdtempSync(join(tmpdir(), "history-"));
  const file = join(folder, "calls.jsonl");
  const few = ["simulate", "--seed", "7", "--ops", "40", "--faults", "none", "--history", file];
  const refused = await runHere(few);
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("--linearizable") });
  expect(existsSync(file)).toBe(false);
  expect((await runHere([...few, "--linearizable"])).code).toBe(0);
  const calls = readFileSync(file, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(calls.length).toBeGreaterThanOrEqual(40);
  expect(calls).toContainEqual(expect.objectContaining({ operation: "read", answer: "" }));
  rmSync(folder, { recursive: true });
});

test("simulate prints the summary of the seeds that ran when it is interrupted", async () => {
  const written = { stdout: "", stderr: "" };
  const stdout = new Writable({
    write(chunk, _encoding, done) {
      written.stdout += String(chunk);
      done();
    },
  });
  // The progress bar names a seed when its run is over.
  const stderr = new Writable({
    write(chunk, _encoding, done) {
      written.stderr += String(chunk);
      if (/seed \d/.test(String(chunk))) process.emit("SIGINT");
      done();
    },
  });
  const terminal = {
    stdin: process.stdin,
    stdout,
    stderr: Object.assign(stderr, { isTTY: true }),
    env: { NO_COLOR: "1" },
  };
  const args = ["simulate", "--seeds", "1000", "--seed", "1", "--ops", "20", "--faults", "none"];
  expect(await run(args, terminal)).toBe(0);
  expect(written.stdout).toMatch(/^seeds? 1.*: no violation in /);
  expect(written.stderr).toMatch(/interrupted after \d+ of 1,000 seeds\n/);
});

test("simulate --regions refuses too few nodes", async () => {
  const refused = await runHere(["simulate", "--regions", "--nodes", "2"]);
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("--nodes 3 or more") });
});
