import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { DefaultTheme } from "vitepress";
import { linkedFiles } from "../packing/pages.ts";
import { root } from "../workspace.ts";

const HOME = "docs/README.md";
const BOOKS = { "For users": HOME, "For contributors": "docs/internals/README.md" };

/** The place in the site of a page of the repository. TypeDoc writes its pages to `tools/site/api`. */
export function placeOf(page: string): string {
  return page === HOME ? "index.md" : page.replace(/^tools\/site\//, "");
}

/** The menu. Each `##` heading of a book's index is a chapter, with the pages that are linked below it. */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const read = (path: string): string => readFileSync(join(root, path), "utf8");
  const placed = new Set(Object.values(BOOKS));
  const chapterOf = (index: string, chapter: string): DefaultTheme.SidebarItem => ({
    text: chapter.split("\n")[0]!,
    collapsed: true,
    items: linkedFiles(chapter).flatMap((file) => {
      const page = join(dirname(index), file);
      if (!page.endsWith(".md") || placed.has(page)) return [];
      placed.add(page);
      return { text: /^# (.*)/m.exec(read(page))![1]!.replaceAll("`", ""), link: `/${page}` };
    }),
  });
  const books = Object.entries(BOOKS).map(([text, index]) => {
    const chapters = read(index).split(/^## /m).slice(1);
    const items = chapters.map((chapter) => chapterOf(index, chapter));
    return {
      text,
      link: `/${placeOf(index)}`,
      items: items.filter(({ items }) => items!.length > 0),
    };
  });
  return [...books, { text: "API of the SDK", link: "/api/README.md" }];
}
