// Bundles a node in one file, and the commands that read and write keys in another one, and lets V8 compile them.
// apps/cli/bin/compiled-command.cjs says what for.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "esbuild";

const root = join(import.meta.dirname, "../..");
const launcher = join(root, "apps/cli/bin/coterie");

/** Saves what V8 has compiled when the module has run, and one command has shown its help. */
const SAVE = `
const [, program, command] = process.argv;
const { filesOf, run } = require(program);
const { file, compiled } = filesOf(command);
process.argv = [process.argv[0], program, command, "--help"];
process.stdout.write = () => true;
const script = run(file);
process.on("exit", () => require("node:fs").writeFileSync(compiled, script.createCachedData()));`;

/** @param {string} output @param {string[]} external */
export async function bundleCompiledCommands(output, external) {
  const text = readFileSync(launcher, "utf8");
  const commands = (/^ {2}(\w+(?: \| \w+)+)\)/m.exec(text)?.[1] ?? "").split(" | ");
  const dataCommands = commands.filter((name) => name !== "node");
  await bundle("node", ["node"], output, external);
  await bundle("data-commands", dataCommands, output, external);
  // V8 takes the code only under the flags that it was compiled with.
  const flagsOf = { node: text.match(/(?<= )--\S+/g) ?? [], get: [] };
  const program = join(root, "apps/cli/bin/compiled-command.cjs");
  for (const [command, flags] of Object.entries(flagsOf)) {
    execFileSync("node", [...flags, "--eval", SAVE, program, command], { stdio: "inherit" });
  }
}

/** @param {string} name @param {string[]} commands @param {string} output @param {string[]} external */
async function bundle(name, commands, output, external) {
  await build({
    absWorkingDir: root,
    outdir: output,
    external,
    entryPoints: { [name]: "apps/cli/dist/main.js" },
    outExtension: { ".js": ".cjs" },
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node20",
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
          onResolve({ filter: /^\.\/commands\// }, ({ path, importer }) =>
            // Packages may have a folder of this name as well.
            dirname(importer) !== join(root, "apps/cli/dist") ||
            commands.some((command) => path === `./commands/${command}.js`)
              ? undefined
              : { path, external: true },
          ),
      },
    ],
  });
}
