import { fromBinary, isMessage, toBinary } from "@bufbuild/protobuf";
import { assert, type NodeId, toHex } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  BackupCursorSchema,
  type BackupMark,
  type Bucket,
  Error_Code,
  type ReadBackupChangesRequest,
  ReadBackupChangesRequestSchema,
  type ReadBackupChangesResponse,
  ReadBackupChangesResponseSchema,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire";
import type { MarkTimes } from "../../checkers/backup.ts";
import type { Harness } from "../harness.ts";
import { JournalLosses } from "./journal-losses.ts";
import { decodeRow } from "./saved-rows.ts";

/** A state that the nodes have offered for a restore. */
export interface OfferedMark extends MarkTimes {
  readonly told: BackupMark;
  /** The buckets that its answer has listed. */
  readonly buckets: readonly Bucket[];
  /** When the call that has brought it was sent. */
  readonly askedMs: number;
}

/** How far a follower has come. */
interface Position {
  readonly buckets: readonly Bucket[];
  /** When the last whole mark was asked for, or the first cursor. */
  readonly markedMs: number;
  /** What a cursor has to answer for. See `Past`. */
  readonly past: Past;
  readonly nextPast: Past;
}

/**
 * The time since the first cursor, or since a whole mark for which all owners were read. A journal may still have been
 * filling at that mark without being named, so the past is forgotten only at the second one.
 */
interface Past {
  readonly sinceMs: number;
  readonly late: readonly NodeId[];
}

/** Listens to the calls of a follower. It notes when each mark was really made, and checks why cursors expire. */
export class CursorWatch {
  readonly losses: JournalLosses;
  readonly #harness: Harness;
  readonly #marks = new Map<string, OfferedMark>();
  readonly #positions = new Map<string, Position>();
  /** What each digest stands for. */
  readonly #digested = new Map<number, { buckets: Bucket[]; inCursor: Bucket[] }>();
  /** When each owner was last named as unread. */
  readonly #unreadMs = new Map<NodeId, number>();

  constructor(harness: Harness) {
    this.#harness = harness;
    this.losses = new JournalLosses(harness.world, harness.cluster);
  }

  offerOf({ firstMs, secondMs }: MarkTimes): OfferedMark {
    return this.#marks.get(`${firstMs} ${secondMs}`)!;
  }

  see(request: object, answer: object, askedMs: number): void {
    if (!isMessage(request, ReadBackupChangesRequestSchema) || request.step !== Step.UNSPECIFIED)
      return;
    const { bucketsDigest } = request;
    const isAnswer = isMessage(answer, ReadBackupChangesResponseSchema);
    const isShort = bucketsDigest !== undefined;
    // The follower asks again with the whole cursor.
    if (isShort && !(isAnswer && answer.bucketsDigest === bucketsDigest)) return;
    const left = isShort ? this.#digested.get(bucketsDigest)! : undefined;
    const position = this.#positions.get(nameOfCursor(request.cursor, left?.inCursor));
    assert(
      position !== undefined || request.cursor.length === 0,
      "the follower has changed a cursor",
    );
    if (isAnswer) {
      const { buckets } = left ?? answer;
      if (isShort) this.#harness.count("backup answer", "short");
      else this.#noteDigest(answer);
      const next = position
        ? this.#follow(position, { ...answer, buckets }, askedMs)
        : this.#begin(answer, askedMs);
      this.#positions.set(nameOfCursor(answer.cursor, left?.inCursor), next);
    } else if (position && isFailure(answer) && answer.code === Error_Code.CURSOR_EXPIRED) {
      this.#onExpiry(position, request, answer.message);
    }
  }

