import { randomBytes } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Command } from "@commander-js/extra-typings";
import { CliError } from "../../cli-error.ts";
import { addAccessOptions, wholeNumber } from "../../shared/connection/cluster-options.ts";
import type { Terminal } from "../../shared/output/terminal.ts";
import { Refusal, servePages } from "../../shared/pages/page-server.ts";
import { ClusterRecorder } from "./cluster-recorder.ts";
import { ClusterWatcher } from "./cluster-watcher.ts";
import { type BrowsedKey, DataBrowser, type Listing } from "./data-browser.ts";

const PORT = 7481;
const ANSWER_MS = 5_000;
const SECRET_BYTES = 16;

export function define(command: Command, terminal: Terminal): void {
  addAccessOptions(command)
    .option("--port <port>", "port on 127.0.0.1. 0 picks a free one", wholeNumber(0, 65_535), PORT)
    .option("--no-open", "do not open the browser")
    .action(async (options) => {
      const watcher = new ClusterWatcher({ ...options, timeoutMs: ANSWER_MS }, terminal);
      const recorder = new ClusterRecorder(watcher);
      const browser = new DataBrowser(() => watcher.reachable);
      const end = new AbortController();
      let recording: Promise<void> | undefined;
      try {
        await recorder.record();
        // A wrong address is reported here, not in the browser.
        recorder.latest();
        recording = recorder.recordUntil(end.signal);
        const secret = randomBytes(SECRET_BYTES).toString("base64url");
        const forOwner =
          <T>(answer: (asked: URLSearchParams) => T | Promise<T>) =>
          async ({ headers, url = "" }: IncomingMessage): Promise<T> => {
            if (headers.authorization !== `Bearer ${secret}`) {
              throw new Refusal(401, "Open the address that the command has printed last.");
            }
            try {
              return await answer(new URL(url, "http://127.0.0.1").searchParams);
            } catch (error) {
              if (!(error instanceof CliError)) throw error;
              throw error.code === "forbidden"
                ? new Refusal(403, `No permission: ${error.message}`)
                : new Refusal(502, error.message);
            }
          };
        await servePages(
          terminal,
          { ...options, hash: `#${secret}` },
          {
            index: "console.html",
            answers: {
              "cluster.json": forOwner(() => recorder.latest()),
              "history.json": forOwner((asked) =>
                recorder.history.after(Number(asked.get("after"))),
              ),
              "keys.json": forOwner((asked) => browser.list(listingIn(asked))),
              "count.json": forOwner((asked) => browser.count(listingIn(asked))),
              "query.json": forOwner((asked) =>
                browser.query(
                  placeIn(asked).bucket,
                  asked.get("index") ?? "",
                  asked.getAll("equals"),
                ),
              ),
              "key.json": forOwner((asked) => browser.inspect(placeIn(asked))),
              "download.json": forOwner((asked) =>
                browser.download(placeIn(asked), asked.get("digest") ?? ""),
              ),
            },
          },
        );
      } finally {
        end.abort();
        await recording;
        watcher.close();
      }
    });
}

export const help = (program: string): string => `
Shows a running cluster in the browser: plots of the last 15 minutes, the nodes and the ring, hot keys, and the buckets
with their keys and values. It only reads, with your permissions. Ctrl-C stops the server; the cluster goes on.

Only this machine reaches the page, and it shows the cluster only to those who have the printed address. The address
ends in a secret that is new each time. The browser keeps it, so the addresses of further pages do not contain it.

Examples:
  ${program} console
  ${program} console --cluster 10.0.0.1:7400 --tls-cert me.crt`;

function placeIn(asked: URLSearchParams): BrowsedKey {
  return {
    bucket: asked.get("bucket") ?? "",
    group: bytesIn(asked, "group"),
    key: bytesIn(asked, "key") ?? new Uint8Array(),
  };
}

function listingIn(asked: URLSearchParams): Listing {
  return {
    ...placeIn(asked),
    prefix: asked.get("prefix") ?? undefined,
    groupPrefix: asked.get("groupPrefix") ?? undefined,
    after: bytesIn(asked, "after"),
    afterGroup: bytesIn(asked, "afterGroup"),
  };
}

/** A parameter such as `key` has text. `key64` has any bytes, in base64. */
function bytesIn(asked: URLSearchParams, name: string): Uint8Array | undefined {
  const exact = asked.get(`${name}64`);
  const bytes = exact ? Buffer.from(exact, "base64url") : Buffer.from(asked.get(name) ?? "");
  return bytes.length === 0 ? undefined : bytes;
}
