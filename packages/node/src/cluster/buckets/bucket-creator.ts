import { create } from "@bufbuild/protobuf";
import { below, type Clock, type Random, sleep, type Timers } from "@coterie/core";
import { type BucketVote, BucketVoteSchema, Error_Code } from "@coterie/wire";
import { bucketToWire } from "../../local/wire/bucket.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import { type Definition, definitionsFromWire } from "./bucket-definition.ts";
import type { BucketVotes } from "./bucket-votes.ts";
import type { Buckets } from "./buckets.ts";
import type { OwnerInquiry } from "./owner-inquiry.ts";

/** No further round begins after this time. */
const CREATE_TIMEOUT_MS = 4_000;
/** An outvoted proposer waits up to this long, and up to a few of its rounds. */
const BACKOFF_MS = 20;

export interface BucketCreatorParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly timers: Timers;
  readonly random: Random;
  readonly installedRing: Pick<InstalledRing, "ring">;
  readonly buckets: Pick<Buckets, "getKnown" | "generationOf" | "publish">;
  readonly bucketVotes: Pick<BucketVotes, "open" | "forgetDecided">;
  readonly ownerInquiry: Pick<OwnerInquiry, "ask" | "reachesMajority" | "whyNoMajority">;
}

/**
 * Lets a majority of the owners choose the definition of a new bucket, with one instance of Paxos for each name and
 * generation. Different names do not compete, and the ring stays as it is. `BucketVotes` is the acceptor.
 */
export class BucketCreator {
  readonly #parts: BucketCreatorParts;
  /** The votes that were open at the last pass. */
  #wereOpen: ReadonlySet<BucketVote> = new Set();

  constructor(parts: BucketCreatorParts) {
    this.#parts = parts;
  }

  /**
   * Proposes a definition until its name is decided: it has a bucket of any kind, or a later generation. `chosen`: this
   * call has made the bucket. `taken`: somebody else has decided.
   */
  async create(wanted: Definition): Promise<"chosen" | "taken" | Failure> {
    const { clock, timers, random, installedRing, buckets, ownerInquiry } = this.#parts;
    const { name, generation = 0 } = wanted;
    const untilMs = clock.monotonicMs() + CREATE_TIMEOUT_MS;
    let ballot = 0;
    let hasProposed = false;
    for (let rounds = 1; !this.#isDecided(wanted); rounds++) {
      const beganMs = clock.monotonicMs();
      const { epoch, reserved = [] } = installedRing.ring!.record;
      // Somebody is creating a linearizable bucket, and relies on the votes that it has seen.
      const isReserved = reserved.includes(name);
      if (beganMs >= untilMs || (rounds > 1 && !ownerInquiry.reachesMajority)) {
        if (isReserved) return beingCreated(name);
        return noMajority(name, ownerInquiry.whyNoMajority, hasProposed);
      }
      const vote = async (accepted?: Definition): Promise<readonly BucketVote[] | undefined> => {
        if (isReserved || installedRing.ring!.record.epoch !== epoch) return undefined;
        const asked = {
          epoch,
          generation,
          ballot,
          ...(accepted && { accepted: bucketToWire(accepted) }),
        };
        const { votes, isMajority } = await ownerInquiry.ask(name, {
          purpose: "decide",
          vote: create(BucketVoteSchema, asked),
        });
        const ours = votes.filter((each) => each.generation === generation);
        const isGranted = isMajority && installedRing.ring!.record.epoch === epoch;
        if (!isGranted) ballot = Math.max(ballot, ...ours.map((each) => each.ballot));
        return isGranted && !this.#isDecided(wanted) ? ours : undefined;
      };
      ballot++;
      const promises = await vote();
      if (promises !== undefined) {
        const proposal = lastAccepted(promises) ?? wanted;
        const isOurs = proposal === wanted;
        hasProposed ||= isOurs;
        if ((await vote(proposal)) !== undefined) {
          await buckets.publish(proposal);
          return isOurs ? "chosen" : "taken";
        }
      }
      if (this.#isDecided(wanted)) break;
      const roundMs = Math.min(clock.monotonicMs() - beganMs, CREATE_TIMEOUT_MS / 16);
      await sleep(
        timers,
        1 + below(random, Math.ceil((BACKOFF_MS + 2 * roundMs) * Math.min(rounds, 4))),
      );
    }
    return "taken";
  }

  /**
   * Finishes the creations that were open at the last pass too. Their proposers have stopped or lost their majority,
   * and until then nobody can say whether these buckets exist. Throws `StoreFailure`.
   */
  async finishAbandoned(): Promise<void> {
    const { bucketVotes, ownerInquiry } = this.#parts;
    const { open } = bucketVotes;
    const abandoned = open.filter((vote) => this.#wereOpen.has(vote));
    this.#wereOpen = new Set(open);
    if (abandoned.length > 0 && ownerInquiry.reachesMajority) {
      const definitions = definitionsFromWire(abandoned.map(({ accepted }) => accepted!));
      await Promise.all(definitions.map((definition) => this.create(definition)));
    }
    await bucketVotes.forgetDecided();
  }

  #isDecided({ name, generation = 0 }: Definition): boolean {
    const { buckets, installedRing } = this.#parts;
    if (buckets.getKnown(name) !== undefined || buckets.generationOf(name) > generation)
      return true;
    return installedRing.ring!.record.linearizable?.some((each) => each.name === name) ?? false;
  }
}

/** The definition that was accepted with the highest ballot. A majority may have chosen it. */
function lastAccepted(votes: readonly BucketVote[]): Definition | undefined {
  const latestFirst = votes.toSorted((a, b) => b.acceptedBallot - a.acceptedBallot);
  return definitionsFromWire(latestFirst.flatMap(({ accepted }) => accepted ?? []))[0];
}

export function noMajority(name: string, why: string, isInDoubt = false): Failure {
  const outcome = isInDoubt ? "may still be created" : "was not created";
  const sentence = `bucket "${name}" ${outcome}. A new bucket needs a majority of the owners, and ${why}`;
  return failure(isInDoubt ? Error_Code.IN_DOUBT : Error_Code.UNAVAILABLE, sentence);
}

function beingCreated(name: string): Failure {
  const sentence = `somebody is creating a linearizable bucket "${name}" just now: try again`;
  return failure(Error_Code.UNAVAILABLE, sentence);
}
