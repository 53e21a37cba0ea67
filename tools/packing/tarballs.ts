import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { root, type WorkspacePackage } from "../workspace.ts";
import { fieldsForCommonJs, writeCommonJs } from "./common-js.ts";
import { type Manifest, manifestAt, writeManifest } from "./manifest.ts";
import { carryPages, manualAndExamples } from "./pages.ts";
import { makeSelfContained } from "./self-contained.ts";

export interface Tarball {
  readonly of: WorkspacePackage;
  readonly path: string;
}

/**
 * Packs a package for users. A self-contained one has all that it needs of our other packages inside. One for a
 * registry is a separate one whose README says how to install it from there.
 */
export async function packTarball(
  of: WorkspacePackage,
  destination: string,
  form: "separate" | "for-registry" | "self-contained",
): Promise<Tarball> {
  removeStaleOutputs(of.path);
  const staged = mkdtempSync(join(tmpdir(), "coterie-pack-"));
  const folder = join(staged, "package");
  try {
    const { filename } = JSON.parse(pack("pnpm", of.path, staged)) as { filename: string };
    execFileSync("tar", ["-xzf", basename(filename)], { cwd: staged });
    if (of.short === "client") {
      cpSync(join(root, "proto/coterie"), join(folder, "proto/coterie"), { recursive: true });
    }
    if (form === "self-contained") await makeSelfContained(folder);
    await writeCommonJs(folder);
    carryPages(of.path, folder, { isForRegistry: form === "for-registry" });
    const manifest = manifestAt(folder);
    writeManifest(folder, { ...manifest, ...fieldsForCommonJs(manifest) });
    return { of, path: packFolder(folder, destination) };
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}

/**
 * Packs `coterie`: the command line, the node and the SDK in one package, with the manual and the examples. Its
 * manifest leaves out what only a checkout needs.
 */
export function packCoterie(destination: string, { isForRegistry = false } = {}): string {
  execFileSync("node", ["--import", "tsx", "tools/packing/bundle.ts"], {
    cwd: root,
    stdio: ["ignore", "ignore", "inherit"],
  });
  const {
    private: _,
    scripts,
    devDependencies,
    packageManager,
    allowScripts,
    ...manifest
  } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const staged = mkdtempSync(join(tmpdir(), "coterie-pack-"));
  try {
    for (const name of [...manifest.files, "LICENSE"]) {
      cpSync(join(root, name), join(staged, name), { recursive: true });
    }
    writeManifest(staged, manifest);
    carryPages(root, staged, { isForRegistry, further: manualAndExamples() });
    return packFolder(staged, destination);
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}

function packFolder(folder: string, destination: string): string {
  // npm 12 prints an object with an entry for each package. Earlier versions print an array.
  const [packed] = Object.values<{ filename: string }>(
    JSON.parse(pack("npm", folder, destination)),
  );
  return join(destination, packed!.filename);
}

function pack(program: "npm" | "pnpm", folder: string, destination: string): string {
  mkdirSync(destination, { recursive: true });
  const args = ["pack", "--json", "--pack-destination", destination];
  return execFileSync(program, args, { cwd: folder, encoding: "utf8" });
}

/** The manifest as it is published, with the version ranges of the workspace resolved. */
export function manifestIn({ path }: Pick<Tarball, "path">): Manifest {
  return JSON.parse(
    execFileSync("tar", ["-xzOf", path, "package/package.json"], { encoding: "utf8" }),
  );
}

export function filesIn({ path }: Pick<Tarball, "path">): string[] {
  const listed = execFileSync("tar", ["-tzf", path], { encoding: "utf8" });
  return listed.split("\n").filter((file) => file !== "");
}

/** Deletes output of sources that were renamed or removed. The compiler never does that, so it would be published. */
function removeStaleOutputs(path: string): void {
  const dist = join(path, "dist");
  for (const entry of readdirSync(dist, { recursive: true, encoding: "utf8" })) {
    const [, stem] = /^(.*?)\.(?:d\.ts|js)(?:\.map)?$/.exec(entry) ?? [];
    if (stem !== undefined && !existsSync(join(path, "src", `${stem}.ts`))) {
      rmSync(join(dist, entry));
    }
  }
}
