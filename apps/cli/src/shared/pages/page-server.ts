import { randomBytes } from "node:crypto";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import open from "open";
import sirv from "sirv";
import { CliError } from "../../cli-error.ts";
import { note, print, type Terminal } from "../output/terminal.ts";
import { Supervisor } from "../process/supervisor.ts";

/** The pages lie beside the bundled program. */
const PAGES = join(import.meta.dirname, "lab");

/** A page loads nothing but what this server has. The lab computes hashes in WebAssembly. */
const POLICY =
  "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src data:; connect-src 'self'; frame-ancestors 'none'";

const HEADERS = {
  "Content-Security-Policy": POLICY,
  "Cross-Origin-Resource-Policy": "same-origin",
  "X-Content-Type-Options": "nosniff",
  "Referrer-Policy": "no-referrer",
  // Stored values must not end up in the browser's cache on disk.
  "Cache-Control": "no-store",
};

export interface Served {
  /** The file for "/". */
  readonly index: string;
  /** Other answers, by their path. What one returns is sent as JSON. */
  readonly answers?: Readonly<Record<string, (request: IncomingMessage) => Promise<unknown>>>;
}

export interface PageAddress {
  readonly port: number;
  readonly open: boolean;
  /** Part of the address after "#", which browsers keep to themselves. */
  readonly hash?: string;
}

/** An answer that is an error, with its status. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Serves pages to this machine alone, and opens the first one, until the user ends the command. */
export async function servePages(
  terminal: Terminal,
  place: PageAddress,
  served: Served,
): Promise<void> {
  const supervisor = new Supervisor();
  // Other users of this machine can read the arguments of a browser. So it gets a way to the address that works once.
  let way = place.hash === undefined ? undefined : `/${randomBytes(16).toString("hex")}`;
  const sendFile = sirv(PAGES);
  const server = createServer((request, response) => {
    for (const [name, value] of Object.entries(HEADERS)) response.setHeader(name, value);
    const [path = "/"] = (request.url ?? "/").split("?", 1);
    const { index, answers = {} } = served;
    if (way !== undefined && request.url === way && request.method === "GET") {
      way = undefined;
      response.writeHead(302, { Location: `/${place.hash}` }).end();
    } else if (request.method !== "GET" && request.method !== "HEAD") {
      response.writeHead(405, { Allow: "GET, HEAD", Connection: "close" }).end();
    } else if (!isFromHere(request)) {
      response
        .writeHead(403)
        .end("This page answers only to browsers that open it by its own address.\n");
    } else if (Object.hasOwn(answers, path.slice(1))) {
      void sendJson(response, async () => answers[path.slice(1)]!(request));
    } else {
      if (path === "/") request.url = `/${index}`;
      sendFile(request, response);
    }
  });
  await new Promise<void>((resolve, reject) => {
    server.on("error", ({ message }) =>
      reject(
        new CliError(
          "start_failed",
          `The port ${place.port} cannot be used (${message}). Try --port 0.`,
        ),
      ),
    );
    server.listen(place.port, "127.0.0.1", resolve);
  });
  try {
    const { port } = server.address() as AddressInfo;
    const url = `http://127.0.0.1:${port}/${place.hash ?? ""}`;
    print(terminal, url);
    if (place.open) {
      const first = way === undefined ? url : `http://127.0.0.1:${port}${way}`;
      open(first).catch(() => note(terminal, "No browser could be opened. Open the address."));
    }
    await supervisor.stopAsked;
  } finally {
    server.close();
    server.closeAllConnections();
    supervisor.leave();
  }
}

async function sendJson(response: ServerResponse, answer: () => Promise<unknown>): Promise<void> {
  response.setHeader("Content-Type", "application/json; charset=utf-8");
  try {
    response.end(JSON.stringify(await answer()));
  } catch (error) {
    response.statusCode = error instanceof Refusal ? error.status : 500;
    response.end(JSON.stringify({ error: (error as Error).message }));
  }
}

const HERE = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/;

/**
 * Other web pages must not read what this server says. A name of theirs that leads to this machine (DNS rebinding)
 * shows in `Host`, and a request of theirs in `Origin`.
 */
function isFromHere({ headers: { host = "", origin } }: IncomingMessage): boolean {
  return HERE.test(host) && (origin === undefined || origin === `http://${host}`);
}
