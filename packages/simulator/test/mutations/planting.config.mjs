// Lets Node plant the bug of PLANTED_EDITS in the built modules as a scenario loads them.
import usual from "../../../../vitest.config.ts";

const hooks = JSON.stringify(new URL("./hooks.mjs", import.meta.url));
const register = `import { register } from "node:module";
register(${hooks}, { data: JSON.parse(process.env.PLANTED_EDITS) });`;

export default {
  test: {
    server: usual.test.server,
    execArgv: ["--import", `data:text/javascript,${encodeURIComponent(register)}`],
    testTimeout: 180_000,
  },
};