  #noteDigest({ bucketsDigest, buckets, cursor }: ReadBackupChangesResponse): void {
    if (bucketsDigest === undefined) return;
    const inCursor = fromBinary(BackupCursorSchema, cursor).ordinary!.buckets;
    this.#digested.set(bucketsDigest, { buckets, inCursor });
  }

  #begin({ gaps, buckets }: ReadBackupChangesResponse, sinceMs: number): Position {
    const past = { sinceMs, late: gaps.map(({ node }) => node) };
    return { buckets, markedMs: sinceMs, past, nextPast: past };
  }

  #follow(position: Position, answer: ReadBackupChangesResponse, askedMs: number): Position {
    const { buckets } = answer;
    this.#log(answer);
    for (const { node } of answer.gaps) this.#unreadMs.set(node, this.#nowMs);
    const mark = answer.mark && this.#noteMark(answer.mark, buckets, askedMs);
    if (mark?.told.incompleteBuckets.length === 0) {
      const { firstMs: sinceMs } = mark;
      const hasReadAll = [...this.#unreadMs.values()].every((atMs) => atMs < sinceMs);
      const pasts = hasReadAll && { past: position.nextPast, nextPast: { sinceMs, late: [] } };
      return { ...position, buckets, markedMs: askedMs, ...pasts };
    }
    return { ...position, buckets };
  }

  get #nowMs(): number {
    return this.#harness.world.time.monotonicMs();
  }

  #onExpiry(
    { markedMs, past, buckets: saved }: Position,
    { leaseMs, cursor }: ReadBackupChangesRequest,
    message: string,
  ): void {
    const harness = this.#harness;
    // A clock may run a tenth too fast.
    const isOver = (sinceMs: number): boolean => 1.2 * (this.#nowMs - sinceMs) > leaseMs;
    const unread = [...this.#unreadMs].flatMap(([id, atMs]) => (atMs >= past.sinceMs ? id : []));
    const lapsed = isOver(past.sinceMs) ? [...unread, ...past.late] : [];
    const buckets = harness.cluster.nodes.flatMap(
      ({ storageNode }) => storageNode?.operators.listBuckets().buckets ?? [],
    );
    const needed = ownersOfDoubts(cursor);
    const hasCause = this.losses.hasCause({ lapsed, needed, ...past }, [...buckets, ...saved]);
    if (!isOver(markedMs) && !hasCause)
      harness.blame("follower", undefined, `without cause, ${message}`);
    harness.count("backup cursor", "expired");
  }

  /** The times of a mark are those of some node's clock, which may be wrong. */
  #noteMark(told: BackupMark, buckets: readonly Bucket[], askedMs: number): OfferedMark {
    const { world, cluster } = this.#harness;
    const nowMs = world.time.monotonicMs();
    const originMs = world.time.nowMs() - nowMs;
    const offsetsMs = [...cluster.nodes, ...cluster.gone].flatMap((n) => [...n.clock.offsetsMs]);
    const firstMs = told.firstMs - originMs - Math.max(...offsetsMs) - 1;
    const secondMs = Math.min(nowMs, told.secondMs - originMs - Math.min(...offsetsMs) + 1);
    this.#marks.set(`${told.firstMs} ${told.secondMs}`, {
      told,
      buckets,
      firstMs,
      secondMs,
      askedMs,
    });
    this.#harness.count("backup mark", told.incompleteBuckets.length === 0 ? "whole" : "partial");
    return this.offerOf(told);
  }

  #log({ rows, mark, gaps }: ReadBackupChangesResponse): void {
    const { log } = this.#harness.world;
    for (const { bucket, key, values } of rows.flatMap(decodeRow))
      log.add("backup", `gets [${values.join(" ")}] in ${bucket}`, key);
    const lacks = gaps.map(({ node, reason }) => `, without ${node} (${reason})`).join("");
    const end = mark ? `a mark for all but [${mark.incompleteBuckets}]` : "no mark";
    log.add("backup", `gets ${rows.length} rows and ${end}${lacks}`);
  }
}

function ownersOfDoubts(cursor: Uint8Array): NodeId[] {
  const { doubts = [], journals } = fromBinary(BackupCursorSchema, cursor).ordinary ?? {};
  const doubted = doubts.flatMap(({ stretches }) => stretches.map(({ journal }) => journal));
  return (journals?.nodes ?? [])
    .filter((node) => node.journals.some(({ id }) => doubted.includes(id)))
    .map(({ id }) => id);
}

/** The order of its buckets means nothing, and neither does whether some are `leftOut`. */
function nameOfCursor(bytes: Uint8Array, leftOut: readonly Bucket[] = []): string {
  const cursor = fromBinary(BackupCursorSchema, bytes);
  cursor.ordinary?.buckets.push(...leftOut);
  cursor.ordinary?.buckets.sort((a, b) => (a.name < b.name ? -1 : 1));
  return toHex(toBinary(BackupCursorSchema, cursor));
}
