import type { Server, ServerResponse } from "node:http";
import { Server as TlsServer } from "node:https";
import { CoterieError, type Store } from "@coterie/client";
import { type Address, formatAddress } from "@coterie/core";
import cors from "@fastify/cors";
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import { API } from "./api.ts";
import { Caller } from "./caller.ts";
import { type Answer, checkerOf, type Endpoint, type EndpointCall } from "./endpoint.ts";
import { sendEvents, streamOf } from "./event-stream.ts";
import { type Admission, Guard } from "./guard.ts";
import { LIMITS } from "./limits.ts";
import { bodyTooLarge, type Certificate, Listener, refuseMalformed } from "./listener.ts";
import { OpenBuckets } from "./open-buckets.ts";
import { invalid, Problem, problemOf } from "./problem.ts";
import { Status } from "./status.ts";
import { inTrace } from "./traces.ts";
import { JSON_TYPE } from "./values.ts";

export interface GatewayOptions extends Admission {
  /**
   * The gateway has the permissions of this store's user. The caller closes the store. Traces reach the nodes if the
   * store has `callerTracer` as its tracer.
   */
  readonly store: Store;
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  /** With it, the gateway speaks HTTPS. */
  readonly certificate?: Certificate | undefined;
  /** Where to serve the metrics too, without a token and without HTTPS. */
  readonly metricsAt?: Address | undefined;
  /** For the OpenAPI document. */
  readonly version: string;
  /** Gets each error that is a bug of the gateway. */
  readonly onFault: (error: unknown) => void;
}

/** A stored value must not run as a page, be embedded by one, or stay in a cache. */
const HEADERS = {
  "content-security-policy": "default-src 'none'; sandbox",
  "x-content-type-options": "nosniff",
  "cross-origin-resource-policy": "same-origin",
  "cache-control": "no-store",
};
const EXPOSED = [
  "ETag",
  "Retry-After",
  "Coterie-Version",
  "Coterie-Context",
  "Coterie-Bookmark",
  "Coterie-Expires-At",
];
const METHODS = ["GET", "HEAD", "PUT", "POST", "PATCH", "DELETE"];
/** Load balancers ask for health by any name. */
const HEALTH = /^\/(live|ready)z$/;
const NO_BODY = Buffer.alloc(0);

/**
 * Serves a cluster over HTTP. It keeps no data, and the SDK does all retries and failover.
 *
 * A request passes these steps: the `Guard` checks who has sent it, the `Listener` whether there is room for it,
 * Fastify finds its `Endpoint` and reads the body, the endpoint's schemas check it, and the endpoint calls the SDK.
 */
export class Gateway {
  url = "";
  readonly #options: GatewayOptions;
  readonly #app: FastifyInstance;
  readonly #guard: Guard;
  readonly #buckets: OpenBuckets;
  readonly #status: Status;
  /** Each ends a stream, a clear, or a wait for a lock. */
  readonly #atStop = new Set<AbortController>();
  #listener!: Listener;
  #metrics: Server | undefined;

  static async start(options: GatewayOptions): Promise<Gateway> {
    const gateway = new Gateway(options);
    await gateway.#route();
    const { host, certificate, metricsAt } = options;
    const port = await gateway.#listener.listen(host, options.port);
    gateway.url = `${certificate ? "https" : "http"}://${formatAddress({ host, port })}`;
    try {
      gateway.#metrics = metricsAt && (await gateway.#status.serveMetrics(metricsAt));
    } catch (error) {
      await gateway.close();
      throw error;
    }
    return gateway;
  }

