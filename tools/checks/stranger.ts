import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { manifestIn, type Tarball } from "../packing/tarballs.ts";
import { root } from "../workspace.ts";
import { readmeSnippet, whyOtherOutput } from "./readme-snippet.ts";
import { runSnippet } from "./run-snippet.ts";

const bin = (name: string): string => join(root, "node_modules/.bin", name);

/** With this flag, `require` loads only CommonJS, as that of Jest does. */
const WITHOUT_ESM = "--no-experimental-require-module";

/** An empty project of a user who has our tarballs and nothing else from us. */
export class Stranger {
  /** A folder outside the workspace. Each project has its own folder in it. */
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Installs the last of `tarballs` with what it needs (the others), imports all its entries, and runs the snippet of
   * its README. It uses pnpm, because there a package can import only what it has declared. Libraries that the snippet
   * itself imports are installed as well, in the version that the package declares. So is the `client`, which the
   * snippets of adapters import.
   */
  installAlone(tarballs: readonly Tarball[], client: Tarball): string[] {
    const alone = tarballs.at(-1) as Tarball;
    const { name, short, path: source } = alone.of;
    const { exports, dependencies, devDependencies, peerDependencies } = manifestIn(alone);
    const snippet = readmeSnippet(source);
    const ours = Object.fromEntries(tarballs.map(({ of, path }) => [of.name, `file:${path}`]));
    if (snippet?.includes(`from "${client.of.name}`))
      ours[client.of.name] ??= `file:${client.path}`;
    const beside = Object.entries({
      ...peerDependencies,
      ...devDependencies,
      ...dependencies,
    }).filter(
      ([library]) =>
        !library.startsWith("@coterie/") &&
        new RegExp(`from "${library.replace("@types/", "")}["/]`).test(snippet ?? ""),
    );
    const project = this.#project(short, { ...ours, ...Object.fromEntries(beside) });
    writeFileSync(
      join(project, "pnpm-workspace.yaml"),
      JSON.stringify({
        overrides: ours,
        allowBuilds: { "better-sqlite3": false, protobufjs: false },
      }),
    );
    const install = ["install", "--prefer-offline", "--reporter=append-only"];
    const installed = spawnSync("pnpm", install, { cwd: project, encoding: "utf8" });
    if (installed.status !== 0) return [`install: ${installed.stdout}${installed.stderr}`];
    const entries = Object.keys(exports)
      .filter((subpath) => subpath !== "./package.json")
      .map((subpath) => `${name}${subpath.slice(1)}`);
    return [
      ...run(project, "entries", entries.map((entry) => `import "${entry}";`).join("\n")),
      ...runCommonJs(project, entries.map((entry) => `require("${entry}");`).join("\n"), [
        WITHOUT_ESM,
      ]),
      ...(snippet === undefined ? [] : run(project, "readme", snippet, source)),
    ];
  }

