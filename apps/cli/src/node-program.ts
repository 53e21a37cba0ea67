import { spawnSync } from "node:child_process";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { V8_FLAGS } from "@coterie/storage-node/v8-flags";

/** What `bin/coterie` starts for a node. A flag that V8 lacks is left out, because Node would refuse it. */
export function nodeProgram(node: string = process.execPath): string[] {
  const program = fileURLToPath(new URL("../bin/compiled-command.cjs", import.meta.url));
  const accepts = (...flags: string[]): boolean => spawnSync(node, [...flags, "-v"]).status === 0;
  const flags = accepts(...V8_FLAGS) ? V8_FLAGS : V8_FLAGS.filter((flag) => accepts(flag));
  return [node, ...flags, program];
}
