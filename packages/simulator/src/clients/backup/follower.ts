import { below, pick } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { Error_Code } from "@coterie/wire";
import {
  type BackupMark,
  type ReadBackupChangesResponse,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire/internal";
import type { MarkTimes } from "../../checkers/backup.ts";
import { ExpiryCauses } from "../feed/expiry-causes.ts";
import { type Harness, QUORUMS } from "../harness.ts";
import { BackupCalls } from "./backup-calls.ts";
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
  /** What has happened since the last whole mark was asked for, or the first cursor. */
  readonly causes: ExpiryCauses;
  readonly sinceMs: number;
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
  readonly #harness: Harness;
  readonly #calls: BackupCalls;
  readonly #leaseMs: number;
  #position: Position | undefined;
  #stored: Position | undefined;
  #causes: ExpiryCauses | undefined;
  #isStopped = false;

  constructor(harness: Harness) {
    this.#harness = harness;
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

  /** See `ExpiryCauses.look`. */
  look(): void {
    for (const causes of new Set([this.#causes, this.#position?.causes, this.#stored?.causes]))
      causes?.look();
  }

  /** Takes a first cursor, and saves a base. Returns whether it could. */
  async #begin(): Promise<boolean> {
    const since = this.#watch();
    const asked = { follower: FOLLOWER, leaseMs: this.#leaseMs };
    const first = await this.#calls.changes(asked);
    if (first === undefined || isFailure(first)) return false;
    const saved = await this.#calls.base(async () => {
      await this.#calls.changes({ step: Step.RENEW, ...asked });
      return !this.#isStopped;
    }, first.cursor);
    if (saved === undefined) return false;
    this.#harness.count("backup base", "ok");
    this.#position = this.#stored = { cursor: first.cursor, saved, ...since };
    return true;
  }

  /** Reads the next changes. Returns whether there are more. */
  async #follow(position: Position): Promise<boolean> {
    const harness = this.#harness;
    const since = this.#watch();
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
    if (answer.mark !== undefined) this.#noteMark(answer.mark, saved, since.sinceMs);
    const isWhole = answer.mark?.incompleteBuckets.length === 0;
    this.#position = { ...position, ...(isWhole && since), cursor: answer.cursor, saved };
    if (below(harness.random, 2) === 0) this.#stored = this.#position;
    return answer.more;
  }

  #watch(): Pick<Position, "causes" | "sinceMs"> {
    const { world, cluster } = this.#harness;
    this.#causes = new ExpiryCauses(cluster, QUORUMS.n);
    return { causes: this.#causes, sinceMs: world.time.monotonicMs() };
  }

  #onExpiry({ causes, sinceMs, saved }: Position, message: string): void {
    const harness = this.#harness;
    // A clock may run a tenth too fast.
    const isLate = 1.2 * (harness.world.time.monotonicMs() - sinceMs) > this.#leaseMs;
    // One cursor serves all buckets, so the one with the fewest replicas decides.
    const buckets = harness.cluster.nodes.flatMap(
      ({ storageNode }) => storageNode?.operators.listBuckets().buckets ?? [],
    );
    const n = Math.min(...[...buckets, ...saved.buckets].map((bucket) => bucket.n));
    if (!isLate && causes.lostMachines < n && !causes.hasCause(undefined))
      harness.blame("follower", undefined, `without cause, ${message}`);
    harness.count("backup cursor", "expired");
    this.#position = this.#stored = undefined;
  }

  /** The times of a mark are those of some node's clock, which may be wrong. */
  #noteMark(told: BackupMark, saved: SavedRows, askedMs: number): void {
    const { world, cluster } = this.#harness;
    const nowMs = world.time.monotonicMs();
    const originMs = world.time.nowMs() - nowMs;
    const offsetsMs = [...cluster.nodes, ...cluster.gone].flatMap((n) => [...n.clock.offsetsMs]);
    const firstMs = told.firstMs - originMs - Math.max(...offsetsMs) - 1;
    const secondMs = Math.min(nowMs, told.secondMs - originMs - Math.min(...offsetsMs) + 1);
    this.marks.push({ told, firstMs, secondMs, askedMs, saved });
    this.#harness.count("backup mark", told.incompleteBuckets.length === 0 ? "whole" : "partial");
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
