import { bytesEqual, CodecError, type RowKey } from "@coterie/core";
import type { LinearizableKey } from "@coterie/quorum";
import {
  type LinearizableProposal,
  type LinearizableRead,
  type PaxosReply,
  type PaxosRequest,
  parseRowKey,
  type Refused,
} from "@coterie/shard-engine";
import {
  create,
  type LinearizableCall,
  type LinearizableResult,
  LinearizableResultSchema,
  LinearizableStep,
  type ScanLinearizableKeys,
  type ScanLinearizableKeysResult,
  ScanLinearizableKeysResultSchema,
} from "@coterie/wire";
import type { NodeStore } from "../local/storage/node-store.ts";
import { refusalToWire } from "../local/wire/refusal.ts";
import type { LeaseAges } from "./lease-ages.ts";
import type { LinearizableBuckets } from "./linearizable-buckets.ts";
import { ballotFromWire, ballotToWire, isCounter, resultToWire } from "./linearizable-messages.ts";
import { BALLOTS_AT_ONCE, digestOf, scanWholePartition } from "./partition-keys.ts";

/** Linearizable keys in one page of a scan. All writes of the shard wait meanwhile. */
const PAGE_ROWS = 256;
/** An answer with ballots may have several pages, until it has about this size. A ballot takes `BALLOT_BYTES`. */
const ANSWER_BYTES = 256 << 10;
const BALLOT_BYTES = 32;

/** This node as a replica of linearizable keys: for its own coordinator, and for other nodes. */
export class LinearizableKeyService {
  readonly #store: NodeStore;
  readonly #buckets: Pick<LinearizableBuckets, "get">;
  readonly #leaseAges: LeaseAges;

  constructor(store: NodeStore, buckets: Pick<LinearizableBuckets, "get">, leaseAges: LeaseAges) {
    this.#leaseAges = leaseAges;
    this.#store = store;
    this.#buckets = buckets;
  }