  /** The command that `npm run pack` prints must work with npm. */
  installWithNpm(tarballs: readonly Tarball[]): string[] {
    return npmInstall(this.#project("with-npm", {}), tarballs);
  }

  /** Self-contained tarballs have their own copies of our packages. Types and classes must agree all the same. */
  combine(tarballs: readonly Tarball[]): string[] {
    const project = this.#project("combined", {});
    return [...npmInstall(project, tarballs), ...run(project, "service", COMBINED)];
  }

  /** A program on the client and an adapter, which is tested with `coterie/testing`. */
  mix(tarballs: readonly Pick<Tarball, "path">[]): string[] {
    const project = this.#project("mixed", {});
    return [
      ...npmInstall(project, tarballs),
      ...run(project, "service", MIXED),
      ...runCommonJs(project, MIXED, []),
      ...runCommonJs(project, MIXED, [WITHOUT_ESM]),
    ];
  }

  /** Installs only the client, and runs a service with a real cluster: as it is, and bundled in both formats. */
  bundleClient(client: Tarball): string[] {
    const project = this.#project("bundled-client", {});
    const service = serviceOf(client.of.name, join(root, "apps/cli/bin/coterie"));
    return [
      ...npmInstall(project, [client]),
      ...run(project, "service", service),
      ...runBundled(project, "mjs"),
      ...runBundled(project, "cjs"),
    ];
  }

  /** Installs `coterie` with npm, starts a cluster with its command, and writes and reads with its SDK. */
  useCoterie(tarball: string): string[] {
    const project = this.#project("coterie", {});
    const faults = npmInstall(project, [{ path: tarball }]);
    if (faults.length > 0) return faults;
    const service = `${serviceOf("coterie", "node_modules/.bin/coterie")}
      import { testCluster } from "coterie/testing";
      assert.equal(typeof testCluster, "function");`;
    return [...run(project, "service", service), ...runBundled(project, "mjs")];
  }

  /** Type-checks all entries and snippets against the declarations in the tarballs. */
  typeCheck(): string[] {
    const compilerOptions = {
      noEmit: true,
      strict: true,
      module: "nodenext",
      target: "es2025",
      types: ["node"],
      typeRoots: [join(root, "node_modules/@types")],
    };
    const include = ["*/readme.ts", "*/entries.ts", "*/service.ts", "*/common.cts"];
    writeFileSync(
      join(this.#folder, "tsconfig.json"),
      JSON.stringify({ compilerOptions, include }),
    );
    const { status, stdout } = spawnSync(bin("tsc"), ["-p", this.#folder], { encoding: "utf8" });
    return status === 0 ? [] : [stdout];
  }

  #project(folder: string, dependencies: Record<string, string>): string {
    const project = join(this.#folder, folder);
    mkdirSync(project);
    const manifest = { name: "stranger", private: true, type: "module", dependencies };
    writeFileSync(join(project, "package.json"), JSON.stringify(manifest));
    return project;
  }
}

/** Scripts are ignored, because they would only compile SQLite again. */
function npmInstall(project: string, tarballs: readonly Pick<Tarball, "path">[]): string[] {
  const flags = ["--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"];
  const { status, stdout, stderr } = spawnSync(
    "npm",
    ["install", "--loglevel=error", ...flags, ...tarballs.map(({ path }) => path)],
    { cwd: project, encoding: "utf8" },
  );
  return status === 0 ? [] : [`npm install: ${stdout}${stderr}`];
}

/** `readme` is the folder of the README that the text is from. */
function run(project: string, name: string, text: string, readme?: string): string[] {
  const { status, signal, stdout, stderr } = runSnippet(project, name, text);
  if (status !== 0) return [`${name}.ts: exit ${status ?? signal}\n${stdout}${stderr}`];
  const why = readme && whyOtherOutput(readme, stdout);
  return why ? [why] : [];
}

function runCommonJs(project: string, text: string, flags: readonly string[]): string[] {
  writeFileSync(join(project, "common.cts"), text);
  const { code } = transformSync(text, { loader: "ts", format: "cjs", target: "node26" });
  writeFileSync(join(project, "common.cjs"), code);
  const options = { cwd: project, encoding: "utf8", timeout: 60_000 } as const;
  const { status, stderr } = spawnSync(process.execPath, [...flags, "common.cjs"], options);
  return status === 0 ? [] : [`common.cts ${flags.join(" ")}: ${stderr}`];
}

/** Bundles service.ts with the command of the manual, and runs the bundle with a new cluster. */
function runBundled(project: string, extension: "mjs" | "cjs"): string[] {
  const manual = readFileSync(join(root, "docs/sdk.md"), "utf8");
  const args = manual
    .match(/(?<=^esbuild ).*?(?=\n```)/gms)!
    .find((text) => text.includes(`service.${extension}`));
  const script = `rm -rf data && "$0" ${args} && exec node service.${extension}`;
  const options = { cwd: project, encoding: "utf8", timeout: 120_000 } as const;
  const { status, stderr } = spawnSync("sh", ["-c", script, bin("esbuild")], options);
  return status === 0 ? [] : [`the bundle service.${extension}: ${stderr}`];
}

/** Starts a cluster with `command`, and writes and reads with `sdk`. CommonJS has no `await` at the top level. */
function serviceOf(sdk: string, command: string): string {
  return `import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { credentials } from "@grpc/grpc-js";
import { connect } from "${sdk}";
import { counter } from "${sdk}/merge";

async function main() {
  const started = ["dev", "--json", "--base-port", "0", "--nodes", "2", "--data", "data"];
  const dev = spawn(${JSON.stringify(command)}, started, { stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(dev, "close");
  try {
    const [line] = await once(dev.stdout, "data");
    const { nodes } = JSON.parse(String(line));
    await using store = await connect(nodes[0].address);
    const notes = store.bucket<string>("notes");
    await notes.put("n1", "milk", "unseen");
    await using other = await connect(nodes[0].address, { credentials: credentials.createInsecure() });
    const read = await other.bucket<string>("notes").get("n1");
    assert.equal(read.kind === "value" && read.value, "milk");
  } finally {
    dev.kill("SIGTERM");
  }
  assert.deepEqual(await closed, [0, null]);
  assert.equal(typeof counter, "function");
  process.exitCode = 0;
}
process.exitCode = 1;
void main();`;
}

const COMBINED = `import assert from "node:assert/strict";
import { CoterieError } from "@coterie/client";
import * as withoutGrpc from "@coterie/client/core";
import { AssertionError, ByteReader, CodecError } from "@coterie/core";
import { testCluster } from "@coterie/testing";
import { IntervalClock } from "@coterie/vector-clock";

assert.equal(withoutGrpc.CoterieError, CoterieError);
// The reader is of one copy of core, and the error of another.
const damaged = new ByteReader(Uint8Array.of(2, ...new Uint8Array(64)));
assert.throws(() => IntervalClock.decode(damaged), CodecError);
assert.throws(() => IntervalClock.ofIntervals([{ actor: "0123456789abcdef", from: 2, to: 1 }]), AssertionError);
assert(!(new CodecError("") instanceof AssertionError));
assert(!(new CodecError("") instanceof class extends CodecError {}));

await using cluster = await testCluster({ nodes: 3 });
const notes = cluster.store.bucket<string>("notes");
await notes.put("n1", "milk", "unseen");
assert.equal((await notes.get("n1")).kind, "value");
await assert.rejects(notes.get("n1", { r: 9 }), CoterieError);`;

const MIXED = `import assert from "node:assert/strict";
import { CoterieError, ManyError, type Store } from "@coterie/client";
import { CoterieProvider } from "@coterie/yjs";
import { testCluster } from "coterie/testing";
import { Doc } from "yjs";

async function main() {
  await using cluster = await testCluster({ nodes: 3 });
  const store: Store = cluster.store;
  const notes = store.bucket<string>("notes");
  await assert.rejects(notes.get("n1", { r: 9 }), (error) => error instanceof CoterieError && !(error instanceof ManyError));
  await assert.rejects(notes.putMany([{ key: "", value: "milk", basis: "unseen" }]), ManyError);

  for (const stored of ["", "hello"]) {
    const doc = new Doc();
    const provider = new CoterieProvider(store, "note", doc);
    await provider.sync();
    assert.equal(doc.getText().toString(), stored);
    doc.getText().insert(0, "hello");
    await provider.close();
  }
  process.exitCode = 0;
}
process.exitCode = 1;
void main();`;
