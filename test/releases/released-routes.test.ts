// The gateway checks requests with the schemas of its OpenAPI document. So what the document has, the gateway takes.
import { beforeAll, expect, test } from "vitest";
import { CoterieProcess } from "../support/coterie-process.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { fixture, LAST_RELEASE } from "./releases.ts";

type Json = ReturnType<typeof JSON.parse>;

/** What an OpenAPI document says, one line for each fact. Types and formats are left out. */
class Contract {
  /** Routes, parameters, headers, media types, fields and their choices. A later release may add some. */
  readonly offers = new Set<string>();
  /** For each parameter, body or field that a request must have, the offer that it is a part of. */
  readonly demands = new Map<string, string>();
  readonly #document: Json;

  constructor(document: Json) {
    this.#document = document;
    for (const [path, methods] of Object.entries<Json>(document.paths))
      for (const [method, operation] of Object.entries<Json>(methods))
        this.#addRoute(`${method.toUpperCase()} ${path}`, operation);
  }

  #addRoute(route: string, { operationId, parameters = [], requestBody, responses }: Json): void {
    this.offers.add(route).add(`${route} is named ${operationId}`);
    for (const parameter of parameters.map((each: Json) => this.#resolve(each))) {
      const place = `${route} ${parameter.in} ${parameter.name}`;
      this.#addSchema(place, parameter.schema, true);
      if (parameter.required) this.demands.set(place, route);
    }
    if (requestBody?.required) this.demands.set(`${route} body`, route);
    this.#addContent(`${route} body`, requestBody, true);
    for (const [status, given] of Object.entries<Json>(responses)) {
      const response = this.#resolve(given);
      this.offers.add(`${route} ${status}`);
      for (const name of Object.keys(response.headers ?? {}))
        this.offers.add(`${route} ${status} header ${name}`);
      this.#addContent(`${route} ${status}`, response, false);
    }
  }

  #addContent(place: string, body: Json, isRequest: boolean): void {
    for (const [type, { schema }] of Object.entries<Json>(body?.content ?? {}))
      this.#addSchema(`${place} ${type} `, schema, isRequest);
  }

  #addSchema(place: string, given: Json, isRequest: boolean, isChoice = false): void {
    const schema = this.#resolve(given ?? {});
    this.offers.add(place);
    for (const value of schema.enum ?? ("const" in schema ? [schema.const] : []))
      this.offers.add(`${place} = ${value}`);
    for (const choice of [...(schema.anyOf ?? []), ...(schema.oneOf ?? [])])
      this.#addSchema(place, choice, isRequest, true);
    for (const part of schema.allOf ?? []) this.#addSchema(place, part, isRequest, isChoice);
    if (schema.items) this.#addSchema(`${place}[]`, schema.items, isRequest);
    for (const [name, field] of Object.entries(schema.properties ?? {}))
      this.#addSchema(`${place}.${name}`, field, isRequest);
    // A new choice may have fields of its own.
    for (const name of isChoice ? [] : (schema.required ?? [])) {
      if (isRequest) this.demands.set(`${place}.${name}`, place);
      else this.offers.add(`${place}.${name} is always there`);
    }
  }

  #resolve(part: Json): Json {
    if (part.$ref === undefined) return part;
    const [, ...names] = (part.$ref as string).split("/");
    return this.#resolve(names.reduce((parent, name) => parent[name], this.#document));
  }
}

let present: Contract;
beforeAll(async () => {
  const cluster = await RealCluster.start(1);
  const where = ["--listen", "127.0.0.1:0", "--cluster", cluster.addresses];
  const gateway = new CoterieProcess(["http", ...where]);
  try {
    const answer = await fetch(`${await gateway.firstLine()}/openapi.json`);
    present = new Contract(await answer.json());
  } finally {
    gateway.signal("SIGTERM");
    await Promise.all([gateway.finished, cluster.stop()]);
  }
});

test("every route of the last release has its parameters, headers and fields, and requires no new one", () => {
  const released = new Contract(JSON.parse(fixture(LAST_RELEASE, "openapi.json")));
  expect(released.offers).toContain(
    "GET /v1/buckets/{bucket}/keys 200 application/json .entries[].key",
  );
  const lost = [...released.offers].filter((offer) => !present.offers.has(offer));
  expect(lost).toEqual([]);
  const added = [...present.demands].filter(
    ([demand, whole]) => released.offers.has(whole) && !released.demands.has(demand),
  );
  expect(added.map(([demand]) => demand)).toEqual([]);
});
