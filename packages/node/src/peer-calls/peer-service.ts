import type { CallResult, Rejection } from "@coterie/peer-session";
import {
  Error_Code,
  type LinearizableCall,
  type LinearizableResult,
  type MergeRow,
  type PeerCall,
  type PeerReply,
} from "@coterie/wire";
import { withinTime } from "../background/within-time.ts";
import type { CoreWith } from "../core/core.ts";
import type { Answerers, DirectKind } from "../core/feature.ts";
import type { JournalWaits } from "../feed/journal-waits.ts";
import type { LinearizableKeyService } from "../linearizable/linearizable-key-service.ts";
import { faultEvent } from "../node-event.ts";
import type { SpanName } from "../observation/spans.ts";
import { isForwarded } from "../operations/operations.ts";
import type { Relay } from "../operations/relay.ts";
import type { RequestsFeature } from "../requests/wire-requests.ts";
import { StoreFailure } from "../storage/store-failure.ts";
import { eraFromWire } from "../wire/era.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import type { RequestKind, RequestOf } from "../wire/request-kinds.ts";

export interface PeerServiceParts
  extends CoreWith<"config" | "installedRing">,
    Pick<RequestsFeature, "clients" | "rowService" | "spans"> {
  readonly linearizableKeyService: LinearizableKeyService;
  readonly journalWaits: JournalWaits;
  readonly answerers: Answerers;
  readonly relay: Relay;
}

/** Calls that are about the ring and its partitions. Others may send them before this node has a ring. */
const NEED_A_RING: readonly PeerCall["body"]["case"][] = [
  "ringReport",
  "readRange",
  "readIndex",
  "scan",
  "mergePage",
  "roots",
  "leaves",
  "repair",
  "explain",
  "scanLinearizableKeys",
  "linearizableRange",
  "transactionStep",
  "leasedJournal",
  "namedRows",
  "cut",
];

/** Answers every call from another node, or has it answered by the part of this node that it is for. */
export class PeerService {
  readonly #parts: PeerServiceParts;

  constructor(parts: PeerServiceParts) {
    this.#parts = parts;
  }

  /** `from` is the address at which the calling node listens. */
  answer(call: PeerCall, from: string, session: object): PeerReply | Promise<PeerReply> {
    const reply = this.#answer(call, from, session);
    return call.isTransfer && reply instanceof Promise ? this.#inTime(call, reply) : reply;
  }

  /** The caller of a transfer cannot tell a slow link from a disk that hangs, so this node tells it. */
  async #inTime({ id, timeoutMs }: PeerCall, answer: Promise<PeerReply>): Promise<PeerReply> {
    const [reply] = await withinTime(this.#parts.timers, timeoutMs, [answer]);
    const detail = `its work was not done within ${timeoutMs} ms`;
    return reply ?? replyOf(id, "error", failure(Error_Code.UNAVAILABLE, detail));
  }

