// Node can `require` our ES modules. Jest cannot, and TypeScript before version 6 does not find their types with
// `module: commonjs`. So each packed package also has its code as CommonJS.
import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { rollup } from "rollup";
import { entriesOf, type Manifest, manifestAt } from "./manifest.ts";
import { failOnWarning } from "./self-contained.ts";

/** Writes a .cjs file beside each module, so that the paths of threads stay right. */
export async function writeCommonJs(folder: string): Promise<void> {
  const files = entriesOf(manifestAt(folder)).map(([, entry]) => join(folder, entry.default));
  const dist = join(folder, "dist");
  const modules = await rollup({
    input: files,
    external: (id) => !/^[./]/.test(id),
    // The temporary folder of macOS is behind a link.
    preserveSymlinks: true,
    treeshake: false,
    onwarn: failOnWarning,
  });
  await modules.write({
    dir: dist,
    format: "cjs",
    entryFileNames: "[name].cjs",
    preserveModules: true,
    preserveModulesRoot: dist,
  });
  for (const file of files) {
    // With a second set of declarations, each class with private fields would be two types.
    const types = `// @ts-ignore: both formats have the same types.\nexport * from "./${basename(file)}";\n`;
    writeFileSync(file.replace(/\.js$/, ".d.cts"), types);
  }
}

/** The fields of a manifest that lead each tool to the format that it can load. */
export function fieldsForCommonJs(manifest: Manifest): object {
  const exports: Record<string, unknown> = { ...manifest.exports };
  const subpaths: Record<string, string[]> = {};
  for (const [subpath, { types, default: file }] of entriesOf(manifest)) {
    const require = {
      types: file.replace(/\.js$/, ".d.cts"),
      // Node takes the ES module, so that a program has one copy of it. But an adapter must load its library as the
      // program does: `require` and `import` give two copies of Yjs, which damage each other's documents.
      ...(manifest.peerDependencies === undefined && { "module-sync": file }),
      default: file.replace(/\.js$/, ".cjs"),
    };
    exports[subpath] = { require, types, default: file };
    if (subpath !== ".") subpaths[subpath.slice("./".length)] = [types];
  }
  return {
    main: "./dist/index.cjs",
    types: "./dist/index.d.ts",
    typesVersions: { "*": subpaths },
    exports,
  };
}
