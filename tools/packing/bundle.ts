// Creates the package `coterie` from the builds of the workspace: the SDK, bundled in dist/, and a copy of the program
// (see bundle-program.mjs). The SDK's libraries stay dependencies. `npm run pack` runs this in a checkout, and
// `prepare` when npm installs from git.
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { root } from "../workspace.ts";
import { writeCommonJs } from "./common-js.ts";
import { bundleEntries } from "./self-contained.ts";

await bundleEntries(root, {
  index: "@coterie/client",
  merge: "@coterie/client/merge",
  testing: "@coterie/testing",
});
await writeCommonJs(root);

for (const folder of ["bin", "program"]) {
  rmSync(join(root, folder), { recursive: true, force: true });
  cpSync(join(root, "apps/cli", folder), join(root, folder), { recursive: true });
}
// Yarn 4 gives a command's file to Node, even a shell script, unless its name ends like this.
cpSync(join(root, "bin/coterie"), join(root, "bin/coterie.bin"));
