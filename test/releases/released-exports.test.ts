import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { COMMITS, fixture, LAST_RELEASE } from "./releases.ts";
import { compileAsUser } from "./user-project.ts";

/** For each import path, its names. */
type Exports = Readonly<Record<string, Readonly<Record<string, "value" | "type">>>>;

const directory = temporaryDirectory();
afterAll(() => directory.remove());

/** Imports every name as the value or type that it was, and uses the values. */
function importing(exports: Exports): string {
  return Object.entries(exports)
    .map(([path, names], module) => {
      const entries = Object.entries(names);
      const all = entries.map(([name, kind], index) => {
        return `${kind === "type" ? "type " : ""}${name} as _${module}_${index}`;
      });
      const used = entries.flatMap(([, kind], index) => {
        return kind === "value" ? [`void _${module}_${index};`] : [];
      });
      return `import { ${all.join(", ")} } from "${path}";\n${used.join(" ")}`;
    })
    .join("\n");
}

test("every name that the last release's docs show is there, and the programs of the fixtures compile", () => {
  const programs = COMMITS.map((commit) => [`${commit}/program.ts`, fixture(commit, "program.ts")]);
  const exports = importing(JSON.parse(fixture(LAST_RELEASE, "exports.json")));
  expect(
    compileAsUser(directory.path, { ...Object.fromEntries(programs), "exports.ts": exports }),
  ).toBe("");
});
