import { randomBytes } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Command } from "commander";
import { CliError } from "../cli-error.ts";
import { addAccessOptions, type ClusterAccess, wholeNumber } from "../cluster/cluster-options.ts";
import { ClusterWatcher } from "../console/cluster-watcher.ts";
import { programName, type Terminal } from "../output/terminal.ts";
import { Refusal, servePages } from "../pages/page-server.ts";

interface Options extends ClusterAccess {
  readonly port: number;
  readonly open: boolean;
}

const PORT = 7481;
const ANSWER_MS = 5_000;
const SECRET_BYTES = 16;

export function define(command: Command, terminal: Terminal): void {
  addAccessOptions(command)
    .option("--port <port>", "port on 127.0.0.1. 0 picks a free one", wholeNumber(0, 65_535), PORT)
    .option("--no-open", "do not open the browser")
    .action((options: Options) => showConsole(terminal, options));
  const program = programName(terminal);
  command.addHelpText(
    "after",
    `
Shows a running cluster in the browser: its nodes and how they see one another, hints, repair, ring changes, and which
nodes store a key. It only reads. Ctrl-C stops the server; the cluster goes on.

Only this machine reaches the page, and it shows the cluster only to those who have the printed address. The address
ends in a secret that is new each time.

Examples:
  ${program} console
  ${program} console --cluster 10.0.0.1:7400 --tls-cert me.crt`,
  );
}

async function showConsole(terminal: Terminal, options: Options): Promise<void> {
  const watcher = new ClusterWatcher({ ...options, timeoutMs: ANSWER_MS });
  try {
    // A wrong address is reported here, not in the browser.
    await watcher.look();
    const secret = randomBytes(SECRET_BYTES).toString("base64url");
    const forOwner =
      <T>(answer: (asked: URLSearchParams) => Promise<T>) =>
      async ({ headers, url = "" }: IncomingMessage): Promise<T> => {
        if (headers.authorization !== `Bearer ${secret}`) {
          throw new Refusal(401, "Open the address that the command has printed last.");
        }
        try {
          return await answer(new URL(url, "http://127.0.0.1").searchParams);
        } catch (error) {
          throw error instanceof CliError ? new Refusal(502, error.message) : error;
        }
      };
    await servePages(
      terminal,
      { ...options, hash: `#${secret}` },
      {
        index: "console.html",
        files: ["console.html", "console.css", "console.js"],
        answers: {
          "cluster.json": forOwner(() => watcher.look()),
          "key.json": forOwner((asked) =>
            watcher.explain(
              asked.get("bucket") ?? "",
              asked.get("key") ?? "",
              asked.get("group") ?? "",
            ),
          ),
        },
      },
    );
  } finally {
    watcher.close();
  }
}
