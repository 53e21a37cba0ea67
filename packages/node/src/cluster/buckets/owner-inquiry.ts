import { type NodeId, nodesInWords, sleep, type Timers } from "@coterie/core";
import type { BucketSync, BucketVote } from "@coterie/wire";
import type { Peers } from "../peers/peers.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";
import type { Buckets } from "./buckets.ts";
import { countedOwners, isMajority } from "./counted-owners.ts";

/** How long this node waits for the answers of the owners. */
const ANSWERS_TIMEOUT_MS = 500;
/** How much longer it waits for a majority that is connected, but busy. */
const BUSY_MS = 2_000;
/** Pause before an owner is asked again. */
const PAUSE_MS = 20;

export interface OwnerInquiryParts {
  readonly self: NodeId;
  readonly timers: Timers;
  readonly peers: Pick<Peers, "isUp" | "addressOf" | "longestRoundTripMs">;
  readonly installedRing: Pick<InstalledRing, "ring" | "givenUp">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
  readonly buckets: Pick<Buckets, "getKnown" | "ask">;
}

interface Question {
  /** `read` needs a majority of the old owners. `decide` needs one of the new owners too, with this node's ring. */
  readonly purpose: "read" | "decide";
  /** Waits a moment for all owners but so many. By default, a majority is enough. */
  readonly silentMax?: number;
  /** Goes on although this node knows a bucket of the name. It may have one, so it does not wait for busy owners. */
  readonly evenIfKnown?: boolean;
  readonly vote?: BucketVote;
}

/** What the owners have said about a name. The entries that they know are in `Buckets` now. */
export interface OwnersAnswer {
  /** The owners that have no open vote on the name, or that have granted the vote that was asked for. */
  readonly toldBy: readonly NodeId[];
  readonly isMajority: boolean;
  /** The votes in all answers, granted or not. */
  readonly votes: readonly BucketVote[];
}

/**
 * Asks the owners about the name of a bucket. Before a bucket is used, a majority has voted for it. Each voter keeps
 * its vote until it has the bucket. So there is no bucket if a majority has neither.
 */
export class OwnerInquiry {
  readonly #parts: OwnerInquiryParts;

  constructor(parts: OwnerInquiryParts) {
    this.#parts = parts;
  }

  /** Whether this node has links to enough owners to create a bucket. */
  get reachesMajority(): boolean {
    return isMajority(this.#parts.installedRing, (id) => this.#isUp(id));
  }

  /** Why no majority has answered, and what an operator can do. */
  get whyNoMajority(): string {
    const away = this.#allOwners.filter((id) => !this.#isUp(id)).sort();
    return this.reachesMajority
      ? 'too few answer in time: try again. "coterie status" shows which are slow, full or recovering'
      : `${this.#parts.self} cannot reach ${nodesInWords(away)}: start the owners that are down, or repair the network`;
  }

  get #allOwners(): readonly NodeId[] {
    const { installedRing } = this.#parts;
    return [...new Set([...countedOwners(installedRing), ...countedOwners(installedRing, "next")])];
  }

  #isUp(id: NodeId): boolean {
    return id === this.#parts.self || this.#parts.peers.isUp(id);
  }

  /** Asks until somebody knows the bucket, or enough owners have answered, or the time is over. */
  async ask(name: string, question: Question): Promise<OwnersAnswer> {
    const { timers, peers, installedRing, buckets, ringGossip } = this.#parts;
    const { purpose, silentMax = Number.POSITIVE_INFINITY, evenIfKnown, vote } = question;
    const epoch = installedRing.ring?.record.epoch ?? 0;
    const usualMs = ANSWERS_TIMEOUT_MS + peers.longestRoundTripMs;
    const timeoutMs = evenIfKnown ? usualMs : usualMs + BUSY_MS;
    const heard = new Set<NodeId>();
    const refused = new Set<NodeId>();
    const votes: BucketVote[] = [];
    const owners = (): readonly NodeId[] =>
      purpose === "read" ? countedOwners(installedRing) : this.#allOwners;
    const isEnough = (isAmong: (id: NodeId) => boolean): boolean =>
      purpose === "read"
        ? 2 * owners().filter(isAmong).length > owners().length
        : isMajority(installedRing, isAmong);
    const hasMajority = (): boolean => isEnough((id) => heard.has(id));
    let isLate = false;
    const isOver = (): boolean => {
      if (!evenIfKnown && buckets.getKnown(name) !== undefined) return true;
      if (hasMajority() && owners().length - heard.size <= silentMax) return true;
      const mayGetMajority = isEnough(
        (id) => heard.has(id) || (this.#isUp(id) && !refused.has(id)),
      );
      if (!mayGetMajority && refused.size > 0) return true;
      return isLate && (hasMajority() || !mayGetMajority);
    };
    const take = async (owner: NodeId, answer: BucketSync): Promise<void> => {
      // An owner that has lost its disk may have forgotten the bucket, or its vote.
      if (answer.mayHaveForgotten) return;
      if (purpose === "decide" && answer.epoch < epoch) return ringGossip.agreeWith(owner);
      if (answer.vote !== undefined) votes.push(answer.vote);
      if (vote === undefined) {
        if (answer.vote?.accepted === undefined) heard.add(owner);
        return;
      }
      const isGranted = answer.epoch === epoch && answer.vote?.granted === true;
      (isGranted ? heard : refused).add(owner);
    };
    let hasEnded = isOver();
    const askOne = async (owner: NodeId): Promise<void> => {
      for (let pauseMs = PAUSE_MS; !hasEnded; pauseMs *= 2) {
        const answer = await buckets.ask(owner, name, timeoutMs, vote);
        if (answer !== undefined) await take(owner, answer);
        const isFound = peers.addressOf(owner) !== undefined;
        if (heard.has(owner) || refused.has(owner) || (hasMajority() && isFound)) return;
        await sleep(timers, pauseMs);
      }
    };
    await new Promise<void>((resolve) => {
      const end = (): void => {
        hasEnded = true;
        for (const alarm of alarms) alarm.cancel();
        resolve();
      };
      const check = (): void => void (isOver() && end());
      const onLate = (): void => {
        isLate = true;
        check();
      };
      const alarms = [timers.after(usualMs, onLate), timers.after(timeoutMs, end)];
      void Promise.all(owners().map((id) => askOne(id).then(check))).then(end);
    });
    return { toldBy: owners().filter((id) => heard.has(id)), isMajority: hasMajority(), votes };
  }
}
