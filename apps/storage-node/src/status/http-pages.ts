import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { formatAddress, parseAddress } from "@coterie/core";
import { ipsToListen } from "@coterie/transport-grpc";
import { StartFailure } from "../start-failure.ts";

export interface Page {
  readonly status: number;
  readonly text: string;
  /** Default: plain text. */
  readonly type?: string;
}

export interface OpenPages {
  /** HOST:PORT as configured, with the port that was taken for port 0. */
  readonly address: string;
  close(): void;
}

const PLAIN = "text/plain; charset=utf-8";
const HEADERS_MS = 5_000;
/** Longer than the usual pause between two scrapes, so that their connection stays open. */
const KEEP_ALIVE_MS = 65_000;
const CONNECTIONS_MAX = 256;

/**
 * Serves these pages by path, for GET and HEAD. Listens at every address that the host has, as gRPC does. Throws
 * `StartFailure`.
 */
export async function openPages(
  address: string,
  pages: ReadonlyMap<string, () => Page | Promise<Page>>,
  onFault: (error: unknown, doing: string) => void,
): Promise<OpenPages> {
  const { host, port } = parseAddress(address)!;
  const ips = await ipsToListen(host, port);
  if (typeof ips === "string") throw new StartFailure("failed", `status-listen: ${ips}`);
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    const path = request.url?.split("?", 1)[0] ?? "";
    pageFor(request.method, path, pages)
      .catch((error): Page => {
        onFault(error, `answering ${path}`);
        return { status: 500, text: "an internal error occurred: see the log of the node\n" };
      })
      .then(({ status, text, type = PLAIN }) => {
        response.setHeader("Cache-Control", "no-store");
        if (status === 405) response.setHeader("Allow", "GET, HEAD");
        // The body of a refused request is not read, so nothing can follow it on this connection.
        if (status !== 200) response.setHeader("Connection", "close");
        const length = Buffer.byteLength(text);
        response.writeHead(status, { "Content-Type": type, "Content-Length": length }).end(text);
      });
  };
  const servers: Server[] = [];
  const close = (): void => {
    for (const server of servers) {
      server.close();
      server.closeAllConnections();
    }
  };
  let taken = port;
  try {
    for (const ip of ips) {
      const timeouts = { headersTimeout: HEADERS_MS, requestTimeout: HEADERS_MS };
      const server = createServer({ ...timeouts, keepAliveTimeout: KEEP_ALIVE_MS }, answer);
      server.maxConnections = CONNECTIONS_MAX;
      servers.push(server);
      taken = await listen(server, ip, taken);
    }
  } catch (error) {
    close();
    const reason = `status-listen: cannot listen on ${address}: ${(error as Error).message}`;
    throw new StartFailure("failed", reason, { cause: error });
  }
  return { address: formatAddress({ host, port: taken }), close };
}

async function pageFor(
  method: string | undefined,
  path: string,
  pages: ReadonlyMap<string, () => Page | Promise<Page>>,
): Promise<Page> {
  const page = pages.get(path);
  if (page === undefined) {
    return { status: 404, text: `there is only ${[...pages.keys()].join(", ")}\n` };
  }
  if (method !== "GET" && method !== "HEAD") {
    return { status: 405, text: "only GET and HEAD are answered here\n" };
  }
  return page();
}

/** Resolves to the port. */
function listen(server: Server, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    // This listener stays. A connection that cannot be accepted is an error too, and must not end the process.
    server.on("error", reject);
    server.listen({ host, port, exclusive: true }, () => {
      resolve((server.address() as AddressInfo).port);
    });
  });
}
