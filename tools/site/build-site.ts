// `npm run docs` builds the site: the pages of the repository, and TypeDoc's reference of the SDK.
// `--out FOLDER` says where it goes, and `--base /PATH/` where a web server will have it.
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { Application } from "typedoc";
import { build } from "vitepress";
import { root } from "../workspace.ts";

const { out, base } = parseArgs({
  options: {
    out: { type: "string", default: join(root, "site") },
    base: { type: "string", default: "/" },
  },
}).values;

// TypeDoc prints its errors and warnings itself.
const typedoc = await Application.bootstrapWithPlugins({
  options: join(root, "tools/typedoc.json"),
});
const project = await typedoc.convert();
if (project === undefined) process.exit(1);
typedoc.validate(project);
await typedoc.generateOutputs(project);
if (typedoc.logger.hasErrors() || typedoc.logger.validationWarningCount > 0) process.exit(1);

await build(import.meta.dirname, { outDir: resolve(out), base });
console.log(`To read the site, run: npx vite preview --open --base ${base} --outDir ${out}`);
