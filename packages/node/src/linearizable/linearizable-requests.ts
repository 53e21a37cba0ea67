import { type NodeId, type Random, randomBytes, toHex } from "@coterie/core";
import { ALL_REGIONS } from "@coterie/hash-ring/internal";
import {
  type ChangeOutcome,
  type LinearizableCoordinator,
  type LinearizableKey,
  type LinearizableState,
  lastVersion,
  type ReadOutcome,
  visibleVersion,
} from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import { homeRingOf } from "@coterie/shard-engine/internal";
import {
  type DeleteRequest,
  Error_Code,
  type GetResponse,
  type PutRequest,
  type UpdateRequest,
  WriteEffect,
} from "@coterie/wire";
import { Regions } from "@coterie/wire/internal";
import type { Cluster } from "../cluster/cluster.ts";
import type { Peers } from "../cluster/peers.ts";
import { askCoordinators, type ForwardingParts } from "../forwarding/ask-coordinators.ts";
import { contentOf, siblingOf } from "../wire/content.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { whyNotForLinearizableKey } from "../wire/request-checks.ts";
import {
  type AnswerOf,
  isDelete,
  isPut,
  isUpdate,
  isWrite,
  type RequestKind,
  type RequestOf,
} from "../wire/request-kinds.ts";
import { receiptToWire, type WriteResponse } from "../wire/write-response.ts";

export interface LinearizableRequestsParts extends ForwardingParts {
  readonly random: Random;
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: Pick<Peers, "call" | "refuses" | "longestRoundTripMs">;
  readonly linearizableCoordinator: LinearizableCoordinator;
}

/** A request for a linearizable key that has passed the common checks. */
export interface LinearizableRequest<Kind extends RequestKind = RequestKind> {
  readonly kind: Kind;
  readonly request: RequestOf<Kind>;
  readonly key: LinearizableKey;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /** Another node has forwarded the request, so this node coordinates it. */
  readonly isForwarded: boolean;
}

const NOTHING = new Uint8Array(0);

/**
 * What the refusal of a coordinator means. `final`: another one would refuse as well. `passing`: the next one is asked,
 * and the refusal says only when to try again. `other`: the next one is asked. Codes of newer nodes count as `other`.
 */
const MEANINGS: Readonly<Record<Error_Code, "final" | "passing" | "other">> = {
  [Error_Code.UNSPECIFIED]: "other",
  [Error_Code.INVALID]: "final",
  [Error_Code.UNAVAILABLE]: "other",
  [Error_Code.IN_DOUBT]: "other",
  [Error_Code.OVERLOADED]: "passing",
  [Error_Code.BUCKET_EXISTS]: "other",
  [Error_Code.BUCKET_UNKNOWN]: "other",
  [Error_Code.NOT_READY]: "passing",
  [Error_Code.WRONG_CLUSTER]: "other",
  [Error_Code.INTERNAL]: "other",
  [Error_Code.NOT_PRIMARY]: "other",
  [Error_Code.VERSION_MISMATCH]: "final",
  [Error_Code.FENCED]: "final",
  [Error_Code.BEHIND]: "final",
  [Error_Code.CURSOR_EXPIRED]: "final",
  [Error_Code.FORBIDDEN]: "final",
};

/**
 * Answers requests for linearizable keys. The first primary that can be reached coordinates all requests for a key,
 * because it then remembers the key's state. Answers are right whoever coordinates.
 */
export class LinearizableRequests {
  readonly #parts: LinearizableRequestsParts;

  constructor(parts: LinearizableRequestsParts) {
    this.#parts = parts;
  }

  /** Answers a request here, or lets the coordinator of its key answer it. */
  answer<Kind extends RequestKind>(
    asked: LinearizableRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { request } = asked;
    const why = whyInvalid(request) ?? this.#whyNotInEachRegion(asked);
    if (why !== undefined) return Promise.resolve(failure(Error_Code.INVALID, why));
    this.#fillInIdAndEpoch(request);
    const { isForwarded, key, kind } = asked;
    const { self } = this.#parts;
    const isPrimary = this.#primaries(key).includes(self);
    if (!isForwarded) {
      const readsHere = kind === "get" && (isPrimary || this.#isSpread(key));
      return readsHere ? this.#readHere(asked) : this.#route(asked);
    }
    if (isPrimary) return this.#coordinate(asked, request);
    const sentence = `node ${self} keeps no copy of the key under its ring`;
    return Promise.resolve(failure(Error_Code.NOT_PRIMARY, sentence));
  }

  /** A read sees the writes of all regions anyway. */
  #whyNotInEachRegion({ kind, request }: LinearizableRequest): string | undefined {
    if (
      request.regions !== Regions.EACH ||
      kind === "get" ||
      this.#parts.cluster.ring.regions.length === 1
    )
      return undefined;
    return `bucket "${request.bucket}" is linearizable, so a write has one majority, and no quorum in each region: leave that option out. To outlast the loss of one of three regions, use a bucket with the home "all"`;
  }

