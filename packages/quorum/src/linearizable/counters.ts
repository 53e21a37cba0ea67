import type { Ballot } from "@coterie/caspaxos";
import { COUNTERS, LINEARIZABLE_RULES } from "@coterie/caspaxos";
import type { Clock } from "@coterie/core";
import type { LinearizableReplicas } from "./linearizable-replicas.ts";
import { epochOf } from "./linearizable-state.ts";
import { newBallot } from "./round.ts";

interface CountersPorts {
  readonly clock: Clock;
  readonly replicas: Pick<LinearizableReplicas, "requestEpoch">;
}

const HALF = COUNTERS / 2;
/** No floor takes a key this far, so the ring gets a new epoch at once. */
const NEARLY_ALL = (7 / 8) * COUNTERS;
/** Before that, an epoch lasts this long at least. Even a very busy node needs longer for a quarter of its counters. */
const EPOCH_MS_MIN = 3_600_000;

/**
 * The Lamport clock of a coordinator, from which its ballots and versions come. Any client can give a key a high
 * version with a made-up floor. So the clock follows no counter into the second half of an epoch, and such counters
 * cost one epoch an hour at most.
 */
export class Counters {
  readonly #ports: CountersPorts;
  readonly #proposerId: string;
  #ballots = 0;
  #highest = 0;
  /** The epoch of the last round, and when this node began to use it. */
  #used = { epoch: 0, sinceMs: 0 };

  constructor(ports: CountersPorts, proposerId: string) {
    this.#ports = ports;
    this.#proposerId = proposerId;
  }

  newest(epoch: number): number {
    const isOfEpoch = epochOf(this.#highest) === epoch;
    return isOfEpoch ? this.#highest : LINEARIZABLE_RULES.firstCounter(epoch);
  }

  /** To be called with the ballots and versions of keys. A lower ballot would probably be outvoted. */
  hear(counter: number): void {
    if (counter % COUNTERS <= HALF) this.#highest = Math.max(this.#highest, counter);
  }

  /** A ballot that was never used before, and is higher than the clock and than `above`. */
  newBallot(epoch: number, above: number): Ballot {
    const proposer = `${this.#proposerId}.${(this.#ballots++).toString(36)}`;
    const ballot = newBallot(epoch, this.#highest, proposer);
    this.#highest = ballot.counter;
    return above < ballot.counter ? ballot : { counter: above + 1, proposer };
  }

  /**
   * Notes how far a key has come, and asks for a new epoch in time. A high `floor` asks for one too, because its client
   * gets a lower one only then. Returns false if the key has no counters left.
   */
  use(epoch: number, counter: number, floor: number): boolean {
    this.hear(counter);
    const { clock, replicas } = this.#ports;
    if (this.#used.epoch !== epoch) this.#used = { epoch, sinceMs: clock.monotonicMs() };
    const first = LINEARIZABLE_RULES.firstCounter(epoch);
    const used = Math.max(counter, this.newest(epoch)) - first;
    const isDue =
      Math.max(used, floor - first) > HALF &&
      clock.monotonicMs() - this.#used.sinceMs >= EPOCH_MS_MIN;
    if (isDue || used > NEARLY_ALL) replicas.requestEpoch(used > NEARLY_ALL);
    return used <= COUNTERS - 2;
  }
}
