import { createHash } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import type { Bookmark, Store } from "@coterie/client";
import * as z from "zod";
import type { Caller } from "./caller.ts";
import { partsOf } from "./entries.ts";
import type { OpenBuckets } from "./open-buckets.ts";
import { type Asked, decodePart } from "./parameters.ts";
import { invalid, Problem } from "./problem.ts";
import { checkJson, parseJson } from "./values.ts";

/** One method at one path. The router, the check of requests and the OpenAPI document all follow from it. */
export interface Endpoint<Shape extends z.ZodRawShape = z.ZodRawShape> {
  /** Its name in the document and in the metrics. */
  readonly id: string;
  readonly method: "GET" | "PUT" | "POST" | "PATCH" | "DELETE";
  /** As in OpenAPI. A last `{key}` or `{name}` may contain slashes. */
  readonly path: string;
  readonly summary: string;
  /** Names with a capital letter are headers. The others stand in the path or in the query. */
  readonly parameters: Shape;
  /** The schema of a JSON body, or `value` for a body of any type. Without it, a body is refused. */
  readonly body?: z.ZodType | "value";
  /** By status, without the errors that are a plain `Problem`. */
  readonly answers: Readonly<Record<number, Described>>;
  /** A repeat does no harm, so the endpoint needs no `Idempotency-Key`, and ignores one. */
  readonly isIdempotent?: true;
  /** It needs no token. */
  readonly isOpen?: true;
  answer(asked: Asked<Shape>, call: EndpointCall): Promise<Answer>;
}

export interface Described {
  readonly description: string;
  /** The schema of a JSON body, or of the data of each event. */
  readonly body?: z.ZodType | "value" | "text";
  /** The media type of that body. Default: JSON. */
  readonly type?: string;
  readonly isStream?: true;
  readonly headers?: readonly string[];
}

/** What an endpoint gets besides its parameters. */
export interface EndpointCall {
  readonly store: Store;
  readonly buckets: OpenBuckets;
  readonly caller: Caller;
  readonly body: Buffer;
  readonly contentType: string | undefined;
  /** Of the header `Coterie-Bookmark`. The answer carries it back. */
  readonly bookmark: Bookmark | undefined;
  /** Waits until the gateway has the memory to read a page. */
  roomForPage(): Promise<void>;
  /** For work without a time limit. The signal aborts when the client leaves, and if asked, when the gateway stops. */
  lasts(options?: { readonly untilStop: true }): AbortSignal;
}

export interface Answer {
  /** Default 200. */
  readonly status?: number;
  /** The content type is JSON by default. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
  readonly body?: string | Buffer;
  /** In place of a body. The events must end when the signal aborts. */
  readonly events?: (signal: AbortSignal) => AsyncIterable<ServerEvent>;
}

/** One server-sent event. Without `data`, it only moves the client's `Last-Event-ID`. */
export interface ServerEvent {
  readonly id: string;
  /** JSON on one line. */
  readonly data?: string;
}

/** Lets the compiler infer the types of the parameters. */
export function endpoint<Shape extends z.ZodRawShape>(defined: Endpoint<Shape>): Endpoint {
  return defined as unknown as Endpoint;
}

export function json(value: unknown, status?: number): Answer {
  return { body: JSON.stringify(value), ...(status && { status }) };
}

export function placeOf({ path }: Endpoint, name: string): "path" | "header" | "query" {
  if (path.includes(`{${name}}`)) return "path";
  return /^[A-Z]/.test(name) ? "header" : "query";
}

/** A request as it has arrived. */
interface Arrived {
  /** The parameters of the path, not decoded yet. */
  readonly inPath: Readonly<Record<string, string | undefined>>;
  readonly query: string;
  readonly headers: IncomingHttpHeaders;
}

/** Headers that ask for a promise, or change the meaning of a body. A read may ignore `If-Modified-Since`. */
const NEVER_IGNORED = /^(if-(?!modified-since|range)|coterie-|content-(range|encoding)$)/;

