import { create } from "@bufbuild/protobuf";
import type { Rejection } from "@coterie/peer-session";
import {
  Error_Code,
  type LinearizableCall,
  type LinearizableResult,
  type MergeRow,
  NodeReportSchema,
  type PeerCall,
  type PeerReply,
  RegisterReplySchema,
  SwimReceivedSchema,
} from "@coterie/wire";
import type { Users } from "../access/users.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { Membership } from "../cluster/membership.ts";
import type { CollectionParticipant } from "../collection/collection-participant.ts";
import { readJournals } from "../feed/ask-journals.ts";
import type { LinearizableKeyService } from "../linearizable/linearizable-key-service.ts";
import type { SpanName, Spans } from "../observation/spans.ts";
import type { TrafficCounter } from "../observation/traffic-counter.ts";
import { isForwarded } from "../operations/operations.ts";
import { countBuckets } from "../operators/bucket-sizes.ts";
import type { LogLevels } from "../operators/log-levels.ts";
import type { NodeReporter } from "../operators/node-reporter.ts";
import type { RepairOperations } from "../operators/repair-operations.ts";
import type { PartitionService } from "../replicas/partition-service.ts";
import type { RowService } from "../replicas/row-service.ts";
import type { ClientService } from "../requests/client-service.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";
import type { RingChangeReporter } from "../ring-changes/ring-change-reporter.ts";
import type { AdmissionService } from "../start/admission-service.ts";
import type { NodeStore } from "../storage/node-store.ts";
import type { RingRegisterAcceptor } from "../storage/ring-register-acceptor.ts";
import { eraFromWire } from "../wire/era.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import type {
  PeerAnswers,
  PeerCallKind,
  PeerRequests,
  RequestKind,
  RequestOf,
} from "../wire/request-kinds.ts";
import { reportToWire } from "../wire/ring-report.ts";

export interface PeerServiceParts {
  readonly buckets: Pick<Buckets, "exchange">;
  readonly rowService: RowService;
  readonly linearizableKeyService: LinearizableKeyService;
  readonly users: Pick<Users, "exchange">;
  readonly clients: ClientService;
  readonly collectionParticipant: Pick<CollectionParticipant, "answer">;
  readonly installedRing: Pick<InstalledRing, "ring">;
  readonly ringGossip: Pick<RingGossip, "exchange">;
  readonly acceptor: RingRegisterAcceptor;
  readonly changeReporter: RingChangeReporter;
  readonly store: NodeStore;
  readonly reporter: NodeReporter;
  readonly partitionService: PartitionService;
  readonly repairs: Pick<RepairOperations, "answer">;
  readonly logLevels: Pick<LogLevels, "answer">;
  readonly traffic: TrafficCounter;
  readonly membership: Membership;
  readonly admissionService: Pick<AdmissionService, "answer">;
  readonly spans: Spans | undefined;
}

type Answerer<Request, Answer> = (
  parts: PeerServiceParts,
  request: Request,
  from: string,
) => Answer | Failure | Promise<Answer | Failure>;

/** The calls that go with every put and get. `PeerService` answers them itself, without a promise if it can. */
type FrequentKind = "merge" | "read" | "linearizableKey";

/** Who answers each call. Forwarded requests of clients are in the table of operations. */
const ANSWERERS: {
  readonly [Kind in Exclude<PeerCallKind, FrequentKind | RequestKind | "awaitChange">]: Answerer<
    PeerRequests[Kind],
    PeerAnswers[Kind]
  >;
} = {
  swim: ({ membership }, { message }, from) => {
    membership.receive(from, message);
    return create(SwimReceivedSchema);
  },
  join: ({ admissionService }, request) => admissionService.answer(request),
  buckets: ({ buckets }, theirs) => buckets.exchange(theirs),
  users: ({ users }, theirs) => users.exchange(theirs),
  ring: ({ ringGossip }, theirs) => ringGossip.exchange(theirs),
  ringReport: async ({ changeReporter }) => reportToWire(await changeReporter.report()),
  register: async ({ acceptor }, request) => {
    const reply = await acceptor.answer(request);
    return create(RegisterReplySchema, reply && { reply });
  },
  readRange: ({ rowService }, question) => rowService.readRange(question),
  scan: ({ partitionService }, request) => partitionService.scan(request),
  roots: ({ partitionService }, request) => partitionService.compareRoots(request),
  leaves: ({ partitionService }, request) => partitionService.exchangeLeaves(request),
  scanLinearizableKeys: (parts, request) => parts.linearizableKeyService.scan(request),
  collection: ({ collectionParticipant }, request) => collectionParticipant.answer(request),
  repair: ({ repairs }, request) => repairs.answer(request),
  logLevel: ({ logLevels }, request) => logLevels.answer(request),
  journal: ({ store }, request) => readJournals(store, request),
  countBuckets: ({ store }) => countBuckets(store),
  traffic: ({ traffic }, { period }) => traffic.report(period),
  explain: ({ rowService }, { row }) => rowService.explain(row),
  report: async ({ reporter }) => create(NodeReportSchema, await reporter.report()),
};

/** Calls that are about the ring and its partitions. Others may send them before this node has a ring. */
const NEED_A_RING: readonly PeerCall["body"]["case"][] = [
  "ringReport",
  "readRange",
  "scan",
  "roots",
  "leaves",
  "repair",
  "explain",
  "scanLinearizableKeys",
];

/** Answers every call from another node, or has it answered by the part of this node that it is for. */
export class PeerService {
  readonly #parts: PeerServiceParts;

  constructor(parts: PeerServiceParts) {
    this.#parts = parts;
  }

  /** `from` is the address at which the calling node listens. */
  answer(call: PeerCall, from: string, session: object): PeerReply | Promise<PeerReply> {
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
        return longPolls
          .hold({ caller: session }, (poll) => watches.awaitChange(body.value, poll))
          .then((answer) => replyOf(id, body.case, answer));
      }
      default:
        return this.#answerOther(body, call, from).then((answer) => replyOf(id, body.case, answer));
    }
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
    { case: kind, value }: Exclude<PeerCall["body"], { case: FrequentKind | "awaitChange" }>,
    { era, asFallback = false, traceparent }: PeerCall,
    from: string,
  ): Promise<object> {
    const { installedRing, clients } = this.#parts;
    if (kind === undefined) {
      const detail = "this node does not know the call: the other runs a newer version";
      return failure(Error_Code.INVALID, detail);
    }
    if (installedRing.ring === undefined && NEED_A_RING.includes(kind)) return withoutRing();
    if (!isForwarded(kind)) return ANSWERERS[kind](this.#parts, value as never, from);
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
