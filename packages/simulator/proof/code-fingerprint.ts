import { createHash } from "node:crypto";
import { buildSync, transformSync } from "esbuild";

/**
 * A hash of all code that these built modules run, libraries included, as 16 hexadecimal digits. The code is bundled
 * and minified first, so comments, types, layout, the names of files and most other names do not count.
 */
export function codeFingerprint(...modules: string[]): string {
  const { outputFiles } = buildSync({
    entryPoints: modules,
    outdir: "unused",
    bundle: true,
    minify: true,
    legalComments: "none",
    platform: "node",
    format: "esm",
    write: false,
  });
  const hash = createHash("sha256");
  // The first pass chooses its short names by the letters of all sources, unused code included. The second forgets
  // that.
  for (const { text } of outputFiles) {
    hash.update(transformSync(text, { minify: true, format: "esm" }).code);
  }
  return hash.digest("hex").slice(0, 16);
}
