// Checks the wire contract in proto/. It must be linted, formatted, and compatible with the last release. The image of
// that release (`buf build proto -o proto.binpb`) lacks what only earlier SDKs sent, because that may go. Generated
// code cannot be stale, because it is not committed, and every build of packages/wire creates it.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { root } from "../workspace.ts";

const at = process.argv[2] ?? root;

function buf(...args: string[]): boolean {
  const { status } = spawnSync(join(root, "node_modules/.bin/buf"), args, {
    cwd: at,
    stdio: "inherit",
  });
  if (status !== 0) console.error(`failed: buf ${args.join(" ")}`);
  return status === 0;
}

const image = "test/releases/055f08c8/proto.binpb";

const results = [
  buf("lint", "proto"),
  buf("format", "--diff", "--exit-code", "proto"),
  buf("breaking", "proto", "--against", image),
];
if (results.includes(false)) process.exit(1);
console.log(`proto/ is linted, formatted, and compatible with ${image}`);
