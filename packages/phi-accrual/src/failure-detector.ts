import {
  assert,
  type Clock,
  checkOptions,
  OPTION,
  type OptionRules,
  optionsFor,
  systemClock,
} from "@coterie/core";
import { PHI_RULES, PhiAccrual, type PhiAccrualOptions } from "./phi-accrual.ts";

/** The options of a `FailureDetector`. Only the interval has no default. */
export interface FailureDetectorOptions extends PhiAccrualOptions {
  /** A peer is suspected from this phi on. Default: 8. A lower value notices a crash sooner, and errs more often. */
  readonly threshold?: number;
  /** Default: the monotonic clock of the machine. */
  readonly clock?: Pick<Clock, "monotonicMs">;
}

export const DETECTOR_RULES: OptionRules<FailureDetectorOptions> = {
  ...PHI_RULES,
  threshold: { ...OPTION.number, otherNames: ["phi", "phiThreshold"] },
  clock: OPTION.withMethods("monotonicMs"),
};

/** Watches many peers, with one `PhiAccrual` for each. Any text can name a peer. It sets no timer. */
export class FailureDetector {
  readonly #options: PhiAccrualOptions;
  readonly #threshold: number;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #peers = new Map<string, PhiAccrual>();

  constructor(given: FailureDetectorOptions) {
    assert(given !== undefined, "the option heartbeatIntervalMs is missing");
    checkOptions("FailureDetector", given, DETECTOR_RULES);
    const { threshold = 8, clock = systemClock } = given;
    const options = optionsFor<PhiAccrualOptions>(PHI_RULES, given);
    assert(threshold > 0, "the threshold must be positive");
    // Refuses wrong options now, and not at the first heartbeat.
    new PhiAccrual(options);
    this.#options = options;
    this.#threshold = threshold;
    this.#clock = clock;
  }

  /** To be called when anything arrives from the peer. The first call starts the watch. */
  heartbeat(peer: string): void {
    let detector = this.#peers.get(peer);
    if (detector === undefined) {
      // Each datagram's bytes would be a new peer.
      if (peer === undefined || ArrayBuffer.isView(peer))
        throw new TypeError("heartbeat takes the name of a peer, as a string");
      detector = new PhiAccrual(this.#options);
      this.#peers.set(peer, detector);
    }
    detector.heartbeat(this.#clock.monotonicMs());
  }

  /** The present suspicion. 0 for a peer that is not watched. */
  phi(peer: string): number {
    return this.#peers.get(peer)?.phi(this.#clock.monotonicMs()) ?? 0;
  }

  /** Whether the peer was heard, and its phi is below the threshold. */
  isAlive(peer: string): boolean {
    return this.#peers.has(peer) && this.phi(peer) < this.#threshold;
  }

  /** The peers whose phi has reached the threshold. */
  suspects(): string[] {
    return [...this.#peers.keys()].filter((peer) => !this.isAlive(peer));
  }

  /** Ends the watch of a peer, and frees its samples. */
  forget(peer: string): void {
    this.#peers.delete(peer);
  }
}
