import { SORTABLE_END, sortableDecimal, sortableText } from "@coterie/core";

/** How a field of the key sorts. `binary` is base64 in the file. */
export const KEY_TYPES = ["text", "number", "binary"] as const;
export type KeyType = (typeof KEY_TYPES)[number];

const PADDED_BASE64 = /^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{2}[A-Za-z\d+/=]=)?$/;

/** A part of a key, as the SDK's `sortable` writes it. Undefined if the text is not of this type. */
export function sortablePart(text: string, type: KeyType): string | undefined {
  const part = PARTS[type](text);
  return part === undefined ? undefined : part + SORTABLE_END;
}

const PARTS: Readonly<Record<KeyType, (text: string) => string | undefined>> = {
  text: sortableText,
  number: sortableDecimal,
  binary: (text) =>
    PADDED_BASE64.test(text) ? Buffer.from(text, "base64").toString("hex") : undefined,
};
