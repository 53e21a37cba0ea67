import { CoterieError } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import { ExpiryCauses } from "../feed/expiry-causes.ts";
import { type Harness, QUORUMS } from "../harness.ts";
import type { Ledger } from "./ledger.ts";
import type { Books } from "./ledger-client.ts";

interface Following {
  cursor: string;
  /** When the first cursor had come. */
  readonly sinceMs: number;
  /** The value that was delivered last for each key. */
  readonly copy: Map<string, string>;
  /** Since the last call that had caught up. */
  causes: ExpiryCauses;
}

/** While the clients work, the copy is compared in so many of the last books. */
const BOOKS_COMPARED = 2;

/**
 * A consumer of the ledger's feed. To the checker, each entry is a read of its key. When the consumer has caught up, so
 * is each key of its copy.
 */
export class LedgerFollower {
  readonly #harness: Harness;
  readonly #ledger: Ledger;
  readonly #everywhere: readonly Books[];
  readonly #home: string | undefined;
  #following: Following | undefined;
  /** Since the present call began. */
  #causes: ExpiryCauses | undefined;

  constructor(harness: Harness, ledger: Ledger, everywhere: readonly Books[], home?: string) {
    this.#harness = harness;
    this.#ledger = ledger;
    this.#everywhere = everywhere;
    this.#home = home;
  }

  /** See `ExpiryCauses.look`. */
  look(): void {
    this.#causes?.look();
    this.#following?.causes.look();
  }

  /** Gets a cursor, or reads a page in any process. Returns whether it has caught up. */
  async poll(): Promise<boolean> {
    const harness = this.#harness;
    const { cluster, random } = harness;
    const ledger = this.#ledger;
    const bucket = pick(random, this.#everywhere);
    const following = this.#following;
    const causes = new ExpiryCauses(cluster, QUORUMS.n, this.#home);
    this.#causes = causes;
    if (following === undefined) {
      const cursor = await harness.call("feedCursor", bucket.feedCursor());
      if (typeof cursor === "string")
        this.#following = { cursor, sinceMs: ledger.nowMs, copy: new Map(), causes };
      else if (cursor.code === "INVALID") await harness.call("enableFeed", bucket.enableFeed());
      return false;
    }
    const { cursor, sinceMs, copy } = following;
    const startMs = ledger.nowMs;
    const limit = harness.isOver ? 1_000 : pick(random, [2, 1_000, 1_000]);
    const page = await harness.call("feed", bucket.feed({ cursor, limit }).next());
    if (page instanceof CoterieError) {
      if (page.code !== "CURSOR_EXPIRED" || !following.causes.hasCause(undefined))
        harness.blame("feed", undefined, `without cause, ${page.message}`);
      this.#following = undefined;
      return false;
    }
    const { entries, caughtUp, cursor: next } = page.value!;
    harness.count("ledger feed", caughtUp ? "ok" : "behind");
    for (const { group, key: name, read } of entries) {
      const key = group === undefined ? name : `${group}/${name}`;
      const value = read.kind === "value" ? read.value : "";
      harness.world.log.add("follower", `gets ${key} ${value || "absent"}`, key);
      ledger.addRead("the feed", startMs, key, value, read.version);
      copy.set(key, value);
    }
    const books = ledger.books.filter(({ begunMs }) => caughtUp && begunMs > sinceMs);
    for (const { keys, calls } of books.slice(harness.isOver ? 0 : -BOOKS_COMPARED)) {
      const call = { client: "a consumer that has caught up", startMs, endMs: ledger.nowMs };
      // The feed tells of an expiry only later. So these reads may show a value whose time is over.
      for (const key of keys)
        calls.push({ ...call, reads: { [key]: copy.get(key) ?? "" }, writes: {} });
    }
    // Sometimes it loses its last cursor.
    if (below(random, 10) === 0) return caughtUp;
    following.cursor = next;
    if (caughtUp) following.causes = causes;
    return caughtUp;
  }
}
