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
import type { NodeStore } from "../storage/node-store.ts";
import { refusalToWire } from "../wire/refusal.ts";
import type { LeaseAges } from "./lease-ages.ts";
import type { LinearizableBuckets } from "./linearizable-buckets.ts";
import { ballotFromWire, ballotToWire, resultToWire } from "./linearizable-messages.ts";
import { digestOf, scanWholePartition } from "./partition-keys.ts";

/** Linearizable keys in one page of a scan. All writes of the shard wait meanwhile. */
const PAGE_ROWS = 256;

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

  /** Resolves when the vote is durable. */
  async vote(
    { row, n }: LinearizableKey,
    request: PaxosRequest,
    epoch: number,
  ): Promise<PaxosReply | Refused | { readonly type: "lost"; readonly reason: string }> {
    const { ballot, state } =
      request.type === "prepare" ? { ballot: request.ballot, state: NOTHING } : request.proposal;
    const step = request.type;
    const write = this.#store.write({ type: "linearizable", step, epoch, row, n, ballot, state });
    const staged = await write.staged;
    if (staged.type === "refused") return staged;
    if (staged.type === "voted" && staged.reply.type === "accepted")
      this.#leaseAges.noteAccepted(row, state);
    const committed = await write.committed;
    if (committed.type === "failed") return { type: "lost", reason: committed.detail };
    if (staged.type === "voted") return staged.reply;
    return { type: "lost", reason: "the shard answered a vote with something else" };
  }

  /** Deletes the row of a deleted key: see `WriteLinearizableCommand`. Returns why not, or undefined. */
  async drop(
    { row, n }: LinearizableKey,
    ballot: LinearizableProposal["ballot"],
    agreedIn: number,
    epoch: number,
  ): Promise<Refused | undefined> {
    const { staged } = this.#store.write({
      type: "linearizable",
      step: "drop",
      epoch,
      row,
      n,
      ballot,
      state: NOTHING,
      agreedIn,
    });
    const result = await staged;
    return result.type === "refused" ? result : undefined;
  }

  /** Synchronous if the key is in memory. */
  read(
    { row, n }: LinearizableKey,
    want: "state" | "ballot",
    epoch: number,
  ): LinearizableRead | Promise<LinearizableRead> {
    const reading = this.#store.readLinearizableKey({ epoch, row, n, want });
    if (!(reading instanceof Promise)) return reading;
    return reading.then((read) => {
      if (read.type === "refused" && read.reason === "storage") this.#heal(row, n, epoch);
      return read;
    });
  }

  /** Answers another node. Synchronous for a read of a key that is in memory. */
  answer(call: LinearizableCall): LinearizableResult | Promise<LinearizableResult> {
    const { epoch, row, step } = call;
    const key = this.#keyOf(row);
    if ("reason" in key) return refused(key);
    if (step !== LinearizableStep.READ && step !== LinearizableStep.READ_BALLOT) {
      return this.#answerWrite(key, call);
    }
    const read = this.read(key, step === LinearizableStep.READ ? "state" : "ballot", epoch);
    return read instanceof Promise ? read.then(readToWire) : readToWire(read);
  }

  async #answerWrite(key: LinearizableKey, call: LinearizableCall): Promise<LinearizableResult> {
    const { epoch, step, ballot: wireBallot, state } = call;
    if (step === LinearizableStep.DROP && wireBallot !== undefined) {
      const ballot = ballotFromWire(wireBallot);
      const dropped = await this.drop(key, ballot, call.agreedIn, epoch);
      return dropped === undefined ? resultToWire(epoch, { type: "accepted" }) : refused(dropped);
    }
    const isKnown = step === LinearizableStep.PREPARE || step === LinearizableStep.ACCEPT;
    if (wireBallot === undefined || !isKnown) {
      const detail = `this node does not know step ${step} of a round`;
      return refused({ type: "refused", reason: "invalid", epoch, detail });
    }
    const ballot = ballotFromWire(wireBallot);
    const request: PaxosRequest =
      step === LinearizableStep.PREPARE
        ? { type: "prepare", ballot }
        : { type: "accept", proposal: { ballot, state } };
    const reply = await this.vote(key, request, epoch);
    if (reply.type === "refused") return refused(reply);
    if (reply.type === "lost") {
      // Whether the vote is durable is not known, and a refusal would say that it is not. But no vote is counted, so a
      // refusal does no harm.
      return refused({ type: "refused", reason: "storage", epoch, detail: reply.reason });
    }
    return resultToWire(epoch, reply);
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
    const page = await this.#store.scanLinearizableKeys({
      epoch,
      partition,
      from: from.length === 0 ? undefined : from,
      limit: Math.min(asked.limit || PAGE_ROWS, PAGE_ROWS),
      want: ballots ? "ballot" : "state",
      ...(n > 0 && { n }),
      home,
      evenRecovering: acceptsLoss,
    });
    if (page.type === "refused")
      return create(ScanLinearizableKeysResultSchema, refusalToWire(page));
    return create(ScanLinearizableKeysResultSchema, {
      epoch: page.epoch,
      keys: page.keys.map(({ row, ballot, state }) => {
        return { row, ballot: ballotToWire(ballot), state };
      }),
      next: page.next ?? NOTHING,
      droppedBefore: page.droppedBefore,
    });
  }

  /**
   * A damaged key is deleted by its next write, which also lets its partition recover. This one writes nothing else.
   */
  #heal(row: RowKey, n: number, epoch: number): void {
    const nobody = { counter: 0, proposer: "" };
    this.#store.write({
      type: "linearizable",
      step: "drop",
      epoch,
      row,
      n,
      ballot: nobody,
      state: NOTHING,
    });
  }

  #keyOf(row: RowKey): LinearizableKey | Refused {
    try {
      const { bucket } = parseRowKey(row);
      const known = this.#buckets.get(bucket);
      if (known !== undefined) return { row, n: known.n };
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
  return resultToWire(read.epoch, { type: "told", accepted: read.accepted });
}

function refused(refusal: Refused): LinearizableResult {
  return create(LinearizableResultSchema, refusalToWire(refusal));
}
