// Bundles a node in one file, and the commands that read and write keys in another one, and lets V8 compile them.
// apps/cli/bin/compiled-command.cjs says what for.
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";
import { nodeProgram } from "../../apps/cli/dist/node-program.js";
import { compileCommands } from "./compile-commands.mjs";

const root = join(import.meta.dirname, "../..");
const launcher = join(root, "apps/cli/bin/coterie");

/** @param {string} output @param {string[]} external */
export async function bundleCompiledCommands(output, external) {
  const text = readFileSync(launcher, "utf8");
  const commands = (/^ {2}(\w+(?: \| \w+)+)\)/m.exec(text)?.[1] ?? "").split(" | ");
  const dataCommands = commands.filter((name) => name !== "node");
  await bundle("node", ["node"], output, external);
  await bundle("data-commands", dataCommands, output, external);
  await compileCommands(nodeProgram().slice(1, -1));
}

/** @param {string} name @param {string[]} commands @param {string} output @param {string[]} external */
async function bundle(name, commands, output, external) {
  await build({
    absWorkingDir: root,
    outdir: output,
    // grpc-js needs its loader only for services that we do not use.
    external: [...external, "@grpc/proto-loader"],
    entryPoints: { [name]: "apps/cli/dist/main.js" },
    outExtension: { ".js": ".cjs" },
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node26",
    minifySyntax: true,
    minifyWhitespace: true,
    // With short lines, the stack of an error still says where it came from.
    lineLimit: 100,
    define: { "import.meta.url": "$url" },
    banner: { js: 'const $url = require("node:url").pathToFileURL(__filename).href;' },
    legalComments: "none",
    logLevel: "warning",
    plugins: [
      {
        name: "other commands stay out",
        setup: ({ onResolve }) =>
          onResolve({ filter: /-command\.js$/ }, ({ path, importer }) =>
            // Packages may have a file of such a name as well.
            dirname(importer) !== join(root, "apps/cli/dist") ||
            commands.some((command) => path.endsWith(`/${command}-command.js`))
              ? undefined
              : { path, external: true },
          ),
      },
    ],
  });
}
