import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";

/** The sources of all packages and apps, without tests: those try old names on purpose. */
const sources = execFileSync("git", ["ls-files", "packages/*/src/*.ts", "apps/*/src/*.ts"], {
  cwd: root,
  encoding: "utf8",
})
  .split("\n")
  .filter((path) => path !== "" && !path.endsWith(".test.ts"))
  .map((path) => join(root, path))
  .filter((path) => ts.sys.fileExists(path));

/** A name after `@deprecated`, however it is declared. */
const DEPRECATED =
  /@deprecated(?:(?!\*\/)[\s\S])*\*\/\s*(?:export |readonly |async |get |interface |type |class |function |const )*(\w+)/g;

/** The places that keep old names for programs that use them, and so have to name them. */
const KEPT = [
  "packages/node/src/storage-node.ts: RingChanges",
  "packages/node/src/storage-node.ts: repairs",
  "packages/node/src/storage-node.ts: ringChanges",
  "packages/quorum/src/replica-failure.ts: refusal",
  "packages/shard-engine/src/rows/row-dropper.ts: regained",
  "packages/storage-sqlite/src/thread/command-codec.ts: regained",
  "packages/vector-clock/src/last-own-counter.ts: ownedTo",
];

/** Resolves our packages to their sources, so that nothing must be built. */
function languageService(): ts.LanguageService {
  const { config } = ts.readConfigFile(join(root, "tsconfig.base.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  const { resolve } = createRequire(import.meta.url)("../source-aliases.cjs") as {
    resolve: { alias: Record<string, string> };
  };
  const paths = Object.entries(resolve.alias).map(([name, path]) => [
    name.replace("$", ""),
    [path],
  ]);
  const settings = { ...options, paths: Object.fromEntries(paths), types: ["node"], noEmit: true };
  return ts.createLanguageService({
    getCompilationSettings: () => settings,
    getScriptFileNames: () => sources,
    getScriptVersion: () => "1",
    getScriptSnapshot: (path) => {
      const text = ts.sys.readFile(path);
      return text === undefined ? undefined : ts.ScriptSnapshot.fromString(text);
    },
    getCurrentDirectory: () => root,
    getDefaultLibFileName: ts.getDefaultLibFilePath,
    fileExists: ts.sys.fileExists,
    readFile: ts.sys.readFile,
    readDirectory: ts.sys.readDirectory,
    directoryExists: ts.sys.directoryExists,
    getDirectories: ts.sys.getDirectories,
  });
}

/** Whether a use stands in a declaration that is deprecated itself. */
function isInDeprecated(file: ts.SourceFile, position: number): boolean {
  const visit = (node: ts.Node): boolean =>
    position >= node.getFullStart() &&
    position < node.getEnd() &&
    (ts.getJSDocDeprecatedTag(node) !== undefined || ts.forEachChild(node, visit) === true);
  return visit(file);
}

test("our sources use no name that they call deprecated", () => {
  const texts = new Map(sources.map((path) => [path, readFileSync(path, "utf8")]));
  const names = new Set(
    [...texts.values()].flatMap((text) => [...text.matchAll(DEPRECATED)].map(([, name]) => name!)),
  );
  expect(names.size).toBeGreaterThan(20);
  const mentions = new RegExp(`\\b(${[...names].join("|")})\\b`);
  const service = languageService();
  const uses = sources
    .filter((path) => mentions.test(texts.get(path)!))
    .flatMap((path) => {
      const file = service.getProgram()!.getSourceFile(path)!;
      return service
        .getSuggestionDiagnostics(path)
        .filter(({ reportsDeprecated, start }) => reportsDeprecated && !isInDeprecated(file, start))
        .map(({ start, length }) => {
          const name = file.text.slice(start, start + length);
          return `${relative(root, path)}: ${name}`;
        });
    });
  expect([...new Set(uses)].sort()).toEqual(KEPT);
}, 180_000);
