// With `node --import` of this file, the process has the bug whose edits are in PLANTED_EDITS.
import fs from "node:fs";
import module from "node:module";
import { plant } from "./plant.mjs";

const edits = JSON.parse(process.env.PLANTED_EDITS);

// Manifests are read, and not loaded.
if (edits.some((each) => each.module.endsWith(".yaml"))) {
  const { readFileSync } = fs;
  fs.readFileSync = (path, options) =>
    plant(edits, String(path), { source: readFileSync(path, options) }).source;
  module.syncBuiltinESMExports();
}

module.registerHooks({ load: (url, context, next) => plant(edits, url, next(url, context)) });
