// Bundles the command line, and every file that it starts as a process or a thread, in apps/cli/program. Libraries are
// in the bundle as well. Such a program starts in two thirds of the time that single files need.
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { bundleCompiledCommands } from "./bundle-compiled-commands.mjs";
import { describeLibraries } from "./bundled-libraries.mjs";

const root = join(import.meta.dirname, "../..");
const output = join(root, "apps/cli/program");

/** Processes and threads are started by their names, from files beside them, so the names must stay. */
const programs = [
  "apps/cli/dist/main",
  "apps/cli/dist/keys/lock/job-watchdog",
  "packages/storage-sqlite/dist/thread/shard-thread",
  "packages/storage-sqlite/dist/files/compact-thread",
  "packages/simulator/dist/seed-worker",
  "apps/bench/dist/load/load-process",
  "apps/bench/dist/ceilings/echo-process",
];

/**
 * These are dependencies of the package `coterie`, because its SDK imports them. The program has copies of its own. All
 * other dependencies stay out of the bundle: they have compiled code, read files beside them, or are seldom used.
 */
const copied = ["@bufbuild/protobuf", "@grpc/grpc-js"];
const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const installed = Object.keys(dependencies).filter((name) => !copied.includes(name));

/** What libraries in CommonJS expect to find in their module. With `var`, other libraries may declare it again. */
const commonJs = `import { createRequire as $createRequire } from "node:module";
const require = $createRequire(import.meta.url);
var { dirname: __dirname, filename: __filename } = import.meta;`;

rmSync(output, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: Object.fromEntries(
    programs.map((file) => [file.slice(file.lastIndexOf("/") + 1), `${file}.js`]),
  ),
  outdir: output,
  bundle: true,
  splitting: true,
  format: "esm",
  platform: "node",
  target: "node26",
  external: installed,
  banner: { js: commonJs },
  legalComments: "none",
  logLevel: "warning",
  metafile: true,
});
await bundleCompiledCommands(output, installed);
// The page of `coterie lab`.
cpSync(join(root, "apps/lab/dist/page"), join(output, "lab"), { recursive: true });
describeLibraries(output, Object.keys(metafile.inputs));
