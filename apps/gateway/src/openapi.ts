import * as z from "zod";
import { type Described, type Endpoint, placeOf } from "./endpoint.ts";
import { PROBLEM_TYPE, problemSchema } from "./problem.ts";
import { CONTENT_TYPES, JSON_TYPE } from "./values.ts";

type Json = Record<string, unknown>;

/** The OpenAPI 3.1 document of these endpoints, made from the schemas that check their requests. */
export function openApiOf(endpoints: readonly Endpoint[], version: string): Json {
  const schemas: Json = {};
  /** Schemas with an id move to the components of the document. */
  const schemaOf = (schema: z.core.$ZodType): Json => {
    const made = z.toJSONSchema(z.object({ it: schema }), {
      io: "input",
      unrepresentable: "any",
      override: addFormat,
    });
    const text = JSON.stringify(made).replaceAll('"#/$defs/', '"#/components/schemas/');
    const { $defs = {}, properties } = JSON.parse(text);
    for (const [name, { id: _, ...each }] of Object.entries<Json>($defs)) schemas[name] = each;
    return properties.it;
  };
  const contentOf = (body: NonNullable<Described["body"]>, type = JSON_TYPE): Json => {
    if (body === "text") return { "text/plain": { schema: { type: "string" } } };
    if (body !== "value") return { [type]: { schema: schemaOf(body) } };
    return {
      [CONTENT_TYPES.json]: { schema: {} },
      "text/plain": { schema: { type: "string" } },
      [CONTENT_TYPES.bytes]: { schema: { type: "string", format: "binary" } },
    };
  };
  const responseOf = ({ description, body, type, isStream, headers = [] }: Described): Json => ({
    description: isStream ? `${description} The schema is that of each event's data.` : description,
    headers: Object.fromEntries(headers.map((name) => [name, { schema: { type: "string" } }])),
    content: body && contentOf(body, isStream ? "text/event-stream" : type),
  });
  const operationOf = (defined: Endpoint): Json => ({
    operationId: defined.id,
    summary: defined.summary,
    security: defined.isOpen && [],
    parameters: Object.entries(defined.parameters).map(([name, checker]) => {
      const { description, ...schema } = schemaOf(checker);
      const required = !z.safeParse(checker, undefined).success;
      return { name, in: placeOf(defined, name), description, required, schema };
    }),
    requestBody: defined.body && {
      required: defined.body !== "value",
      content: contentOf(defined.body),
    },
    responses: {
      ...Object.fromEntries(
        Object.entries(defined.answers).map(([status, each]) => [
          status,
          responseOf({ ...each, headers: [...(each.headers ?? []), ...echoedBy(defined)] }),
        ]),
      ),
      default: { $ref: "#/components/responses/Problem" },
    },
  });
  const paths: Record<string, Json> = {};
  for (const defined of endpoints)
    paths[defined.path] = {
      ...paths[defined.path],
      [defined.method.toLowerCase()]: operationOf(defined),
    };
  const problem = responseOf({
    description: "An error.",
    body: problemSchema,
    type: PROBLEM_TYPE,
    headers: ["Retry-After", "ETag", "Coterie-Context"],
  });
  return {
    openapi: "3.1.0",
    info: { title: "Coterie", version, license: { name: "Apache-2.0", identifier: "Apache-2.0" } },
    servers: [{ url: "/" }],
    // Whether a token is needed depends on how the gateway was started.
    security: [{}, { token: [] }],
    paths,
    components: {
      schemas,
      responses: { Problem: problem },
      securitySchemes: { token: { type: "http", scheme: "bearer" } },
    },
  };
}

/** Generators give an integer 32 bits unless its format says otherwise. */
function addFormat({ jsonSchema: schema }: { jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  if (schema.type === "integer" && schema.maximum! >= 2 ** 31) schema.format = "int64";
}

/** An answer carries the bookmark of its request back. */
function echoedBy({ parameters }: Endpoint): string[] {
  return Object.keys(parameters).filter((name) => name === "Coterie-Bookmark");
}
