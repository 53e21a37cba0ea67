import { fraction, pick, type Random } from "@coterie/core";
import type { SwimConfig } from "./config.ts";
import { isLiving } from "./member-record.ts";
import type { MemberTable } from "./member-table.ts";
import type { Peer } from "./messages.ts";

/** How many attempts the whole cluster makes for each lost member in one interval. */
const ATTEMPTS = 3;
/** A member that knows no other living one tries again after this many protocol periods. */
const ALONE_PERIODS = 2;

/**
 * Chooses lost peers to contact again: dead members, and seeds where no living member is known. Otherwise, two halves
 * of a network partition that declared each other dead would never meet again, nor two groups that restarted
 * separately. Members that left are not contacted.
 */
export class Reconnect {
  readonly #config: SwimConfig;
  readonly #random: Random;
  #seeds: readonly string[] = [];
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(config: SwimConfig, random: Random) {
    this.#config = config;
    this.#random = random;
  }

  begin(monotonicMs: number): void {
    this.#dueMs = monotonicMs + fraction(this.#random) * this.#config.reconnectIntervalMs;
  }

  end(): void {
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  get deadlineMs(): number {
    return this.#dueMs;
  }

  /** Sets the addresses that are tried again for as long as this member runs. */
  setSeeds(seeds: readonly string[], monotonicMs: number): void {
    this.#seeds = [...new Set(seeds)];
    this.#dueMs = monotonicMs + ALONE_PERIODS * this.#config.protocolPeriodMs;
  }

  /** Returns a peer for a push-pull. Undefined if it is not this member's turn. */
  tick(monotonicMs: number, members: MemberTable, ownAddress: string): Peer | undefined {
    if (monotonicMs < this.#dueMs) return undefined;
    const alone = members.livingCount <= 1;
    const { protocolPeriodMs, reconnectIntervalMs } = this.#config;
    this.#dueMs =
      monotonicMs +
      (alone
        ? Math.min(ALONE_PERIODS * protocolPeriodMs, reconnectIntervalMs)
        : reconnectIntervalMs);
    const lost = this.#lost(members, ownAddress);
    const isDue = fraction(this.#random) * members.livingCount < ATTEMPTS * lost.length;
    return isDue ? pick(this.#random, lost) : undefined;
  }

  #lost(members: MemberTable, ownAddress: string): Peer[] {
    const lost: Peer[] = [];
    const unanswered = new Set(this.#seeds);
    unanswered.delete(ownAddress);
    for (const record of members) {
      if (isLiving(record)) unanswered.delete(record.address);
      else if (record.state === "dead") lost.push({ id: record.id, address: record.address });
    }
    for (const address of unanswered) lost.push({ id: undefined, address });
    return lost;
  }
}