  private constructor(options: GatewayOptions) {
    this.#options = options;
    this.#guard = new Guard(options);
    this.#buckets = new OpenBuckets(options.store);
    this.#status = new Status(
      () => this.#listener.connections,
      () => this.#listener.answers.bytes,
    );
    this.#app = fastify({
      serverFactory: (handle) => {
        this.#listener = new Listener(handle, options.certificate);
        return this.#listener.server;
      },
      bodyLimit: LIMITS.bodyBytes,
      clientErrorHandler: refuseMalformed,
      frameworkErrors: (error, _, reply) => this.#refuse(reply as FastifyReply, error),
      // The router must hand over names as they were sent, because a key can have bytes that are no text.
      rewriteUrl: ({ url = "" }) => url.split("?", 1)[0]!.replaceAll("%", "%25"),
    });
  }

  /** Uses a renewed certificate for new connections. Throws if it cannot be used. */
  renew(certificate: Certificate): void {
    const { server } = this.#listener;
    if (server instanceof TlsServer) server.setSecureContext(certificate);
  }

  /** Ends streams, clears and waits for locks, so that their clients go to another gateway, and finishes the rest. */
  close(): Promise<void> {
    const closed = this.#listener.close();
    this.#metrics?.close().closeAllConnections();
    for (const waiting of this.#atStop) waiting.abort();
    return closed;
  }

  async #route(): Promise<void> {
    const app = this.#app;
    const { origins = [], version } = this.#options;
    app.removeAllContentTypeParsers();
    app.addContentTypeParser("*", { parseAs: "buffer" }, (_, body, done) => done(null, body));
    app.setErrorHandler((error, _, reply) => this.#refuse(reply, error));
    app.addHook("onRequest", ({ url, headers }, reply, done) => {
      reply.headers(HEADERS);
      if (!HEALTH.test(url)) this.#guard.checkSender(headers);
      done();
    });
    if (origins.length > 0) {
      const allowed = { origin: [...origins], methods: METHODS, exposedHeaders: EXPOSED };
      await app.register(cors, { ...allowed, maxAge: 600 });
    }
    // This comes after CORS, so that a page can read why it is refused.
    app.addHook("onRequest", (request, reply, done) => {
      const defined = endpointOf(request);
      const query = defined && "access_token" in defined.parameters ? queryOf(request) : undefined;
      if (!defined?.isOpen) this.#guard.checkToken(request.headers, query);
      if (defined === undefined) throw this.#noRoute(request);
      if (defined.id !== "livez") this.#listener.admit(request.raw, reply.raw);
      done();
    });
    for (const defined of this.#status.beside(API, version)) {
      const check = checkerOf(defined);
      app.route({
        method: defined.method,
        url: defined.path.replace(/\{(key|name)\}$/, "*").replace(/\{(\w+)\}/g, ":$1"),
        config: { endpoint: defined },
        exposeHeadRoute: !defined.answers[200]?.isStream,
        handler: (request, reply) =>
          void inTrace(request.headers, () => this.#serve(defined, check, request, reply)),
      });
    }
    await app.ready();
  }

  async #serve(
    defined: Endpoint,
    check: ReturnType<typeof checkerOf>,
    request: FastifyRequest,
    reply: FastifyReply,
  ): Promise<void> {
    const beganMs = performance.now();
    const { headers } = request;
    const isRepeatable = defined.isIdempotent ?? "idempotency-key" in headers;
    let call: EndpointCall | undefined;
    try {
      const inPath = request.params as Record<string, string>;
      const asked = check({ inPath, query: queryOf(request), headers });
      call = this.#callOf(request, reply.raw, asked);
      if (defined.body === undefined && call.body.length > 0)
        throw invalid("this request takes no body: its parameters stand in the URL");
      if (defined.method !== "GET") await call.caller.confirm();
      const answer = await defined.answer(asked, call);
      const mayRefuse = defined.method === "GET" || defined.isIdempotent === true;
      this.#listener.answers.hold(reply.raw, Buffer.byteLength(answer.body ?? ""), mayRefuse);
      if (call.bookmark) reply.header("coterie-bookmark", call.bookmark.toString());
      if (answer.events === undefined) this.#send(reply, answer, beganMs);
      else await this.#stream(reply, answer.events);
    } catch (error) {
      if (call?.bookmark) reply.header("coterie-bookmark", call.bookmark.toString());
      const problem = error instanceof CoterieError ? problemOf(error, isRepeatable) : error;
      this.#refuse(reply, problem, beganMs);
    }
  }

  #callOf(
    request: FastifyRequest,
    response: ServerResponse,
    asked: Record<string, unknown>,
  ): EndpointCall {
    const { store } = this.#options;
    const marked = asked["Coterie-Bookmark"] as string | undefined;
    const caller = new Caller(response, asked["timeout"] as number | undefined);
    return {
      store,
      buckets: this.#buckets,
      caller,
      roomForPage: () => this.#listener.answers.reserve(response, caller.leftMs),
      body: (request.body as Buffer | undefined) ?? NO_BODY,
      contentType: request.headers["content-type"],
      bookmark: marked === undefined ? undefined : store.bookmark(marked === "new" ? "" : marked),
      lasts: (options) => {
        // The silence is the gateway's own. `#send` sets the limit again.
        response.setTimeout(0);
        return this.#signalOf(response, options?.untilStop === true);
      },
    };
  }

  #signalOf(response: ServerResponse, untilStop: boolean): AbortSignal {
    const controller = new AbortController();
    const end = (): void => {
      this.#atStop.delete(controller);
      controller.abort();
    };
    if (untilStop) this.#atStop.add(controller);
    if (response.destroyed || (untilStop && this.#listener.isStopping)) end();
    else response.once("close", end);
    return controller.signal;
  }

  async #stream(reply: FastifyReply, events: NonNullable<Answer["events"]>): Promise<void> {
    const signal = this.#signalOf(reply.raw, true);
    const headers = reply.getHeaders() as Record<string, string>;
    const stream = {
      response: reply.raw,
      headers,
      signal,
      answers: this.#listener.answers,
      problemOf: (error: unknown) => this.#problemOf(error),
    };
    this.#status.streams.inc();
    try {
      await sendEvents(events(signal), stream);
      reply.hijack();
      this.#status.count(endpointOf(reply.request)!.id, 200, undefined);
    } finally {
      this.#status.streams.dec();
    }
  }

  #send(reply: FastifyReply, { status = 200, headers, body }: Answer, beganMs?: number): void {
    const { raw, request } = reply;
    if (raw.socket?.timeout === 0) raw.setTimeout(LIMITS.stallMs);
    // Otherwise Node would read all of a body that was refused.
    const hasUnreadBody = !request.raw.complete && status >= 400 && beganMs === undefined;
    if (this.#listener.isStopping || hasUnreadBody) reply.header("connection", "close");
    if (body !== undefined) reply.header("content-type", JSON_TYPE);
    if (headers !== undefined) reply.headers(headers);
    // A text that waits for its reader would take its memory twice.
    const isLarge = typeof body === "string" && body.length > LIMITS.smallAnswerBytes;
    reply.code(status).send(isLarge ? Buffer.from(body) : body);
    const tookMs = beganMs === undefined ? undefined : performance.now() - beganMs;
    this.#status.count(endpointOf(request)?.id ?? "none", status, tookMs);
  }

  #refuse(reply: FastifyReply, error: unknown, beganMs?: number): void {
    const problem = this.#problemOf(error);
    const { request, raw } = reply;
    const { status, headers, json: body } = problem;
    const isEventSource =
      endpointOf(request)?.answers[200]?.isStream && request.headers.accept === "text/event-stream";
    if (isEventSource && problem.result.retryable) this.#send(reply, streamOf(problem), beganMs);
    else {
      this.#listener.answers.hold(raw, Buffer.byteLength(body), false);
      this.#send(reply, { status, headers, body }, beganMs);
    }
  }

  #problemOf(error: unknown): Problem {
    if (error instanceof Problem) return error;
    if (error instanceof CoterieError) return problemOf(error, false);
    // Fastify's own refusals have a status.
    const { statusCode = 500, message } = error as Error & { statusCode?: number };
    if (statusCode === 413) return bodyTooLarge();
    if (statusCode < 500) return invalid(message, statusCode);
    this.#options.onFault(error);
    return new Problem("INTERNAL", "this is a bug in the gateway: see its log", { inDoubt: true });
  }

  #noRoute({ url, method }: FastifyRequest): Problem {
    const allowed = METHODS.filter((each) => this.#app.findRoute({ method: each, url }) !== null);
    if (allowed.length > 0) {
      const allow = allowed.join(", ");
      return new Problem("INVALID", `this path takes ${allow}, not ${method}`, {
        status: 405,
        headers: { allow },
      });
    }
    // Not NOT_FOUND, which programs take for an absent key.
    return invalid(
      "there is no such path. A key is /v1/buckets/BUCKET/keys/KEY, and /openapi.json describes all paths",
      404,
    );
  }
}

function endpointOf({ routeOptions }: FastifyRequest): Endpoint | undefined {
  return (routeOptions.config as { endpoint?: Endpoint } | undefined)?.endpoint;
}

function queryOf({ originalUrl }: FastifyRequest): string {
  const at = originalUrl.indexOf("?");
  return at < 0 ? "" : originalUrl.slice(at + 1);
}