  /** Answers when the vote is durable, or at once if it is refused. */
  vote(
    { rowKey, n }: LinearizableKey,
    request: PaxosRequest,
    epoch: number,
    answer: (
      vote: PaxosReply | Refused | { readonly type: "lost"; readonly reason: string },
    ) => void,
  ): void {
    const { ballot, state } =
      request.type === "prepare" ? { ballot: request.ballot, state: NOTHING } : request.proposal;
    const command = {
      type: "linearizable",
      step: request.type,
      epoch,
      rowKey,
      n,
      ballot,
      state,
    } as const;
    this.#store.writeFor(command, {
      onStaged: (staged) => {
        if (staged.type === "voted" && staged.reply.type === "accepted")
          this.#leaseAges.noteAccepted(rowKey, state);
      },
      onCommitted: (commit, staged) => {
        if (staged.type === "refused") answer(staged);
        else if (commit.type === "failed") answer({ type: "lost", reason: commit.detail });
        else if (staged.type === "voted") answer(staged.reply);
        else answer({ type: "lost", reason: "the shard answered a vote with something else" });
      },
    });
  }

  /** Deletes the row of a deleted key: see `WriteLinearizableCommand`. Returns why not, or undefined. */
  async drop(
    { rowKey, n }: LinearizableKey,
    ballot: LinearizableProposal["ballot"],
    agreedIn: number,
    epoch: number,
  ): Promise<Refused | undefined> {
    const { staged } = this.#store.write({
      type: "linearizable",
      step: "drop",
      epoch,
      rowKey,
      n,
      ballot,
      state: NOTHING,
      agreedIn,
    });
    const result = await staged;
    return result.type === "refused" ? result : undefined;
  }

  /** Returns the key if it is in memory. Otherwise `answer` gets it later. */
  read(
    { rowKey, n }: LinearizableKey,
    want: "state" | "ballot",
    epoch: number,
    answer: (read: LinearizableRead) => void,
  ): LinearizableRead | undefined {
    const onRead = (read: LinearizableRead): void => {
      if (read.type === "refused" && read.reason === "storage") this.#heal(rowKey, n, epoch);
      answer(read);
    };
    return this.#store.readKeyFor({ epoch, rowKey, n, want }, { onRead });
  }

  /** Answers another node. */
  answer(call: LinearizableCall, answer: (result: LinearizableResult) => void): void {
    const { epoch, rowKey, step, state } = call;
    const key = this.#keyOf(rowKey);
    const ballot = call.ballot && isCounter(call.ballot.counter) && ballotFromWire(call.ballot);
    if ("reason" in key) answer(refused(key));
    else if (step === LinearizableStep.READ || step === LinearizableStep.READ_BALLOT) {
      const want = step === LinearizableStep.READ ? "state" : "ballot";
      const known = this.read(key, want, epoch, (read) => answer(readToWire(read)));
      if (known !== undefined) answer(readToWire(known));
    } else if (ballot && step === LinearizableStep.DROP) {
      void this.drop(key, ballot, call.agreedIn, epoch).then((refusal) =>
        answer(refusal ? refused(refusal) : resultToWire(epoch, { type: "accepted" })),
      );
    } else if (ballot && (step === LinearizableStep.PREPARE || step === LinearizableStep.ACCEPT)) {
      const request: PaxosRequest =
        step === LinearizableStep.PREPARE
          ? { type: "prepare", ballot }
          : { type: "accept", proposal: { ballot, state } };
      this.vote(key, request, epoch, (vote) => {
        if (vote.type === "refused") answer(refused(vote));
        else if (vote.type !== "lost") answer(resultToWire(epoch, vote));
        // Whether the vote is durable is not known, and a refusal would say that it is not. But no vote is counted, so
        // a refusal does no harm.
        else answer(refused({ type: "refused", reason: "storage", epoch, detail: vote.reason }));
      });
    } else {
      const detail = `this node does not know step ${step} of a round, or its ballot is wrong`;
      answer(refused({ type: "refused", reason: "invalid", epoch, detail }));
    }
  }

  /** Gives another replica a page of a partition. */
  async scan(asked: ScanLinearizableKeys): Promise<ScanLinearizableKeysResult> {
    const { epoch, partition, from, ballots, n, home, digest, acceptsLoss } = asked;
    if (digest.length > 0) {
      const ours = await scanWholePartition(this.#store, {
        epoch,
        partition,
        n,
        home,
        want: "ballot",
      });
      if (ours.type === "refused")
        return create(ScanLinearizableKeysResultSchema, refusalToWire(ours));
      if (bytesEqual(digestOf(ours.keys), digest)) {
        return create(ScanLinearizableKeysResultSchema, { epoch, same: true });
      }
    }
    const answer = create(ScanLinearizableKeysResultSchema, { next: from });
    const limit = asked.limit || PAGE_ROWS;
    // Other callers have a short time limit, so they get one page.
    const isComparison = ballots && limit >= BALLOTS_AT_ONCE;
    let bytes = 0;
    do {
      const page = await this.#store.scanLinearizableKeys({
        epoch,
        partition,
        from: answer.next.length === 0 ? undefined : answer.next,
        limit: Math.min(limit - answer.keys.length, PAGE_ROWS),
        want: ballots ? "ballot" : "state",
        ...(n > 0 && { n }),
        home,
        evenRecovering: acceptsLoss,
      });
      if (page.type === "refused")
        return create(ScanLinearizableKeysResultSchema, refusalToWire(page));
      const { keys } = create(ScanLinearizableKeysResultSchema, {
        keys: page.keys.map(({ rowKey, ballot, state }) => {
          return { rowKey, ballot: ballotToWire(ballot), state };
        }),
      });
      answer.keys.push(...keys);
      answer.epoch = page.epoch;
      answer.next = page.next ?? NOTHING;
      answer.droppedBefore = page.droppedBefore;
      for (const { rowKey } of keys) bytes += rowKey.length + BALLOT_BYTES;
    } while (
      isComparison &&
      answer.next.length > 0 &&
      answer.keys.length < limit &&
      bytes < ANSWER_BYTES
    );
    return answer;
  }

  /**
   * A damaged key is deleted by its next write, which also lets its partition recover. This one writes nothing else.
   */
  #heal(rowKey: RowKey, n: number, epoch: number): void {
    const nobody = { counter: 0, proposer: "" };
    this.#store.write({
      type: "linearizable",
      step: "drop",
      epoch,
      rowKey,
      n,
      ballot: nobody,
      state: NOTHING,
    });
  }

  #keyOf(rowKey: RowKey): LinearizableKey | Refused {
    try {
      const { bucket } = parseRowKey(rowKey);
      const known = this.#buckets.get(bucket);
      if (known !== undefined) return { rowKey, n: known.n };
      const detail = `no linearizable bucket ${bucket} is known here yet`;
      // The definition is part of the ring. So the two nodes have different rings.
      return { type: "refused", reason: "epoch", epoch: 0, detail };
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      return { type: "refused", reason: "invalid", epoch: 0, detail: error.message };
    }
  }
}

const NOTHING = new Uint8Array(0);

function readToWire(read: LinearizableRead): LinearizableResult {
  if (read.type === "refused") return refused(read);
  const result = resultToWire(read.epoch, { type: "told", accepted: read.accepted });
  result.dormant = read.isDormant;
  return result;
}

function refused(refusal: Refused): LinearizableResult {
  return create(LinearizableResultSchema, refusalToWire(refusal));
}
