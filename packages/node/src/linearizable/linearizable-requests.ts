import { durationToText, type NodeId, type Random, randomBytes, toHex } from "@coterie/core";
import { ALL_REGIONS } from "@coterie/hash-ring/internal";
import type {
  ChangeOutcome,
  Increment,
  LinearizableContent,
  LinearizableCoordinator,
  LinearizableKey,
  ReadOutcome,
} from "@coterie/quorum";
import {
  type Intents,
  lastVersion,
  mayHaveExpired,
  type VisibleRead,
  visibleVersion,
} from "@coterie/quorum/internal";
import { homeRingOf } from "@coterie/shard-engine";
import { Error_Code, type GetResponse, type PutRequest, Regions, WriteEffect } from "@coterie/wire";
import { askCoordinators, type ForwardingParts } from "../cluster/forwarding/ask-coordinators.ts";
import type { ClockCheck } from "../cluster/peers/clock-check.ts";
import type { Cluster } from "../cluster/peers/cluster.ts";
import type { Peers } from "../cluster/peers/peers.ts";
import { siblingOf } from "../local/wire/content.ts";
import {
  expiryUnsure,
  type Failure,
  failure,
  isFailure,
  WHY_FENCED,
} from "../local/wire/failure.ts";
import {
  type AnswerOf,
  isWrite,
  type RequestKind,
  type RequestOf,
} from "../local/wire/request-kinds.ts";
import { receiptToWire, type WriteResponse } from "../local/wire/write-response.ts";
import { coordinatorsOf, primariesOf } from "./key-coordinators.ts";
import type { LeaseAges } from "./lease-ages.ts";
import { failureOf } from "./linearizable-messages.ts";
import type { LinearizableRanges } from "./linearizable-ranges.ts";

export interface LinearizableRequestsParts extends ForwardingParts {
  readonly random: Random;
  readonly clockCheck: Pick<
    ClockCheck,
    "clusterMs" | "latestMs" | "mayHaveExpired" | "unsureUntilMs"
  >;
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: ForwardingParts["peers"] & Pick<Peers, "refuses" | "isThin">;
  readonly linearizableCoordinator: LinearizableCoordinator;
  readonly intents: Pick<Intents, "lookThrough" | "pass">;
  readonly ranges: Pick<LinearizableRanges, "read">;
  readonly leaseAges: Pick<LeaseAges, "ageMsOf">;
}

/** The part of a `KeyRequest` that a linearizable key needs. The request has passed the common checks. */
export interface LinearizableRequest<Kind extends RequestKind> {
  readonly kind: Kind;
  readonly message: RequestOf<Kind>;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /** Set if another node has forwarded the request, so this node coordinates it. */
  readonly forwarded?: object | undefined;
  readonly finish: (answer: AnswerOf<Kind> | Failure) => void;
  readonly fail: (error: unknown) => void;
}

/** One attempt at a request, with this node as its coordinator. It ends with `answer`, or the request's `fail`. */
type Attempt<Kind extends RequestKind> = (
  message: RequestOf<Kind>,
  answer: (answer: AnswerOf<Kind> | Failure) => void,
) => void;

/** The fields that puts, deletes and increments share. */
type ChangeRequest = Pick<
  PutRequest,
  | "operationId"
  | "retry"
  | "ifVersion"
  | "fence"
  | `${"since" | "known"}Version`
  | "sinceEpoch"
  | "voidBelow"
>;
type Changed = Extract<ChangeOutcome, { type: "ok" }>;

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
  [Error_Code.OUT_OF_RANGE]: "final",
  [Error_Code.NOT_A_NUMBER]: "final",
  [Error_Code.BEHIND]: "final",
  [Error_Code.CURSOR_EXPIRED]: "final",
  [Error_Code.FORBIDDEN]: "final",
};

/**
 * Answers requests for linearizable keys. The first primary that is not late coordinates all requests for a key,
 * because it then remembers the key's state. Answers are right whoever coordinates.
 */
export class LinearizableRequests {
  readonly #parts: LinearizableRequestsParts;

  constructor(parts: LinearizableRequestsParts) {
    this.#parts = parts;
  }

