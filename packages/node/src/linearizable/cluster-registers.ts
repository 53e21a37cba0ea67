import type { NodeId } from "@coterie/core";
import { TRAFFIC } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { transferMs } from "@coterie/peer-session";
import type {
  Failed,
  LinearizableCoordinator,
  LinearizableKey,
  ReadOutcome,
} from "@coterie/quorum";
import {
  decodeIntent,
  encodeIntent,
  encodeState,
  givenUp,
  isLedBy,
  type KeyStep,
  type Registers,
  readableLinearizableState,
  type StepResult,
} from "@coterie/quorum/internal";
import {
  create,
  Error_Code,
  RefusedKeySchema,
  type TransactionStep,
  type TransactionStepResult,
  TransactionStepResultSchema,
  TransactionStepSchema,
} from "@coterie/wire";
import { bucketNameOf, bucketOfRow } from "../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../cluster/core/core.ts";
import { leastPatienceMs, timeShareMs } from "../cluster/forwarding/ask-coordinators.ts";
import { askPeer } from "../cluster/peers/ask-peer.ts";
import { type Failure, failure } from "../local/wire/failure.ts";
import { receiptToWire } from "../local/wire/write-response.ts";
import { coordinatorsOf, primariesOf } from "./key-coordinators.ts";
import type { LinearizableBuckets } from "./linearizable-buckets.ts";
import { isCounter } from "./linearizable-messages.ts";

export interface ClusterRegistersParts extends CoreWith<"cluster" | "peers" | "ringGossip"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
  readonly linearizableCoordinator: LinearizableCoordinator;
}

/** What the coordinator of a key is asked. `choose` reads in a round, which decides every proposal before it. */
type Question = KeyStep | { readonly type: "read" | "choose" };
type Outcome = StepResult | ReadOutcome;

/** How long an attempt may keep others waiting, besides the round trips of its two steps. */
const PATIENCE_MS = 1_000;
const READ_PATIENCE_MS = 200;
const TRIPS = 6;
const QUESTIONS = [
  "intend",
  "commit",
  "close",
  "finish",
  "forget",
  "recall",
  "renew",
  "read",
  "choose",
];

/** Takes the steps of transactions to the coordinators of their keys, and answers them as such a coordinator. */
export class ClusterRegisters implements Registers {
  readonly #parts: ClusterRegistersParts;
  #isClosed = false;

  constructor(parts: ClusterRegistersParts) {
    this.#parts = parts;
  }

  get self(): NodeId {
    return this.#parts.self;
  }

  get epoch(): number {
    return this.#parts.cluster.ring.record.epoch;
  }

  get patienceMs(): number {
    return PATIENCE_MS + TRIPS * this.#parts.peers.longestRoundTripMs;
  }

  get readPatienceMs(): number {
    return READ_PATIENCE_MS + TRIPS * this.#parts.peers.longestRoundTripMs;
  }

  /** This node may have no call at the leader. So it sends a probe, and has the verdict at a later look. */
  isLeaderLate(attempt: Parameters<typeof isLedBy>[0]): boolean {
    const { self, cluster, peers } = this.#parts;
    const leader = oldAndNewOwners(cluster.ring.record).find((id) => isLedBy(attempt, id));
    if (leader === undefined || leader === self) return false;
    void peers.lateness.probe(leader);
    return peers.lateness.isLate(leader);
  }

