import { type LinearizableCoordinator, summaryOfLinearizableState } from "@coterie/quorum";
import type { ScannedLinearizableKey } from "@coterie/shard-engine";
import type { CoreWith } from "../core/core.ts";

export interface ExpiredKeysParts extends CoreWith<"clockCheck"> {
  readonly linearizableCoordinator: Pick<LinearizableCoordinator, "read">;
}

/** Each deletion is a round, so clients notice more of them at once. */
const AT_ONCE = 8;
const READ_TIMEOUT_MS = 3_000;

/**
 * Deletes values whose time is over, and that nobody reads any more. A read through the coordinator does that in a
 * round, so all replicas agree, and the row can be dropped later as that of any deleted key.
 */
export class ExpiredKeyRemover {
  readonly #parts: ExpiredKeysParts;

  constructor(parts: ExpiredKeysParts) {
    this.#parts = parts;
  }

  /** `keys` are those of buckets with this N, with the beginnings of their states. `isStopped` ends the work early. */
  async deleteExpired(
    keys: readonly ScannedLinearizableKey[],
    n: number,
    isStopped: () => boolean,
  ): Promise<void> {
    const { clock, linearizableCoordinator } = this.#parts;
    const expired = keys.filter((key) => this.isExpired(key));
    for (let at = 0; at < expired.length && !isStopped(); at += AT_ONCE) {
      const reads = expired.slice(at, at + AT_ONCE).map(({ row }) => {
        return linearizableCoordinator.read({ row, n }, clock.monotonicMs() + READ_TIMEOUT_MS);
      });
      // Without a majority, the next pass tries again.
      if ((await Promise.all(reads)).some(({ type }) => type === "failed")) return;
    }
  }

  /** Whether the time of the value is over, by the same clock as in the round that deletes it. */
  isExpired({ state }: ScannedLinearizableKey): boolean {
    const expiresAtMs = summaryOfLinearizableState(state)?.expiresAtMs;
    return expiresAtMs !== undefined && expiresAtMs <= this.#parts.clockCheck.clusterMs;
  }
}