  /** A majority of such a key is one long trip away. Through its coordinator, it could be two. */
  #isSpread({ row }: LinearizableKey): boolean {
    return homeRingOf(this.#parts.cluster.ring, row).regions.includes(ALL_REGIONS);
  }

  /** Lets one primary after the other coordinate the request, until one has an answer. */
  async #route<Kind extends RequestKind>(
    asked: LinearizableRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self } = this.#parts;
    const { key, kind, request } = asked;
    let routings = 1;
    const routed = { kind, request, target: asked, isInDoubt: false };
    const { answer, refusals, isInDoubt } = await askCoordinators(this.#parts, routed, {
      nodes: this.#coordinators(key),
      coordinateHere: (attempt) => this.#coordinate(asked, attempt),
      isSpread: this.#isSpread(key),
      refusalIn: refusalOfOlderRing,
      after: (code, rest) => {
        if (code !== Error_Code.NOT_PRIMARY) return MEANINGS[code] === "final" ? undefined : rest;
        // Under the newer ring, others may have to coordinate.
        return routings++ < ROUTINGS_MAX ? this.#coordinators(key) : [];
      },
    });
    if (answer !== undefined) return answer;
    const refusal = refusals.at(-1);
    const wasTried = isWrite(request) && request.retry;
    // An earlier attempt may have been carried out, whatever became of this one. A full node only asks for patience.
    const isPassing = refusal !== undefined && MEANINGS[refusal.code] === "passing";
    if (isInDoubt || (wasTried && !isPassing)) return inDoubt(request, refusal);
    return (
      refusal ??
      failure(
        Error_Code.UNAVAILABLE,
        `none of the key's replicas (${this.#primaries(key).join(", ")}) can be reached from ${self}: nothing was done`,
      )
    );
  }

  /** Any primary can read, as long as the replicas agree. Otherwise the get goes to the key's coordinator. */
  #readHere<Kind extends RequestKind>(
    asked: LinearizableRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { key, deadlineMs } = asked;
    const { linearizableCoordinator, clock } = this.#parts;
    const monotonicMs = clock.monotonicMs();
    const untilMs = monotonicMs + (deadlineMs - monotonicMs) / 2;
    return linearizableCoordinator.readQuietly(key, untilMs).then((outcome) => {
      const read = outcome && answerToRead(outcome);
      const isRead = read !== undefined && !isFailure(read);
      return isRead ? (read as AnswerOf<Kind>) : this.#route(asked);
    });
  }

  #coordinate<Kind extends RequestKind>(
    asked: LinearizableRequest<Kind>,
    request: RequestOf<Kind>,
  ): Promise<AnswerOf<Kind> | Failure>;
  #coordinate(asked: LinearizableRequest, request: RequestOf<RequestKind>): Promise<object> {
    const { linearizableCoordinator, clock } = this.#parts;
    switch (asked.kind) {
      case "get":
        return linearizableCoordinator.read(asked.key, asked.deadlineMs).then(answerToRead);
      case "put": {
        const put = request as PutRequest;
        return this.#write("coterie.v1.PutResponse", asked, put, {
          writtenAtMs: clock.nowMs(),
          ...contentOf(put),
        });
      }
      case "delete":
        return this.#write("coterie.v1.DeleteResponse", asked, request as DeleteRequest, undefined);
      default:
        return Promise.resolve(
          failure(Error_Code.INVALID, `a linearizable key takes no ${asked.kind}`),
        );
    }
  }

  #write<Name extends string>(
    $typeName: Name,
    { key, deadlineMs }: LinearizableRequest,
    request: PutRequest | DeleteRequest,
    content: LinearizableState["content"],
  ): Promise<WriteResponse<Name> | Failure> {
    const change = {
      operationId: toHex(request.operationId),
      retry: request.retry,
      sinceEpoch: request.sinceEpoch ?? 0,
      ifVersion: request.ifVersion,
      fence: request.fence,
      content,
    };
    return this.#parts.linearizableCoordinator
      .change(key, change, deadlineMs)
      .then((outcome) => answerToWrite($typeName, request, outcome));
  }

  /** The primaries that may coordinate, the first one first. Those that are known to be down come last. */
  #coordinators(key: LinearizableKey): readonly NodeId[] {
    const { self, peers } = this.#parts;
    const primaries = this.#primaries(key);
    const isDown = (id: NodeId): boolean => id !== self && peers.refuses(id);
    return [...primaries.filter((id) => !isDown(id)), ...primaries.filter(isDown)];
  }

  #primaries({ row, n }: LinearizableKey): readonly NodeId[] {
    const ring = homeRingOf(this.#parts.cluster.ring, row);
    return ring.readGroups(partitionOfRow(row, ring.record.partitions), n)[0]!;
  }

  /** Gives a write the id and the epoch that all its attempts have, if the client has not. */
  #fillInIdAndEpoch(request: RequestOf<RequestKind>): void {
    if (!isPut(request) && !isDelete(request)) return;
    const { cluster, random } = this.#parts;
    if (!request.retry) request.sinceEpoch ??= cluster.ring.record.epoch;
    if (request.operationId.length === 0) request.operationId = randomBytes(random, 16);
  }
}