  /** Any node can read while the replicas agree. */
  async read(key: LinearizableKey, deadlineMs: number): Promise<ReadOutcome> {
    const { self, clock, linearizableCoordinator } = this.#parts;
    const leftMs = deadlineMs - clock.monotonicMs();
    if (leftMs > 0 && !this.#isClosed && coordinatorsOf(this.#parts, key)[0] !== self) {
      const read = await linearizableCoordinator.readQuietly(key, deadlineMs - leftMs / 2);
      if (read?.type === "ok") return read;
    }
    return (await this.#ask(key, { type: "read" }, deadlineMs)) as ReadOutcome;
  }

  /** Reads in a round. A proposal that any replica had accepted before is then chosen, or never will be. */
  async choose(key: LinearizableKey, deadlineMs: number): Promise<ReadOutcome> {
    return (await this.#ask(key, { type: "choose" }, deadlineMs)) as ReadOutcome;
  }

  take(key: LinearizableKey, step: KeyStep, deadlineMs: number): Promise<StepResult | Failed> {
    return this.#ask(key, step, deadlineMs) as Promise<StepResult | Failed>;
  }

  /** The node stops. Others finish what it has begun. */
  close(): void {
    this.#isClosed = true;
  }

  /** Answers the leader of a transaction, or a reader. */
  async answer(call: TransactionStep): Promise<TransactionStepResult | Failure> {
    const { self, clock, linearizableBuckets } = this.#parts;
    const { rowKey, type, intent, timeoutMs } = call;
    if (!QUESTIONS.includes(type))
      return failure(Error_Code.INVALID, `this node does not know the step "${type}"`);
    const versions = [call.version, call.knownVersion, call.voidBelow, call.refusal?.version];
    if (!versions.every((each) => isCounter(each)))
      return failure(Error_Code.INVALID, "a version of the step is wrong");
    const key = { rowKey, n: bucketOfRow(linearizableBuckets, rowKey)?.n ?? 0 };
    if (key.n === 0 || !primariesOf(this.#parts, key).includes(self))
      return failure(Error_Code.NOT_PRIMARY, `${self} keeps no copy of the key under its ring`);
    const question = {
      ...call,
      type: type === "finish" && call.version === 0 ? "release" : type,
      intent: intent.length === 0 ? undefined : decodeIntent(intent),
    };
    const outcome = await this.#coordinate(
      key,
      question as Question,
      clock.monotonicMs() + timeoutMs,
    );
    if (outcome.type !== "failed" && outcome.type !== "inDoubt") return resultToWire(outcome);
    const { type: how, detail, required, received } = outcome;
    const code = how === "failed" ? Error_Code.UNAVAILABLE : Error_Code.IN_DOUBT;
    return failure(code, detail, { required, received });
  }

  #coordinate(key: LinearizableKey, question: Question, deadlineMs: number) {
    const { linearizableCoordinator } = this.#parts;
    if (question.type === "read") return linearizableCoordinator.read(key, deadlineMs);
    if (question.type === "choose") return linearizableCoordinator.chooseAgain(key, 0, deadlineMs);
    return linearizableCoordinator.take(key, question as KeyStep, deadlineMs);
  }

  /** Asks one primary after the other, and waits for no late one. Every step may be taken twice. */
  async #ask(key: LinearizableKey, question: Question, deadlineMs: number): Promise<Outcome> {
    const { self, clock, peers } = this.#parts;
    let last = givenUp("the deadline passed");
    let { epoch } = this;
    for (let nodes = coordinatorsOf(this.#parts, key); nodes.length > 0 && !this.#isClosed;) {
      const leftMs = deadlineMs - clock.monotonicMs();
      if (leftMs < 1) break;
      const leastMs = leastPatienceMs(leftMs, peers.longestRoundTripMs);
      const latencyMs = peers.averageLatencyMs(nodes[0]!);
      const bytes = "intent" in question ? (question.intent.write?.content?.value.length ?? 0) : 0;
      const shareMs = timeShareMs(leftMs, nodes.length, latencyMs, bytes);
      const outcome = await (nodes[0] === self
        ? this.#coordinate(key, question, deadlineMs)
        : this.#forward(nodes, key, question, Math.max(leastMs, shareMs)));
      if (outcome.type !== "failed" && outcome.type !== "inDoubt") return outcome;
      if (outcome.type === "inDoubt" && question.type === "commit") question.isRepeat = true;
      // A node that was reached says more than one that was not.
      if (outcome.required > 0 || last.required === 0)
        last = { ...outcome, type: "failed", reason: "unreachable" };
      nodes = this.epoch > epoch ? coordinatorsOf(this.#parts, key) : nodes.slice(1);
      ({ epoch } = this);
    }
    return last;
  }

  /** Asks the first of these nodes. */
  async #forward(
    nodes: readonly NodeId[],
    { rowKey }: LinearizableKey,
    question: Question,
    patienceMs: number,
  ) {
    const { peers, ringGossip } = this.#parts;
    const node = nodes[0]!;
    const fields = {
      type: question.type === "release" ? "finish" : question.type,
      intent: "intent" in question ? encodeIntent(question.intent) : NOTHING,
      others: "others" in question ? [...question.others] : [],
      bucket: bucketNameOf(rowKey)!,
      rowKey,
      timeoutMs: Math.ceil(patienceMs * TRAFFIC.session.timeShare),
    };
    const call = create(TransactionStepSchema, Object.assign({}, question, fields));
    const asking = askPeer(peers, node, "transactionStep", call, patienceMs, { isDeadline: true });
    // As in `askCoordinators`, a large value stays for longer.
    const leastMs = transferMs(fields.intent.length);
    const heard = await peers.lateness.unless(() => peers.canPass(node, nodes), asking, leastMs);
    const asked = heard?.type === "answer" && !isSound(heard.value) ? UNSOUND : (heard ?? LATE);
    if (asked.type === "answer") return resultFromWire(asked.value, question);
    const { code, required = 0, received = 0 } = asked.type === "error" ? asked.value : {};
    if (code === Error_Code.NOT_PRIMARY) await ringGossip.agreeWith(node);
    const isInDoubt =
      asked.type === "lost" || code === Error_Code.IN_DOUBT || code === Error_Code.INTERNAL;
    const detail = `${node}: ${asked.reason}`;
    const missed = { reason: "unreachable", required, received, detail } as const;
    return isInDoubt
      ? { type: "inDoubt" as const, ...missed }
      : { type: "failed" as const, ...missed };
  }
}

const NOTHING = new Uint8Array(0);
const LATE = { type: "lost", reason: "it is late" } as const;
const UNSOUND = { type: "lost", reason: "a number of its answer is wrong" } as const;

/** These numbers of an answer go into the next step, and so into the state of a key. */
function isSound({ version, voidBelow, atUs }: TransactionStepResult): boolean {
  return isCounter(version) && isCounter(voidBelow) && isCounter(atUs);
}

function resultToWire(outcome: Exclude<Outcome, Failed>): TransactionStepResult {
  const isDone = outcome.type === "intended" || outcome.type === "committed";
  const result = create(TransactionStepResultSchema, { type: isDone ? "done" : outcome.type });
  if (outcome.type === "ok") {
    result.state = outcome.state === undefined ? NOTHING : encodeState(outcome.state);
    result.receipt = receiptToWire(outcome.receipt);
  }
  if ("version" in outcome) result.version = outcome.version;
  if ("bytes" in outcome) result.valueBytes = outcome.bytes;
  if (outcome.type === "unknown" && outcome.didNothing) result.didNothing = true;
  if (outcome.type === "versionMismatch") result.voidBelow = outcome.voidBelow;
  if (outcome.type === "refused") result.refusal = create(RefusedKeySchema, outcome.refusal);
  if ("fence" in outcome) result.fence = outcome.fence;
  if ("ticket" in outcome)
    [result.epoch, result.atUs] = [outcome.ticket.epoch, outcome.ticket.atUs];
  if ("blockedBy" in outcome)
    result.intent = encodeIntent({ attempt: outcome.blockedBy, write: undefined });
  return result;
}

function resultFromWire(result: TransactionStepResult, question: Question): Outcome {
  const { type, version, voidBelow, fence, epoch, atUs, intent, state, valueBytes: bytes } = result;
  if (type === "done" && question.type === "intend") return { type: "intended", version, bytes };
  if (type === "done") return version > 0 ? { type: "committed", version } : { type, bytes };
  if (type === "unknown") return { type, didNothing: result.didNothing };
  if (type === "refused") return { type, refusal: result.refusal! };
  if (type === "blocked") return { type, blockedBy: decodeIntent(intent).attempt };
  if (type !== "ok")
    return { type, version, voidBelow, fence, ticket: { epoch, atUs } } as StepResult;
  const { $typeName: _, regions: __, ...receipt } = result.receipt!;
  if (state.length === 0) return { type, state: undefined, receipt };
  const read = readableLinearizableState(state);
  if (read !== undefined) return { type, state: read, receipt };
  return givenUp("a newer release has written the key: use a node that runs it");
}