  /** Any primary can read, as long as the replicas agree. Otherwise the get goes to the key's coordinator. */
  get(request: LinearizableRequest<"get">, key: LinearizableKey): void {
    const { self, linearizableCoordinator, clock, clockCheck, intents, leaseAges } = this.#parts;
    const { message, deadlineMs, forwarded, finish, fail } = request;
    const answerOf = (read: VisibleRead): GetResponse | Failure => {
      if (read.type === "failed") return failureOf(read);
      if (mayHaveExpired(read.state, clockCheck)) return expiryUnsure();
      return answerToRead(read, leaseAges.ageMsOf(message.bucket, key.rowKey, read.state));
    };
    const answerWith = (read: ReadOutcome, answer: typeof finish): void => {
      if (read.type !== "ok" || read.state?.intent === undefined) answer(answerOf(read));
      else
        intents
          .lookThrough(key, read, { deadlineMs, isHasty: true })
          .then(answerOf)
          .then(answer, fail);
    };
    const atCoordinator = (): void =>
      this.#atCoordinator(request, key, (_, answer) => {
        linearizableCoordinator
          .read(key, deadlineMs)
          .then((read) => answerWith(read, answer))
          .catch(fail);
      });
    const readsHere =
      !forwarded && (primariesOf(this.#parts, key).includes(self) || this.#isSpread(key));
    if (!readsHere) return void atCoordinator();
    const untilMs = (clock.monotonicMs() + deadlineMs) / 2;
    linearizableCoordinator.beginQuietRead(key, untilMs, (read) =>
      read?.type === "ok" ? answerWith(read, finish) : atCoordinator(),
    );
  }

  range(
    { message, deadlineMs, finish }: LinearizableRequest<"getRange">,
    key: LinearizableKey,
  ): Promise<void> {
    return this.#parts.ranges.read(message, key, deadlineMs).then(finish);
  }

  /** A put, or without `value` a delete. */
  write<Kind extends "put" | "delete">(
    $typeName: AnswerOf<Kind>["$typeName"],
    request: LinearizableRequest<Kind>,
    key: LinearizableKey,
    value: Omit<LinearizableContent, "writtenAtMs"> | undefined,
  ): void {
    const { message } = request;
    if (message.regions === Regions.EACH && this.#parts.cluster.ring.regions.length > 1) {
      const why = `bucket "${message.bucket}" is linearizable, so a write has one majority, and no quorum in each region: leave that option out. To outlast the loss of one of three regions, use a bucket with the home "all"`;
      return void request.finish(failure(Error_Code.INVALID, why));
    }
    this.#change(request, key, value, undefined, ({ version, effect, receipt }, { retry }) => {
      const written: WriteResponse<typeof $typeName> = {
        $typeName,
        context: NOTHING,
        receipt: receiptToWire(receipt),
        attemptedAgain: retry,
        effect: effect === "written" ? WriteEffect.WRITTEN : WriteEffect.UNCHANGED,
        version,
      };
      return written as AnswerOf<Kind>;
    });
  }

  increment(
    request: LinearizableRequest<"increment">,
    key: LinearizableKey,
    terms: Increment,
  ): void {
    this.#change(request, key, undefined, terms, ({ value, version, receipt }) => ({
      $typeName: "coterie.v1.IncrementResponse",
      value: value!,
      version,
      receipt: receiptToWire(receipt),
    }));
  }

  #change<Kind extends "put" | "delete" | "increment">(
    request: LinearizableRequest<Kind>,
    key: LinearizableKey,
    value: Omit<LinearizableContent, "writtenAtMs"> | undefined,
    increment: Increment | undefined,
    answerOf: (changed: Changed, attempt: ChangeRequest) => AnswerOf<Kind>,
  ): void {
    const { cluster, random, clock, clockCheck, linearizableCoordinator, intents } = this.#parts;
    const { message, deadlineMs } = request;
    // All attempts of the write have the same id and epoch.
    if (!message.retry) message.sinceEpoch ??= cluster.ring.record.epoch;
    if (message.operationId.length === 0) message.operationId = randomBytes(random, 16);
    this.#atCoordinator(request, key, (attempt: ChangeRequest, answer) => {
      const change = {
        operationId: toHex(attempt.operationId),
        retry: attempt.retry,
        sinceEpoch: attempt.sinceEpoch ?? 0,
        ifVersion: attempt.ifVersion,
        sinceVersion: attempt.ifVersion ? undefined : attempt.sinceVersion,
        knownVersion: attempt.knownVersion,
        voidBelow: attempt.voidBelow,
        fence: attempt.fence,
        content: value && {
          value: value.value,
          encoding: value.encoding,
          writtenAtMs: clock.nowMs(),
          expiresAtMs: value.expiresAtMs,
        },
        increment,
      };
      const answerWith = (outcome: ChangeOutcome): void =>
        answer(
          outcome.type === "ok"
            ? answerOf(outcome, attempt)
            : refusalOf(outcome, attempt, increment, clockCheck.clusterMs || clockCheck.latestMs),
        );
      linearizableCoordinator.beginChange(key, change, deadlineMs, (outcome) => {
        if (outcome.type !== "failed" || outcome.blockedBy === undefined)
          return answerWith(outcome);
        const rival = { deadlineMs, begunAtMs: clockCheck.clusterMs };
        const again = () => linearizableCoordinator.change(key, change, deadlineMs);
        intents.pass(key, rival, again, outcome).then(answerWith).catch(request.fail);
      });
    });
  }

  /** Lets the coordinator of the key answer the request. The SDK usually sends it there. */
  #atCoordinator<Kind extends RequestKind>(
    request: LinearizableRequest<Kind>,
    key: LinearizableKey,
    attempt: Attempt<Kind>,
  ): void {
    const { self } = this.#parts;
    const { message, finish, fail } = request;
    if (request.forwarded) {
      const sentence = `node ${self} keeps no copy of the key under its ring`;
      if (primariesOf(this.#parts, key).includes(self)) attempt(message, finish);
      else finish(failure(Error_Code.NOT_PRIMARY, sentence));
      return;
    }
    const nodes = coordinatorsOf(this.#parts, key);
    const route = (ownRefusal?: Failure): void =>
      void this.#route(request, key, attempt, nodes, ownRefusal).then(finish).catch(fail);
    if (nodes[0] !== self) route();
    else
      attempt(message, (answer) =>
        isFailure(answer) && MEANINGS[answer.code] !== "final" ? route(answer) : finish(answer),
      );
  }

  /** A majority of such a key is one long trip away. Through its coordinator, it could be two. */
  #isSpread({ rowKey }: LinearizableKey): boolean {
    return homeRingOf(this.#parts.cluster.ring, rowKey).regions.includes(ALL_REGIONS);
  }

  /** Lets one primary after the other coordinate the request, until one has an answer. */
  async #route<Kind extends RequestKind>(
    { kind, message: request, deadlineMs }: LinearizableRequest<Kind>,
    key: LinearizableKey,
    attempt: Attempt<Kind>,
    nodes: readonly NodeId[],
    ownRefusal: Failure | undefined,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self } = this.#parts;
    const routed = { kind, message: request, deadlineMs, isInDoubt: false };
    let routings = 1;
    const { answer, refusals, isInDoubt } = await askCoordinators(this.#parts, routed, {
      nodes,
      ownRefusal,
      coordinateHere: (message) => new Promise((resolve) => attempt(message, resolve)),
      isSpread: this.#isSpread(key),
      refusalIn: refusalOfOlderRing,
      writeMovesAfterMs: isRepeatable(request) ? 0 : Number.POSITIVE_INFINITY,
      after: (code, rest) => {
        // A second coordinator of the key would add work, and be in the way of the first.
        if (code === Error_Code.OVERLOADED) return [];
        if (code !== Error_Code.NOT_PRIMARY) return MEANINGS[code] === "final" ? undefined : rest;
        // Under the newer ring, others may have to coordinate.
        return routings++ < ROUTINGS_MAX ? coordinatorsOf(this.#parts, key) : [];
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
        `none of the key's replicas (${primariesOf(this.#parts, key).join(", ")}) can be reached from ${self}: nothing was done`,
      )
    );
  }
}

/** How often one request may be routed, if the ring changes again and again. */
const ROUTINGS_MAX = 16;

/** Of two attempts that name one version or one floor, at most one is carried out. Without either, no second one is. */
function isRepeatable(request: object): boolean {
  const { ifVersion, sinceVersion } = request as Partial<PutRequest>;
  return !!ifVersion || sinceVersion !== undefined;
}

/** An answer without a version is of an ordinary bucket with the same name, which the newer ring hides. */
function refusalOfOlderRing(answer: object, node: NodeId): Failure | undefined {
  if ("version" in answer && answer.version !== undefined) return undefined;
  const why = `node ${node} has an older ring, in which the bucket is not linearizable`;
  return failure(Error_Code.NOT_PRIMARY, why);
}

function answerToRead(
  outcome: VisibleRead & { type: "ok" },
  ageMs: number | undefined,
): GetResponse {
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
  if (ageMs !== undefined) answer.ageMs = ageMs;
  if (outcome.isUnsettled) answer.unsettled = true;
  return answer;
}

function refusalOf(
  outcome: Exclude<ChangeOutcome, Changed>,
  request: ChangeRequest,
  increment: Increment | undefined,
  nowMs: number,
): Failure {
  switch (outcome.type) {
    case "outOfRange": {
      const { value, expiresAtMs } = outcome;
      const { by, min, max } = increment!;
      const limit = value + by < min ? `below ${min}` : `above ${max}`;
      const detail = `the key has the number ${value}, and adding ${by} would leave it ${limit}: nothing was counted`;
      if (expiresAtMs === undefined) return failure(Error_Code.OUT_OF_RANGE, detail, { value });
      const expiresInMs = Math.max(0, Math.ceil(expiresAtMs - nowMs));
      const left = durationToText(1_000 * Math.ceil(expiresInMs / 1_000));
      const expiry = expiresInMs > 0 ? `expires in ${left}` : "has expired since";
      const facts = { value, expiresAtMs, expiresInMs };
      return failure(Error_Code.OUT_OF_RANGE, `${detail}. The number ${expiry}`, facts);
    }
    case "notANumber":
      return failure(
        Error_Code.NOT_A_NUMBER,
        "the value of the key is text, bytes, or other JSON than a whole number of up to 53 bits: nothing was counted. Delete the key, or put a JSON number",
      );
    case "versionMismatch": {
      const { version, voidBelow } = outcome;
      const { ifVersion = version, knownVersion, sinceVersion = knownVersion } = request;
      const has = version === 0 ? "the key is absent" : `the key has version ${version}`;
      const advice = increment
        ? `Name the floor ${voidBelow}`
        : "Read it, and write with its version";
      const detail =
        ifVersion === version
          ? `the key takes no write with the floor ${sinceVersion}, or no longer: nothing was written. ${advice}`
          : `${has}, and the write asked for ${ifVersion === 0 ? "an absent one" : `version ${ifVersion}`}: nothing was written. Read it, and decide again`;
      return failure(Error_Code.VERSION_MISMATCH, detail, { version, voidBelow });
    }
    case "fenced":
      return failure(
        Error_Code.FENCED,
        `a write or delete with fence ${outcome.fence} came before this one, which has ${request.fence}: nothing was written. ${WHY_FENCED}`,
      );
    case "inDoubt":
      return failure(Error_Code.IN_DOUBT, outcome.detail, {
        required: outcome.required,
        received: outcome.received,
        operationId: request.operationId,
        ...(outcome.cannotTell && { cannotTell: true }),
        ...(outcome.didNothing && { didNothing: true }),
      });
    case "failed":
      return failureOf(outcome);
  }
}

function inDoubt(request: RequestOf<RequestKind>, last: Failure | undefined): Failure {
  const detail =
    last?.code === Error_Code.IN_DOUBT
      ? last.message
      : "an attempt at the write was not answered, and may have been carried out";
  const operationId = isWrite(request) ? request.operationId : NOTHING;
  return failure(Error_Code.IN_DOUBT, detail, { operationId });
}
