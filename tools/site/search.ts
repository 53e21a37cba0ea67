// The options of the site's search. VitePress sends these functions to the browser as text. So those that run there,
// which are all but `extractField`, use nothing else of this module.
import type { DefaultTheme } from "vitepress";

/** What readers call a page, if its title does not say so. The keys are places in the site. */
export const USUAL_NAMES: Readonly<Record<string, string>> = {
  CHANGELOG: "changelog, release notes, what is new",
  "api/README": "API reference",
  "docs/coming-from": "migration, migrate, comparison",
  "docs/concepts": "concepts, introduction, overview",
  "docs/http": "REST API",
  "docs/install": "installation, setup, download",
  "docs/internals/lab": "playground, demo",
  "docs/monitoring": "observability, dashboard",
  "docs/performance": "benchmarks",
  "docs/reference/commands": "CLI reference",
  "docs/run-your-own-cluster": "deployment, deploy, production",
  "docs/runbook": "troubleshooting, FAQ",
  "docs/security": "authentication, authorization, encryption",
  "docs/settings": "configuration, config",
  "docs/tutorial": "getting started, get started, quick start, quickstart",
};

/** The text below one heading, as VitePress hands it to the index. */
interface Section {
  /** Its URL. */
  readonly id: string;
  readonly title: string;
  /** The headings above it. */
  readonly titles: readonly string[];
  readonly text: string;
}

/** The names that a section has besides its heading: those of its page, or `bucket.get` for a member of a class. */
function namesOf({ id, title, titles }: Section): string {
  if (titles.length === 0) {
    return Object.entries(USUAL_NAMES).find(([page]) => id.includes(`/${page}.html#`))?.[1] ?? "";
  }
  const owner = /\/api\/.*\/(?:classes|interfaces)\/(\w+)\.html#/.exec(id)?.[1];
  if (owner === undefined || titles.length !== 2) return "";
  // A program calls its `LinearizableBucket` a bucket.
  const variable = owner.split(/(?=[A-Z])/).at(-1);
  return `${owner}.${title} ${variable}.${title}`;
}

/** The search prefers the guides, then the pages to look something up. */
function weightOf(url: string): number {
  if (/\/(api|docs\/reference)\/|\/(glossary|command-line|settings|protocol)\./.test(url))
    return 0.7;
  return /\/(docs\/[^/]+|#.*)$/.test(url) ? 1 : 0.4;
}

export const search: DefaultTheme.LocalSearchOptions = {
  miniSearch: {
    options: {
      // VitePress passes this option on, but its type leaves it out.
      ...{ fields: ["title", "titles", "text", "names"] },
      extractField: (section: Section, field) =>
        field === "names" ? namesOf(section) : (section[field as keyof Section] as string),
      tokenize: (text, field) => {
        // A flag is one word, and so is a qualified name. In a text, the parts of such a name count as well.
        const words = text.match(/--[\w-]+|[\p{L}\p{N}]+/gu) ?? [];
        const names = [...text.matchAll(/\b(?=([a-z]\w*\.[a-z]\w*))/gi)].map(([, name]) => name!);
        return field === "names" && names.length > 0 ? names : [...words, ...names];
      },
      processTerm: (term) => {
        // With a dot in front, a search for the word "transaction" does not find `transaction.put` by its prefix.
        if (term.includes(".")) return `.${term.toLowerCase()}`;
        // `LinearizableBucket` is also found as a bucket.
        const words = new Set([term, ...term.split(/(?<=[a-z])(?=[A-Z])/)]);
        return [...words].map((word) => word.toLowerCase());
      },
    },
    searchOptions: {
      tokenize: (query) => query.match(/--[\w-]+|[a-z]\w*\.[a-z]\w*|[\p{L}\p{N}]+/giu) ?? [],
      combineWith: "AND",
      fuzzy: false,
      weights: { prefix: 0.15, fuzzy: 0 },
      boost: { names: 16, title: 4, text: 2, titles: 1 },
      boostDocument: weightOf,
    },
  },
};
