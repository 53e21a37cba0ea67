// Builds each page of the lab. The mode of vite names the page (see vite.config.ts).
import { build } from "vite";
import { describeLibraries } from "../../tools/packing/bundled-libraries.mjs";

/** @type {string[]} */
const modules = [];
for (const mode of ["production", "run", "console"]) {
  const { output } = await build({ root: import.meta.dirname, mode, logLevel: "warn" });
  modules.push(...output.flatMap((file) => file.moduleIds ?? []));
}
describeLibraries(`${import.meta.dirname}/dist/page`, modules);
