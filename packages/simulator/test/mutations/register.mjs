// With `node --import` of this file, the process has the bug whose edits are in PLANTED_EDITS.
import module from "node:module";
import { plant } from "./plant.mjs";

const edits = JSON.parse(process.env.PLANTED_EDITS);

if (module.registerHooks === undefined) {
  // Before Node 22.15, hooks run in another thread, which doubles the time that loading takes.
  module.register(new URL("./hooks.mjs", import.meta.url), { data: edits });
} else {
  module.registerHooks({ load: (url, context, next) => plant(edits, url, next(url, context)) });
}
