// Keys and groups in JSON.
import { isUtf8 } from "node:buffer";
import type { Key } from "@coterie/client";
import * as z from "zod";

/** Generators of clients make nothing usable of a union. So the document names only the string. */
export const nameSchema = z
  .union(
    [z.string(), z.strictObject({ base64: z.base64() })],
    'must be a string, or {"base64": "…"}',
  )
  .meta({
    id: "Name",
    anyOf: undefined,
    type: "string",
    description:
      'Text. If keys or groups may be bytes that are not UTF-8, pass `base64Keys`. Without it, such a one is {"base64": "…"}.',
  });

export interface Naming {
  readonly base64Keys?: boolean | undefined;
}

export function nameToJson(name: Key, { base64Keys }: Naming): z.infer<typeof nameSchema> {
  const bytes = Buffer.from(name);
  if (base64Keys) return bytes.toString("base64");
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString("base64") };
}
