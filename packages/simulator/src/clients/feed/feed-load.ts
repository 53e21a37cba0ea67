import { CoterieError, type RawRead, type Store } from "@coterie/client/core";
import { below, pick, randomBytes, toHex } from "@coterie/core";
import { ABSENT, FeedChecker, type FollowedKey } from "../../checkers/feed.ts";
import { causeOfExpiry } from "../../cluster/operator-reading.ts";
import { bytesOf, textOf } from "../client-answer.ts";
import { type Harness, QUORUMS } from "../harness.ts";
import { orError } from "../single-writes.ts";
import type { Load, OptionalWorkload } from "../workload.ts";
import { ExpiryCauses, keepLooking } from "./expiry-causes.ts";

const BUCKET = "followed";
const LAST_TRIES = { tries: 200, pauseMs: 100 };
/** In one of this many seeds, journals are trimmed during the run. */
const TRIMMING_SHARE = 3;
const SHORT_KEEP_MS = 1_000;

type RawBucket = ReturnType<Store["rawBucket"]>;

interface Consumer {
  readonly pauseMsMax: number;
  /** Undefined before the first cursor, and after one has expired. */
  following?: Following | undefined;
  /** Since the current call began. */
  causes?: ExpiryCauses;
}

interface Following {
  readonly checker: FeedChecker;
  cursor: string;
  causes: ExpiryCauses;
  /** The SDK's loop. Without one, the next call begins at `cursor`, in any process. */
  loop?: { readonly pages: ReturnType<RawBucket["feed"]>; readonly limit: number } | undefined;
}

/** Writers of a bucket with a feed, and consumers that pause, move between processes, and lose their last cursor. */
export const feed: OptionalWorkload = {
  help: "more clients write to a bucket with a feed, and consumers follow it",
  stream: 53 * 2 ** 46,
  async begin(harness) {
    const { regions } = harness.world.geography;
    await harness.createBucket(BUCKET, "siblings");
    const buckets: RawBucket[] = [];
    for (const [i, name] of ["follower1", "follower2", "follower3"].entries()) {
      const { store } = await harness.startProcess(name, { region: regions[i] ?? regions[0] });
      buckets.push(store.rawBucket(BUCKET));
    }
    return new FeedLoad(harness, buckets).start();
  },
};

class FeedLoad implements Load {
  readonly #harness: Harness;
  readonly #buckets: readonly RawBucket[];
  readonly #trims: boolean;
  readonly #keys = new Map<string, FollowedKey>();
  readonly #consumers: Consumer[] = [20, 40, 400, 8_000].map((pauseMsMax) => ({ pauseMsMax }));
  #stopLooking: (() => void) | undefined;

  constructor(harness: Harness, buckets: readonly RawBucket[]) {
    this.#harness = harness;
    this.#buckets = buckets;
    this.#trims = harness.world.seed % TRIMMING_SHARE === 0;
  }

