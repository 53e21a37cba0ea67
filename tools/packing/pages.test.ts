import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { publishablePackages, root } from "../workspace.ts";
import { manifestAt, writeManifest } from "./manifest.ts";
import { brokenLinks, carryPages } from "./pages.ts";

function folderWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), "coterie-pages-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

test("a package carries the page that its README links to, and other links become text", () => {
  const kept = "[site](https://example.org) [here](#top) `list[0](x)`\n```ts\ncalls[0](x);\n```\n";
  const source = folderWith({
    "README.md": `[A\npage](page.md#part) [\`a[0]\`](src/a.ts) [gone](src/b.ts) ${kept}`,
    "page.md": "[back] [on](further.md) [`b`]\n[back]: README.md\n[`b`]: src/b.ts\n",
    "further.md": "",
  });
  const folder = folderWith({ "package.json": '{ "files": ["dist"] }', "dist/a.js": "" });
  carryPages(source, folder, { isForRegistry: false });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  expect(read("README.md")).toBe(`[A\npage](page.md#part) [\`a[0]\`](dist/a.js) gone ${kept}`);
  expect(read("page.md")).toBe("[back](README.md) on `b`\n");
  expect(manifestAt(folder).files).toEqual(["dist", "README.md", "page.md"]);
  expect(brokenLinks(folder)).toEqual([]);
  rmSync(join(folder, "page.md"));
  expect(brokenLinks(folder)).toEqual(["README.md links to page.md, which is not packed"]);
});

test.each([...publishablePackages().values()])(
  "in a registry, the README of $short needs no clone",
  ({ name, path }) => {
    const folder = folderWith({});
    writeManifest(folder, { name, files: [] });
    carryPages(path, folder, { isForRegistry: true });
    const readme = readFileSync(join(folder, "README.md"), "utf8");
    expect(readme).toMatch(new RegExp(`Install it with \`npm install [^\`]*${name}\`\\.`));
    expect(readme).not.toMatch(/npm run pack|in a clone/);
    expect(brokenLinks(folder)).toEqual([]);
  },
);

test("the SDK carries its guide", () => {
  const folder = folderWith({ "package.json": '{ "files": [] }' });
  carryPages(join(root, "packages/client"), folder, { isForRegistry: false });
  expect(readFileSync(join(folder, "README.md"), "utf8")).toContain("](manual/docs/sdk.md)");
  expect(readdirSync(join(folder, "manual/docs"))).toContain("sdk.md");
});
