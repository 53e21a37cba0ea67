// Lets Node plant the bug of PLANTED_EDITS in the built modules as a scenario loads them.
import { fileURLToPath } from "node:url";
import usual from "../../../../vitest.config.ts";

const built = fileURLToPath(new URL("../../dist", import.meta.url));

export default {
  test: {
    server: usual.test.server,
    // Scenarios get the built simulator. Its sources would be compiled again for each bug.
    alias: [{ find: /^\.\.\/\.\.\/src\/(.*)\.ts$/, replacement: `${built}/$1.js` }],
    execArgv: [...usual.test.execArgv, "--import", new URL("./register.mjs", import.meta.url).href],
    testTimeout: 180_000,
    // The usual tests order their files by the durations in this cache.
    cache: false,
  },
};
