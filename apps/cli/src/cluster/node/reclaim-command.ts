import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { reclaim } from "@coterie/storage-node";
import { onDataFiles } from "../../data-files.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";

export function define(command: Command, terminal: Terminal): void {
  command
    .argument("<directory>", "data directory of a stopped node", notEmpty)
    .option("--json", "print one line of JSON, errors too")
    .action(async (path, { json }) => {
      const directory = resolve(path);
      await onDataFiles(() => reclaim(directory));
      if (json) return printJson(terminal, { directory });
      print(
        terminal,
        `${visible(directory)} can be started again; the node will first catch up with the others`,
      );
      note(terminal, "never start the other copy again");
    });
}

export const help = (program: string): string => `
Use this when the other nodes refuse a node because a copy of its data directory has run in its place. First stop the
copy for good. Writes that only the copy has acknowledged are lost. The node does not count for reads until it has
caught up.

A node whose directory was rolled back at the same address does this by itself, as soon as another node notices.

Examples:
  ${program} reclaim ./n1`;
