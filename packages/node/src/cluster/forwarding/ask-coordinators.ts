import { type Clock, type NodeId, sleep, type Timers, TRAFFIC } from "@coterie/core";
import { transferMs } from "@coterie/peer-session";
import type { Era } from "@coterie/versions";
import { SECOND_WRITE_MS } from "@coterie/versions";
import { Error_Code } from "@coterie/wire";
import { resultOf } from "../../local/observation/answered-request.ts";
import type { Span } from "../../local/observation/spans.ts";
import { type Failure, isFailure } from "../../local/wire/failure.ts";
import {
  type AnswerOf,
  isForEachRegion,
  isRead,
  isWrite,
  type RequestKind,
  type RequestOf,
} from "../../local/wire/request-kinds.ts";
import { askPeer } from "../peers/ask-peer.ts";
import type { Cluster } from "../peers/cluster.ts";
import type { Peers } from "../peers/peers.ts";
import type { AskInEpochParts } from "../ring/installed/ask-in-epoch.ts";

export interface ForwardingParts extends AskInEpochParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly peers: Pick<
    Peers,
    "call" | "lateness" | "canPass" | "longestRoundTripMs" | "averageLatencyMs"
  >;
  readonly cluster: Pick<Cluster, "ring">;
}

interface Forwardable<Kind extends RequestKind> {
  readonly kind: Kind;
  readonly message: RequestOf<Kind>;
  readonly deadlineMs: number;
  readonly era?: Era | undefined;
  readonly span?: Span | undefined;
  /** An attempt got no answer, and may have been executed. */
  readonly isInDoubt: boolean;
}

/** Who may coordinate a request, and what their refusals mean. */
interface Candidates<Kind extends RequestKind> {
  readonly nodes: readonly NodeId[];
  /** Who is asked after this refusal; `rest` were not asked yet. Undefined makes the refusal the answer. */
  after(code: Error_Code, rest: readonly NodeId[]): readonly NodeId[] | undefined;
  /** Called when the turn of this node comes. */
  coordinateHere?(request: RequestOf<Kind>): Promise<AnswerOf<Kind> | Failure>;
  /** This node is the first of `nodes`, and has tried already. */
  readonly ownRefusal?: Failure | undefined;
  /** Turns an answer that must not count into a refusal. */
  refusalIn?(answer: AnswerOf<Kind>, node: NodeId): Failure | undefined;
  /** Time to keep for what follows, as a share of the time that one node gets. */
  readonly reservedShare?: number;
  readonly asFallback?: boolean;
  /** The key has its majority over all regions. */
  readonly isSpread?: boolean;
  /** How long a write stays at least with a node that is late. Default `SECOND_WRITE_MS`. */
  readonly writeMovesAfterMs?: number;
  /** Whether a write wins or loses by its date. Then it waits as long after a connection has broken. */
  readonly isOrderedByDate?: boolean;
}

interface Attempts<Kind extends RequestKind> {
  /** Undefined if the nodes or the time ran out. */
  readonly answer: AnswerOf<Kind> | Failure | undefined;
  /** The refusals after which the next node was asked, in order. */
  readonly refusals: readonly Failure[];
  /** If true, no refusal proves that nothing was written. */
  readonly isInDoubt: boolean;
}

type Reply<Kind extends RequestKind> = AnswerOf<Kind> | Failure | "lost" | "notSent";

/** The least time for an attempt over long links. In equal shares of a short timeout, no attempt could succeed. */
const FAR_PATIENCE_MS = 500;
/** It also gets round trips: one to the coordinator, and two for a linearizable round. */
const FAR_TRIPS = 3;
/** An attempt at a busy node gets the time of so many of its calls. A shorter share would end in doubt. */
const BUSY_CALLS = 8;
const LOOK_MS = 100;
const TOO_SLOW = { type: "lost", reason: "no reply within its share of the time" } as const;

/** The time that an attempt over long links gets at least, of the time that is left. */
export function leastPatienceMs(leftMs: number, roundTripMs: number): number {
  return Math.min(leftMs, FAR_PATIENCE_MS + FAR_TRIPS * roundTripMs);
}

/**
 * The time for an attempt at the first of so many nodes. Each gets a share, so that one that hangs leaves time for the
 * next. But a busy node gets what it needs. And a second copy of a large value would burden links that may only be
 * full, so its node gets the time of all.
 */
export function timeShareMs(
  leftMs: number,
  nodes: number,
  latencyMs: number,
  bytes: number,
): number {
  if (transferMs(bytes) > 0) return leftMs;
  return Math.min(leftMs, Math.max(leftMs / nodes, BUSY_CALLS * latencyMs));
}

/**
 * Asks one node after the other to coordinate a request, until one answers. A write may be sent again, because its
 * operation id makes it one write. After an attempt with an unknown outcome, it is marked as a retry. A node that
 * turns out to be late is not waited for, if a prompt one is left.
 */
