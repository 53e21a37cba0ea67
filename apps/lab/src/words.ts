import { nodesInWords } from "@coterie/core";

/** "n1", "n1 and n2", "n1, n2 and n3". Of a long list, most are only counted. */
export function list(words: readonly string[]): string {
  const short = nodesInWords(words);
  if (short !== words.join(", ")) return short;
  return words.length < 2
    ? (words[0] ?? "nobody")
    : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}

export function ms(duration: number): string {
  if (duration < 1_000) return `${Math.round(duration)} ms`;
  return `${(duration / 1_000).toFixed(duration < 9_950 ? 1 : 0)} s`;
}

/** A value of a data type, as people read it: the items of a set, or the number of a counter. */
export function plainText(json: string): string {
  const value: unknown = JSON.parse(json);
  return Array.isArray(value) ? value.join(", ") : String(value);
}

/** Clients have small letters in addresses, and a capital one for people. */
export function nameOf(client: string): string {
  return client[0]!.toUpperCase() + client.slice(1);
}

/** A machine or a client, as people read it. */
export function placeName(place: string): string {
  return /\d$/.test(place) ? place : nameOf(place);
}

/** The beginning of an operation id. It is enough to tell the few writes of a scene apart. */
export function shortName(operation: string): string {
  return operation.slice(0, 4);
}
