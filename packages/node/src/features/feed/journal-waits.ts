import { type NodeId, sleep } from "@coterie/core";
import type { Feed } from "@coterie/shard-engine";
import {
  type AwaitChangeResult,
  AwaitChangeResultSchema,
  AwaitChangeSchema,
  type AwaitJournal,
  create,
  Error_Code,
  ReadJournalSchema,
  Refusal,
} from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { LongPoll } from "../../cluster/overload/long-polls.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { readJournals } from "./ask-journals.ts";
import type { JournalRound } from "./journal-round.ts";

type JournalWaitsParts = CoreWith<"installedRing" | "peers" | "replicas" | "store">;

/** How long an owner keeps a call. A call cannot be taken back, so it may outlive its consumers by this time. */
const WAIT_MS = 50_000;
const TIMEOUT_MS = WAIT_MS + 2_000;

/**
 * Lets consumers sleep until some owner would answer differently than in their last round. The node of a consumer has
 * one long poll at each owner, and the owner listens for its own commits, as for a watch.
 *
 * A wait only decides when the next round begins. So a change that it misses is late, and never lost.
 */
export class JournalWaits {
  readonly #parts: JournalWaitsParts;
  /** The consumers of each open call. Those that have read an owner's journals equally far share one. */
  readonly #calls = new Map<string, Set<LongPoll>>();

  constructor(parts: JournalWaitsParts) {
    this.#parts = parts;
  }

  /** The consumer's side. Resolves when another round is worth it, or after `waitMs`. */
  async sleep(round: JournalRound, poll: LongPoll, waitMs: number): Promise<void> {
    const shared = [...round.waits()].map(([owner, journal]) => {
      const name = JSON.stringify([owner, journal]);
      const polls = (this.#calls.get(name) ?? new Set<LongPoll>()).add(poll);
      if (!this.#calls.has(name)) {
        this.#calls.set(name, polls);
        void this.#keepAsking(name, () => this.#ask(owner, journal, round.feed));
      }
      return polls;
    });
    await poll.sleep(round.hasWorkLeft ? Math.min(waitMs, lookMs(round.feed)) : waitMs);
    for (const polls of shared) polls.delete(poll);
  }

  /** The owner's side. It listens and then reads, because the other order would miss a write in between. */
  async answer(known: AwaitJournal, poll: LongPoll): Promise<AwaitChangeResult | Failure> {
    const { clock, installedRing, store } = this.#parts;
    const feed = installedRing.ring?.record.feeds?.find((each) => each.firstEpoch === known.feed);
    if (feed === undefined) return failure(Error_Code.NOT_READY, "this node has no such feed");
    const endMs = clock.monotonicMs() + WAIT_MS;
    let isStale = false;
    const stopListening = store.commits.listenToBucket(feed, () => {
      isStale = true;
      poll.wake();
    });
    try {
      while (!poll.isOver && clock.monotonicMs() < endMs) {
        isStale = false;
        if (await this.#differs(known)) return create(AwaitChangeResultSchema, { changed: true });
        if (!isStale) await poll.sleep(lookMs(feed));
      }
      return create(AwaitChangeResultSchema);
    } finally {
      stopListening();
    }
  }

  async #keepAsking(name: string, ask: () => Promise<boolean>): Promise<void> {
    const polls = this.#calls.get(name)!;
    let hasChanged = false;
    while (polls.size > 0 && !hasChanged) hasChanged = await ask();
    this.#calls.delete(name);
    for (const poll of polls) poll.wake();
  }

  /** Whether the owner has news. That it falls silent is news too, because this node may be the one that is cut off. */
  async #ask(owner: NodeId, journal: AwaitJournal, feed: Feed): Promise<boolean> {
    const { peers, replicas, timers } = this.#parts;
    const call = create(AwaitChangeSchema, { journal });
    const asked = replicas.isDown(owner)
      ? undefined
      : await askPeer(peers, owner, "awaitChange", call, TIMEOUT_MS);
    if (asked?.type === "answer") return asked.value.changed;
    // An owner that is full refuses at once. Then the consumers poll.
    const cannotWait = asked?.type === "error" && asked.value.code !== Error_Code.NOT_READY;
    if (cannotWait || journal.journals.length > 0) return true;
    await sleep(timers, lookMs(feed));
    return false;
  }

  async #differs({ epoch, feed, journals, positions, recovering }: AwaitJournal): Promise<boolean> {
    const next = { epoch, feed, journals, positions, cursorEpoch: epoch, limit: 1 };
    const { refusal, pages } = await readJournals(
      this.#parts.store,
      create(ReadJournalSchema, next),
    );
    if (refusal !== Refusal.UNSPECIFIED) return journals.length > 0;
    return (
      pages.some((page) => page.runs.length > 0 || page.more || !journals.includes(page.journal)) ||
      pages.some((page) => page.recovering) !== recovering
    );
  }
}

/**
 * How often to look for what no commit of a row tells: a collection, a new ring, the return of a node. An entry must be
 * found well before it is trimmed.
 */
function lookMs({ keepMs }: Feed): number {
  return Math.min(1_000, keepMs / 10);
}
