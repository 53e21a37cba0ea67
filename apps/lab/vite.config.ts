import { isBuiltin } from "node:module";
import { defineConfig, type Plugin } from "vite";

/** Browsers load no ES modules from a folder (`file://`), so the built page has one classic script. */
const classicScript: Plugin = {
  name: "classic-script",
  apply: "build",
  enforce: "post",
  transformIndexHtml: (html) =>
    html.replace('<script type="module" crossorigin', "<script defer").replace(" crossorigin", ""),
};

/** A browser has no `node:` modules. Vite alone would put an empty object in their place. */
const noNodeModules: Plugin = {
  name: "no-node-modules",
  enforce: "pre",
  resolveId(source, importer) {
    if (isBuiltin(source)) this.error(`${importer} imports ${source}, which browsers do not have`);
  },
};

/**
 * Each page is built for itself, because a classic script has one entry. The mode names it; "production" is the lab.
 */
const PAGES: Readonly<Record<string, string>> = { run: "run.html", console: "console.html" };

export default defineConfig(({ mode }) => {
  const name = mode in PAGES ? mode : "lab";
  return {
    base: "./",
    plugins: [noNodeModules, classicScript],
    build: {
      outDir: "dist/page",
      emptyOutDir: name === "lab",
      modulePreload: false,
      cssCodeSplit: false,
      assetsInlineLimit: 0,
      reportCompressedSize: false,
      // A classic script cannot be split, and the lab has the code of the node and of the simulator.
      chunkSizeWarningLimit: Number.POSITIVE_INFINITY,
      rolldownOptions: {
        input: PAGES[name] ?? "index.html",
        output: {
          format: "iife",
          postBanner: "// Includes other people's libraries: see licenses.txt.",
          entryFileNames: `${name}.js`,
          assetFileNames: `${name}[extname]`,
        },
      },
    },
  };
});
