import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../workspace.ts";

const USERS_WORDS_MAX = 75_000;

/** Generated text lies between two markers, or after a comment that says how to renew it. */
const GENERATED = /<!-- (\w+): begin -->.*?<!-- \1: end -->|<!--[^>]*--update.*/gs;

const read = (path: string): string => readFileSync(join(root, path), "utf8");

/** An index, and the pages that it links under its `##` headings. Links before the first heading may lead anywhere. */
function bookOf(index: string): string[] {
  const text = read(index);
  const links = text.slice(text.indexOf("\n## ")).matchAll(/\]\(([^)#]+\.md)/g);
  return [index, ...[...links].map(([, target = ""]) => join(dirname(index), target))];
}

/** Counts what stands between spaces and has a letter or a digit. So code counts, and the bars of a table do not. */
function wordsIn(text: string): number {
  return text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

const pages = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
  .map((name) => join("docs", name))
  .filter((path) => path.endsWith(".md"))
  .concat("CONTRIBUTING.md", "test/README.md", "tools/README.md")
  .sort();
const ofUsers = pages.filter((path) => /^docs\/(?!internals\/|decisions\/)/.test(path));

test("the users' index links each guide and reference page once, and no other page", () => {
  expect(bookOf("docs/README.md").sort()).toEqual(ofUsers);
});

test("the contributors' index links each of the other pages once", () => {
  const others = pages.filter((path) => !ofUsers.includes(path));
  expect(bookOf("docs/internals/README.md").sort()).toEqual(others);
});

test("the users' book keeps its limit of words, without what is generated", () => {
  const written = ofUsers.map((path) => read(path).replace(GENERATED, "")).join("\n");
  const advice = "state each fact once, and move theory and methods to docs/internals/";
  expect(wordsIn(written), advice).toBeLessThanOrEqual(USERS_WORDS_MAX);
});
