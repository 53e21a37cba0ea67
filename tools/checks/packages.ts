// Checks every package as a user gets it. The package is packed and checked by publint and are-the-types-wrong. Then it
// is installed in an empty project outside the workspace, where the snippet of its README is run and type-checked.
// If all checks pass, the files for a registry are kept in the folder that the argument names, if there is one. A
// release names one. Without it, only the packages for use are installed alone, are-the-types-wrong checks a sample,
// and the files for a registry are not installed together.
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { brokenLinks } from "../packing/pages.ts";
import { SELF_CONTAINED } from "../packing/self-contained.ts";
import {
  filesIn,
  manifestIn,
  packCoterie,
  packTarball,
  type Tarball,
} from "../packing/tarballs.ts";
import { publishablePackages, root, type WorkspacePackage, withNeeds } from "../workspace.ts";
import { readmeSnippet } from "./readme-snippet.ts";
import { Stranger } from "./stranger.ts";
import { unexportedTypes } from "./unexported-types.ts";

/** Packages that people use without the store. Their first example needs no other package of ours. */
const USED_ALONE = [
  "anti-entropy",
  "hash-ring",
  "merkle-tree",
  "phi-accrual",
  "quorum",
  "swim",
  "vector-clock",
];

/** The other packages for use. All that are in neither list are parts of the store, and need no example. */
const USED_WITH_STORE = ["client", "express-session", "keyv", "testing", "yjs"];
const FOR_USE = [...USED_ALONE, ...USED_WITH_STORE];

/** One program writes the manifests of all packages. The client has several entries, and keyv has a peer. */
const SAMPLE_FOR_TYPES = ["client", "keyv"];

const kept = process.argv[2];
const isRelease = kept !== undefined;