  #answer(call: PeerCall, from: string, session: object): PeerReply | Promise<PeerReply> {
    const { id, body, traceparent } = call;
    const { rowService } = this.#parts;
    switch (body.case) {
      case "merge":
        return traceparent === undefined
          ? this.#merge(body.value, call)
          : this.#watch(mergeKindOf(body.value), traceparent, () => this.#merge(body.value, call));
      case "read":
        return traceparent === undefined
          ? rowService.read(body.value, id)
          : this.#watch("read", traceparent, async () => rowService.read(body.value, id));
      case "linearizableKey":
        return this.#answerForKey(body.value, id);
      case "awaitChange": {
        const { longPolls, watches } = this.#parts.clients;
        const { journal } = body.value;
        return longPolls
          .hold({ caller: session }, (poll) =>
            journal
              ? this.#parts.journalWaits.answer(journal, poll)
              : watches.awaitChange(body.value, poll),
          )
          .then((answer) => replyOf(id, body.case, answer));
      }
      case "relayed":
        return this.#parts.relay
          .answer(body.value, traceparent)
          .then((answer) => replyOf(id, body.case, answer));
      default:
        return this.#answerOther(body, call, from).then((answer) => replyOf(id, body.case, answer));
    }
  }

  /** Answers a call of this node to itself as a session would: within the timeout, and without rejecting. */
  async answerSelf(body: PeerCall["body"], timeoutMs: number): Promise<CallResult<PeerReply>> {
    const { config, timers, onEvent } = this.#parts;
    const call: PeerCall = { $typeName: "coterie.v1.PeerCall", id: 0, timeoutMs, body };
    const answer = async (): Promise<PeerReply> => {
      try {
        return await this.answer(call, config.address, this);
      } catch (error) {
        // `DiskWatch` reports a disk that fails.
        if (!(error instanceof StoreFailure))
          onEvent(faultEvent(`answering a call (${body.case})`, error));
        return replyOf(call.id, "error", failure(Error_Code.INTERNAL, String(error)));
      }
    };
    const [reply] = await withinTime(timers, timeoutMs, [answer()]);
    if (reply === undefined) return { type: "lost", reason: `no answer within ${timeoutMs} ms` };
    return { type: "reply", reply, latencyMs: 0 };
  }

  #merge(merge: MergeRow, { id, timeoutMs }: PeerCall): Promise<PeerReply> {
    const { rowService } = this.#parts;
    return merge.relay === undefined
      ? rowService.merge(merge, id)
      : rowService.relay(merge, id, timeoutMs);
  }

  #answerForKey(call: LinearizableCall, id: number): PeerReply | Promise<PeerReply> {
    const { installedRing, linearizableKeyService } = this.#parts;
    if (installedRing.ring === undefined) return replyOf(id, "error", withoutRing());
    const reply = (value: LinearizableResult) => replyOf(id, "linearizableKey", value);
    const result = linearizableKeyService.answer(call);
    return result instanceof Promise ? result.then(reply) : reply(result);
  }

  async #answerOther(
    { case: kind, value }: Exclude<PeerCall["body"], { case: DirectKind }>,
    { era, asFallback = false, traceparent }: PeerCall,
    from: string,
  ): Promise<object> {
    const { installedRing, clients } = this.#parts;
    if (kind === undefined) {
      const detail = "this node does not know the call: the other runs a newer version";
      return failure(Error_Code.INVALID, detail);
    }
    if (installedRing.ring === undefined && NEED_A_RING.includes(kind)) return withoutRing();
    if (!isForwarded(kind)) return this.#parts.answerers[kind](value as never, from);
    const forwarded = { receivedInEra: era && eraFromWire(era), asFallback, traceparent };
    return clients.coordinateForwarded(kind, value as RequestOf<RequestKind>, forwarded);
  }

  /** Answers a merge or a read that belongs to a trace. */
  async #watch(
    name: SpanName,
    traceparent: string,
    answer: () => Promise<PeerReply>,
  ): Promise<PeerReply> {
    const span = this.#parts.spans?.begin(name, {}, traceparent);
    const reply = await answer();
    const { case: kind, value } = reply.body;
    const isRefused = (kind === "merge" || kind === "read") && value.refusal !== 0;
    span?.end(isRefused ? "refused" : "ok", isRefused ? value.detail : undefined);
    return reply;
  }
}

function mergeKindOf({ hintFor, repair }: MergeRow): SpanName {
  if (hintFor !== "") return "hint";
  return repair ? "repair" : "write";
}

function replyOf(id: number, kind: PeerReply["body"]["case"], value: object): PeerReply {
  const body = { case: isFailure(value) ? "error" : kind, value } as PeerReply["body"];
  return { $typeName: "coterie.v1.PeerReply", id, body };
}

/** The answer to a call that the session has refused. While this node stops, another one may accept the call. */
export function rejectedCall({ id }: PeerCall, { type, detail }: Rejection): PeerReply {
  const code = type === "draining" ? Error_Code.NOT_READY : Error_Code.INTERNAL;
  return replyOf(id, "error", failure(code, detail));
}

function withoutRing(): Failure {
  return failure(Error_Code.NOT_READY, "this node has no ring yet");
}
