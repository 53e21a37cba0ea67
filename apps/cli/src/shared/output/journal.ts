// systemd's journal takes the priority of a line from its beginning: see `SyslogLevelPrefix` in systemd.exec(5).
import { fstatSync } from "node:fs";
import type { Terminal } from "./terminal.ts";

/** The priorities of syslog. */
const PRIORITY = { error: 3, warning: 4 };

/** Whether this stream goes to the journal. The variable is inherited, so it may name the stream of a parent. */
export function isJournal(terminal: Terminal, stream: "stdout" | "stderr"): boolean {
  const named = terminal.env["JOURNAL_STREAM"];
  const { fd } = terminal[stream] as { readonly fd?: number };
  if (named === undefined || fd === undefined) return false;
  const { dev, ino } = fstatSync(fd, { bigint: true });
  return named === `${dev}:${ino}`;
}

/** Gives each line of the text its priority, if the stream goes to the journal. */
export function withPriority(
  terminal: Terminal,
  stream: "stdout" | "stderr",
  priority: keyof typeof PRIORITY,
  text: string,
): string {
  return isJournal(terminal, stream) ? text.replace(/^/gm, `<${PRIORITY[priority]}>`) : text;
}
