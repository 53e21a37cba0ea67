import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { type QuarantineReport, quarantine } from "@coterie/storage-node";
import { withoutQuarantineAdvice } from "@coterie/storage-node/internal";
import { onDataFiles } from "../../data-files.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import {
  note,
  print,
  printJson,
  programName,
  type Terminal,
} from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";

export function define(command: Command, terminal: Terminal): void {
  command
    .argument("<directory>", "data directory of a stopped node", notEmpty)
    .option("--json", "print one line of JSON, errors too")
    .action(async (path, { json }) => {
      const directory = resolve(path);
      const report = await onDataFiles(() => quarantine(directory));
      if (json) return printJson(terminal, report);
      const { movedTo, damagedLogs } = report;
      if (movedTo !== undefined) tell(terminal, report, movedTo);
      else if (damagedLogs.length === 0)
        print(terminal, `no file in ${visible(directory)} is damaged`);
      for (const log of damagedLogs) print(terminal, `${visible(log)} has lost writes`);
      if (damagedLogs.length === 0) return;
      note(
        terminal,
        `The node fetches these writes from other replicas when it runs. Delete the log when all nodes answer "${programName(terminal)} status", and none is recovering.`,
      );
    });
}

export const help = (program: string): string => `
Checks every file. Damaged files are moved to a folder beside them, not deleted, and replaced by empty ones. The node
then accepts writes again. For the lost data it does not count for reads until other replicas have restored it. A log
that has lost writes stays where it is, and is named.

Examples:
  ${program} quarantine .coterie/dev/n2`;

function tell(terminal: Terminal, { shards }: QuarantineReport, movedTo: string): void {
  print(terminal, `${shards.length} file(s) moved to ${visible(movedTo)}`);
  for (const { reason } of shards) print(terminal, `  ${visible(withoutQuarantineAdvice(reason))}`);
  // The node keeps its facts in its first shard only.
  if (shards.some(({ shard, metaKept }) => shard === 0 && !metaKept)) {
    note(
      terminal,
      "The node's id was in a damaged file as well: start it with --id and its old id, and with --join.",
    );
  } else note(terminal, "Start the node again. It fetches the lost data from the other replicas.");
}
