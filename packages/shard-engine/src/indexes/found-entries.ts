import { ByteWriter, type RowKey } from "@coterie/core";
import { hasLiveValue, PAGE_BYTES_MAX, withoutValues } from "@coterie/versions";
import type { IndexScan } from "../commands/index-commands.ts";
import { linearizableRowOf } from "../linearizable/linearizable-row-codec.ts";
import { STATE_HEAD_BYTES } from "../linearizable/linearizable-store.ts";
import { listedOf } from "../ranges/read-linearizable-range.ts";
import { LOOKED_AT_MAX } from "../ranges/read-range.ts";
import { causalityOfRow, decodeRow } from "../row-format/row-codec.ts";
import { partitionOfRow, rowHashOf } from "../row-format/row-key.ts";
import type { AnySpace, OrderedStore, OrderedTransaction } from "../store/ordered-store.ts";
import { NO_BYTES } from "./entry-format.ts";
import { spaceOf } from "./index-catalog.ts";
import { isKeyOrder } from "./key-order.ts";

/** Entries that are read from the store at a time. */
export const READ_ENTRIES_MAX = 256;
/** A smaller row costs less to send than to cut. */
const CUT_BYTES_MIN = 256;

/**
 * The answer to a scan, while it is made. It has the position of each entry, and what this replica holds of the entry's
 * row: a *mark* that is the same at all replicas which agree, and the *body* if the scan asks for it. These are the
 * causality and the version set, or the ballot and the state. An entry without a mark leaves its row to a get.
 */
export class FoundEntries {
  /** The entries that the scan has met, of whatever partitions. The shard's writes wait meanwhile. */
  lookedAt = 0;
  count = 0;
  readonly positions = new ByteWriter(1_024);
  /** Two blocks for each position: the mark and the body. */
  readonly rows = new ByteWriter(1_024);
  readonly #transaction: OrderedTransaction<AnySpace>;
  readonly #scan: IndexScan;
  readonly #isWanted: Uint8Array;
  readonly #store: Pick<OrderedStore, "isSlow">;
  /** A list gives a row many entries. Only the first one has the row. */
  readonly #sent: Set<number> | undefined;
  #rowBytes = 0;

  /** `isWanted` has a 1 for each partition whose entries count. */
  constructor(
    transaction: OrderedTransaction<AnySpace>,
    scan: IndexScan,
    isWanted: Uint8Array,
    store: Pick<OrderedStore, "isSlow">,
  ) {
    this.#transaction = transaction;
    this.#scan = scan;
    this.#isWanted = isWanted;
    this.#store = store;
    this.#sent = isKeyOrder(scan.index) ? undefined : new Set();
  }

  /** Rows count also if they are not sent, so that the answers of all replicas end at the same entry. */
  get isFull(): boolean {
    return (
      this.count >= this.#scan.limit ||
      this.lookedAt >= LOOKED_AT_MAX ||
      this.positions.length + this.#rowBytes >= PAGE_BYTES_MAX
    );
  }

  wants(rowKey: RowKey): boolean {
    return this.#isWanted[partitionOfRow(rowKey, this.#isWanted.length)] === 1;
  }

  /** Returns false if the key has expired, and is left out. */
  add(position: Uint8Array, rowKey: RowKey): boolean {
    const { index, epoch, tells, expiredByMs = 0, withoutValues: isCut } = this.#scan;
    // On a slow disk, each row would hold up the whole shard. Gets wait for their pages side by side.
    const isRead = tells !== undefined && !this.#store.isSlow && this.#isFirst(rowKey);
    const value = isRead ? this.#transaction.get(spaceOf(index), rowKey) : undefined;
    const stored = value && decodeRow(rowKey, value);
    let [mark, body] = [NO_BYTES, NO_BYTES];
    this.#rowBytes += value?.length ?? 0;
    if (stored !== undefined && index.linearizable) {
      ({ mark, state: body } = listedOf(linearizableRowOf(stored), epoch) ?? { mark, state: body });
    } else if (stored !== undefined) {
      [mark, body] = [causalityOfRow(stored), stored.versions];
      if (isKeyOrder(index) && !hasLiveValue(body, expiredByMs, mark)) return false;
    }
    if (!tells?.[partitionOfRow(rowKey, this.#isWanted.length)]) body = NO_BYTES;
    else if (isCut && body.length > CUT_BYTES_MIN)
      body = index.linearizable ? body.subarray(0, STATE_HEAD_BYTES) : withoutValues(body);
    this.count++;
    this.positions.block(position);
    this.rows.block(mark).block(body.length > PAGE_BYTES_MAX ? NO_BYTES : body);
    return true;
  }

  #isFirst(rowKey: RowKey): boolean {
    const sent = this.#sent;
    return sent === undefined || sent.size < sent.add(rowHashOf(rowKey).low).size;
  }
}
