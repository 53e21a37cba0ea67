import type { NodeId, RowKey, Timer } from "@coterie/core";
import {
  create,
  type SettleDeletes,
  type SettleDeletesResult,
  SettleDeletesResultSchema,
  SettleDeletesSchema,
} from "@coterie/wire";
import type { CoreWith } from "../cluster/core/core.ts";
import { askPeer } from "../cluster/peers/ask-peer.ts";
import { StoreFailure } from "../local/storage/store-failure.ts";

/** Each message costs its replica a commit. So it waits this long, or for this many keys. */
const BATCH = { ms: 500, keys: 256 };
const CALL_TIMEOUT_MS = 3_000;

/**
 * Tells replicas which deletes were chosen, so that listings and ranges need not pass these keys (see `UNSETTLED` of
 * the key order). Nothing is repeated: a lost message only leaves some keys to be passed until they are collected.
 */
export class SettledDeletes {
  readonly #parts: CoreWith<"peers" | "store">;
  readonly #waiting = new Map<NodeId, SettleDeletes>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(parts: CoreWith<"peers" | "store">) {
    this.#parts = parts;
  }

  add(replicas: readonly NodeId[], rowKey: RowKey, version: number): void {
    if (this.#isStopped) return;
    const copy = new Uint8Array(rowKey);
    for (const node of replicas) {
      const batch = this.#waiting.get(node) ?? create(SettleDeletesSchema);
      this.#waiting.set(node, batch);
      batch.versions.push(version);
      if (batch.rowKeys.push(copy) >= BATCH.keys) this.#send(node, batch);
    }
    this.#timer ??= this.#parts.timers.after(BATCH.ms, () => {
      this.#timer = undefined;
      for (const [node, batch] of this.#waiting) this.#send(node, batch);
    });
  }

  #send(node: NodeId, batch: SettleDeletes): void {
    this.#waiting.delete(node);
    void askPeer(this.#parts.peers, node, "settleDeletes", batch, CALL_TIMEOUT_MS);
  }

  /** A shard that does not have a key ignores it. */
  async answer({ rowKeys, versions }: SettleDeletes): Promise<SettleDeletesResult> {
    const deletes = rowKeys.map((each, i) => ({
      rowKey: new Uint8Array(each),
      version: versions[i] ?? 0,
    }));
    await this.#parts.store.changeIndexes({ type: "settleDeletes", deletes }).catch((error) => {
      if (!(error instanceof StoreFailure)) throw error;
    });
    return create(SettleDeletesResultSchema);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }
}
