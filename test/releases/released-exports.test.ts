import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { COMMITS, fixture } from "./releases.ts";
import { compileAsUser } from "./user-project.ts";

/** For each import path, its names. */
type Exports = Readonly<Record<string, Readonly<Record<string, "value" | "type">>>>;

const PACKAGES = join(import.meta.dirname, "../../packages");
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

test("every name of the last release is there, and the programs of all releases compile", () => {
  const programs = COMMITS.map((commit) => [`${commit}/program.ts`, fixture(commit, "program.ts")]);
  const exports = importing(JSON.parse(fixture(COMMITS.at(-1)!, "exports.json")));
  expect(
    compileAsUser(directory.path, { ...Object.fromEntries(programs), "exports.ts": exports }),
  ).toBe("");
});

/** The names in the declarations of an entry. It may only have lists: `export *` would let names in unseen. */
function namesIn(file: string): string[] {
  const text = readFileSync(file, "utf8").replace(/\/\*.*?\*\//gs, "");
  const list = /^export (?:type )?\{([^}]*)\}/gm;
  expect(text.replace(list, ""), file).not.toMatch(/^export /m);
  return [...text.matchAll(list)].flatMap(([, names]) => names!.match(/[\w$]+(?=\s*(,|$))/g) ?? []);
}

/** Each name of each entry of the packages, except `/internal`, as "PATH NAME". */
function publicNames(): string[] {
  return readdirSync(PACKAGES).flatMap((folder) => {
    const manifest = join(PACKAGES, folder, "package.json");
    if (!existsSync(manifest)) return [];
    const { name, exports } = JSON.parse(readFileSync(manifest, "utf8"));
    return Object.entries<{ types: string }>(exports)
      .filter(([entry]) => entry !== "./internal" && entry !== "./package.json")
      .flatMap(([entry, { types }]) =>
        namesIn(join(PACKAGES, folder, types)).map((each) => `${name}${entry.slice(1)} ${each}`),
      );
  });
}

/** The packages that packages/README.md lists under each heading. */
function packagesByHeading(): Map<string, string[]> {
  const readme = readFileSync(join(import.meta.dirname, "../../packages/README.md"), "utf8");
  return new Map(
    readme
      .split(/^## /m)
      .map((section) => [
        section.split("\n")[0]!,
        section.match(/(?<=^\| \[)[\w-]+(?=\])/gm) ?? [],
      ]),
  );
}

test("each package is listed once, and only those for use gain public names", () => {
  const listed = packagesByHeading();
  const packageOf = (name: string): string => name.split(/[/ ]/)[1]!;
  const present = publicNames();
  const folders = readdirSync(PACKAGES).filter((name) =>
    existsSync(join(PACKAGES, name, "package.json")),
  );
  expect([...listed.values()].flat().sort()).toEqual(folders.sort());
  const released: Exports = JSON.parse(fixture(COMMITS.at(-1)!, "exports.json"));
  const gained = present.filter((each) => {
    const [path = "", name = ""] = each.split(" ");
    return (
      released[path]?.[name] === undefined && !listed.get("For use")!.includes(packageOf(each))
    );
  });
  expect(gained, "export it from src/internal.ts").toEqual([]);
});

test("every public name was released, or is listed in added-exports.json", () => {
  const released: Exports = JSON.parse(fixture(COMMITS.at(-1)!, "exports.json"));
  const added: Readonly<Record<string, readonly string[]>> = JSON.parse(
    fixture("added-exports.json"),
  );
  const listed = [
    ...Object.entries(released).map(([path, names]) => [path, Object.keys(names)] as const),
    ...Object.entries(added),
  ].flatMap(([path, names]) => names.map((name) => `${path} ${name}`));
  const present = publicNames();
  const advice =
    "export it from src/internal.ts, or list it in added-exports.json if users need it";
  expect(
    present.filter((name) => !listed.includes(name)),
    advice,
  ).toEqual([]);
  expect(
    listed.filter((name) => !present.includes(name)),
    "listed, but not exported",
  ).toEqual([]);
});
