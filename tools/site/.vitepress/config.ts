import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { MarkdownRenderer, UserConfig } from "vitepress";
import { root } from "../../workspace.ts";
import { placeOf, sidebar } from "../navigation.ts";
import { search } from "../search.ts";

/** Lets links lead to the places of the site. A link to a source file becomes plain text. */
function relink(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("relink", ({ tokens, env }) => {
    // Vite would take the path of such an image for the name of a package.
    for (const token of tokens.filter(({ type }) => type === "html_block"))
      token.content = token.content.replace(/(?<=<img [^>]*src=")(?=[\w-]+[/.])/g, "./");
    const parts = tokens.flatMap(({ children }) => children ?? []);
    for (const [at, part] of parts.entries()) {
      // Vue would take `{{` for the start of an expression.
      if (part.type === "code_inline") part.attrSet("v-pre", "");
      const [, file, anchor] = /^([^:#]+)(#.*|)$/.exec(part.attrGet("href") ?? "") ?? [];
      if (file === undefined) continue;
      const path = relative(root, resolve(dirname(env.realPath ?? env.path), file));
      const page = path.endsWith(".md") ? path : join(path, "README.md");
      if (page === path || existsSync(join(root, page))) {
        part.attrSet("href", `/${placeOf(page)}${anchor}`);
      } else {
        const close = parts.slice(at).find(({ type }) => type === "link_close")!;
        for (const each of [part, close]) each.type = "text";
      }
    }
  });
}

const config: UserConfig = {
  title: "Coterie",
  srcDir: root,
  srcExclude: ["test/releases/**", "**/{dist,program}/**"],
  rewrites: placeOf,
  metaChunk: true,
  markdown: {
    config: relink,
    attrs: { disable: true },
    languageAlias: { haproxy: "ini" },
    // The pages link to the anchors that GitHub makes.
    anchor: {
      slugify: (heading) =>
        heading
          .toLowerCase()
          .replace(/[^\p{L}\p{N}\- _]/gu, "")
          .replaceAll(" ", "-"),
    },
  },
  vite: { build: { chunkSizeWarningLimit: Infinity } },
  themeConfig: {
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: "local", options: search },
  },
};

export default config;
