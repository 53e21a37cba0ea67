import { encodeUtf8 } from "@coterie/core";
import type { LinearizableBucket } from "@coterie/hash-ring";
import {
  CONSUMERS_GROUP,
  type ConsumerState,
  consumerOfLock,
  create,
  Error_Code,
  GetRangeRequestSchema,
  GetRequestSchema,
  type GetResponse,
  LEASE_BUCKETS,
  type ListConsumersRequest,
  POSITION_SUFFIX,
} from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import { withinTime } from "../../local/background/within-time.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { AnswerOf, RequestOf } from "../../local/wire/request-kinds.ts";
import { KEY_OPERATIONS } from "../../requests/key-operations.ts";
import { rowFor } from "../../requests/target-resolver.ts";
import type { FeedReader } from "../feed/feed-reader.ts";
import { addBacklog, readRecords } from "./consumer-state.ts";

export interface ConsumerSurveyParts
  extends CoreWith<"cluster" | "readiness" | "clockCheck" | "peers">,
    Pick<LinearizableFeature, "linearizableBuckets" | "linearizableRequests"> {
  readonly feeds: Pick<FeedReader, "backlog">;
}

export interface Survey {
  readonly consumers: readonly ConsumerState[];
  /** Empty if no consumer is missing. */
  readonly whyIncomplete: string;
}

const READ_MS = 2_000;
const SURVEY_MS = 30_000;
const AT_ONCE = 16;
const PAGE_KEYS = 1_000;
/** A recent survey is repeated after `ageMs`, or after `times` its own duration if that is longer. */
const RECENT = { ageMs: 3_000, times: 5, waitMs: 900 };
/** While the next survey runs, the last one stands in, unless it is overdue by this time. */
const STALE_MS = 120_000;
const PENDING: Survey = {
  consumers: [],
  whyIncomplete: "the node is still reading their positions",
};
/** This many owners report consumers to monitoring. Each survey asks all owners, so more would not scale. */
const REPORTERS = 3;

/**
 * Finds out how the named consumers are, from their records and the journals. So it also sees those whose process
 * hangs or is gone. It works only when somebody asks.
 */
export class ConsumerSurvey {
  readonly #parts: ConsumerSurveyParts;
  #last = PENDING;
  #dueMs = Number.NEGATIVE_INFINITY;
  #running: Promise<void> | undefined;

  constructor(parts: ConsumerSurveyParts) {
    this.#parts = parts;
  }

  list({ recent, locks }: ListConsumersRequest, leftMs = SURVEY_MS): Promise<Survey> {
    return recent ? this.#recent() : this.#survey(locks.slice(0, PAGE_KEYS), leftMs / 2);
  }

