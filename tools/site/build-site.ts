// `npm run docs` builds the site: the pages of the repository, and TypeDoc's reference of the SDK.
// `--out FOLDER` says where it goes, and `--base /PATH/` where a web server will have it. `--only PAGE` builds one page
// of the repository, such as docs/tutorial.md, and does not check its links.
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { Application } from "typedoc";
import { build } from "vitepress";
import { root } from "../workspace.ts";

const { out, base, only } = parseArgs({
  options: {
    out: { type: "string", default: join(root, "site") },
    base: { type: "string", default: "/" },
    only: { type: "string" },
  },
}).values;

/** TypeDoc prints its errors and warnings itself. */
async function writeReference(): Promise<void> {
  const typedoc = await Application.bootstrapWithPlugins({
    options: join(root, "tools/typedoc.json"),
  });
  const project = await typedoc.convert();
  if (project === undefined) process.exit(1);
  typedoc.validate(project);
  await typedoc.generateOutputs(project);
  if (typedoc.logger.hasErrors() || typedoc.logger.validationWarningCount > 0) process.exit(1);
}

if (only === undefined) await writeReference();
await build(import.meta.dirname, {
  outDir: resolve(out),
  base,
  onAfterConfigResolve(config) {
    if (only !== undefined) Object.assign(config, { pages: [only], ignoreDeadLinks: true });
  },
});
console.log(`To read the site, run: npx vite preview --open --base ${base} --outDir ${out}`);
