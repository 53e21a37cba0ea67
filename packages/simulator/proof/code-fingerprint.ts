import { createHash } from "node:crypto";
import { buildSync } from "esbuild";

/**
 * A hash of all code that this built module runs, libraries included, as 16 hexadecimal digits. The code is bundled and
 * minified first, so comments, types, layout, the names of files and most other names do not count.
 */
export function codeFingerprint(module: string): string {
  const { outputFiles } = buildSync({
    entryPoints: [module],
    bundle: true,
    minify: true,
    legalComments: "none",
    platform: "node",
    format: "esm",
    write: false,
  });
  return createHash("sha256").update(outputFiles[0]!.contents).digest("hex").slice(0, 16);
}