  /** Empty unless this node is among the first owners that run. */
  async forMonitoring(): Promise<readonly ConsumerState[]> {
    const { self, cluster, peers } = this.#parts;
    const owners = cluster.hasRing ? cluster.ring.record.owners.map(({ id }) => id) : [];
    const reporters = owners.filter((id) => id === self || peers.isUp(id)).slice(0, REPORTERS);
    return reporters.includes(self) ? (await this.#recent()).consumers : [];
  }

  /** Those of these locks for which no consumer has saved a place. */
  async withoutPlace(locks: readonly string[], forMs: number): Promise<string[] | Failure> {
    const { clock, readiness, linearizableBuckets } = this.#parts;
    const deadlineMs = clock.monotonicMs() + forMs;
    if (readiness.refusal) return readiness.refusal;
    const bucket = linearizableBuckets.get(LEASE_BUCKETS.locks);
    if (bucket === undefined) return [...locks];
    const plain: string[] = [];
    for (const lock of locks) {
      const key = encodeUtf8(lock + POSITION_SUFFIX);
      const request = create(GetRequestSchema, { bucket: bucket.name, key });
      const place = await this.#read("get", bucket, request, deadlineMs);
      if (isFailure(place)) {
        const sentence = `this node cannot find out whether "${lock}" is the lock of a consumer: nothing was done`;
        return failure(Error_Code.UNAVAILABLE, sentence);
      }
      if (place.siblings.length === 0) plain.push(lock);
    }
    return plain;
  }

  async #recent(): Promise<Survey> {
    const { clock, timers } = this.#parts;
    const beganMs = clock.monotonicMs();
    if (beganMs < this.#dueMs) return this.#last;
    if (beganMs > this.#dueMs + STALE_MS) this.#last = PENDING;
    this.#running ??= this.#survey([], SURVEY_MS).then((survey) => {
      const endedMs = clock.monotonicMs();
      this.#dueMs = endedMs + Math.max(RECENT.ageMs, RECENT.times * (endedMs - beganMs));
      this.#last = survey;
      this.#running = undefined;
    });
    await withinTime(timers, RECENT.waitMs, [this.#running]);
    return this.#last;
  }

  async #survey(further: readonly string[], forMs: number): Promise<Survey> {
    const { clock, readiness, linearizableBuckets } = this.#parts;
    const untilMs = clock.monotonicMs() + forMs;
    const bucket = linearizableBuckets.get(LEASE_BUCKETS.locks);
    if (readiness.whyNotReady !== undefined || bucket === undefined)
      return { consumers: [], whyIncomplete: readiness.whyNotReady ?? "" };
    const listed = await this.#announced(bucket);
    let whyIncomplete = Array.isArray(listed) ? "" : listed.message;
    const locks = [...new Set([...(Array.isArray(listed) ? listed : []), ...further])].sort();
    const consumers: ConsumerState[] = [];
    for (let at = 0; at < locks.length; at += AT_ONCE) {
      if (clock.monotonicMs() > untilMs)
        return { consumers, whyIncomplete: `there was time for only ${at} of ${locks.length}` };
      const reading = locks.slice(at, at + AT_ONCE).map((lock) => this.#stateOf(bucket, lock));
      for (const state of await Promise.all(reading)) {
        if (state === undefined) continue;
        if (isFailure(state)) whyIncomplete = state.message;
        else consumers.push(state);
      }
    }
    return { consumers, whyIncomplete };
  }

  async #announced(bucket: LinearizableBucket): Promise<string[] | Failure> {
    const locks: string[] = [];
    const request = create(GetRangeRequestSchema, {
      bucket: bucket.name,
      group: encodeUtf8(CONSUMERS_GROUP),
      limit: PAGE_KEYS,
      keysOnly: true,
    });
    do {
      const page = await this.#read("getRange", bucket, request);
      if (isFailure(page)) return page;
      // The names of these locks are ASCII.
      for (const { key } of page.entries) locks.push(String.fromCharCode(...key));
      request.after = page.next;
    } while (request.after.length > 0);
    return locks;
  }

  async #stateOf(
    bucket: LinearizableBucket,
    name: string,
  ): Promise<ConsumerState | Failure | undefined> {
    const { clockCheck, feeds } = this.#parts;
    const id = consumerOfLock(name);
    if (id === undefined) return undefined;
    const get = (key: string): Promise<GetResponse | Failure> => {
      const request = create(GetRequestSchema, { bucket: bucket.name, key: encodeUtf8(key) });
      return this.#read("get", bucket, request);
    };
    const [lock, place] = await Promise.all([get(name), get(name + POSITION_SUFFIX)]);
    if (isFailure(lock)) return lock;
    if (isFailure(place)) return place;
    const records = readRecords(id, lock, place, clockCheck.clusterMs);
    if (records !== undefined) await addBacklog(records, feeds, clockCheck.clusterMs);
    return records?.state;
  }

  #read<Kind extends "get" | "getRange">(
    kind: Kind,
    bucket: LinearizableBucket,
    message: RequestOf<Kind>,
    deadlineMs = this.#parts.clock.monotonicMs() + READ_MS,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { linearizableRequests } = this.#parts;
    const key = { rowKey: rowFor(bucket, message), n: bucket.n };
    return new Promise((finish, fail) => {
      const request = { kind, message, deadlineMs, finish, fail };
      KEY_OPERATIONS[kind].linearizable!(request, key, linearizableRequests)?.catch(fail);
    });
  }
}
