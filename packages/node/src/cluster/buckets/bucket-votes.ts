import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import type { BucketSync } from "@coterie/wire";
import { type BucketVote, BucketVoteSchema } from "@coterie/wire";
import type { NodeStore } from "../../local/storage/node-store.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { Buckets } from "./buckets.ts";
import { inPages } from "./catalog-slices.ts";

/** Keys under `once/` are dropped from a restored copy, because an older copy of a promise is worth nothing. */
const META = "once/bucket-vote/";

export interface BucketVotesParts {
  readonly store: Pick<NodeStore, "meta" | "putMeta">;
  readonly installedRing: Pick<InstalledRing, "ring" | "untilInstalled">;
  readonly buckets: Pick<Buckets, "getKnown" | "generationOf" | "isOnlyInMemory" | "exchange">;
}

/**
 * This owner's votes on new buckets: an acceptor of Paxos for each name. `BucketCreator` is the proposer. A vote is
 * kept only until this node has stored the bucket, because the bucket then answers every question about the name.
 *
 * An owner votes only in the epoch of the proposer. So all voters have the ring by which the proposer counts its
 * majorities, and in which it has found no linearizable bucket of the name.
 */
export class BucketVotes {
  /** Called when this node has voted. */
  onVote: () => void = () => {};
  readonly #parts: BucketVotesParts;
  /** Ahead of the disk. An answer that grants something waits for the disk. */
  readonly #votes = new Map<string, BucketVote>();

  constructor(parts: BucketVotesParts) {
    this.#parts = parts;
  }

  async load(): Promise<void> {
    for (const { key, value } of await this.#parts.store.meta(META))
      this.#votes.set(key.slice(META.length), fromBinary(BucketVoteSchema, value));
  }

  /** The votes for definitions that a majority may have chosen, although this node has not heard so. */
  get open(): readonly BucketVote[] {
    return [...this.#votes.keys()].flatMap((name) => {
      const vote = this.#voteOn(name);
      return vote?.accepted === undefined ? [] : [vote];
    });
  }

  get isEmpty(): boolean {
    return this.#votes.size === 0;
  }

  /** Answers another node's `BucketSync`. A question about one name also gets the vote on it. Throws `StoreFailure`. */
  async answer(theirs: BucketSync): Promise<BucketSync> {
    const { buckets, installedRing } = this.#parts;
    if (theirs.names.length !== 1) return buckets.exchange(theirs);
    // The ring of the other node may be on its way to this disk.
    if (theirs.epoch > (installedRing.ring?.record.epoch ?? 0))
      await installedRing.untilInstalled();
    // The vote is read first, because it is forgotten when the bucket arrives.
    const epoch = installedRing.ring?.record.epoch ?? 0;
    const vote = await this.#vote(theirs.names[0]!, theirs.vote?.epoch === epoch && theirs.vote);
    return { ...(await buckets.exchange(theirs)), epoch, vote };
  }

  async #vote(name: string, asked: BucketVote | false): Promise<BucketVote> {
    const before = this.#voteOn(name);
    const refusal = before ?? create(BucketVoteSchema);
    if (!asked || this.#isDecided(name, asked) || asked.generation < refusal.generation)
      return refusal;
    const last = before?.generation === asked.generation ? before : create(BucketVoteSchema);
    const isProposal = asked.accepted !== undefined;
    // A ballot is promised only once. So two proposers may draw the same one, and at most one of them gets a majority.
    if (isProposal ? asked.ballot < last.ballot : asked.ballot <= last.ballot) return refusal;
    const { generation, ballot } = asked;
    const vote = isProposal
      ? { ...asked, acceptedBallot: ballot }
      : { ...last, generation, ballot };
    this.#votes.set(name, vote);
    this.onVote();
    await this.#parts.store.putMeta(META + name, toBinary(BucketVoteSchema, vote));
    return { ...vote, granted: true };
  }

  /** Deletes the votes on names whose bucket is on this node's disk. Throws `StoreFailure`. */
  async forgetDecided(): Promise<void> {
    const { store, buckets } = this.#parts;
    const forget = async (name: string): Promise<void> => {
      if (this.#voteOn(name) !== undefined || buckets.isOnlyInMemory(name)) return;
      this.#votes.delete(name);
      await store.putMeta(META + name, undefined);
    };
    for (const page of inPages([...this.#votes.keys()])) await Promise.all(page.map(forget));
  }

  #voteOn(name: string): BucketVote | undefined {
    const vote = this.#votes.get(name);
    return vote === undefined || this.#isDecided(name, vote) ? undefined : vote;
  }

  #isDecided(name: string, { generation }: BucketVote): boolean {
    const { buckets, installedRing } = this.#parts;
    const known = buckets.generationOf(name) + (buckets.getKnown(name) === undefined ? 0 : 1);
    const linearizable = installedRing.ring?.record.linearizable ?? [];
    return generation < known || linearizable.some((each) => each.name === name);
  }
}
