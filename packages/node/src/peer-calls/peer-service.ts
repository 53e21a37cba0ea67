import { create } from "@bufbuild/protobuf";
import { assertNever } from "@coterie/core";
import type { Rejection } from "@coterie/peer-session";
import {
  Error_Code,
  type LinearizableCall,
  type LinearizableResult,
  type MergeRow,
  NodeReportSchema,
  type PeerCall,
  type PeerReply,
  PeerReplySchema,
  RegisterReplySchema,
  SwimReceivedSchema,
} from "@coterie/wire";
import type { Users } from "../access/users.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { Membership } from "../cluster/membership.ts";
import type { CollectionParticipant } from "../collection/collection-participant.ts";
import type { LinearizableKeyService } from "../linearizable/linearizable-key-service.ts";
import type { SpanName, Spans } from "../observation/spans.ts";
import type { LogLevels } from "../operators/log-levels.ts";
import type { NodeReporter } from "../operators/node-reporter.ts";
import type { RepairOperations } from "../operators/repair-operations.ts";
import type { PartitionService } from "../replicas/partition-service.ts";
import type { RowService } from "../replicas/row-service.ts";
import type { ClientService } from "../requests/client-service.ts";
import type { RingChangeReporter } from "../ring/changes/ring-change-reporter.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";
import type { AdmissionService } from "../start/admission-service.ts";
import type { RingRegisterAcceptor } from "../storage/ring-register-acceptor.ts";
import { eraFromWire } from "../wire/era.ts";
import { failure, isFailure } from "../wire/failure.ts";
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
  readonly reporter: NodeReporter;
  readonly partitionService: PartitionService;
  readonly repairs: Pick<RepairOperations, "answer">;
  readonly logLevels: Pick<LogLevels, "answer">;
  readonly membership: Membership;
  readonly admissionService: Pick<AdmissionService, "answer">;
  readonly spans: Spans | undefined;
}

/** Calls that are about the ring and its partitions. Others may send them before this node has a ring. */
const NEED_A_RING: readonly PeerCall["body"]["case"][] = [
  "ringReport",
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
  answer(call: PeerCall, from: string): PeerReply | Promise<PeerReply> {
    const { id, body, traceparent } = call;
    const { rowService } = this.#parts;
    switch (body.case) {
      case "merge":
        return traceparent === undefined
          ? rowService.merge(body.value, id)
          : this.#watch(mergeKindOf(body.value), traceparent, () =>
              rowService.merge(body.value, id),
            );
      case "read":
        return traceparent === undefined
          ? rowService.read(body.value, id)
          : this.#watch("read", traceparent, async () => rowService.read(body.value, id));
      case "linearizableKey":
        return this.#answerForKey(body.value, id);
      default:
        return this.#answerBody(body, call, from).then((answered) => replyOf(id, answered));
    }
  }

  #answerForKey(call: LinearizableCall, id: number): PeerReply | Promise<PeerReply> {
    const { installedRing, linearizableKeyService } = this.#parts;
    if (installedRing.ring === undefined) return replyOf(id, withoutRing());
    const reply = (value: LinearizableResult) => replyOf(id, { case: "linearizableKey", value });
    const result = linearizableKeyService.answer(call);
    return result instanceof Promise ? result.then(reply) : reply(result);
  }

  /** Answers all calls but those that go with every put and get. */
  async #answerBody(
    body: Exclude<PeerCall["body"], { case: "merge" | "read" | "linearizableKey" }>,
    { era, asFallback, traceparent }: Pick<PeerCall, "era" | "asFallback" | "traceparent">,
    from: string,
  ): Promise<PeerReply["body"]> {
    const { installedRing } = this.#parts;
    if (installedRing.ring === undefined && NEED_A_RING.includes(body.case)) return withoutRing();
    const receivedInEra = era && eraFromWire(era);
    const forwarded = { receivedInEra, asFallback: asFallback === true, traceparent };
    switch (body.case) {
      case "swim":
        this.#parts.membership.receive(from, body.value.message);
        return { case: "swim", value: create(SwimReceivedSchema) };
      case "join": {
        const joined = await this.#parts.admissionService.answer(body.value);
        return isFailure(joined)
          ? { case: "error", value: joined }
          : { case: "join", value: joined };
      }
      case "buckets":
        return { case: "buckets", value: await this.#parts.buckets.exchange(body.value) };
      case "users":
        return { case: "users", value: await this.#parts.users.exchange(body.value) };
      case "ring":
        return { case: "ring", value: await this.#parts.ringGossip.exchange(body.value) };
      case "ringReport":
        return {
          case: "ringReport",
          value: reportToWire(await this.#parts.changeReporter.report()),
        };
      case "register": {
        const reply = await this.#parts.acceptor.answer(body.value);
        return { case: "register", value: create(RegisterReplySchema, reply && { reply }) };
      }
      case "put": {
        const value = await this.#parts.clients.coordinateForwarded("put", body.value, forwarded);
        return isFailure(value) ? { case: "error", value } : { case: "put", value };
      }
      case "get": {
        const value = await this.#parts.clients.coordinateForwarded("get", body.value, forwarded);
        return isFailure(value) ? { case: "error", value } : { case: "get", value };
      }
      case "delete": {
        const value = await this.#parts.clients.coordinateForwarded(
          "delete",
          body.value,
          forwarded,
        );
        return isFailure(value) ? { case: "error", value } : { case: "delete", value };
      }
      case "update": {
        const value = await this.#parts.clients.coordinateForwarded(
          "update",
          body.value,
          forwarded,
        );
        return isFailure(value) ? { case: "error", value } : { case: "update", value };
      }
      case "scan":
        return { case: "scan", value: await this.#parts.partitionService.scan(body.value) };
      case "roots":
        return {
          case: "roots",
          value: await this.#parts.partitionService.compareRoots(body.value),
        };
      case "leaves":
        return {
          case: "leaves",
          value: await this.#parts.partitionService.exchangeLeaves(body.value),
        };
      case "repair":
        return { case: "repair", value: this.#parts.repairs.answer(body.value) };
      case "logLevel": {
        const value = this.#parts.logLevels.answer(body.value);
        return isFailure(value) ? { case: "error", value } : { case: "logLevel", value };
      }
      case "scanLinearizableKeys":
        return {
          case: "scanLinearizableKeys",
          value: await this.#parts.linearizableKeyService.scan(body.value),
        };
      case "collection":
        return {
          case: "collection",
          value: await this.#parts.collectionParticipant.answer(body.value),
        };
      case "explain":
        return { case: "explain", value: await this.#parts.rowService.explain(body.value.row) };
      case "report":
        return {
          case: "report",
          value: create(NodeReportSchema, await this.#parts.reporter.report()),
        };
      case undefined:
        return {
          case: "error",
          value: failure(
            Error_Code.INVALID,
            "this node does not know the call: the other runs a newer version",
          ),
        };
      default:
        return assertNever(body);
    }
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

function replyOf(id: number, body: PeerReply["body"]): PeerReply {
  return { $typeName: "coterie.v1.PeerReply", id, body };
}

/** The answer to a call that the session has refused. While this node stops, another one may accept the call. */
export function rejectedCall({ id }: PeerCall, { type, detail }: Rejection): PeerReply {
  const code = type === "draining" ? Error_Code.NOT_READY : Error_Code.INTERNAL;
  return create(PeerReplySchema, { id, body: { case: "error", value: failure(code, detail) } });
}

function withoutRing(): PeerReply["body"] {
  return { case: "error", value: failure(Error_Code.NOT_READY, "this node has no ring yet") };
}
