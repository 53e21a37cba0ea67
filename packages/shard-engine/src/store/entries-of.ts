import { successor } from "@coterie/versions";
import type { AnySpace, Entry, OrderedTransaction } from "./ordered-store.ts";

export { successor };

/** About as many bytes are read at a time. */
const PAGE_BYTES = 1 << 20;
const PAGE_ENTRIES = { first: 4, max: 64 };

/**
 * Yields the entries of a range, and reads them in pages. The size of a page follows that of the entries before. So a
 * caller that stops after some bytes has not read many times as much.
 */
export function* entriesOf(
  transaction: OrderedTransaction<AnySpace>,
  space: AnySpace,
  from: Uint8Array,
  to: Uint8Array | undefined,
): Generator<Entry, void, undefined> {
  let limit = PAGE_ENTRIES.first;
  for (let next = from; ;) {
    const page = transaction.range(space, next, to, limit);
    yield* page;
    const last = page.at(-1);
    if (last === undefined || page.length < limit) return;
    next = successor(last.key);
    const bytes = page.reduce((sum, { value }) => sum + value.length, 1);
    const fitting = Math.floor((limit * PAGE_BYTES) / bytes);
    // Large entries may stand among small ones.
    limit = Math.max(1, Math.min(fitting, 4 * limit, PAGE_ENTRIES.max));
  }
}
