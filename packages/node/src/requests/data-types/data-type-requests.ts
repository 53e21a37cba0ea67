import { create } from "@bufbuild/protobuf";
import { assert, randomBytes, toHex } from "@coterie/core";
import { changeIdOf } from "@coterie/data-types";
import { followInContextToken, readContextToken } from "@coterie/versions";
import {
  type Change,
  ChangeSchema,
  type DeleteRequest,
  type DeleteResponse,
  DeleteResponseSchema,
  Error_Code,
  type UpdateRequest,
  UpdateRequestSchema,
  type UpdateResponse,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import type { ClockCheck } from "../../cluster/peers/clock-check.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { AnswerOf, RequestKind } from "../../local/wire/request-kinds.ts";
import type { RequestTarget, RoutedRequest } from "../key-request.ts";
import type { RequestRouter } from "../routing/request-router.ts";
import { withExpiries } from "./change-expiry.ts";
import { isRemoval, mustLookUp } from "./data-type-changes.ts";
import type { RecentIncrements } from "./recent-increments.ts";
import type { RemovalFinder } from "./removal-finder.ts";
import type { Send } from "./tally-write.ts";

export interface DataTypeRequestsParts extends Pick<Core, "clock" | "random"> {
  readonly removalFinder: Pick<RemovalFinder, "find">;
  readonly clockCheck: Pick<ClockCheck, "startOfTtl" | "likeliestMs" | "agreedMs">;
  readonly increments: Pick<RecentIncrements, "count">;
  readonly router: Pick<RequestRouter, "route" | "findEra">;
}

/**
 * An element that is added again by a client without a context gets one more entry each time. Beyond this number of
 * entries, they are joined.
 */
const ENTRIES_MAX = 8;
/**
 * An addition that joins entries is not carried out later than this after the client's call began. If this node is
 * slow, the client asks another one after 250 ms at the earliest. It may then remove the element before this node goes
 * on.
 */
const JOIN_MS = 150;

/** Whether the request is an update, or deletes a key with data types. */
export function needsDataTypes({ kind, bucket }: RoutedRequest): boolean {
  return kind === "update" || (kind === "delete" && bucket.mode === "types");
}

/**
 * Completes the requests that change keys with data types, and routes them. The node that got a request from its client
 * does this once. So every attempt of the request removes and counts exactly the same.
 */
export class DataTypeRequests {
  readonly #parts: DataTypeRequestsParts;

  constructor(parts: DataTypeRequestsParts) {
    this.#parts = parts;
  }

  /** Answers a request for which `needsDataTypes` is true. */
  answer<Kind extends RequestKind>(routed: RoutedRequest<Kind>): Promise<AnswerOf<Kind> | Failure>;
  answer(routed: RoutedRequest): Promise<AnswerOf<RequestKind> | Failure> {
    const { message } = routed;
    if (message.$typeName === "coterie.v1.DeleteRequest") return this.delete(message, routed);
    assert(message.$typeName === "coterie.v1.UpdateRequest", "data types take updates and deletes");
    return this.update(message, routed);
  }

  async update(request: UpdateRequest, target: RequestTarget): Promise<UpdateResponse | Failure> {
    const { clock, clockCheck, router } = this.#parts;
    const nowMs = clockCheck.agreedMs;
    const leftMs = JOIN_MS - Math.max(0, nowMs - (request.begunAtMs || nowMs));
    const joinUntil = {
      wallMs: Math.floor(nowMs + leftMs),
      monotonicMs: clock.monotonicMs() + leftMs,
    };
    const isGrowing =
      !request.retry && request.context.length === 0 && !request.changes.some(isRemoval);
    const answer =
      (await this.#complete(request, target)) ??
      (await router.route(routedUpdate(request, target)));
    if (isFailure(answer) || !isGrowing) return answer;
    // The client has to see the entry that stands for its own, to be able to remove it.
    const context = await this.#joinEntries(request, answer, target, joinUntil);
    return { ...answer, context };
  }

  /**
   * Adds the elements of a request once more, with a context that covers all their entries. This is a write of its own
   * after the client's: each attempt of that one may only replace what the client has chosen. It may fail. The client
   * waits for it, because otherwise its next request could remove the element before it is added again. A request that
   * also removes something is left alone, because its changes have an order. Returns the context for the client.
   */
  async #joinEntries(
    request: UpdateRequest,
    { context }: UpdateResponse,
    target: RequestTarget,
    until: { readonly wallMs: number; readonly monotonicMs: number },
  ): Promise<Uint8Array> {
    const { clock, random, router } = this.#parts;
    if (clock.monotonicMs() >= until.monotonicMs) return context;
    const changes = request.changes
      .filter(isAddition)
      .map((each) => ({ ...each, untilMs: until.wallMs }));
    if (changes.length === 0) return context;
    const intervals = readContextToken(context)?.context.intervals() ?? [];
    const entries = intervals.reduce((sum, { from, to }) => sum + to - from + 1, 0);
    if (entries <= ENTRIES_MAX * request.changes.length) return context;
    const operationId = randomBytes(random, 16);
    const again = { ...request, changes, context, operationId, retry: false };
    const deadlineMs = Math.min(target.deadlineMs, until.monotonicMs);
    const joined = await router.route(routedUpdate(again, { ...target, deadlineMs }));
    if (!isFailure(joined)) return joined.context;
    if (joined.code !== Error_Code.IN_DOUBT) return context;
    // Each addition may have been carried out.
    const id = toHex(operationId);
    return changes.reduce((told, _, i) => followInContextToken(told, changeIdOf(id, i)), context);
  }

  /** Deletes the key: a change that clears all of it. */
  delete(
    { $typeName: _, $unknown, ...request }: DeleteRequest,
    target: RequestTarget,
  ): Promise<DeleteResponse | Failure> {
    const clear = create(ChangeSchema, { act: { case: "clear", value: true } });
    const update = create(UpdateRequestSchema, { ...request, changes: [clear] });
    return this.update(update, target).then((answer) => {
      if (isFailure(answer)) return answer;
      const { context, receipt, attemptedAgain, effect } = answer;
      return create(DeleteResponseSchema, {
        context,
        attemptedAgain,
        effect,
        ...(receipt && { receipt }),
      });
    });
  }

  /**
   * Reads the key if the request has removals, to find what they take. Sets the expiries. Answers a request that only
   * asks for a look-up, and one with increments, which this node counts.
   */
  async #complete(
    request: UpdateRequest,
    target: RequestTarget,
  ): Promise<UpdateResponse | Failure | undefined> {
    const { removalFinder, increments, router, clockCheck } = this.#parts;
    const { name, mode } = target.bucket;
    if (mode !== "types") {
      return failure(
        Error_Code.INVALID,
        `bucket "${name}" has mode ${mode}, and Update is for buckets with data types: use Put, or choose another name`,
      );
    }
    if (request.lookUp || mustLookUp(request)) {
      const found = await removalFinder.find(request, target);
      if (isFailure(found) || request.lookUp) return found;
      request.changes = found.changes;
      if (request.atLeast)
        request.atLeast = {
          ...request.atLeast,
          context: found.context,
          epoch: 0,
          generation: undefined,
        };
      // Another attempt of this request is looked up anew, perhaps by another node. The mark lets later writes name
      // this request, so that such an attempt is recognised.
      request.retry = true;
    }
    const ttlMs = request.ttlMs ?? target.bucket.ttlMs;
    if (ttlMs !== undefined) {
      request.ttlMs = ttlMs;
      request.changes = withExpiries(request, ttlMs, clockCheck);
    }
    if (!request.changes.some(({ act }) => act.case === "increment")) return undefined;
    const { rowKey, deadlineMs } = target;
    const send: Send = (counted, era) => router.route({ ...routedUpdate(counted, target), era });
    const era = target.era ?? (() => router.findEra(routedUpdate(request, target)));
    const answer = await increments.count(rowKey, request, deadlineMs, send, era);
    // The write may have been shared with a user who may read.
    const mayTell = isFailure(answer) || request.wantValue || answer.value === undefined;
    return mayTell ? answer : { ...answer, value: undefined };
  }
}

function routedUpdate(message: UpdateRequest, target: RequestTarget): RoutedRequest<"update"> {
  const { bucket, rowKey, deadlineMs, era, span } = target;
  return { kind: "update", message, bucket, rowKey, deadlineMs, era, span, isInDoubt: false };
}

function isAddition({ act }: Change): boolean {
  return act.case === "add" || (act.case === "enable" && act.value);
}
