// Our packages are in no registry, so npm cannot fetch those that a tarball needs. A self-contained package has them
// inside. Other people's libraries stay dependencies.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rollup } from "rollup";
import { publishablePackages, root, type WorkspacePackage, withNeeds } from "../workspace.ts";

/** The packages that people use without the others. */
export const SELF_CONTAINED: readonly string[] = [
  "client",
  "hash-ring",
  "merkle-tree",
  "phi-accrual",
  "quorum",
  "swim",
  "vector-clock",
];

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly type: string;
  readonly exports: Record<string, string | { readonly default: string }>;
  readonly dependencies?: Record<string, string>;
}

/** Changes the unpacked tarball in `folder`, so that it needs no other package of ours. */
export async function makeSelfContained(of: WorkspacePackage, folder: string): Promise<void> {
  const manifest = manifestAt(folder);
  const dist = join(folder, "dist");
  const libraries = Object.entries(manifest.dependencies ?? {}).filter(
    ([name]) => !of.needs.includes(name),
  );
  rmSync(dist, { recursive: true });
  await bundleEntries(
    of,
    libraries.map(([name]) => name),
    dist,
  );
  copyDeclarations(of, folder);
  // Declarations are not bundled. TypeScript takes copies of a package with one name and version as the same package.
  // So a class with private fields stays one type in a program that has two of our tarballs.
  for (const need of withNeeds(publishablePackages(), of.name).slice(0, -1)) {
    const copy = join(dist, "node_modules", need.name);
    const { name, version, type, exports } = manifestAt(need.path);
    copyDeclarations(need, copy);
    writeManifest(copy, { name, version, type, exports });
  }
  writeManifest(folder, { ...manifest, dependencies: Object.fromEntries(libraries) });
}

/** The entries keep their paths, and share one copy of each module. Unlike esbuild, rollup keeps class names. */
async function bundleEntries(
  of: WorkspacePackage,
  libraries: readonly string[],
  dist: string,
): Promise<void> {
  const entries = Object.values(manifestAt(of.path).exports).flatMap((entry) =>
    typeof entry === "string" ? [] : [entry.default],
  );
  const bundle = await rollup({
    input: Object.fromEntries(
      entries.map((file) => [file.slice("./dist/".length, -".js".length), join(of.path, file)]),
    ),
    external: (id) =>
      id.startsWith("node:") || libraries.some((name) => id === name || id.startsWith(`${name}/`)),
    plugins: [{ name: "workspace", resolveId: builtFileOf }],
    treeshake: { moduleSideEffects: false },
    onwarn: ({ code, message }) => {
      if (code === "UNRESOLVED_IMPORT")
        throw new Error(`${of.name} lacks a dependency: ${message}`);
    },
  });
  await bundle.write({ dir: dist, format: "es", hoistTransitiveImports: false });
}

function builtFileOf(id: string): string | undefined {
  const [, short, subpath = ""] = /^@coterie\/([^/]+)(\/.+)?$/.exec(id) ?? [];
  if (short === undefined) return undefined;
  const folder = join(root, "packages", short);
  const entry = manifestAt(folder).exports[`.${subpath}`];
  return typeof entry === "object" ? join(folder, entry.default) : undefined;
}

function copyDeclarations({ path }: WorkspacePackage, folder: string): void {
  for (const file of readdirSync(join(path, "dist"), { recursive: true, encoding: "utf8" })) {
    if (file.endsWith(".d.ts")) cpSync(join(path, "dist", file), join(folder, "dist", file));
  }
}

function manifestAt(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}

function writeManifest(folder: string, manifest: Manifest): void {
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
}
