// Checks the wire contract in proto/. It must be linted and formatted. It must be compatible with the last tag, and
// with the last release, whose image is in test/releases (`buf build proto -o proto.binpb`). (Generated code cannot be
// stale, because it is not committed, and every build of packages/wire creates it.)
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { root } from "../workspace.ts";

const at = process.argv[2] ?? root;
const release = process.env["COTERIE_RELEASE"] ?? "";

function buf(...args: string[]): boolean {
  const { status } = spawnSync(join(root, "node_modules/.bin/buf"), args, {
    cwd: at,
    stdio: "inherit",
  });
  if (status !== 0) console.error(`failed: buf ${args.join(" ")}`);
  return status === 0;
}

const image = "test/releases/fe0d8e5f/proto.binpb";
const tagged =
  release !== "" && existsSync(join(at, ".git")) ? [`.git#tag=${release},subdir=proto`] : [];

const results = [
  buf("lint", "proto"),
  buf("format", "--diff", "--exit-code", "proto"),
  ...[image, ...tagged].map((earlier) => buf("breaking", "proto", "--against", earlier)),
];
if (results.includes(false)) process.exit(1);
console.log(`proto/ is linted, formatted, and compatible with ${[image, ...tagged].join(", ")}`);
