import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { compileAsUser } from "./user-project.ts";

const release = join(import.meta.dirname, "f98fe97");
/** For each import path, its names. */
type Exports = Readonly<Record<string, Readonly<Record<string, "value" | "type">>>>;

/** For each import path, the members of its classes and types. Type parameters are `any`. */
type Members = Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;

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

/** Names every member of each type. Of a union, the members of all its parts count. */
function naming(members: Members): string {
  const types = Object.entries(members).flatMap(([path, each]) =>
    Object.entries(each).map(([type, names]) => {
      const literals = names.map((name) => JSON.stringify(name)).join(" | ");
      return `  Has<import("${path}").${type}, ${literals}>,`;
    }),
  );
  return `type MembersOf<T> = T extends unknown ? keyof T : never;
type Has<T, Names extends MembersOf<T>> = Names;
export type All = [
${types.join("\n")}
];
`;
}

test("every name that a package of f98fe97 exported is there, with its members, and a program of its user compiles", () => {
  const exports: Exports = JSON.parse(readFileSync(join(release, "exports.json"), "utf8"));
  const members: Members = JSON.parse(readFileSync(join(release, "members.json"), "utf8"));
  const program = readFileSync(join(release, "program.ts"), "utf8");
  const files = {
    "exports.ts": importing(exports),
    "members.ts": naming(members),
    "program.ts": program,
  };
  expect(compileAsUser(directory.path, files)).toBe("");
});
