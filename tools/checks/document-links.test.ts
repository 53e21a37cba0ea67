import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";

/** The files of the repository, except for those of released versions. */
const files = execFileSync("git", ["ls-files"], { cwd: root, encoding: "utf8" })
  .split("\n")
  .filter(
    (path) => path !== "" && !path.startsWith("test/releases/") && existsSync(join(root, path)),
  );
const documents = files.filter((path) => path.endsWith(".md"));

/** A path that begins with one of these is meant from the root, wherever it is written. */
const FOLDERS = /^(apps|docs|monitoring|packages|packaging|proto|test|tools)\//;

/** The text of a document without its code blocks. */
function proseOf(document: string): string {
  return readFileSync(join(root, document), "utf8").replace(/^```.*?^```/gms, "");
}

/** The anchors that GitHub gives to the headings of a document. */
function anchorsOf(document: string): readonly string[] {
  return [...proseOf(document).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\- _]/gu, "")
      .replaceAll(" ", "-"),
  );
}

/** The targets of a document's links within the repository, as paths from the root. */
function linksOf(document: string): readonly string[] {
  const prose = proseOf(document);
  const inline = [...prose.matchAll(/\]\(([^)\s]+)\)/g)];
  const named = [...prose.matchAll(/^\[[^\]]+\]: (\S+)$/gm)];
  return [...inline, ...named]
    .map(([, target = ""]) => target)
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) =>
      target.startsWith("#") ? document + target : join(dirname(document), target),
    );
}

/** The pages of the manual that a file names, each with its anchor if it has one. URLs of other sites do not count. */
function pagesNamedIn(file: string): readonly string[] {
  const text = readFileSync(join(root, file), "utf8").replace(/https?:\S+/g, "");
  return text.match(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [];
}

/** Whether a path from the root leads to no file, or its anchor to no heading. */
function isBroken(target: string): boolean {
  const [file = "", anchor] = target.split("#");
  if (!existsSync(join(root, file))) return true;
  return anchor !== undefined && file.endsWith(".md") && !anchorsOf(file).includes(anchor);
}

/** The paths from the root that a document names and that do not exist. What a build makes may be missing. */
function missingPaths(document: string): readonly string[] {
  const names = [...proseOf(document).matchAll(/`([\w./-]+)`/g)].map(([, name = ""]) => name);
  const near = document.split("/").slice(0, 2).join("/");
  return names.filter(
    (name) =>
      FOLDERS.test(name) &&
      ![root, join(root, near)].some((at) => existsSync(join(at, name))) &&
      spawnSync("git", ["check-ignore", "--quiet", name], { cwd: root }).status !== 0,
  );
}

/** The pages that explain the code. The other pages also name what belongs to users and to other programs. */
const pagesOfCode = documents.filter((path) =>
  /^(CONTRIBUTING|docs\/(internals|decisions)\/|packages\/README|apps\/)/.test(path),
);

/** What these pages name although it is not ours: a function of SQLite, a call of etcd, and an example. */
const FOREIGN_NAMES = ["walFrames", "Txn", "x.test.ts"];

/** The text of a source file without its comments, which can be as outdated as a page. */
function codeOf(file: string): string {
  return readFileSync(join(root, file), "utf8").replace(/^\s*(\/\*\*.*?\*\/|\/\/.*?$)/gms, "");
}

/** Whether a file declares a name such as `put`, or a class and its member such as `RowWriter.mint`. */
function declares(file: string, name: string): boolean {
  const [outer, member] = name.split(".");
  const code = codeOf(file);
  return (
    new RegExp(`(class|function\\*?|const|interface|type) ${outer}\\b`).test(code) &&
    (member === undefined || new RegExp(`^  (async |readonly )?${member}\\b`, "m").test(code))
  );
}

test("a name that links to a source file is declared there", () => {
  const wrong = documents.flatMap((path) =>
    [...proseOf(path).matchAll(/\[`([\w.]+)`\](?:\(|: )([^)\s]+\.tsx?)\b/g)]
      .filter(([, name = "", file = ""]) => {
        return !file.endsWith(name) && !declares(join(dirname(path), file), name);
      })
      .map(([, name, file]) => `${path}: ${name} in ${file}`),
  );
  expect(wrong).toEqual([]);
});

test("every name in brackets has the target of its link", () => {
  const unlinked = documents.flatMap((path) => {
    const prose = proseOf(path);
    const names = prose.match(/\[`[^`]+`\](?![(:[])/g) ?? [];
    return names.filter((name) => !prose.includes(`\n${name}: `)).map((name) => `${path}: ${name}`);
  });
  expect(unlinked).toEqual([]);
});

test("every class, function and source file that a page about the code names exists", () => {
  const sources = files.filter((path) => /\.(tsx?|[cm]js|proto)$/.test(path));
  const known = new Set([
    ...sources.map((path) => basename(path)),
    ...sources
      .filter((path) => !path.endsWith("document-links.test.ts"))
      .flatMap((path) => codeOf(path).match(/\w+/g) ?? []),
    ...FOREIGN_NAMES,
  ]);
  const unknown = pagesOfCode.flatMap((path) =>
    [...proseOf(path).matchAll(/`([\w.-]+)`/g)]
      .flatMap(([, name = ""]) => {
        if (/\.tsx?$/.test(name)) return name;
        return /[A-Z][a-z]/.test(name) ? name.split(/[.-]/).filter(Boolean) : [];
      })
      .filter((name) => !known.has(name))
      .map((name) => `${path}: ${name}`),
  );
  expect(unknown).toEqual([]);
});

test("every link in a document leads to a file and a heading that exist", () => {
  const broken = documents.flatMap((path) =>
    linksOf(path)
      .filter(isBroken)
      .map((link) => `${path}: ${link}`),
  );
  expect(broken).toEqual([]);
});

test("every path that a document names exists", () => {
  const missing = documents.flatMap((path) => missingPaths(path).map((name) => `${path}: ${name}`));
  expect(missing).toEqual([]);
});

test("every page and heading that code, messages, manifests and alerts name exists", () => {
  const broken = files
    .filter((path) => !path.endsWith(".md"))
    .flatMap((path) =>
      pagesNamedIn(path)
        .filter(isBroken)
        .map((page) => `${path}: ${page}`),
    );
  expect(broken).toEqual([]);
});
