import type { ValueEncoding, WriteContent } from "@coterie/versions";
import type { PutRequest, Sibling } from "@coterie/wire";
import { encodingOf, encodingToWire } from "./request-checks.ts";

/** What a put stores, after `whyInvalidRequest` has checked it. */
export function contentOf(
  { value, encoding, expiresAtMs }: Pick<PutRequest, "value" | "encoding" | "expiresAtMs">,
  defaultExpiryMs?: number,
): WriteContent & { readonly encoding: ValueEncoding } {
  return {
    tombstone: false,
    encoding: encodingOf(encoding)!,
    expiresAtMs: expiresAtMs === 0 ? defaultExpiryMs : expiresAtMs,
    value,
  };
}

/** What a reader gets of it. */
export function siblingOf(content: Omit<WriteContent, "tombstone">, writtenAtMs: number): Sibling {
  return {
    $typeName: "coterie.v1.Sibling",
    value: content.value,
    encoding: encodingToWire(content.encoding),
    writtenAtMs,
    expiresAtMs: content.expiresAtMs ?? 0,
  };
}
