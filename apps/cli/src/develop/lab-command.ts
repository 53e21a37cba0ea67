import { readFileSync } from "node:fs";
import type { Command } from "@commander-js/extra-typings";
import { CliError } from "../cli-error.ts";
import { onUserFiles } from "../data-files.ts";
import { wholeNumber } from "../shared/connection/cluster-options.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { servePages } from "../shared/pages/page-server.ts";
import { isRun } from "./simulate/run-file.ts";

const PORT = 7480;

export function define(command: Command, terminal: Terminal): void {
  command
    .argument("[what]", "a file that “simulate” has written, or the address of somebody else's lab")
    .option("--port <port>", "port on 127.0.0.1. 0 picks a free one", wholeNumber(0, 65_535), PORT)
    .option("--no-open", "do not open the browser")
    .action(async (what, options) => {
      const hash = what === undefined ? -1 : what.indexOf("#");
      if (what === undefined || hash >= 0) {
        const place = { ...options, hash: hash < 0 ? "" : what!.slice(hash) };
        return servePages(terminal, place, { index: "index.html" });
      }
      const text = await onUserFiles("the run cannot be read", async () =>
        readFileSync(what, "utf8"),
      );
      if (!isRun(text)) {
        throw new CliError(
          "usage",
          `${what} is no run that “simulate” of this release has written`,
        );
      }
      const answers = { "run.json": async () => JSON.parse(text) };
      return servePages(terminal, options, { index: "run.html", answers });
    });
}

export const help = (program: string): string => `
The page has a cluster of its own: the code of the node, in virtual time, inside the browser. It needs no running
node and no network, and changes no data. Ctrl-C stops the server.

When a seed of the simulator breaks a promise, "${program} simulate" writes the run to a file. With that file, the page
shows the run moment by moment.

Examples:
  ${program} lab
  ${program} lab .coterie/runs/seed-7.json
  ${program} lab --no-open --port 8080`;
