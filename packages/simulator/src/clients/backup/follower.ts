import { below, type NodeId, pick } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { Error_Code } from "@coterie/wire";
import {
  type BackupMark,
  type ReadBackupChangesResponse,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire/internal";
import type { MarkTimes } from "../../checkers/backup.ts";
import type { Harness } from "../harness.ts";
import { BackupCalls } from "./backup-calls.ts";
import { JournalLosses } from "./journal-losses.ts";
import { SavedRows } from "./saved-rows.ts";

/** A state that the nodes have offered for a restore. */
export interface Mark extends MarkTimes {
  readonly told: BackupMark;
  /** When the call that has brought it was sent. */
  readonly askedMs: number;
  readonly saved: SavedRows;
}

/** How far a follower has come. */
interface Position {
  readonly cursor: Uint8Array;
  readonly saved: SavedRows;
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

const FOLLOWER = "simulated";
const PAUSE_MS = 1_000;
/** While the clients work, it is killed after one in this many calls. */
const KILL_SHARE = 15;

/**
 * Does what `coterie backup --follow` does, in memory. It stores only some of its positions. When it is killed, it
 * stays away for a while, and goes on from the last one that it has stored.
 */
export class Follower {
  readonly marks: Mark[] = [];
  readonly losses: JournalLosses;
  readonly #harness: Harness;
  readonly #calls: BackupCalls;
  readonly #leaseMs: number;
  #position: Position | undefined;
  #stored: Position | undefined;
  /** When each owner was last named as unread. */
  readonly #unreadMs = new Map<NodeId, number>();
  #isStopped = false;

  constructor(harness: Harness) {
    this.#harness = harness;
    this.losses = new JournalLosses(harness.world, harness.cluster);
    this.#calls = new BackupCalls(harness);
    this.#leaseMs = pick(harness.random, [20_000, 3_600_000, 3_600_000]);
  }

  /** Resolves after `stop`. */
  async run(): Promise<void> {
    const harness = this.#harness;
    const { world, random } = harness;
    while (!this.#isStopped) {
      const isBehind = await (this.#position ? this.#follow(this.#position) : this.#begin());
      if (!isBehind) await world.sleep(below(random, PAUSE_MS));
      if (harness.isOver || below(random, KILL_SHARE) > 0) continue;
      world.log.add("backup", "is killed");
      harness.count("backup follower", "killed");
      this.#position = this.#stored;
      await world.sleep(pick(random, [0, 0, 1_000, 5_000, 25_000]));
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Takes a first cursor, and saves a base. Returns whether it could. */
  async #begin(): Promise<boolean> {
    const sinceMs = this.#nowMs;
    const asked = { follower: FOLLOWER, leaseMs: this.#leaseMs };
    const first = await this.#calls.changes(asked);
    if (first === undefined || isFailure(first)) return false;
    const saved = await this.#calls.base(async () => {
      await this.#calls.changes({ step: Step.RENEW, ...asked });
      return !this.#isStopped;
    }, first.cursor);
    if (saved === undefined) return false;
    this.#harness.count("backup base", "ok");
    const past = { sinceMs, late: first.gaps.map(({ node }) => node) };
    this.#stored = { cursor: first.cursor, saved, markedMs: sinceMs, past, nextPast: past };
    this.#position = this.#stored;
    return true;
  }

  /** Reads the next changes. Returns whether there are more. */
  async #follow(position: Position): Promise<boolean> {
    const harness = this.#harness;
    const askedMs = this.#nowMs;
    const answer = await this.#calls.changes({
      follower: FOLLOWER,
      leaseMs: this.#leaseMs,
      cursor: position.cursor,
      stored: position === this.#stored,
    });
    if (answer === undefined) return false;
    if (isFailure(answer)) {
      if (answer.code === Error_Code.CURSOR_EXPIRED) this.#onExpiry(position, answer.message);
      return false;
    }
    const saved = new SavedRows(position.saved);
    saved.add(answer.rows, answer.buckets);
    saved.setBuckets(answer.buckets);
    this.#log(answer);
    for (const { node } of answer.gaps) this.#unreadMs.set(node, this.#nowMs);
    this.#position = { ...position, cursor: answer.cursor, saved };
    const mark = answer.mark && this.#noteMark(answer.mark, saved, askedMs);
    if (mark?.told.incompleteBuckets.length === 0) {
      const { firstMs: sinceMs } = mark;
      const hasReadAll = [...this.#unreadMs.values()].every((atMs) => atMs < sinceMs);
      const pasts = hasReadAll && { past: position.nextPast, nextPast: { sinceMs, late: [] } };
      this.#position = { ...this.#position, markedMs: askedMs, ...pasts };
    }
    if (below(harness.random, 2) === 0) this.#stored = this.#position;
    return answer.more;
  }

  get #nowMs(): number {
    return this.#harness.world.time.monotonicMs();
  }

  #onExpiry({ markedMs, past, saved }: Position, message: string): void {
    const harness = this.#harness;
    // A clock may run a tenth too fast.
    const isOver = (sinceMs: number): boolean => 1.2 * (this.#nowMs - sinceMs) > this.#leaseMs;
    const unread = [...this.#unreadMs].flatMap(([id, atMs]) => (atMs >= past.sinceMs ? id : []));
    const lapsed = isOver(past.sinceMs) ? [...unread, ...past.late] : [];
    const buckets = harness.cluster.nodes.flatMap(
      ({ storageNode }) => storageNode?.operators.listBuckets().buckets ?? [],
    );
    const hasCause = this.losses.hasCause({ lapsed, ...past }, [...buckets, ...saved.buckets]);
    if (!isOver(markedMs) && !hasCause)
      harness.blame("follower", undefined, `without cause, ${message}`);
    harness.count("backup cursor", "expired");
    this.#position = this.#stored = undefined;
  }

  /** The times of a mark are those of some node's clock, which may be wrong. */
  #noteMark(told: BackupMark, saved: SavedRows, askedMs: number): Mark {
    const { world, cluster } = this.#harness;
    const nowMs = world.time.monotonicMs();
    const originMs = world.time.nowMs() - nowMs;
    const offsetsMs = [...cluster.nodes, ...cluster.gone].flatMap((n) => [...n.clock.offsetsMs]);
    const firstMs = told.firstMs - originMs - Math.max(...offsetsMs) - 1;
    const secondMs = Math.min(nowMs, told.secondMs - originMs - Math.min(...offsetsMs) + 1);
    this.marks.push({ told, firstMs, secondMs, askedMs, saved });
    this.#harness.count("backup mark", told.incompleteBuckets.length === 0 ? "whole" : "partial");
    return this.marks.at(-1)!;
  }

  #log({ rows, buckets, mark, gaps }: ReadBackupChangesResponse): void {
    const { log } = this.#harness.world;
    const changes = new SavedRows();
    changes.add(rows, buckets);
    for (const { bucket, key, values } of changes.rows)
      log.add("backup", `gets [${values.join(" ")}] in ${bucket}`, key);
    const lacks = gaps.map(({ node, reason }) => `, without ${node} (${reason})`).join("");
    const end = mark ? `a mark for all but [${mark.incompleteBuckets}]` : "no mark";
    log.add("backup", `gets ${rows.length} rows and ${end}${lacks}`);
  }
}
