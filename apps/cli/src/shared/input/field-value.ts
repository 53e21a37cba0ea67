import { type IndexValue, indexValueOf } from "@coterie/gateway/entries";

/** The value of a field as people type it: a number, true, false or a JSON string if it is one, and otherwise text. */
export function fieldValue(word: string): IndexValue {
  return indexValueOf(word) ?? word;
}

/** For a query that has found nothing. Undefined if each word was taken as text. A shell needs a further `quote`. */
export function adviceOnTypes(
  words: readonly (string | undefined)[],
  quote = "",
): string | undefined {
  const word = words.find((each) => each !== undefined && typeof fieldValue(each) !== "string");
  return (
    word &&
    `${word} was not taken as text. If the field is text, write it as ${quote}"${word}"${quote}.`
  );
}
