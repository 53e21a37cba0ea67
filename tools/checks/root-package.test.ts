import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { fieldsForCommonJs } from "../packing/common-js.ts";
import { manifestAt } from "../packing/manifest.ts";
import { root } from "../workspace.ts";

// The root is the package `coterie`, which npm can also install from git. npm does not know pnpm's catalog, so the
// versions are written in two places.

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const load = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
const manifest = load(".");
const { catalog } = parse(readFileSync(join(root, "pnpm-workspace.yaml"), "utf8")) as {
  catalog: Readonly<Record<string, string>>;
};

test("the root's versions are those of the catalog", () => {
  const versions = { ...manifest.dependencies, ...manifest.devDependencies };
  const shared = Object.entries(versions).filter(([name]) => name in catalog);
  expect(Object.fromEntries(shared)).toEqual(
    Object.fromEntries(shared.map(([name]) => [name, catalog[name]])),
  );
});

test("users can update every library of our packages but SQLite", () => {
  const libraries = librariesOf(
    ...readdirSync(join(root, "packages"))
      .map((name) => `packages/${name}`)
      .filter((folder) => existsSync(join(root, folder, "package.json"))),
  );
  const versions = Object.fromEntries([...libraries].map((name) => [name, catalog[name]!]));
  const exact = Object.entries({ ...versions, ...manifest.dependencies }).filter(
    ([, version]) => !/^[~^]/.test(version),
  );
  expect(exact.map(([name]) => name)).toEqual(["better-sqlite3"]);
});

test("the root has the libraries that its bundles need, and no other", () => {
  const needed = librariesOf("apps/cli", "packages/testing");
  const libraries = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies });
  expect([...needed].filter((name) => !libraries.includes(name))).toEqual([]);
  expect(Object.keys(manifest.dependencies ?? {}).filter((name) => !needed.has(name))).toEqual([]);
});

test("users of the SDK get the libraries that it imports", () => {
  const dependencies = Object.keys(manifest.dependencies ?? {});
  expect(dependencies).toEqual(
    expect.arrayContaining([...librariesOf("packages/client", "packages/testing")]),
  );
});

/** The libraries of other people that these folders and the workspace packages below them depend on. */
function librariesOf(...folders: readonly string[]): Set<string> {
  const libraries = new Set<string>();
  const visited = new Set<string>();
  const visit = (folder: string): void => {
    if (visited.has(folder)) return;
    visited.add(folder);
    for (const name of Object.keys(load(folder).dependencies ?? {})) {
      const [, short] = /^@coterie\/(.+)$/.exec(name) ?? [];
      if (short === undefined) libraries.add(name);
      else visit(existsSync(join(root, "apps", short)) ? `apps/${short}` : `packages/${short}`);
    }
  };
  for (const folder of folders) visit(folder);
  return libraries;
}

test("the root leads to its CommonJS files as every packed package does", () => {
  expect(manifest).toMatchObject(fieldsForCommonJs(manifestAt(root)));
});
