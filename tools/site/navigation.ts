import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { NavigationElement } from "typedoc";
import { root } from "../workspace.ts";
import { BOOKS, linkedPaths, type Page, urlOf } from "./pages.ts";

/** The menu of the books. Each `##` heading of an index is a chapter, with the pages that are linked below it. */
export function navigationOfBooks(pages: ReadonlyMap<string, Page>): NavigationElement[] {
  const placed = new Set(Object.values(BOOKS));
  const entriesOf = (paths: readonly string[]): NavigationElement[] =>
    paths.flatMap((path) => {
      if (!path.endsWith(".md") || placed.has(path)) return [];
      placed.add(path);
      const children = entriesOf(pagesBelow(path));
      const text = pages.get(path)!.title;
      return { text, path: urlOf(path), ...(children.length > 0 && { children }) };
    });
  return Object.entries(BOOKS).map(([text, index]) => {
    const chapters = read(index)
      .split(/^## /m)
      .slice(1)
      .map((chapter) => ({
        text: chapter.split("\n")[0]!,
        children: entriesOf(linkedPaths(index, chapter)),
      }));
    return {
      text,
      path: urlOf(index),
      children: chapters.filter(({ children }) => children.length > 0),
    };
  });
}

/** A README is the index of its folder, as that of the decisions is. */
function pagesBelow(path: string): string[] {
  if (basename(path) !== "README.md") return [];
  return linkedPaths(path, read(path)).filter((each) => each.startsWith(`${dirname(path)}/`));
}

function read(path: string): string {
  return readFileSync(join(root, path), "utf8");
}
