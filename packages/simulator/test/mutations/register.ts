// With `node --import` of this file, the process has the bug whose edits are in PLANTED_EDITS.
import { registerHooks } from "node:module";
import { plant } from "./plant.ts";

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    const source = plant(url, () => String(loaded.source));
    return source === undefined ? loaded : { ...loaded, source };
  },
});
