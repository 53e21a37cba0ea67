import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { publishablePackages, root, type WorkspacePackage, withNeeds } from "../workspace.ts";
import { makeSelfContained } from "./self-contained.ts";

export interface Tarball {
  readonly of: WorkspacePackage;
  readonly path: string;
}

export interface Manifest {
  readonly exports: Record<string, unknown>;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
  readonly peerDependencies?: Record<string, string>;
}

/** Packs a package as npm would publish it. */
export function packTarball(of: WorkspacePackage, destination: string): Tarball {
  removeStaleOutputs(of.path);
  if (of.short === "client") {
    cpSync(join(root, "proto/coterie"), join(of.path, "proto/coterie"), { recursive: true });
  }
  const { filename } = JSON.parse(pack("pnpm", of.path, destination)) as { filename: string };
  return { of, path: join(destination, filename.split("/").at(-1) as string) };
}

/** Packs a package with all that it needs of our other packages inside. */
export async function packSelfContained(
  of: WorkspacePackage,
  destination: string,
): Promise<Tarball> {
  for (const { path } of withNeeds(publishablePackages(), of.name)) removeStaleOutputs(path);
  const staged = mkdtempSync(join(tmpdir(), "coterie-pack-"));
  try {
    execFileSync("tar", ["-xzf", packTarball(of, staged).path, "-C", staged]);
    await makeSelfContained(of, join(staged, "package"));
    return { of, path: packFolder(join(staged, "package"), destination) };
  } finally {
    rmSync(staged, { recursive: true, force: true });
  }
}

/**
 * Packs `coterie`: the command line, the node and the SDK in one package. Its manifest leaves out what only a checkout
 * needs.
 */
export function packCoterie(destination: string): string {
  execFileSync("node", ["tools/packing/bundle.mjs"], {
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
    for (const name of [...manifest.files, "README.md", "LICENSE"]) {
      cpSync(join(root, name), join(staged, name), { recursive: true });
    }
    writeFileSync(join(staged, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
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
