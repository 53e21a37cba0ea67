import type { Clock, RowKey } from "@coterie/core";
import { contextOwnerOf, partitionOfRow, tokenOf } from "@coterie/shard-engine";
import {
  create,
  Error_Code,
  type ReadTrafficResult,
  ReadTrafficResultSchema,
  type Traffic,
  TrafficSchema,
} from "@coterie/wire";
import { type Failure, failure } from "../wire/failure.ts";
import { isRange, isRead, type RequestKind, type RequestOf } from "../wire/request-kinds.ts";
import { FrequentRows } from "./frequent-rows.ts";

/** Periods follow the wall clock, so that all nodes count over the same time. */
const PERIOD_MS = 10_000;
/** Two are reported. The third is for a question that arrives just after a new period has begun. */
const PERIODS_KEPT = 3;

interface Counts {
  readonly period: number;
  readonly keys: FrequentRows;
  readonly groups: FrequentRows;
  readonly partitions: Uint32Array;
}

/** Counts the recent requests of this node's clients by key, group and partition, for `coterie top`. */
export class TrafficCounter {
  readonly #clock: Clock;
  readonly #partitions: () => number;
  /** The newest period comes first. */
  readonly #reads: Counts[] = [];
  readonly #writes: Counts[] = [];

  constructor(clock: Clock, partitions: () => number) {
    this.#clock = clock;
    this.#partitions = partitions;
  }

  count(request: RequestOf<RequestKind>, rowKey: RowKey): void {
    const isKey = !isRange(request);
    const isGroup = !isKey || request.groupedKey !== undefined;
    this.countRow(rowKey, { writes: !isRead(request), isKey, isGroup });
  }

  countRow(
    rowKey: RowKey,
    { writes, isKey, isGroup }: Record<"writes" | "isKey" | "isGroup", boolean>,
  ): void {
    const { keys, groups, partitions } = this.#current(writes ? this.#writes : this.#reads);
    partitions[partitionOfRow(rowKey, partitions.length)]!++;
    if (isKey) keys.add(contextOwnerOf(rowKey), rowKey);
    if (isGroup) groups.add(tokenOf(rowKey), rowKey);
  }

  /** The current period, and the time that a report of it covers. */
  window(): { period: number; windowMs: number } {
    const nowMs = this.#clock.nowMs();
    return { period: Math.floor(nowMs / PERIOD_MS), windowMs: PERIOD_MS + (nowMs % PERIOD_MS) };
  }

  /** The counts of this period and the one before. */
  report(last: number): ReadTrafficResult | Failure {
    if (Math.abs(last - this.window().period) > 1)
      return failure(Error_Code.UNAVAILABLE, "its clock differs by more than 10 s");
    const recent = (kept: readonly Counts[]): Traffic[] =>
      kept.filter(({ period }) => period === last || period === last - 1).map(toWire);
    return create(ReadTrafficResultSchema, {
      reads: recent(this.#reads),
      writes: recent(this.#writes),
    });
  }

  #current(kept: Counts[]): Counts {
    const period = Math.floor(this.#clock.nowMs() / PERIOD_MS);
    if (kept[0]?.period !== period) {
      const partitions = new Uint32Array(this.#partitions());
      kept.unshift({ period, keys: new FrequentRows(), groups: new FrequentRows(), partitions });
      kept.splice(PERIODS_KEPT);
    }
    return kept[0]!;
  }
}

function toWire({ keys, groups, partitions }: Counts): Traffic {
  return create(TrafficSchema, {
    keys: keys.report(),
    groups: groups.report(),
    partitions: [...partitions],
  });
}
