import { once } from "node:events";
import http, { type IncomingMessage, type RequestListener, type ServerResponse } from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { LIMITS } from "./limits.ts";
import { invalid, Problem } from "./problem.ts";
import { WaitingAnswers } from "./waiting-answers.ts";

/** A certificate and its private key, in PEM. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/** Beyond the limit, so many more connections are accepted to tell their clients why they are refused. */
const SPARE_CONNECTIONS = 256;

/** The sockets of a gateway: their limits, and their orderly end. */
export class Listener {
  readonly server: http.Server | https.Server;
  readonly answers = new WaitingAnswers();
  isStopping = false;
  #connections = 0;
  #requests = 0;
  #bodyBytes = 0;
  /** For each connection, the requests that wait for the answer to an earlier one. */
  readonly #pipelined = new WeakMap<Duplex, (() => void)[]>();
  #onIdle: (() => void) | undefined;

  constructor(handle: RequestListener, certificate: Certificate | undefined) {
    const options = {
      maxHeaderSize: LIMITS.headerBytes,
      headersTimeout: LIMITS.headersMs,
      requestTimeout: LIMITS.stallMs,
      keepAliveTimeout: LIMITS.idleMs,
      connectionsCheckingInterval: 1_000,
    };
    const serve: RequestListener = (request, response) => this.#serve(request, response, handle);
    this.server = certificate
      ? https.createServer(
          { ...options, ...certificate, handshakeTimeout: LIMITS.headersMs },
          serve,
        )
      : http.createServer(options, serve);
    this.server.timeout = LIMITS.stallMs;
    this.server.maxConnections = LIMITS.connections + SPARE_CONNECTIONS;
    this.server.on("connection", (socket: Duplex) => {
      this.#connections++;
      socket.once("close", () => this.#connections--);
    });
    // Node would invite any body. `admit` does so only if it will be read.
    this.server.on("checkContinue", serve);
  }

  get connections(): number {
    return this.#connections;
  }

  /** Returns the port. */
  async listen(host: string, port: number): Promise<number> {
    // A busy process accepts slowly. Beyond Node's backlog of 511, a burst of clients would wait for retransmissions,
    // or be reset, which leaves a write in doubt.
    await once(this.server.listen({ port, host, backlog: LIMITS.connections }), "listening");
    return (this.server.address() as AddressInfo).port;
  }

  /** Throws a `Problem` if there is no room for the request. Its body has not been read yet. */
  admit({ headers }: IncomingMessage, response: ServerResponse): void {
    if (this.isStopping) throw new Problem("UNAVAILABLE", "this gateway stops: use another one");
    if (this.#connections > LIMITS.connections)
      throw new Problem("OVERLOADED", `this gateway has ${LIMITS.connections} connections already`);
    const isChunked = headers["transfer-encoding"] !== undefined;
    const bytes = isChunked ? LIMITS.chunkedBodyBytes : Number(headers["content-length"] ?? 0);
    if (bytes > LIMITS.bodyBytes) throw bodyTooLarge();
    if (this.#bodyBytes + bytes > LIMITS.allBodiesBytes)
      throw new Problem("OVERLOADED", "this gateway holds too many large requests already");
    if (headers.expect !== undefined) response.writeContinue();
    if (bytes === 0) return;
    this.#bodyBytes += bytes;
    response.on("close", () => {
      this.#bodyBytes -= bytes;
    });
  }

  /** Takes no more requests, and resolves when the running ones are answered, or their longest time is over. */
  async close(): Promise<void> {
    this.isStopping = true;
    const closed = new Promise((resolve) => this.server.close(resolve));
    const timer = setTimeout(() => this.#onIdle?.(), LIMITS.timeoutMs);
    await new Promise<void>((resolve) => {
      this.#onIdle = resolve;
      if (this.#requests === 0) resolve();
    });
    clearTimeout(timer);
    this.server.closeAllConnections();
    await closed;
  }

  /** A pipelined request waits for its turn. Before that, its response would not notice that the client has left. */
  #serve(request: IncomingMessage, response: ServerResponse, handle: RequestListener): void {
    const { socket } = request;
    const begin = (): void => {
      this.#requests++;
      response.on("close", () => {
        this.answers.release(response);
        if (socket.writable) this.#pipelined.get(socket)?.shift()?.();
        if (--this.#requests === 0) this.#onIdle?.();
      });
      handle(request, response);
    };
    if (response.socket === null) {
      const waiting = this.#pipelined.get(socket) ?? [];
      this.#pipelined.set(socket, waiting);
      if (waiting.push(begin) > LIMITS.pipelined) socket.destroy();
    } else begin();
  }
}

export function bodyTooLarge(): Problem {
  return new Problem("TOO_LARGE", `a body has at most ${LIMITS.bodyBytes >> 20} MiB`);
}

const URL_ADVICE =
  "the URL has a space or a character beyond ASCII: percent-encode it, as in %20, or use --url-query of curl";

/** Answers bytes that are no request, or one that has come too slowly. */
export function refuseMalformed(
  { code, reason }: { readonly code?: string; readonly reason?: string },
  socket: Duplex,
): void {
  const problems: Readonly<Record<string, Problem>> = {
    HPE_HEADER_OVERFLOW: new Problem(
      "TOO_LARGE",
      `the URL and the headers have at most ${LIMITS.headerBytes >> 10} KiB`,
      { status: 431 },
    ),
    ERR_HTTP_REQUEST_TIMEOUT: invalid("the request has not arrived in time", 408),
    HPE_INVALID_URL: invalid(URL_ADVICE),
    HPE_INVALID_CONSTANT: invalid(`this is no HTTP/1.1 request, or ${URL_ADVICE}`),
  };
  const { status, json } =
    problems[code ?? ""] ??
    invalid(
      `this is no HTTP/1.1 request (${reason}). A header that was cut out of an answer may still end with a carriage return`,
    );
  const head = `HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\nConnection: close\r\nContent-Type: application/problem+json`;
  if (socket.writable) socket.write(`${head}\r\nContent-Length: ${json.length}\r\n\r\n${json}`);
  socket.destroy();
}
