// TypeDoc's own search finds only whole pages, and takes a hyphen for "without", so it cannot find a flag. The site
// keeps TypeDoc's dialog, and `search.js` fills it from the sections that are collected here.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { IndexEvent, JSX, PageEvent, Reflection, type Renderer } from "typedoc";

/** A heading and what follows it. The texts are plain. */
interface Section {
  readonly url: string;
  readonly page: string;
  readonly heading: string;
  readonly text: string;
  readonly weight: number;
}

const EDGE = "<!--content-->";

/** Writes the sections of all pages in place of TypeDoc's index. A page with the weight 0 is left out. */
export function indexSections(renderer: Renderer, weightOf: (url: string) => number): void {
  const sections: Section[] = [];
  for (const hook of ["content.begin", "content.end"] as const)
    renderer.hooks.on(hook, () => JSX.createElement(JSX.Raw, { html: EDGE }));
  renderer.on(PageEvent.END, ({ url, contents, model }) => {
    const weight = weightOf(url);
    if (weight === 0) return;
    // On the pages of the SDK, lower headings are only "Parameters" and "Returns".
    const isOfSdk = model instanceof Reflection && model.isDeclaration();
    const starts = isOfSdk ? /(?=<h1|<h3 class="tsd-anchor-link)/ : /(?=<h[1-4])/;
    for (const html of contents!.split(EDGE)[1]!.split(starts).slice(1)) {
      const [, attributes, heading, text] = /^<h\d([^>]*)>(.*?)<\/h\d>(.*)/s.exec(html)!;
      const id = /\bid="([^"]+)"/.exec(attributes!)?.[1];
      sections.push({
        url: id === undefined ? url : `${url}#${id}`,
        page: model.name,
        heading: textOf(heading!),
        text: textOf(text!),
        weight,
      });
    }
  });
  renderer.on(IndexEvent.PREPARE_INDEX, (event) => {
    event.searchResults = [];
    event.searchFields = [];
  });
  // The index is a script, because a page that is opened as a file may not fetch other files.
  renderer.postRenderAsyncJobs.push(async ({ outputDirectory }) => {
    const script = `window.sections = ${JSON.stringify(sections)};`;
    writeFileSync(join(outputDirectory, "assets/search.js"), script);
  });
}

const ENTITIES: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  "#39": "'",
  nbsp: " ",
};

function textOf(html: string): string {
  return html
    .replace(
      /<button.*?<\/button>|<code class="tsd-tag">.*?<\/code>|<\/?(a|code|em|span|strong|wbr)\b[^>]*>/g,
      "",
    )
    .replace(/<[^>]*>/g, " ")
    .replace(/&(#?\w+);/g, (whole, name: string) => ENTITIES[name] ?? whole)
    .replace(/\s+/g, " ")
    .trim();
}
