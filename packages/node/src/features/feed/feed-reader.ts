import { majorityOf } from "@coterie/caspaxos";
import { bytesEqual, nodesInWords } from "@coterie/core";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import type { Bucket } from "@coterie/quorum";
import { mayHaveExpired } from "@coterie/quorum/internal";
import type { Feed } from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type ReadFeedRequest,
  type ReadFeedResponse,
  ReadFeedResponseSchema,
} from "@coterie/wire";
import { feedOfBucket } from "../../cluster/buckets/feed-of-bucket.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { LongPoll } from "../../cluster/overload/long-polls.ts";
import { requestRegion } from "../../cluster/peers/request-region.ts";
import type { LinearizableBuckets } from "../../linearizable/linearizable-buckets.ts";
import { withinTime } from "../../local/background/within-time.ts";
import { whyInvalidBucketName } from "../../local/wire/bucket.ts";
import { expiryUnsure, type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { isExpiryUnsure } from "../../requests/expiry.ts";
import { type AskJournalsParts, askJournals } from "./ask-journals.ts";
import { decodeFeedCursor, encodeFeedCursor, type FeedCursor } from "./feed-cursor.ts";
import { fillPage, PAGE_BYTES, type PageOptions } from "./fill-page.ts";
import type { JournalEntry, JournalRound } from "./journal-round.ts";
import type { JournalWaits } from "./journal-waits.ts";
import {
  LinearizableStateReader,
  type LinearizableStateReaderParts,
} from "./linearizable-state-reader.ts";
import { StateReader, type StateReaderParts } from "./state-reader.ts";

export interface FeedReaderParts
  extends AskJournalsParts,
    StateReaderParts,
    LinearizableStateReaderParts,
    CoreWith<
      | "replicas"
      | "cluster"
      | "installedRing"
      | "readiness"
      | "buckets"
      | "bucketFinder"
      | "clockCheck"
      | "gate"
      | "config"
    > {
  readonly journalWaits: JournalWaits;
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
}

/** An answer, and the round that it was made of. `tiesCursor`: it only ties the cursor to this node's region. */
type Page = ReadFeedResponse & { readonly round: JournalRound; readonly tiesCursor: boolean };

/** A write of a linearizable key is on a majority. */
type FeedBucket =
  Bucket | (Pick<Bucket, "name" | "n" | "wMin" | "generation"> & { mode: "linearizable" });

interface Target {
  readonly record: RingRecord;
  readonly bucket: FeedBucket;
  readonly feed: Feed;
}

/** The first entries after a cursor, the oldest first. */
interface Backlog {
  readonly entries: readonly JournalEntry[];
  readonly more: boolean;
}

const ENTRIES_MAX = 1_000;
const WAIT_MS_MAX = 50_000;
/** A page with a key that cannot be read must still reach the caller in time, with the other keys. */
const READING_SHARE = 0.8;
/** The least time between two rounds of one call, so that a stream of writes comes in pages. */
const PAUSE_MS = 100;
/** An owner that takes longer is left out of this page. */
const JOURNAL_TIMEOUT_MS = 2_000;
/** One write wakes all waiting calls of its feed, and each of them asks all owners. */
const CALLS_MAX = 256;

/** Answers `ReadFeed`, at any node. docs/internals/feed.md explains the rules. */
export class FeedReader {
  readonly #parts: FeedReaderParts;
  #calls = 0;

  constructor(parts: FeedReaderParts) {
    this.#parts = parts;
  }

  /** `leftMs` is the caller's deadline for waiting and working together. Without `poll`, it does not wait. */
  async read(
    request: ReadFeedRequest,
    leftMs = Infinity,
    poll?: LongPoll,
  ): Promise<ReadFeedResponse | Failure> {
    const { readiness, config } = this.#parts;
    const why = whyInvalid(request);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    if (readiness.refusal) return readiness.refusal;
    if (this.#calls >= CALLS_MAX) {
      const sentence = `this node serves ${CALLS_MAX} consumers of feeds already: ask another one`;
      return failure(Error_Code.OVERLOADED, sentence, { retryAfterMs: PAUSE_MS });
    }
    const workMs = Math.min(
      request.timeoutMs || config.limits.requestTimeoutMs,
      config.limits.requestTimeoutMsMax,
      Math.max(leftMs - request.waitMs, leftMs / 2),
    );
    this.#calls++;
    try {
      if (request.fromNow) return await this.#firstCursor(request.bucket, workMs);
      return await this.#awaitPage(
        request,
        Math.min(request.waitMs, leftMs - workMs),
        workMs,
        poll,
      );
    } finally {
      this.#calls--;
    }
  }

  /** What waits behind a cursor, for operators. It reads no key. */
  async backlog(name: string, encoded: Uint8Array): Promise<Backlog | "expired" | "unknown"> {
    const cursor = this.#decode(encoded, name);
    if (typeof cursor === "string") return "expired";
    const target = this.#targetOf(cursor);
    if (target === undefined) return "unknown";
    if (isFailure(target)) return "expired";
    const { record, feed, bucket } = target;
    const isEnough = (round: JournalRound): boolean =>
      !round.mayHideWrite(round.silent, bucket.wMin);
    const round = await askJournals(
      this.#parts,
      record,
      feed,
      cursor,
      ENTRIES_MAX,
      JOURNAL_TIMEOUT_MS,
      isEnough,
    );
    if (round.whyExpired !== undefined) return "expired";
    if (round.entries.length === 0 && !isEnough(round)) return "unknown";
    return { entries: round.entries, more: round.entries.some(({ source }) => source.page.more) };
  }

  async #firstCursor(name: string, workMs: number): Promise<ReadFeedResponse | Failure> {
    const { cluster, clock } = this.#parts;
    const deadlineMs = clock.monotonicMs() + READING_SHARE * workMs;
    const isCertain = this.#find(name) !== undefined || (await this.#refresh(name));
    const target = this.#find(name);
    if (target === undefined) {
      if (!isCertain) return notKnownHere(name);
      const sentence = `bucket "${name}" has no feed: run "coterie feed enable ${name}" first`;
      return failure(Error_Code.INVALID, sentence);
    }
    const { record, feed, bucket } = target;
    const identity = {
      clusterId: cluster.clusterId,
      origin: this.#parts.installedRing.origin,
      bucket: name,
      feed: feed.firstEpoch,
    };
    const from = { epoch: record.epoch, positions: new Map(), aloneIn: "" };
    const round = await askJournals(this.#parts, record, feed, from, 0, workMs / 2);
    const { silent, progress } = round;
    if (silent.length > 0 && (await this.#isOutdated(record, deadlineMs)))
      return this.#firstCursor(name, deadlineMs - clock.monotonicMs());
    // These owners could acknowledge writes under a ring that does not have the feed yet.
    if (round.mayHideWrite(silent, bucket.wMin)) return tooFewAnswer(silent);
    return create(ReadFeedResponseSchema, {
      cursor: encodeFeedCursor({ ...identity, ...progress }),
      caughtUp: true,
    });
  }

  async #awaitPage(
    request: ReadFeedRequest,
    waitMs: number,
    workMs: number,
    poll: LongPoll | undefined,
  ): Promise<ReadFeedResponse | Failure> {
    const { clock, journalWaits } = this.#parts;
    const untilMs = clock.monotonicMs() + waitMs;
    // Timers can fire up to 1 ms early.
    const isOver = (): boolean => poll?.isOver || clock.monotonicMs() + 1 >= untilMs;
    for (let before: ReadFeedResponse | undefined; ;) {
      const read = await this.#page(request, (before ?? request).cursor, workMs);
      if (isFailure(read)) return read;
      const { round, tiesCursor, ...page } = read;
      const hasNews = page.entries.length > 0 || (page.caughtUp && before?.caughtUp === false);
      if (hasNews || tiesCursor || poll === undefined) return page;
      await poll.sleep(Math.min(PAUSE_MS, untilMs - clock.monotonicMs()));
      if (!isOver())
        await journalWaits.sleep(round, poll, Math.ceil(untilMs - clock.monotonicMs()));
      if (isOver()) return page;
      before = page;
    }
  }

  async #page(
    request: ReadFeedRequest,
    encoded: Uint8Array,
    workMs: number,
  ): Promise<Page | Failure> {
    const { bucket: name, limit = ENTRIES_MAX, keysOnly } = request;
    const { clock, clockCheck, cluster, gate } = this.#parts;
    const deadlineMs = clock.monotonicMs() + READING_SHARE * workMs;
    const cursor = this.#decode(encoded, name);
    if (typeof cursor === "string") return failure(Error_Code.INVALID, cursor);
    const isNewest = this.#targetOf(cursor) === undefined && (await this.#refresh(name));
    if (isNewest && cluster.ring.record.epoch < cursor.epoch)
      return expired(name, "the cluster was set back to an older state");
    const target = this.#targetOf(cursor) ?? notKnownHere(name);
    if (isFailure(target)) return target;
    const { record, feed, bucket } = target;
    // The keys can need two more trips. An owner that is too far for those must count as silent, or the page is empty.
    const timeoutMs = Math.min(JOURNAL_TIMEOUT_MS, (READING_SHARE * workMs) / 3);
    // After a new ring, the page begins again anyway.
    const mayLack = (round: JournalRound): boolean =>
      cluster.ring.record.epoch > record.epoch ||
      (!round.mayHideWrite(round.silent, bucket.wMin) &&
        !isMostlySilent(record, round.silent, undefined));
    const round = await askJournals(this.#parts, record, feed, cursor, limit, timeoutMs, mayLack);
    if (round.silent.length > 0 && (await this.#isOutdated(record, deadlineMs)))
      return this.#page(request, encoded, deadlineMs - clock.monotonicMs());
    const { whyExpired } = round;
    if (whyExpired !== undefined) return expired(name, whyExpired);
    if (cursor.aloneAt?.length && cursor.aloneAt.every((id) => record.removed.includes(id)))
      return expired(name, `region ${cursor.aloneIn} has served it during a cut, and was removed`);
    const deliver = async (): Promise<Page | Failure> => {
      const region = requestRegion(cluster.ring, this.#parts.self);
      // What one region has delivered alone, another one alone could deliver in an older state.
      const mayReadAlone = cursor.aloneIn === "" || cursor.aloneIn === region;
      const reader =
        bucket.mode === "linearizable"
          ? new LinearizableStateReader(this.#parts, bucket.n, round.silent, deadlineMs)
          : new StateReader(this.#parts, bucket, round.silent, deadlineMs, mayReadAlone);
      const nowMs = clockCheck.earliestMs;
      const untilMs = clockCheck.unsureUntilMs(nowMs);
      const isUnsure: PageOptions["isUnsure"] = (read) =>
        "state" in read
          ? mayHaveExpired(read.state, clockCheck)
          : isExpiryUnsure(read.versions, nowMs, untilMs);
      const options = { mode: bucket.mode, limit, keysOnly, nowMs, isUnsure };
      const unmoved = round.progress;
      const entries = await fillPage(round.entries, reader, options);
      if (entries === undefined) return expiryUnsure();
      // This node may be the one that is cut off. An error lets the consumer try another.
      if (
        entries.length === 0 &&
        isMostlySilent(record, round.silent, mayReadAlone ? region : undefined)
      )
        return tooFewAnswer(round.silent, mayReadAlone ? "" : cursor.aloneIn);
      const aloneIn = reader.hasReadAlone && entries.length > 0 ? region : cursor.aloneIn;
      const aloneAt = record.owners.filter((owner) => owner.region === aloneIn).map(({ id }) => id);
      // A consumer may stop within a page, and go on at the cursor before it. So that one must already be tied.
      const tiesCursor = aloneIn !== cursor.aloneIn;
      const progress = tiesCursor ? unmoved : round.progress;
      return {
        $typeName: "coterie.v1.ReadFeedResponse",
        entries: tiesCursor ? [] : entries,
        cursor: encodeFeedCursor({ ...cursor, ...progress, aloneIn, aloneAt }),
        caughtUp: !tiesCursor && round.isCaughtUp(bucket.wMin),
        round,
        tiesCursor,
      };
    };
    // A consumer that only waits is no load, and must not hold back the work that a quiet node does.
    if (round.entries.length === 0) return deliver();
    const goesFar = cluster.ring.regions.length > 1;
    return (goesFar ? gate.forEachRegion : gate).pass(
      {
        bucketName: name,
        bytes: PAGE_BYTES,
        permits: round.entries.length,
        deadlineMs: this.#parts.clock.monotonicMs() + workMs,
      },
      deliver,
    );
  }

  /** Whether owners may have refused only because a new ring has come, and there is time to ask them again. */
  async #isOutdated(record: RingRecord, deadlineMs: number): Promise<boolean> {
    const { clock, timers, cluster, installedRing } = this.#parts;
    await withinTime(timers, PAUSE_MS, [installedRing.untilInstalled()]);
    return cluster.ring.record.epoch > record.epoch && clock.monotonicMs() < deadlineMs;
  }

  /** The cursor, or the sentence that refuses it. */
  #decode(encoded: Uint8Array, name: string): FeedCursor | string {
    const cursor = decodeFeedCursor(encoded);
    if (typeof cursor === "string") return cursor;
    if (!bytesEqual(cursor.clusterId, this.#parts.cluster.clusterId)) {
      return "the cursor is from another cluster: check the address. After a restore, take a new cursor and load the bucket again";
    }
    return cursor.bucket === name
      ? cursor
      : `the cursor is for bucket "${cursor.bucket}", not for "${name}"`;
  }

  /** Undefined if this node knows less than the one that has made the cursor. */
  #targetOf({
    bucket: name,
    epoch,
    origin,
    feed: firstEpoch,
  }: FeedCursor): Target | Failure | undefined {
    const { cluster, buckets } = this.#parts;
    const { record } = cluster.ring;
    if (record.epoch < epoch) return undefined;
    if (origin !== this.#parts.installedRing.origin) return expired(name, "the ring was forced");
    const feed = record.feeds?.find((each) => each.firstEpoch === firstEpoch && each.name === name);
    if (feed === undefined || buckets.isDropped(name, feed.generation)) {
      const advice = `Unless it has a new feed, run "coterie feed enable ${name}" or call enableFeed()`;
      return expired(name, `the feed was disabled, or the bucket was dropped. ${advice}`);
    }
    const bucket = this.#bucketOf(name);
    if (bucket === undefined || (bucket.generation ?? 0) !== feed.generation) return undefined;
    return bucket.n === feed.n
      ? { record, bucket, feed }
      : expired(name, "the bucket has got another n");
  }

  #find(name: string): Target | undefined {
    const { record } = this.#parts.cluster.ring;
    const bucket = this.#bucketOf(name);
    const feed = bucket && feedOfBucket(record, bucket);
    return bucket && feed && { record, bucket, feed };
  }

  #bucketOf(name: string): FeedBucket | undefined {
    const linearizable = this.#parts.linearizableBuckets.get(name);
    if (linearizable === undefined) return this.#parts.buckets.get(name);
    const wMin = majorityOf(this.#parts.cluster.ring.record.owners, linearizable.n);
    return { ...linearizable, mode: "linearizable", wMin };
  }

  /** Learns the newest ring and definition. Returns whether a majority has answered. */
  async #refresh(name: string): Promise<boolean> {
    const { bucketFinder } = this.#parts;
    return (await Promise.all([bucketFinder.refresh(name), bucketFinder.refreshRing()])).every(
      Boolean,
    );
  }
}

function whyInvalid({
  bucket,
  cursor,
  fromNow,
  limit = 1,
  waitMs,
}: ReadFeedRequest): string | undefined {
  if (fromNow && cursor.length > 0)
    return "cursor and from_now contradict each other: name one of them";
  if (!fromNow && cursor.length === 0)
    return "the cursor is empty: get the first one with from_now";
  if (limit < 1 || limit > ENTRIES_MAX) return `limit=${limit} is outside 1 to ${ENTRIES_MAX}`;
  if (waitMs > WAIT_MS_MAX) return `wait_ms=${waitMs} is above ${WAIT_MS_MAX}`;
  return whyInvalidBucketName(bucket);
}

function expired(bucket: string, why: string): Failure {
  const sentence = `the cursor of bucket "${bucket}" has expired: ${why}. Take a new cursor, then load the bucket again`;
  return failure(Error_Code.CURSOR_EXPIRED, sentence);
}

/** Whether at least half of the owners of this region are silent. Without a region: of any one. */
function isMostlySilent(
  record: RingRecord,
  silent: readonly string[],
  region: string | undefined,
): boolean {
  const ring = new RingView(record);
  return (region === undefined ? ring.regions : [region]).some((name) => {
    const owners = oldAndNewOwners(ring.inRegion(name).record);
    return 2 * owners.filter((id) => silent.includes(id)).length >= owners.length;
  });
}

function tooFewAnswer(silent: readonly string[], aloneIn = ""): Failure {
  const advice =
    aloneIn === "" ? "" : `, or ask region ${aloneIn}, which has served this cursor during a cut`;
  const sentence = `the feed needs the journals of more owners, and has no answer from ${nodesInWords(silent)}: try again${advice}`;
  return failure(Error_Code.UNAVAILABLE, sentence);
}

function notKnownHere(bucket: string): Failure {
  const sentence = `too few owners answer to tell this node about the feed of bucket "${bucket}": try again`;
  return failure(Error_Code.UNAVAILABLE, sentence);
}