export async function askCoordinators<Kind extends RequestKind>(
  { self, clock, timers, cluster, peers, ringGossip }: ForwardingParts,
  { kind, message: request, deadlineMs, era, span: parent, isInDoubt }: Forwardable<Kind>,
  {
    nodes,
    after,
    coordinateHere,
    ownRefusal,
    refusalIn,
    reservedShare = 0,
    asFallback = false,
    isSpread = false,
    writeMovesAfterMs = SECOND_WRITE_MS,
    isOrderedByDate = false,
  }: Candidates<Kind>,
): Promise<Attempts<Kind>> {
  const refusals: Failure[] = [];
  const bytes = "value" in request ? request.value.length : 0;
  const movesAfterMs = isRead(request) ? 0 : writeMovesAfterMs + transferMs(bytes);
  /** The attempt at a late node, as long as no other attempt is in doubt. */
  let passed: Promise<Reply<Kind>> | undefined;
  const repeatableAtMs = clock.monotonicMs() + SECOND_WRITE_MS;
  while (nodes.length > 0) {
    const node = nodes[0]!;
    const leftMs = deadlineMs - clock.monotonicMs();
    const leastMs = goesFar(node) ? leastPatienceMs(leftMs, peers.longestRoundTripMs) : 0;
    const sharedMs = transferMs(bytes) > 0 ? leftMs / (1 + reservedShare) : leftMs;
    const shares = nodes.length + reservedShare;
    const shareMs = timeShareMs(sharedMs, shares, peers.averageLatencyMs(node), bytes);
    const patienceMs = Math.max(leastMs, shareMs);
    if (patienceMs < 1 && ownRefusal === undefined) break;
    nodes = nodes.slice(1);
    const attempt = isInDoubt ? { ...request, retry: true } : request;
    const isHere = node === self && coordinateHere !== undefined;
    const asking = ownRefusal
      ? Promise.resolve(ownRefusal)
      : isHere
        ? coordinateHere(attempt)
        : forward(node, attempt, patienceMs);
    ownRefusal = undefined;
    const answer = await (isHere || movesAfterMs >= patienceMs
      ? asking
      : peers.lateness.unless(() => peers.canPass(node, nodes), asking, movesAfterMs));
    if (answer === undefined || answer === "lost") noteDoubt(answer ? undefined : asking);
    if (answer === "lost" && isInDoubt && isOrderedByDate)
      await sleep(timers, Math.max(0, Math.min(repeatableAtMs, deadlineMs) - clock.monotonicMs()));
    if (typeof answer !== "object") continue;
    const refusal = isFailure(answer) ? answer : refusalIn?.(answer, node);
    if (refusal === undefined) return { answer, refusals, isInDoubt };
    if (refusal.cannotTell)
      return {
        answer: isInDoubt ? await awaitPassed(refusal) : refusal,
        refusals,
        isInDoubt: true,
      };
    if (refusal.code === Error_Code.IN_DOUBT) noteDoubt(undefined);
    if (refusal.code === Error_Code.NOT_PRIMARY) await ringGossip.agreeWith(node);
    const next = after(refusal.code, nodes);
    if (next === undefined) return { answer: refusal, refusals, isInDoubt };
    refusals.push(refusal);
    nodes = next;
  }
  return { answer: undefined, refusals, isInDoubt };

  function noteDoubt(atLateNode: typeof passed): void {
    passed = isInDoubt ? undefined : atLateNode;
    isInDoubt = isWrite(request);
  }

  /**
   * The key has forgotten what the first attempt did, but the late node may still tell. Its refusal counts only if the
   * second attempt did nothing, because the key may have forgotten that one too.
   */
  async function awaitPassed(forgotten: Failure): Promise<AnswerOf<Kind> | Failure> {
    const first = await passed;
    const isTrue =
      typeof first === "object" &&
      (!isFailure(first) || (forgotten.didNothing && isSettled(first)));
    return isTrue ? first : { ...forgotten, didNothing: undefined };
  }

  function goesFar(node: NodeId): boolean {
    const { ring } = cluster;
    if (ring.regions.length === 1)
      return !ring.isOldOrNewOwner(self) && peers.longestRoundTripMs > 0;
    const region = ring.regionOf(node);
    if (isSpread || isForEachRegion(request) || region !== ring.regionOf(self)) return true;
    // The writes of a region that leaves need all regions.
    const { next } = ring.record;
    return isWrite(request) && next.length > 0 && next.every((owner) => owner.region !== region);
  }

  async function forward(
    node: NodeId,
    attempt: RequestOf<Kind>,
    patienceMs: number,
  ): Promise<Reply<Kind>> {
    const sent = { ...attempt, timeoutMs: Math.ceil(patienceMs * TRAFFIC.session.timeShare) };
    const span = parent?.begin("forward", { node });
    const options = {
      era,
      asFallback,
      traceparent: span?.traceparent,
      isDeadline: true,
    };
    const limitMs = isRead(request) ? deadlineMs - clock.monotonicMs() : patienceMs;
    const asking = askPeer(peers, node, kind, sent, limitMs, options);
    const asked = await (limitMs > patienceMs ? whileArriving(node, asking, patienceMs) : asking);
    if (asked.type === "answer") span?.end("ok");
    else span?.end(asked.type === "error" ? resultOf(asked.value) : asked.type, asked.reason);
    return "value" in asked ? asked.value : asked.type;
  }

  /** Waits for `patienceMs`, and then for as long as bytes of the node arrive. */
  function whileArriving<T>(
    node: NodeId,
    asking: Promise<T>,
    patienceMs: number,
  ): Promise<T | typeof TOO_SLOW> {
    return new Promise((resolve, reject) => {
      const look = (): void => {
        if (peers.lateness.isMoving(node)) timer = timers.after(LOOK_MS, look);
        else resolve(TOO_SLOW);
      };
      let timer = timers.after(patienceMs, look);
      asking.finally(() => timer.cancel()).then(resolve, reject);
    });
  }
}

/** Whether every coordinator would refuse a linearizable write in this way. */
function isSettled({ code, cannotTell }: Failure): boolean {
  const { VERSION_MISMATCH, FENCED, OUT_OF_RANGE, NOT_A_NUMBER } = Error_Code;
  return [VERSION_MISMATCH, FENCED, OUT_OF_RANGE, NOT_A_NUMBER].includes(code) || !!cannotTell;
}
