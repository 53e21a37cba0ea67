import { bytesEqual } from "@coterie/core";
import { type Gap, StorageError } from "./ordered-store.ts";

/** A store has noticed that keys may be missing. It throws this for every read of the gap, until the gap is mended. */
export class LostKeys extends StorageError {
  readonly gap: Gap;

  constructor(message: string, gap: Gap) {
    super("corrupt", message);
    this.gap = gap;
  }
}

export function isSameGap(a: Gap, b: Gap | undefined): boolean {
  return a.space === b?.space && isSameKey(a.before, b.before) && isSameKey(a.next, b.next);
}

function isSameKey(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a === undefined || b === undefined ? a === b : bytesEqual(a, b);
}
