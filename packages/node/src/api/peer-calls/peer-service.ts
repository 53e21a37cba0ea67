import type { CallResult, Rejection } from "@coterie/peer-session";
import {
  Error_Code,
  type MergeRow,
  type MergeRowResult,
  type PeerCall,
  type PeerReply,
} from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { Answerers, DirectKind } from "../../cluster/core/feature.ts";
import type { JournalWaits } from "../../features/feed/journal-waits.ts";
import type { LinearizableKeyService } from "../../linearizable/linearizable-key-service.ts";
import { withinTime } from "../../local/background/within-time.ts";
import type { SpanName } from "../../local/observation/spans.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { eraFromWire } from "../../local/wire/era.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { RequestKind, RequestOf } from "../../local/wire/request-kinds.ts";
import { faultEvent } from "../../node-event.ts";
import type { RequestsFeature } from "../../requests/requests-feature.ts";
import { isForwarded } from "../dispatch/operations.ts";
import type { Relay } from "../dispatch/relay.ts";

export interface PeerServiceParts
  extends CoreWith<"config" | "cluster" | "installedRing">,
    Pick<RequestsFeature, "clients" | "rowService" | "spans"> {
  readonly linearizableKeyService: LinearizableKeyService;
  readonly journalWaits: JournalWaits;
  readonly answerers: Answerers;
  readonly relay: Relay;
}

interface Caller {
  /** On the monotonic clock, in milliseconds. Default: now. */
  readonly arrivedMs?: number;
  answer(reply: PeerReply): void;
  fail(error: unknown): void;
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

/**
 * The calls that a node answers under the ring of an older release. They touch no key, and the raise of that ring may
 * need them. A relayed call is checked like that of a client.
 */
const BEFORE_THE_RAISE: readonly PeerCall["body"]["case"][] = [
  "swim",
  "probe",
  "ring",
  "register",
  "ringReport",
  "report",
  "logLevel",
  "relayed",
  "join",
  "users",
  "buckets",
];

/** Answers every call from another node, or has it answered by the part of this node that it is for. */
export class PeerService {
  readonly #parts: PeerServiceParts;

  constructor(parts: PeerServiceParts) {
    this.#parts = parts;
  }

  /** Answers the call now or later, or throws. `from` is the address at which the calling node listens. */
  take(call: PeerCall, from: string, session: object, caller: Caller): void {
    const { id, body, traceparent } = call;
    const answer = (value: object): void => caller.answer(replyOf(id, body.case, value));
    const fail = (error: unknown): void => caller.fail(error);
    const { cluster } = this.#parts;
    if (!cluster.isRaised && cluster.hasRing && !BEFORE_THE_RAISE.includes(body.case)) {
      answer(failure(Error_Code.NOT_READY, "this node still has the ring of an older release"));
      return;
    }
    if (body.case !== undefined && isForwarded(body.case)) {
      const { era, asFallback = false } = call;
      const forwarded = { receivedInEra: era && eraFromWire(era), asFallback, traceparent };
      const facts = { arrivedMs: caller.arrivedMs, forwarded, traceparent, answer, fail };
      this.#parts.clients.path.take(body.case, body.value as RequestOf<RequestKind>, facts);
      return;
    }
    const isTraced = traceparent !== undefined && (body.case === "merge" || body.case === "read");
    const later =
      call.isTransfer || isTraced
        ? this.#answerWatched(call, from, session)
        : this.#answer(call, from, session, answer);
    later?.then(answer).catch(fail);
  }

  /** The calls of usual requests end with `answer`. All others return a promise. */
  #answer(
    call: PeerCall,
    from: string,
    session: object,
    answer: (value: object) => void,
  ): Promise<object> | undefined {
    const { body, timeoutMs, traceparent } = call;
    const { rowService, installedRing, linearizableKeyService, clients, journalWaits } =
      this.#parts;
    switch (body.case) {
      case "merge":
        return body.value.relay === undefined
          ? void rowService.merge(body.value, answer)
          : rowService.relay(body.value, timeoutMs);
      case "read":
        return void rowService.read(body.value, answer);
      case "linearizableKey":
        if (installedRing.ring === undefined) return Promise.resolve(withoutRing());
        return void linearizableKeyService.answer(body.value, answer);
      case "awaitChange": {
        const { journal } = body.value;
        return clients.longPolls.hold({ caller: session }, (poll) =>
          journal
            ? journalWaits.answer(journal, poll)
            : clients.watches.awaitChange(body.value, poll),
        );
      }
      case "relayed":
        return this.#parts.relay.answer(body.value, traceparent);
      default:
        return this.#answerOther(body, from);
    }
  }

  /**
   * Answers a transfer, or a merge or a read that belongs to a trace. The caller of a transfer cannot tell a slow link
   * from a disk that hangs, so this node tells it.
   */
  async #answerWatched(call: PeerCall, from: string, session: object): Promise<object> {
    const { spans, timers } = this.#parts;
    const { body, timeoutMs, traceparent, isTransfer } = call;
    const name = body.case === "merge" ? mergeKindOf(body.value) : body.case === "read" && "read";
    const span =
      name && traceparent !== undefined ? spans?.begin(name, {}, traceparent) : undefined;
    const work = new Promise<object>((answer, fail) =>
      this.#answer(call, from, session, answer)?.then(answer, fail),
    );
    const [value] = isTransfer ? await withinTime(timers, timeoutMs, [work]) : [await work];
    const { refusal, detail } = (value ?? {}) as Partial<MergeRowResult>;
    span?.end(refusal === 0 ? "ok" : "refused", refusal ? detail : undefined);
    return value ?? failure(Error_Code.UNAVAILABLE, `its work was not done within ${timeoutMs} ms`);
  }

  /** Answers a call of this node to itself as a session would: within the timeout, and without rejecting. */
  async answerSelf(body: PeerCall["body"], timeoutMs: number): Promise<CallResult<PeerReply>> {
    const { config, timers, onEvent } = this.#parts;
    const call: PeerCall = { $typeName: "coterie.v1.PeerCall", id: 0, timeoutMs, body };
    const answer = async (): Promise<PeerReply> => {
      try {
        return await new Promise((answer, fail) =>
          this.take(call, config.address, this, { answer, fail }),
        );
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

  async #answerOther(
    { case: kind, value }: Exclude<PeerCall["body"], { case: DirectKind }>,
    from: string,
  ): Promise<object> {
    const { installedRing, answerers } = this.#parts;
    if (kind === undefined) {
      const detail = "this node does not know the call: the other runs a newer version";
      return failure(Error_Code.INVALID, detail);
    }
    if (installedRing.ring === undefined && NEED_A_RING.includes(kind)) return withoutRing();
    return answerers[kind as keyof Answerers](value as never, from);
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
