import { CoterieError } from "../coterie-error.ts";
import type { CallLimits } from "../requests/call-time.ts";
import type { Decode, EnableFeedOptions, Feed, FeedOptions, FeedPage } from "./feed.ts";

interface FeedScope {
  readonly feed: Feed;
  readonly group?: Uint8Array | undefined;
}

/** The calls of every bucket that can have a feed. `R` is the result of its `get`. */
export abstract class BucketWithFeed<R> {
  readonly #scope: FeedScope;
  readonly #decode: Decode<R>;

  constructor(scope: FeedScope, decode: Decode<R>) {
    this.#scope = scope;
    this.#decode = decode;
  }

  /** Begins to record which keys change, or changes for how long. It needs the admin permission. */
  async enableFeed(options: EnableFeedOptions = {}): Promise<void> {
    return this.#feed.set("enableFeed", options);
  }

  /** Ends the feed. All its cursors expire. */
  async disableFeed(options: CallLimits = {}): Promise<void> {
    return this.#feed.set("disableFeed", options);
  }

  /** A cursor for the changes from now on. */
  async feedCursor(options: CallLimits = {}): Promise<string> {
    return this.#feed.cursor(options);
  }

  /**
   * The keys that have changed since the cursor, each at least once and never backwards. The loop waits for more, and
   * outlasts failing nodes. If changes could be missing, it throws `CURSOR_EXPIRED`.
   */
  feed(options: FeedOptions): AsyncGenerator<FeedPage<R>, void, undefined> {
    return this.#feed.pages(options, this.#decode);
  }

  get #feed(): Feed {
    if (this.#scope.group === undefined) return this.#scope.feed;
    throw new CoterieError(
      "INVALID",
      "a feed belongs to the whole bucket: call this on the bucket, and look at `group` of each entry",
    );
  }
}
