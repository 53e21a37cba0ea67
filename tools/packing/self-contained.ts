// Our packages are in no registry, so npm cannot fetch those that a tarball needs. A self-contained package has them
// inside.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { build, type Plugin } from "esbuild";
import { rollup } from "rollup";
import { publishablePackages, root, type WorkspacePackage, withNeeds } from "../workspace.ts";
import { licensesOf, quickIsIpv6 } from "./bundled-libraries.mjs";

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
  const { output } = await bundle.write({ dir: dist, format: "es", hoistTransitiveImports: false });
  if (libraries.length === 0) return;
  const written = output.filter((file) => file.type === "chunk" && file.isEntry);
  await copyLibrariesInto(
    dist,
    written.map(({ fileName }) => join(dist, fileName)),
  );
}

/**
 * Loading the files of grpc-js and protobuf-es one by one would take a third of the client's start. They stay
 * dependencies for their types.
 */
async function copyLibrariesInto(dist: string, entryPoints: string[]): Promise<void> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    nodePaths: [join(root, "node_modules")],
    entryPoints,
    outdir: dist,
    write: false,
    allowOverwrite: true,
    metafile: true,
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node20",
    // grpc-js needs its loader only for services that we do not use.
    external: ["@grpc/proto-loader"],
    minifyWhitespace: true,
    lineLimit: 100,
    legalComments: "none",
    logLevel: "error",
    plugins: [quickIsIpv6, grpcForClient, builtinsWithoutRequire],
  });
  rmSync(dist, { recursive: true });
  for (const { path, contents } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, contents);
  }
  writeFileSync(join(dist, "licenses.txt"), licensesOf(Object.keys(metafile.inputs)));
}

const grpcForClient: Plugin = {
  name: "grpc-js for the client",
  setup: ({ onLoad }) => {
    // The client has no server, and takes no service config that could name these balancers.
    const unused =
      /grpc-js\/build\/src\/(server(-\w+)?|orca|load-balancer-(outlier|weighted)[\w-]+)\.js$/;
    onLoad({ filter: unused }, () => ({ contents: "exports.setup = () => {};" }));
    // The option `credentials` of `connect` comes from the user's copy of grpc-js.
    onLoad({ filter: /grpc-js\/build\/src\/(internal-)?channel\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(
        /credentials instanceof \w+\.ChannelCredentials/,
        'typeof credentials?._createSecureConnector === "function"',
      ),
    }));
  },
};

/** An ES module has no `require`. This works in a user's bundle of either format, too. */
const builtinsWithoutRequire: Plugin = {
  name: "builtins without require",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^\w/ }, ({ path, kind }) =>
      kind === "require-call" && isBuiltin(path) ? { path, namespace: "builtin" } : undefined,
    );
    onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule("${path}");`,
    }));
  },
};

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
