import type { Command } from "@commander-js/extra-typings";
import type { Terminal } from "../../shared/output/terminal.ts";
import { defineChanges } from "./change-commands.ts";
import { defineShares } from "./shares.ts";

export function define(command: Command, terminal: Terminal): void {
  defineShares(
    command.command("shares", { isDefault: true }).summary("show how much data each node stores"),
    terminal,
  );
  defineChanges(command, terminal);
}

export const help = (program: string): string => `
Only one change can run at a time. Reads and writes continue meanwhile. The command shows the progress; if you stop
it, the change continues. docs/add-and-remove-nodes.md says what to do when a change waits.

Examples:
  ${program} ring
  ${program} ring --n 5 --json
  ${program} ring join n4 n5 --plan
  ${program} ring join n4 --zone north
  ${program} ring join us1:a us2:b us3:c --region us
  ${program} ring leave n2
  ${program} ring replace n3 n6
  ${program} ring regroup --plan
  ${program} ring status`;