  async start(): Promise<Load> {
    const harness = this.#harness;
    // In the other seeds, the feed is enabled amid faults.
    if (harness.world.seed % 4 > 0) await harness.until(this.#enable());
    this.#stopLooking = keepLooking(harness.world, () => this.#watchCauses());
    for (let i = 0; i < 3; i++) harness.repeat(200, () => this.#writeOneKey());
    // A consumer that has caught up would wait for seconds after the last write.
    const waits = new AbortController();
    void harness.ended.then(() => waits.abort());
    for (const consumer of this.#consumers)
      harness.repeat(consumer.pauseMsMax, () => this.#poll(consumer, waits.signal));
    return this;
  }

  async judge(): Promise<void> {
    const { cluster } = this.#harness;
    await this.#harness.until(this.#compareInTheEnd());
    this.#stopLooking?.();
    // The next write replaces only one version of a write that was minted twice, so the states have no order.
    const hasTwins = (key = ""): boolean | undefined =>
      this.#keys
        .get(key)
        ?.writes.some(({ operation }) => cluster.watch.timesMinted.get(operation)! > 1);
    this.#harness.violations = this.#harness.violations.filter(({ key }) => !hasTwins(key));
  }

  async #enable(): Promise<void> {
    const keepMs = this.#trims ? SHORT_KEEP_MS : undefined;
    await this.#harness.call("enableFeed", this.#anyBucket().enableFeed({ keepMs }));
  }

  #watchCauses(): void {
    for (const { following, causes } of this.#consumers) {
      causes?.look();
      following?.causes.look();
    }
  }

  async #writeOneKey(): Promise<void> {
    const { world, random } = this.#harness;
    const name = `${pick(random, ["", "", "a/", "b/"])}followed${this.#keys.size}`;
    const key: FollowedKey = { name, writes: [] };
    this.#keys.set(name, key);
    const puts = 1 + below(random, 3);
    const writes = puts + below(random, 2);
    let context: Uint8Array = new Uint8Array();
    for (let i = 0; i < writes && !this.#harness.isOver; i++) {
      const operationId = toHex(randomBytes(random, 16));
      const strict = below(random, 3) > 0;
      const write = {
        operation: operationId,
        isDelete: i === puts,
        strict,
        begunMs: this.#nowMs,
        acknowledgedMs: Infinity,
      };
      key.writes.push(write);
      const bucket = this.#anyBucket(name);
      const options = { operationId, firstAttempt: true, strict } as const;
      const call = write.isDelete
        ? bucket.delete(name, { context }, options)
        : bucket.put(name, { bytes: bytesOf(`${i}`), encoding: "json" }, { context }, options);
      const written = await this.#harness.call(`${strict} write ${i}`, call, name);
      if (written instanceof CoterieError) return;
      write.acknowledgedMs = this.#nowMs;
      this.#harness.promised.add(write.operation);
      context = written.context;
      await world.sleep(below(random, 300));
    }
  }

  /** Makes one call. Returns whether the consumer has caught up. */
  async #poll(consumer: Consumer, signal?: AbortController["signal"]): Promise<boolean> {
    const harness = this.#harness;
    const { cluster, random } = harness;
    const { following } = consumer;
    const causes = new ExpiryCauses(cluster, QUORUMS.n);
    consumer.causes = causes;
    if (following === undefined) {
      const cursor = await harness.call("feedCursor", this.#anyBucket().feedCursor());
      if (typeof cursor === "string")
        consumer.following = { cursor, causes, checker: new FeedChecker(this.#nowMs) };
      else if (cursor.code === "INVALID") await this.#enable();
      return false;
    }
    if (following.loop === undefined || harness.isOver) {
      const limit = harness.isOver ? 1_000 : pick(random, [1, 3, 1_000, 1_000]);
      const onRetry = (): void => harness.count("readFeed", "failed");
      const pages = this.#anyBucket().feed({ cursor: following.cursor, limit, signal, onRetry });
      following.loop = { pages, limit };
    }
    const { pages, limit } = following.loop;
    const calledMs = this.#nowMs;
    const page = await harness.call("feed", pages.next());
    if (page instanceof CoterieError) this.#onRefusal(consumer, page);
    if (page instanceof CoterieError || page.done) return false;
    const { entries, cursor, caughtUp } = page.value;
    if (caughtUp || cursor !== following.cursor) harness.count("readFeed", "ok");
    if (entries.length > limit)
      this.#blame(undefined, `${entries.length} entries for a limit of ${limit}`);
    for (const { group, key: name, read } of entries) {
      const key = this.#keys.get(name)!;
      if (group !== groupOf(name)) this.#blame(key, `the feed names the group ${group}`);
      this.#blame(key, following.checker.deliver(key, stateOf(read), this.#nowMs));
    }
    for (const key of caughtUp ? this.#keys.values() : [])
      this.#blame(key, following.checker.whyNotCaughtUp(key, calledMs));
    const savesCursor = below(random, 10) > 0;
    if (!savesCursor || below(random, 4) === 0) following.loop = undefined;
    if (savesCursor) {
      following.cursor = cursor;
      if (caughtUp) following.causes = causes;
    }
    return caughtUp;
  }

  #onRefusal(consumer: Consumer, { code, message }: CoterieError): void {
    consumer.following!.loop = undefined;
    if (code !== "INVALID" && code !== "CURSOR_EXPIRED") return;
    const { causes } = consumer.following!;
    const { isTrimmed, region } = causeOfExpiry(message);
    const hasCause = isTrimmed ? this.#trims : causes.hasCause(region);
    if (code === "INVALID" || !hasCause) this.#blame(undefined, `without cause, ${message}`);
    consumer.following = undefined;
  }

  async #compareInTheEnd(): Promise<void> {
    for (const consumer of this.#consumers) {
      const poll = async () => consumer.following === undefined || this.#poll(consumer);
      await this.#harness.insist(undefined, "a consumer does not catch up", poll, LAST_TRIES);
    }
    const checkers = this.#consumers.flatMap(({ following }) => following?.checker ?? []);
    for (const key of checkers.length > 0 ? this.#keys.values() : []) {
      const get = async (): Promise<RawRead | false> => {
        const read = await orError(this.#anyBucket(key.name).get(key.name, { strict: true }));
        return !(read instanceof CoterieError) && read;
      };
      const read = await this.#harness.insist(
        undefined,
        `${key.name} cannot be read`,
        get,
        LAST_TRIES,
      );
      for (const checker of checkers) this.#blame(key, read && checker.whyGap(key, stateOf(read)));
    }
  }

  /** The bucket in any process, or the group of this key in it. */
  #anyBucket(key = ""): RawBucket {
    const bucket = pick(this.#harness.random, this.#buckets);
    const group = groupOf(key);
    return group === undefined ? bucket : bucket.group(group);
  }

  #blame(key: FollowedKey | undefined, fault: string | undefined): void {
    this.#harness.blame("feed", key?.name, fault);
  }

  get #nowMs(): number {
    return this.#harness.world.time.monotonicMs();
  }
}

/** A key with a slash begins with the name of its group. */
function groupOf(key: string): string | undefined {
  return key.split("/").at(-2);
}

function stateOf({ siblings }: Pick<RawRead, "siblings">): number {
  return Math.max(ABSENT, ...siblings.map(({ bytes }) => Number(textOf(bytes))));
}