function faultsOfExample({ name, short, path }: WorkspacePackage): string[] {
  if (!FOR_USE.includes(short)) return [];
  const block = readmeSnippet(path);
  if (block === undefined) return ["no ```ts block in its README"];
  if (!USED_ALONE.includes(short)) return [];
  return [...block.matchAll(/["'](@coterie\/[\w-]+|coterie)["'/]/g)]
    .filter(([, other]) => other !== name)
    .map(([, other]) => `its first example imports ${other}`);
}

async function lint(tarball: Tarball): Promise<string[]> {
  const data = readFileSync(tarball.path);
  const { messages } = await publint({
    pack: { tarball: data.buffer.slice(data.byteOffset, data.byteOffset + data.byteLength) },
    strict: true,
  });
  const manifest = { ...manifestIn(tarball) };
  return messages.map((message) => `publint: ${formatMessage(message, manifest) ?? message.code}`);
}

async function checkTypes({ path }: Tarball): Promise<string[]> {
  const checked = await checkPackage(createPackageFromTarballData(readFileSync(path)));
  if (checked.types === false) return ["attw: no types"];
  return checked.problems.map((problem) => `attw: ${JSON.stringify(problem)}`);
}

/** Files that users do not need: tests, benchmarks and the compiler's notes. */
function strayFiles(tarball: Tarball): string[] {
  const wanted =
    /^package\/(dist\/.*\.(c?js|d\.c?ts)(\.map)?|(dist\/node_modules\/@coterie\/[^/]+\/)?package\.json|proto\/.*\.proto|manual\/.*|[\w-]+\.md|LICENSE)$/;
  return filesIn(tarball)
    .filter((file) => !wanted.test(file) || file.includes(".test."))
    .map((file) => `holds ${file}`);
}

function linksToNowhere({ path }: Pick<Tarball, "path">): string[] {
  const unpacked = mkdtempSync(join(outside, "unpacked-"));
  execFileSync("tar", ["-xzf", path], { cwd: unpacked });
  return brokenLinks(join(unpacked, "package"));
}

function missingProtos(tarball: Pick<Tarball, "path">): string[] {
  const files = filesIn(tarball);
  return readdirSync(join(root, "proto/coterie/v1"))
    .filter((name) => !files.includes(`package/proto/coterie/v1/${name}`))
    .map((name) => `lacks ${name}`);
}

/** Whoever passes on code of other people must pass on their notices. */
function missingNotices(
  { path }: Pick<Tarball, "path">,
  place: string,
  owners: string[],
): string[] {
  const text = execFileSync("tar", ["-xzOf", path, `package/${place}`], { maxBuffer: 2 ** 26 });
  return owners
    .filter((owner) => !text.includes(owner))
    .map((owner) => `${place} of ${path} lacks "${owner}"`);
}

/** The client needs two libraries. The other self-contained packages need none. */
function strayDependencies(tarball: Tarball): string[] {
  const allowed = tarball.of.short === "client" ? ["@bufbuild/protobuf", "@grpc/grpc-js"] : [];
  return Object.keys(manifestIn(tarball).dependencies ?? {})
    .filter((name) => !allowed.includes(name))
    .map((name) => `depends on ${name}`);
}

function unexportedTypesOfSdk(): string[] {
  const entries = ["client/dist/index", "client/dist/merge/index", "testing/dist/index"];
  // A store passes these to a `DataType`. No program gets hold of them.
  const inner = ["Change", "TypedParts"];
  return unexportedTypes(entries.map((entry) => join(root, "packages", `${entry}.d.ts`)))
    .filter((name) => !inner.includes(name))
    .map((name) => `export ${name}`);
}

let failures = 0;
function report(subject: string, faults: readonly string[]): void {
  console.log(`${faults.length === 0 ? "✓" : "x"} ${subject}`);
  for (const fault of faults) console.log(`  ${fault}`);
  failures += faults.length;
}

report("the types of the SDK's signatures are exported", unexportedTypesOfSdk());
const outside = mkdtempSync(join(tmpdir(), "coterie-packages-"));
try {
  const packages = publishablePackages();
  const stranger = new Stranger(outside);
  const tarballs = new Map<string, Tarball>();
  for (const [name, workspacePackage] of packages) {
    tarballs.set(
      name,
      await packTarball(workspacePackage, join(outside, "packed"), "for-registry"),
    );
  }
  const selfContained = new Map<string, Tarball>();
  for (const [name, of] of packages) {
    if (!SELF_CONTAINED.includes(of.short)) continue;
    selfContained.set(
      name,
      await packTarball(of, join(outside, "self-contained"), "self-contained"),
    );
  }
  const client = selfContained.get("@coterie/client")!;
  for (const [name, tarball] of tarballs) {
    const whole = selfContained.get(name);
    const needed = withNeeds(packages, name).map((need) => tarballs.get(need.name) as Tarball);
    const faults = whole === undefined ? [] : strayDependencies(whole);
    for (const form of whole === undefined ? [tarball] : [tarball, whole]) {
      faults.push(...strayFiles(form), ...linksToNowhere(form), ...(await lint(form)));
      const isInSample = form === (whole ?? tarball) && SAMPLE_FOR_TYPES.includes(form.of.short);
      if (isRelease || isInSample) faults.push(...(await checkTypes(form)));
    }
    if (isRelease || FOR_USE.includes(tarball.of.short))
      faults.push(...stranger.installAlone(whole === undefined ? needed : [whole], client));
    report(name, [...faults, ...faultsOfExample(tarball.of)]);
  }
  const coterie = packCoterie(join(outside, "packed"), { isForRegistry: true });
  report("the links of the manual in coterie", linksToNowhere({ path: coterie }));
  report("the .proto files", [client, { path: coterie }].flatMap(missingProtos));
  const xxhash = "Copyright © 2017 Michael Jungo";
  const protobuf = ["Buf Technologies", "Neither the name of Google Inc."];
  report("the notices of bundled libraries", [
    ...[client, selfContained.get("@coterie/hash-ring")!, { path: coterie }].flatMap((tarball) =>
      missingNotices(tarball, "dist", [xxhash]),
    ),
    ...["program/licenses.txt", "program/lab/licenses.txt"].flatMap((place) =>
      missingNotices({ path: coterie }, place, [xxhash, ...protobuf]),
    ),
    ...missingNotices({ path: coterie }, "program/sbom.cdx.json", ["pkg:npm/yaml@"]),
  ]);
  const yjs = tarballs.get("@coterie/yjs")!;
  report(
    "the client beside coterie, from ESM and CommonJS",
    stranger.mix([client, yjs, { path: coterie }]),
  );
  report("coterie, installed with npm", stranger.useCoterie(coterie));
  report("the client in bundles", stranger.bundleClient(client));
  report(
    "packages that were packed one by one",
    stranger.combine([...new Map([...tarballs, ...selfContained]).values()]),
  );
  report("entries and README snippets type-check", stranger.typeCheck());
  if (isRelease)
    report(
      "all packages in one project, with npm",
      stranger.installWithNpm([...tarballs.values()]),
    );
  if (isRelease && failures === 0) {
    // In two steps, so that an interruption leaves no folder that lacks a file.
    cpSync(join(outside, "packed"), `${kept}.partial`, { recursive: true });
    renameSync(`${kept}.partial`, kept);
  }
} finally {
  rmSync(outside, { recursive: true, force: true });
}
if (failures > 0) process.exit(1);
