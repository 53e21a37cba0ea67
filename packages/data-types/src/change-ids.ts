import { encodeUtf8, xxh64 } from "@coterie/core";
import { placeOf } from "./entry.ts";
import { isNote } from "./tally.ts";

/** This many digits at the beginning are the same for all changes of a request. */
const SHARED_DIGITS = 16;

/** What the id of a change depends on. */
interface IdentifiedChange {
  readonly type: "write" | "remove";
  /** The entry of a write. It matters only if it is a note. */
  readonly entry?: Uint8Array;
}

/**
 * The operation ids of the changes of a request. The first one has the id of the request.
 *
 * Versions with one id count as one, so an id must stand for the same entry in every attempt. The place in the list
 * would not do: if each attempt is looked up anew, a removal can become another number of tombstones, and can note
 * other counters. So writes, removals and the notes of each counter are numbered separately.
 */
export function changeIdsOf(request: string, changes: readonly IdentifiedChange[]): string[] {
  const lastNumbers = new Map<string, number>();
  return changes.map((change, index) => {
    if (index === 0) return request;
    const group = groupOf(change);
    const number = (lastNumbers.get(group) ?? 0) + 1;
    lastNumbers.set(group, number);
    return idOf(request, `${group}${number}`);
  });
}

/** The id of a change of a request that only writes. It is the same that `changeIdsOf` gives. */
export function changeIdOf(request: string, index: number): string {
  return index === 0 ? request : idOf(request, `${index}`);
}

/** Whether an operation may be a change of this request. */
export function isChangeOf(operation: string, request: string): boolean {
  return operation.startsWith(request.slice(0, SHARED_DIGITS));
}

function groupOf({ type, entry }: IdentifiedChange): string {
  if (type === "remove") return "removal/";
  return entry !== undefined && isNote(entry) ? `note/${placeOf(entry).encodedPath}/` : "";
}

/** Hashed, because clients may count their requests. */
function idOf(request: string, name: string): string {
  const { high, low } = xxh64(encodeUtf8(`${request}/${name}`));
  return request.slice(0, SHARED_DIGITS) + hex(high) + hex(low);
}

function hex(word: number): string {
  return word.toString(16).padStart(8, "0");
}
