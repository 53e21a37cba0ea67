// Starts a node, or a command that reads or writes a key. The build has put each of the two into one file, with the
// code that V8 has compiled of it. So they start in a third less time, with a third less CPU. Another version of V8
// cannot use the compiled code, and runs the usual program instead.
// Node's own compile cache cannot replace this: it is empty at each start of a new container.
const { readFileSync } = require("node:fs");
const { wrap } = require("node:module");
const { join } = require("node:path");
const { constants, Script } = require("node:vm");
const { gunzipSync } = require("node:zlib");

const program = join(__dirname, "../program");

/** The file that has the command, and the file with its compiled code. */
function filesOf(/** @type {string | undefined} */ command) {
  const file = join(program, command === "node" ? "node.cjs" : "data-commands.cjs");
  return { file, compiled: `${file}.v8-${process.versions.v8}-${process.arch}` };
}

/** Undefined if the code is missing or damaged. V8 would crash on damaged code, so the file has gzip's checksum. */
function readCompiled(/** @type {string} */ compiled) {
  try {
    const saved = readFileSync(compiled);
    return gunzipSync(saved, { chunkSize: saved.length });
  } catch {
    return undefined;
  }
}

/** Runs the file, and returns it for the build, which saves what V8 has compiled. */
function run(/** @type {string} */ file, /** @type {Buffer | undefined} */ cachedData) {
  const script = new Script(wrap(readFileSync(file, "utf8")), {
    filename: file,
    cachedData,
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  });
  script.runInThisContext()(module.exports, require, module, file, program);
  return script;
}

/**
 * After an override, `npm audit` reports the installed version of a library. A node still runs the program's copy.
 * `series` finds the part of the version that stays the same in the range that we allow. Every installation may get
 * another version within that range, so this is no override.
 */
function warnOfOverride(/** @type {string} */ name, /** @type {RegExp} */ series) {
  try {
    const { components } = require("../program/sbom.cdx.json");
    const own = components.find((component) => component.name === name).version;
    const main = require.resolve(name);
    const { version } = require(join(main.slice(0, main.lastIndexOf(name)), name, "package.json"));
    if (series.exec(version)?.[0] === series.exec(own)?.[0]) return;
    process.emitWarning(
      `${name} ${version} is installed, but a node runs its own copy of ${own}. To change that, pack coterie with the other version (docs/install.md).`,
    );
  } catch {
    // A node does not need the installed library.
  }
}

if (require.main !== module) module.exports = { filesOf, readCompiled, run };
else {
  if (process.argv[2] === "node") {
    warnOfOverride("@grpc/grpc-js", /^\d+\.\d+/);
    warnOfOverride("@bufbuild/protobuf", /^\d+/);
  }
  const { file, compiled } = filesOf(process.argv[2]);
  const code = readCompiled(compiled);
  if (code !== undefined) run(file, code);
  else void import("../program/main.js");
}
