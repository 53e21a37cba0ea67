// `f98fe97/programs` has the first example of each package's README of that release, unchanged, as `NAME.ts.txt`.
// `NAME.out` is what the release printed. In it, "…" stands for what may differ: times, random ids, sizes on disk, the
// wording of a message, new fields, and the counts of a simulated run.
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { compileAsUser } from "./user-project.ts";

const release = join(import.meta.dirname, "f98fe97");
const read = (path: string): string => readFileSync(join(release, path), "utf8");
const names = readdirSync(join(release, "programs")).flatMap(
  (file) => /^(.+)\.ts\.txt$/.exec(file)?.[1] ?? [],
);

const directory = temporaryDirectory();
afterAll(() => directory.remove());

let compilerErrors: string;
beforeAll(() => {
  const files = names.map((name) => [`${name}.ts`, read(`programs/${name}.ts.txt`)]);
  compilerErrors = compileAsUser(directory.path, Object.fromEntries(files));
});

function patternOf(output: string): RegExp {
  const parts = output.split("…").map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  return new RegExp(`^${parts.join(".*?")}$`, "s");
}

test("each package of f98fe97 has a program, and all of them compile", () => {
  const paths = Object.keys(JSON.parse(read("exports.json")));
  const packages = new Set(paths.map((path) => path.split("/")[1]));
  // The program of the SDK needs a cluster. `stored-data.test.ts` runs it.
  expect(new Set([...names, "client"])).toEqual(packages);
  expect(compilerErrors).toBe("");
});

// Some programs have deadlines of a second or less, which a busy machine can miss. A break fails every attempt.
test.each(names)(
  "the program for %s of f98fe97 prints what it printed then",
  { retry: 2 },
  async (name) => {
    const { stdout } = await promisify(execFile)(process.execPath, [`${name}.js`], {
      cwd: directory.path,
      env: { ...process.env, FORCE_COLOR: "0" },
      timeout: 60_000,
    });
    expect(stdout).toMatch(patternOf(read(`programs/${name}.out`)));
  },
);