/** How often one request may be routed, if the ring changes again and again. */
const ROUTINGS_MAX = 16;

/** An answer without a version is of an ordinary bucket with the same name, which the newer ring hides. */
function refusalOfOlderRing(answer: object, node: NodeId): Failure | undefined {
  if ("version" in answer && answer.version !== undefined) return undefined;
  const why = `node ${node} has an older ring, in which the bucket is not linearizable`;
  return failure(Error_Code.NOT_PRIMARY, why);
}

/** Says what is wrong with a request for a linearizable key, after `whyInvalidRequest` has found nothing. */
function whyInvalid(request: RequestOf<RequestKind>): string | undefined {
  if (isUpdate(request)) return noDataTypes(request);
  const ordinary = whyNotForLinearizableKey(request);
  if (ordinary !== undefined || !(isPut(request) || isDelete(request))) return ordinary;
  for (const [name, value] of [
    ["if_version", request.ifVersion],
    ["fence", request.fence],
    ["since_epoch", request.sinceEpoch],
  ] as const) {
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= 0)) {
      const what = name === "since_epoch" ? "epoch of the ring" : "version of a key";
      return `${name}=${value} is no ${what}`;
    }
  }
  return undefined;
}

function noDataTypes({ bucket }: UpdateRequest): string {
  return `bucket "${bucket}" is linearizable, and has no data types: read the key, and put its new value with the version of that read`;
}

function answerToRead(outcome: ReadOutcome): GetResponse | Failure {
  if (outcome.type === "failed") return failed(outcome);
  const { state, receipt } = outcome;
  const content = state?.content;
  const siblings = content === undefined ? [] : [siblingOf(content, content.writtenAtMs)];
  const answer: GetResponse = {
    $typeName: "coterie.v1.GetResponse",
    siblings,
    context: NOTHING,
    receipt: receiptToWire(receipt),
    next: NOTHING,
    continues: false,
    version: visibleVersion(state),
  };
  if (content === undefined) answer.lastVersion = lastVersion(state, receipt.epoch);
  return answer;
}

function answerToWrite<Name extends string>(
  $typeName: Name,
  request: PutRequest | DeleteRequest,
  outcome: ChangeOutcome,
): WriteResponse<Name> | Failure {
  switch (outcome.type) {
    case "ok": {
      const { version, effect, receipt } = outcome;
      return {
        $typeName,
        context: NOTHING,
        receipt: receiptToWire(receipt),
        attemptedAgain: request.retry,
        effect: effect === "written" ? WriteEffect.WRITTEN : WriteEffect.UNCHANGED,
        version,
      };
    }
    case "versionMismatch": {
      const { version } = outcome;
      const has = version === 0 ? "the key is absent" : `the key has version ${version}`;
      const detail = `${has}, and the write asked for ${request.ifVersion === 0 ? "an absent one" : `version ${request.ifVersion}`}: nothing was written. Read it, and decide again`;
      return failure(Error_Code.VERSION_MISMATCH, detail, { version });
    }
    case "fenced":
      return failure(
        Error_Code.FENCED,
        `a write or delete with fence ${outcome.fence} came before this one, which has ${request.fence}: nothing was written. The lock has another holder by now`,
      );
    case "inDoubt":
      return failure(Error_Code.IN_DOUBT, outcome.detail, {
        required: outcome.required,
        received: outcome.received,
        operationId: request.operationId,
      });
    case "failed":
      return failed(outcome);
  }
}

function inDoubt(request: RequestOf<RequestKind>, last: Failure | undefined): Failure {
  const detail =
    last?.code === Error_Code.IN_DOUBT
      ? last.message
      : "an attempt at the write was not answered, and may have been carried out: retry with the same operation id";
  const operationId = isWrite(request) ? request.operationId : NOTHING;
  return failure(Error_Code.IN_DOUBT, detail, { operationId });
}

function failed({
  reason,
  required,
  received,
  detail,
}: Extract<ReadOutcome, { type: "failed" }>): Failure {
  const code = reason === "overloaded" ? Error_Code.OVERLOADED : Error_Code.UNAVAILABLE;
  return failure(code, detail, { required, received });
}
