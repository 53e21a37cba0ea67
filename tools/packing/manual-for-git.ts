// For an install from a git URL, npm packs its own temporary clone. This gives that clone the pages of a packed
// `coterie`. It overwrites the README, the docs and the manifest, so it must not run in any other checkout.
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { root } from "../workspace.ts";
import { manifestAt, writeManifest } from "./manifest.ts";
import { carryPages, manualAndExamples } from "./pages.ts";

const manifest = manifestAt(root);
const staged = mkdtempSync(join(tmpdir(), "coterie-manual-"));
try {
  writeManifest(staged, manifest);
  carryPages(root, staged, { isForRegistry: false, further: manualAndExamples() });
  // Each file is named, because the folders of the clone also hold sources.
  const pages = readdirSync(staged, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(staged, join(parentPath, name)));
  writeManifest(staged, { ...manifest, files: [...manifest.files, ...pages] });
  cpSync(staged, root, { recursive: true });
} finally {
  rmSync(staged, { recursive: true, force: true });
}
