import { groupByReason } from "@coterie/core";
import { isDeletable } from "@coterie/shard-engine";
import { type DueRows, type RoundScope, scopeKey } from "./collectable-row-finder.ts";
import type { RoundOutcome } from "./collection-round.ts";

/** The results of collection at this node. */
export interface CollectionFacts {
  /** Found by the last pass, in the partitions that this node leads. */
  readonly tombstones: number;
  readonly collectedRows: number;
  readonly foldedClocks: number;
  /** The result of the last round, as a sentence. Empty if there was none. */
  readonly lastRound: string;
  /** When the last round ended, in milliseconds since the Unix epoch. */
  readonly lastRoundMs: number;
}

/**
 * Why tombstones are still kept.
 * - `grace`: their grace period has not ended.
 * - `queued`: their round was interrupted. A later pass takes these.
 * - `ring_change`: no round begins during a ring change.
 * - `unequal`: the primaries do not have the same versions yet, or the row was written during the round.
 * - `blocked`: an owner did not answer or refused a step of the round, or this node could not read the rows.
 */
export type TombstoneWait = "grace" | "queued" | "ring_change" | "unequal" | "blocked";

/** How many rows a round has deleted, or why all are still kept. */
export type RoundResult = { readonly deleted: number } | TombstoneWait;

type EndedRound = Exclude<RoundOutcome, { type: "pending" }>;

/** The tombstones that one pass has found, and those of them that stay. */
export class TombstoneCount {
  found = 0;
  readonly waiting: Record<TombstoneWait, number> = {
    grace: 0,
    queued: 0,
    ring_change: 0,
    unequal: 0,
    blocked: 0,
  };
}

/** What operators learn of the rounds that this node leads: numbers for status and metrics, and why a row is kept. */
export class CollectionStatus {
  /** For each scope, why its last round did not end well. */
  readonly #obstacles = new Map<string, string>();
  /** For each scope, the tombstones that the last pass has left. */
  readonly #tombstonesLeft = new Map<string, number>();
  readonly #sums = { collectedRows: 0, foldedClocks: 0 };
  #lastPass = new TombstoneCount();
  #lastRound = "";
  #lastRoundMs = 0;

  get facts(): CollectionFacts {
    return {
      tombstones: this.#lastPass.found,
      ...this.#sums,
      lastRound: this.#lastRound,
      lastRoundMs: this.#lastRoundMs,
    };
  }

  get waiting(): Readonly<Record<TombstoneWait, number>> {
    return this.#lastPass.waiting;
  }

  /** Says why a deleted row is still there. */
  whyKept(scope: RoundScope, graceLeftMs: number): string {
    if (graceLeftMs > 0) {
      return `deleted; ${Math.ceil(graceLeftMs / 1_000)} s of grace are left, then it is collected`;
    }
    const obstacle = this.#obstacles.get(scopeKey(scope));
    if (obstacle === undefined) return "deleted; the next pass of collection takes it";
    return `deleted; the last round of its partition was not ended: ${obstacle}`;
  }

  noteRingChange(scope: RoundScope): void {
    this.#obstacles.set(scopeKey(scope), "a ring change is on its way");
  }

  /** Returns the outcome as a sentence. */
  noteRound(scope: RoundScope, outcome: EndedRound, nowMs: number): string {
    const sentence = sentenceOf(outcome);
    this.#lastRound = `partition ${scope.partition}: ${sentence}`;
    this.#lastRoundMs = nowMs;
    if (outcome.type === "collected") {
      this.#obstacles.delete(scopeKey(scope));
      this.#sums.collectedRows += outcome.deleted;
      this.#sums.foldedClocks += outcome.folded;
    } else {
      this.#obstacles.set(scopeKey(scope), sentence);
    }
    return sentence;
  }

  /**
   * Adds the tombstones of one scope to the count of a pass. `rows` is undefined if they could not be read.
   * `isContinued`: this pass has counted earlier rows of the scope already.
   */
  countTombstones(
    count: TombstoneCount,
    scope: RoundScope,
    rows: DueRows | undefined,
    result: RoundResult,
    isContinued = false,
  ): void {
    const key = scopeKey(scope);
    const { waiting } = count;
    const lastCount = this.#tombstonesLeft.get(key) ?? 0;
    if (rows === undefined) {
      if (isContinued) return;
      waiting.blocked += lastCount;
      count.found += lastCount;
      return;
    }
    const { due, tombstones, inGrace } = rows;
    if (tombstones === 0 && due.length === 0) this.#obstacles.delete(key);
    const leftBefore = isContinued ? lastCount : 0;
    count.found += tombstones;
    waiting.grace += inGrace;
    if (typeof result === "string") {
      waiting[result] += tombstones - inGrace;
      this.#tombstonesLeft.set(key, leftBefore + tombstones);
    } else {
      // The round had no room for some, and has left out those on which the primaries differ.
      const offered = due.filter(isDeletable).length;
      waiting.queued += tombstones - inGrace - offered;
      waiting.unequal += offered - result.deleted;
      this.#tombstonesLeft.set(key, leftBefore + tombstones - result.deleted);
    }
  }

  endPass(count: TombstoneCount): void {
    this.#lastPass = count;
  }
}

function sentenceOf(outcome: EndedRound): string {
  switch (outcome.type) {
    case "collected":
      return `collected ${outcome.deleted} rows and folded ${outcome.folded} clocks`;
    case "unequal":
      return "its primaries do not have the same rows yet: repair comes first";
    case "blocked": {
      const names = groupByReason(outcome.by)
        .map(({ node, reason }) => `${node}: ${reason}`)
        .join("; ");
      return `blocked at the ${outcome.at}: ${names}`;
    }
  }
}
