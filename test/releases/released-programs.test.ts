// `f98fe97/programs` has the first example of each package's README of that release, unchanged, as `NAME.ts.txt`. Only
// the SDK has another program, `f98fe97/program.ts`. `NAME.out` is what the release printed, with two kinds of gaps:
// - "#" is a number above 0 that may differ: a time, a size on disk, a count of a simulated run.
// - "…" is any text: random ids, the wording of a message, new fields.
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

/** Node prints an object on one line or on several, depending on its length. */
function onOneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

function patternOf(output: string): RegExp {
  const escaped = onOneLine(output).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return new RegExp(`^${escaped.replaceAll("…", ".*?").replaceAll("#", "[0.]*[1-9][\\d.]*")}$`);
}

/** These programs wait a second or less for a message or a timer. A busy machine can miss that. */
const WITH_SHORT_DEADLINES = ["node", "peer-session", "swim", "transport-grpc"];

test("each package of f98fe97 has a program, and all of them compile", () => {
  const paths = Object.keys(JSON.parse(read("exports.json")));
  const packages = new Set(paths.map((path) => path.split("/")[1]));
  // The program of the SDK needs a cluster, so `stored-data.test.ts` runs it.
  expect(new Set([...names, "client"])).toEqual(packages);
  expect(compilerErrors).toBe("");
});

for (const name of names) {
  const retry = WITH_SHORT_DEADLINES.includes(name) ? 2 : 0;
  test(`the program for ${name} of f98fe97 prints what it printed then`, { retry }, async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [`${name}.js`], {
      cwd: directory.path,
      env: { ...process.env, FORCE_COLOR: "0" },
      timeout: 60_000,
    });
    expect(onOneLine(stdout)).toMatch(patternOf(read(`programs/${name}.out`)));
  });
}
