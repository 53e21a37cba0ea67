// `npm run docs` builds the site: TypeDoc's reference of the SDK, with the two books as its documents.
// It takes the flags of TypeDoc, such as `--out FOLDER`.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  Application,
  ArgumentsReader,
  DefaultTheme,
  DocumentReflection,
  KindRouter,
  type NavigationElement,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
  TSConfigReader,
  TypeDocReader,
} from "typedoc";
import { root } from "../workspace.ts";
import { navigationOfBooks } from "./navigation.ts";
import { collectPages, HOME, urlOf } from "./pages.ts";
import { indexSections } from "./search-index.ts";

/** A piece of parsed Markdown. */
interface Token {
  type: string;
  readonly children: readonly Token[] | null;
}

const { pages, images } = collectPages();
const pathsByUrl = new Map([...pages.keys()].map((path) => [urlOf(path), path]));
const urls = new Map<Reflection, string>();

/** Gives each document the place that it has in the repository. */
class SiteRouter extends KindRouter {
  protected override getIdealBaseName(reflection: Reflection): string {
    return urls.get(reflection)?.replace(/\.html$/, "") ?? super.getIdealBaseName(reflection);
  }
}

class SiteTheme extends DefaultTheme {
  override buildNavigation(project: ProjectReflection): NavigationElement[] {
    const children = super
      .buildNavigation(project)
      .filter(({ kind }) => kind !== ReflectionKind.Document);
    return [
      ...navigationOfBooks(pages),
      { text: "API of the SDK", path: "modules.html", children },
    ];
  }
}

/** The pages of the users' book that are there to look something up. */
const LOOK_UP = /^docs\/(reference\/|(glossary|command-line|settings|protocol)\.)/;

/** The search prefers the guides, then the pages to look something up, and leaves out source files. */
function weightOf(url: string): number {
  if (pathsByUrl.get(url)?.endsWith(".md") === false) return 0;
  if (LOOK_UP.test(url)) return 0.7;
  return /^docs\/[^/]+$/.test(url) ? 1 : 0.5;
}

function addPages(project: ProjectReflection): void {
  for (const [path, { title, markdown }] of pages) {
    const content = [{ kind: "text" as const, text: markdown }];
    if (path === HOME) {
      project.readme = content;
      continue;
    }
    const document = new DocumentReflection(title, project, content, {});
    project.addChild(document);
    project.registerReflection(document, undefined, undefined);
    urls.set(document, urlOf(path));
  }
}

const app = await Application.bootstrap(
  { options: join(root, "tools/typedoc.json"), router: "site", theme: "site" },
  [new ArgumentsReader(0), new TypeDocReader(), new TSConfigReader(), new ArgumentsReader(300)],
);
// TypeDoc would leave the code of a heading out of its anchor and of the page's menu, so it becomes plain text.
app.options.setValue("markdownItLoader", (parser) => {
  parser.core.ruler.push("plain_headings", ({ tokens }: { tokens: readonly Token[] }) => {
    const headings = tokens.filter((_, i) => tokens[i - 1]?.type === "heading_open");
    for (const part of headings.flatMap(({ children }) => children ?? []))
      if (part.type === "code_inline") part.type = "text";
  });
});
app.renderer.defineRouter("site", SiteRouter);
app.renderer.defineTheme("site", SiteTheme);
indexSections(app.renderer, weightOf);

// TypeDoc prints its errors and warnings itself.
const project = app.logger.hasErrors() ? undefined : await app.convert();
if (project === undefined) process.exit(1);
app.validate(project);
if (app.logger.validationWarningCount > 0) process.exit(1);
addPages(project);
const out = app.options.getValue("out");
await app.generateDocs(project, out);
if (app.logger.hasErrors()) process.exit(1);
for (const image of images) cpSync(join(root, image), join(out, urlOf(image)));
console.log(`Open ${pathToFileURL(join(out, "index.html"))}`);
