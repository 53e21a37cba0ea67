import { type FieldValue, JsonFields, LIST_ITEMS_MAX } from "@coterie/shard-engine";
import { create, type IndexTerms, IndexTermsSchema } from "@coterie/wire";
import type { NamedIndex } from "./index-definitions.ts";

/** Longer strings are shown with their beginning. */
const LENGTH_MAX = 300;

interface Content {
  readonly encoding: string;
  readonly value: Uint8Array;
  readonly tombstone?: boolean;
}

/** What each index sorts a replica's values of one key by. */
export function explainTerms(
  indexes: readonly NamedIndex[],
  contents: readonly (Content | undefined)[],
): IndexTerms[] {
  if (indexes.length === 0) return [];
  const live = contents.flatMap((each) => (each === undefined || each.tombstone ? [] : each));
  const values = live.flatMap((each) =>
    each.encoding === "json" ? new JsonFields(each.value) : [],
  );
  return indexes.map(({ name, fields }) => {
    const tuples = values.flatMap((value) => value.tuples(fields)).slice(0, LIST_ITEMS_MAX);
    const terms = new Set(tuples.map((tuple) => `[${tuple.map(asJson).join(",")}]`));
    const reasons = new Set(values.flatMap((value) => value.whyNoTerms(fields) ?? []));
    if (values.length < live.length)
      reasons.add("the value is stored as text or bytes, not as JSON");
    const whyNone = terms.size > 0 ? "" : [...reasons].join("; ");
    return create(IndexTermsSchema, { index: name, terms: [...terms], whyNone });
  });
}

function asJson(value: FieldValue): string {
  if (typeof value !== "string") return String(value);
  return JSON.stringify(value.length > LENGTH_MAX ? `${value.slice(0, LENGTH_MAX)}…` : value);
}
