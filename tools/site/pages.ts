// The pages of the site are the indexes of the two books, and everything in the repository that links lead to from
// there. A source file or a folder gets a page too, so the site needs no repository beside it.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { CODE_OR_LINK, linkedFiles, withInlineLinks } from "../packing/pages.ts";
import { root } from "../workspace.ts";

export const HOME = "docs/README.md";
export const BOOKS = { "For users": HOME, "For contributors": "docs/internals/README.md" };

const IMAGE = /\.(png|svg|jpg|gif)$/;
/** What the page of a folder lists. Other files there may be somebody's keys or data. */
const LISTED = /\.(tsx?|[cm]js|proto|grit|md|yaml|service)$/;

export interface Page {
  readonly title: string;
  /** Its links lead to the places that `urlOf` gives. */
  readonly markdown: string;
}

/** The place in the site of a path in the repository. Web servers often hide names that begin with a dot. */
export function urlOf(path: string): string {
  if (path === HOME) return "index.html";
  return IMAGE.test(path)
    ? path
    : `${path.replace(/\.md$/, "").replace(/(^|\/)\./g, "$1dot-")}.html`;
}

/** The paths in the repository that a text links to. The text is the page at `path`, or a part of it. */
export function linkedPaths(path: string, text: string): string[] {
  return linkedFiles(text).map((file) => resolved(path, file));
}

/** The pages by their paths in the repository, and the paths of their images. Throws for a link to a missing file. */
export function collectPages(): { pages: Map<string, Page>; images: string[] } {
  const pages = new Map<string, Page>();
  const paths = new Set([...Object.values(BOOKS), "README.md"]);
  for (const path of paths) {
    if (IMAGE.test(path)) continue;
    pages.set(
      path,
      path.endsWith(".md") || isFolder(path) ? textPage(path, paths) : sourcePage(path),
    );
  }
  return { pages, images: [...paths].filter((path) => IMAGE.test(path)) };
}

function isFolder(path: string): boolean {
  return statSync(join(root, path)).isDirectory();
}

function resolved(from: string, file: string): string {
  const path = join(isFolder(from) ? from : dirname(from), file).replace(/\/$/, "");
  if (path.startsWith("..") || !existsSync(join(root, path)))
    throw new Error(`${from} links to ${file}, which is not in the repository: correct the link`);
  const readme = join(path, "README.md");
  return existsSync(join(root, readme)) ? readme : path;
}

/** Adds the targets of the page's links to `linked`. */
function textPage(path: string, linked: Set<string>): Page {
  const text = isFolder(path) ? listingOf(path) : readFileSync(join(root, path), "utf8");
  for (const [, image] of text.matchAll(/^<img [^>]*?src="([^":]+)"/gm))
    linked.add(resolved(path, image!));
  const relinked = (whole: string, _?: string, target?: string): string => {
    if (target === undefined || /^[a-z]+:/.test(target)) return whole;
    const [file, anchor] = target.split("#");
    const to = file ? resolved(path, file) : path;
    linked.add(to);
    // Unlike GitHub, TypeDoc shortens the first run of hyphens in the anchor of a heading.
    const hash = anchor === undefined ? "" : `#${anchor.replace(/--+/, "-")}`;
    return `${whole.slice(0, -target.length - 1)}${relative(dirname(urlOf(path)), urlOf(to))}${hash})`;
  };
  return {
    title: /^# (.*)/m.exec(text)?.[1]?.replaceAll("`", "") ?? path,
    markdown: withInlineLinks(text).replace(CODE_OR_LINK, relinked),
  };
}

function listingOf(folder: string): string {
  const items = readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(\.|(node_modules|dist|gen)$)/.test(name))
    .filter((entry) => entry.isDirectory() || LISTED.test(entry.name))
    .map(({ name }) => `- [\`${name}\`](${name})`);
  return `# ${folder}/\n\n${items.join("\n")}`;
}

/** Sources get no colours, because highlighting hundreds of files would take most of the build's time. */
function sourcePage(path: string): Page {
  const text = readFileSync(join(root, path), "utf8");
  const fence = "~".repeat(10);
  return { title: path, markdown: `# ${path}\n\n${fence}text\n${text.trimEnd()}\n${fence}` };
}
