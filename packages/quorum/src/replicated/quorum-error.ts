import { shareInstances } from "@coterie/core";

/** Too few stores have answered a read, or confirmed a write. The message names each store that failed, and why. */
export class QuorumError extends Error {
  static {
    shareInstances(QuorumError, "QuorumError");
  }

  override readonly name = "QuorumError";
  /** `failed`: nothing was written, and nothing will be. `inDoubt`: some store may have the write, or get it. */
  readonly outcome: "failed" | "inDoubt";
  /**
   * Only for a write in doubt: sends the same version again, and ends like the first attempt. Unlike a new `put`, this
   * makes no second sibling, and replaces nothing that was written meanwhile.
   */
  readonly retry: (() => Promise<WriteResult>) | undefined;

  constructor(message: string, retry?: () => Promise<WriteResult>) {
    super(message);
    this.outcome = retry === undefined ? "failed" : "inDoubt";
    this.retry = retry;
  }
}

/** What a request has seen, and where. */
export interface WriteResult {
  /** Pass it to a write of this key, which then replaces what this request has seen. It is safe in URLs and JSON. */
  readonly context: string;
  /** The stores whose answers made the quorum. */
  readonly stores: readonly string[];
  /**
   * Whether a fallback is among them, or counted for the read of a write without a context. Then a read may miss a
   * write, even if r + w > n.
   */
  readonly usedFallback: boolean;
}
