import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import { compact } from "@coterie/storage-node/internal";
import { onDataFiles } from "../../data-files.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import { bytesToText, quantityToText } from "../../shared/output/table.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { terminalBar } from "../../shared/output/terminal-bar.ts";
import { visible } from "../../shared/output/visible.ts";

export function define(command: Command, terminal: Terminal): void {
  command
    .argument("<directory>", "data directory of a stopped node", notEmpty)
    .option("--json", "print one line of JSON, errors too")
    .action(async (path, { json }) => {
      const directory = resolve(path);
      const bar = terminalBar(terminal, "{bar} {percentage}%  {doing}");
      bar.start(1, 0, { doing: "opening" });
      let last = "";
      const report = await onDataFiles(() =>
        compact(directory, ({ shard, shards, step, share }) => {
          const doing = `${step} shard ${shard + 1} of ${shards}`;
          bar.update(share, { doing });
          if (doing !== last && !json && !terminal.stderr.isTTY) note(terminal, doing);
          last = doing;
        }),
      ).finally(() => bar.stop());
      if (json) return printJson(terminal, report);
      const { shards, bytesBefore, bytesAfter, notErased } = report;
      print(
        terminal,
        `${quantityToText(shards, "shard")} compacted from ${bytesToText(bytesBefore)} to ${bytesToText(bytesAfter)}`,
      );
      for (const path of notErased)
        note(
          terminal,
          `warning: ${visible(path)} may still hold deleted values: delete it when no node is recovering`,
        );
    });
}

export const help = (program: string): string => `
Afterwards the files hold the node's present rows, and no trace of earlier ones. A deleted or expired key is still a row
until it is collected: "${program} explain" shows that. The disk needs room for a copy of one shard. It is safe to
interrupt the command.

Examples:
  ${program} compact .coterie/dev/n2`;
