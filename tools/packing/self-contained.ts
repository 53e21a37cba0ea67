// Without a registry, npm cannot fetch those of our packages that a tarball needs. A self-contained package has them
// inside.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { type RollupLog, rollup } from "rollup";
import { root } from "../workspace.ts";
import { type Entry, entriesOf, manifestAt, writeManifest } from "./manifest.ts";

/** The packages that people use without the others. */
export const SELF_CONTAINED: readonly string[] = [
  "anti-entropy",
  "client",
  "hash-ring",
  "merkle-tree",
  "phi-accrual",
  "quorum",
  "swim",
  "vector-clock",
];

const packages = join(root, "packages");

/** Changes the unpacked tarball in `folder`, so that it needs no other package of ours. */
export async function makeSelfContained(folder: string): Promise<void> {
  const manifest = manifestAt(folder);
  const libraries = Object.entries(manifest.dependencies ?? {}).filter(
    ([name]) => !name.startsWith("@coterie/"),
  );
  writeManifest(folder, { ...manifest, dependencies: Object.fromEntries(libraries) });
  const entries = entriesOf(manifest).map(([subpath, entry]) => [
    entry.default.slice("./dist/".length, -".js".length),
    join(manifest.name, subpath),
  ]);
  await bundleEntries(folder, Object.fromEntries(entries));
}

/**
 * Makes the dist/ of the package in `folder`. `entries` names its files, each with the module of ours that it exports.
 * The entries share one copy of each module. Unlike esbuild, rollup keeps class names.
 */
export async function bundleEntries(
  folder: string,
  entries: Record<string, string>,
): Promise<void> {
  const libraries = Object.keys(manifestAt(folder).dependencies ?? {});
  const dist = join(folder, "dist");
  rmSync(dist, { recursive: true, force: true });
  const bundle = await rollup({
    input: entries,
    external: (id) =>
      id.startsWith("node:") || libraries.some((name) => id === name || id.startsWith(`${name}/`)),
    plugins: [{ name: "workspace", resolveId: (id) => builtFileOf(id, "default") }],
    treeshake: { moduleSideEffects: false },
    onwarn: failOnWarning,
  });
  await bundle.write({ dir: dist, format: "es", hoistTransitiveImports: false });
  for (const [name, id] of Object.entries(entries)) {
    const types = join(dist, `${name}.d.ts`);
    const copy = copyDeclarations(builtFileOf(id, "types")!, folder);
    if (copy !== types) writeFileSync(types, `export * from "${importPath(types, copy)}";\n`);
  }
}

export function failOnWarning({ code, message, names }: RollupLog): void {
  // An entry for our other packages may have only types.
  if (code === "EMPTY_BUNDLE" && names?.[0] === "internal") return;
  throw new Error(message);
}

/**
 * Copies a file of declarations and all that it imports into the package in `folder`, and returns the copy's path.
 *
 * Declarations are not bundled. TypeScript takes copies of a package with one name and version as the same package.
 * So a class with private fields stays one type in a program that has two of our tarballs.
 */
function copyDeclarations(file: string, folder: string): string {
  const [short, ...inside] = relative(packages, file).split("/");
  const { name, version } = manifestAt(join(packages, short!));
  const home = name === manifestAt(folder).name ? folder : join(folder, "dist/node_modules", name);
  const copy = join(home, ...inside);
  if (existsSync(copy)) return copy;
  mkdirSync(dirname(copy), { recursive: true });
  if (home !== folder) writeManifest(home, { name, version, type: "module" });
  // The empty file ends a cycle of imports.
  writeFileSync(copy, "");
  // Imports become relative, because Yarn's Plug'n'Play finds only declared dependencies by their names.
  const imports = /(?<=^(?:import|export) .*from "|import\(")(?:\.|@coterie\/)[^"]+/gm;
  const text = readFileSync(file, "utf8").replace(imports, (id) => {
    const imported =
      builtFileOf(id, "types") ?? join(dirname(file), id.replace(/\.[jt]s$/, ".d.ts"));
    return importPath(copy, copyDeclarations(imported, folder));
  });
  writeFileSync(copy, text);
  return copy;
}

function importPath(importer: string, declarations: string): string {
  return `./${relative(dirname(importer), declarations).replace(/\.d\.ts$/, ".js")}`;
}

function builtFileOf(id: string, kind: keyof Entry): string | undefined {
  const [, short, subpath = ""] = /^@coterie\/([^/]+)(\/.+)?$/.exec(id) ?? [];
  if (short === undefined) return undefined;
  const entry = manifestAt(join(packages, short)).exports[`.${subpath}`];
  return typeof entry === "object" ? join(packages, short, entry[kind]) : undefined;
}
