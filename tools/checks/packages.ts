// Checks every package as a user gets it. The package is packed and checked by publint and are-the-types-wrong. Then it
// is installed in an empty project outside the workspace, where the snippet of its README is run and type-checked.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { problemAffectsResolutionKind } from "@arethetypeswrong/core/problems";
import { publint } from "publint";
import { formatMessage } from "publint/utils";
import { SELF_CONTAINED } from "../packing/self-contained.ts";
import {
  filesIn,
  manifestIn,
  packCoterie,
  packSelfContained,
  packTarball,
  type Tarball,
} from "../packing/tarballs.ts";
import { publishablePackages, root, withNeeds } from "../workspace.ts";
import { Stranger } from "./stranger.ts";

async function lint(tarball: Tarball): Promise<string[]> {
  const data = readFileSync(tarball.path);
  const { messages } = await publint({
    pack: { tarball: data.buffer.slice(data.byteOffset, data.byteOffset + data.byteLength) },
    strict: true,
  });
  const manifest = { ...manifestIn(tarball) };
  return messages.map((message) => `publint: ${formatMessage(message, manifest) ?? message.code}`);
}

/** Uses the ESM-only profile. Problems with `require` and with the module resolution of old Nodes do not count. */
async function checkTypes({ path }: Tarball): Promise<string[]> {
  const checked = await checkPackage(createPackageFromTarballData(readFileSync(path)));
  if (checked.types === false) return ["attw: no types"];
  return checked.problems
    .filter((problem) =>
      (["node16-esm", "bundler"] as const).some((kind) =>
        problemAffectsResolutionKind(problem, kind, checked),
      ),
    )
    .map((problem) => `attw: ${JSON.stringify(problem)}`);
}

/** Files that users do not need: tests, benchmarks and the compiler's notes. */
function strayFiles(tarball: Tarball): string[] {
  const wanted =
    /^package\/(dist\/.*\.(js|d\.ts)(\.map)?|(dist\/node_modules\/@coterie\/[^/]+\/)?package\.json|proto\/.*\.proto|dist\/licenses\.txt|README\.md|LICENSE)$/;
  return filesIn(tarball)
    .filter((file) => !wanted.test(file) || file.includes(".test."))
    .map((file) => `holds ${file}`);
}

function missingProtos(tarball: Pick<Tarball, "path">): string[] {
  const files = filesIn(tarball);
  return readdirSync(join(root, "proto/coterie/v1"))
    .filter((name) => !files.includes(`package/proto/coterie/v1/${name}`))
    .map((name) => `lacks ${name}`);
}

/** The client needs two libraries. The other self-contained packages need none. */
function strayDependencies(tarball: Tarball): string[] {
  const allowed = tarball.of.short === "client" ? ["@bufbuild/protobuf", "@grpc/grpc-js"] : [];
  return Object.keys(manifestIn(tarball).dependencies ?? {})
    .filter((name) => !allowed.includes(name))
    .map((name) => `depends on ${name}`);
}

let failures = 0;
function report(subject: string, faults: readonly string[]): void {
  console.log(`${faults.length === 0 ? "✓" : "x"} ${subject}`);
  for (const fault of faults) console.log(`  ${fault}`);
  failures += faults.length;
}

const outside = mkdtempSync(join(tmpdir(), "coterie-packages-"));
try {
  const packages = publishablePackages();
  const stranger = new Stranger(outside);
  const tarballs = new Map<string, Tarball>();
  for (const [name, workspacePackage] of packages) {
    tarballs.set(name, packTarball(workspacePackage, join(outside, "packed")));
  }
  const selfContained = new Map<string, Tarball>();
  for (const [name, of] of packages) {
    if (!SELF_CONTAINED.includes(of.short)) continue;
    selfContained.set(name, await packSelfContained(of, join(outside, "self-contained")));
  }
  const client = selfContained.get("@coterie/client")!;
  for (const [name, tarball] of tarballs) {
    const whole = selfContained.get(name);
    const needed = withNeeds(packages, name).map((need) => tarballs.get(need.name) as Tarball);
    const faults = whole === undefined ? [] : strayDependencies(whole);
    for (const form of whole === undefined ? [tarball] : [tarball, whole]) {
      faults.push(...strayFiles(form), ...(await lint(form)), ...(await checkTypes(form)));
    }
    report(`${name} alone`, [
      ...faults,
      ...stranger.installAlone(whole === undefined ? needed : [whole], client),
    ]);
  }
  const coterie = packCoterie(join(outside, "packed"));
  report("the .proto files", [client, { path: coterie }].flatMap(missingProtos));
  report("coterie, installed with npm", stranger.useCoterie(coterie));
  report("the client in bundles", stranger.bundleClient(client));
  report(
    "packages that were packed one by one",
    stranger.combine([...new Map([...tarballs, ...selfContained]).values()]),
  );
  report("entries and README snippets type-check", stranger.typeCheck());
  report("all packages in one project, with npm", stranger.installWithNpm([...tarballs.values()]));
} finally {
  rmSync(outside, { recursive: true, force: true });
}
if (failures > 0) process.exit(1);