/** Returns the function that checks the parameters of a request. What the endpoint does not know is refused. */
export function checkerOf(defined: Endpoint): (request: Arrived) => Record<string, unknown> {
  const schema = z.object(defined.parameters);
  const namesIn = (place: string): string[] =>
    Object.keys(defined.parameters).filter((name) => placeOf(defined, name) === place);
  const [ofPath, ofQuery] = [namesIn("path"), namesIn("query")];
  const ofHeaders = new Map(namesIn("header").map((name) => [name.toLowerCase(), name]));
  const isWrite = defined.method !== "GET" && !defined.isIdempotent;
  return ({ inPath, query, headers }) => {
    const given: Record<string, unknown> = {};
    for (const name of ofPath) given[name] = decodePart(inPath[name] ?? inPath["*"]!);
    for (const pair of query === "" ? [] : query.replaceAll("+", " ").split("&")) {
      const [, encodedName, value = ""] = /^([^=]*)(?:=(.*))?$/s.exec(pair)!;
      const name = String(decodePart(encodedName!));
      if (name === "") continue;
      if (!ofQuery.includes(name)) throw unknownParameter(name, ofQuery);
      if (name in given) throw invalid(`the parameter ${name} is there twice`);
      given[name] = decodePart(value);
    }
    for (const header in headers) {
      const name = ofHeaders.get(header);
      if (name !== undefined) given[name] = headers[header];
      else if (header === "idempotency-key" && isWrite)
        throw notIdempotent("this request cannot be recognised when it comes again");
      else if (NEVER_IGNORED.test(header) && headers[header] !== "identity")
        throw invalid(
          `there is no header ${header} here. This request takes ${[...ofHeaders.values()].join(", ") || "none"}${INSTEAD.get(header) ?? ""}`,
        );
    }
    const checked = schema.safeParse(given);
    if (checked.success) return checked.data;
    const { path, message } = checked.error.issues[0]!;
    const name = String(path[0]);
    if (name in given) throw invalid(`${name}: ${message}`);
    const missing = defined.parameters[name]!;
    const { description = "" } = z.globalRegistry.get(missing) ?? {};
    const values = missing instanceof z.ZodEnum ? missing.options.join("|") : "…";
    throw invalid(
      `the parameter ${name} is missing: add ?${name}=${values} to the URL. ${description}`,
    );
  };
}

const EXPIRY_ADVICE =
  "A put or a touch names its time as ?expiresAt=2030-01-31T12:00:00Z, and a change of a data type takes only ?ttl";
const INSTEAD: ReadonlyMap<string, string> = new Map([
  ["key", ". For a key in the query, the path ends with /key"],
  ["ifVersion", ". A version is the header If-Match"],
  ["coterie-expires-at", `. ${EXPIRY_ADVICE}`],
  ["expiresAt", `. ${EXPIRY_ADVICE}`],
  ["expiresAtMs", `. ${EXPIRY_ADVICE}`],
  ["context", ". A context is the header Coterie-Context"],
]);

function unknownParameter(name: string, known: readonly string[]): Problem {
  const advice = INSTEAD.get(name) ?? "";
  const takes = known.length === 0 ? "none" : known.join(", ");
  return invalid(
    `there is no parameter ${JSON.stringify(name)} here. This request takes ${takes}${advice}`,
  );
}

/** The texts of the items of a JSON list. They are counted before they are parsed, so a long list costs little. */
export function listIn(body: Buffer, max: number, example: string, tooMany: string): string[] {
  const text = body.toString();
  const isList = text.trimStart().startsWith("[");
  const items = partsOf(text, isList ? max + 1 : 0);
  if (items.length > max) throw invalid(tooMany);
  if (!text.trimStart().startsWith("{")) checkJson(body);
  if (isList) return items;
  throw invalid(`body: must be a list, such as [${example}]`);
}

/** Checks a JSON list, whose `items` come from `listIn`. */
export function parseBody<T>(
  schema: z.ZodType<T>,
  body: Buffer,
  items: readonly string[],
  lengthMax: number,
): T {
  const long = items.findIndex(({ length }) => length > lengthMax);
  if (long >= 0) throw invalid(`body[${long}]: it has more than ${lengthMax} characters`);
  const checked = schema.safeParse(parseJson(body));
  if (checked.success) return checked.data;
  const { path, message } = checked.error.issues[0]!;
  throw invalid(`body${z.core.toDotPath(path)}: ${message.slice(0, 500)}`);
}

/**
 * The operation id for an `Idempotency-Key`, which is the same at every gateway. It covers what is written, because the
 * nodes know a repeat only by its id: they would call another write with this id done, and not carry it out.
 */
export function operationIdOf(
  key: string | undefined,
  facts: readonly unknown[],
  body: Uint8Array,
): string | undefined {
  if (key === undefined) return undefined;
  const hash = createHash("sha256").update(JSON.stringify([key, ...facts]));
  return hash.update(body).digest("hex").slice(0, 32);
}

export function notIdempotent(reason: string): Problem {
  const detail = `Idempotency-Key cannot make a retry safe here, so nothing was written: ${reason}`;
  return new Problem("NOT_IDEMPOTENT", detail);
}
