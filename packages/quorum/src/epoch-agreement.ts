import type { NodeId } from "@coterie/core";
import { backoffMs } from "@coterie/core";
import type { Ports, Replicas } from "./replicas.ts";

interface AgreementPorts extends Pick<Ports, "clock" | "timers" | "random"> {
  readonly replicas: Pick<Replicas, "agreeOnEpoch">;
}

const WAIT_MS = { first: 5, max: 160 };

/**
 * Makes this node and a node that refused a request agree on one ring. The first attempt of a request begins at once.
 * The next ones wait longer and longer, with jitter: if two rings differ again and again, a ring change is in progress,
 * and more attempts do not finish it sooner.
 */
export class EpochAgreement {
  readonly #ports: AgreementPorts;
  #attempts = 0;

  constructor(ports: AgreementPorts) {
    this.#ports = ports;
  }

  /**
   * Calls `again` once: with true when the request may be tried again, or with false if `deadlineMs` (monotonic) comes
   * first.
   */
  seek(
    node: NodeId,
    theirEpoch: number,
    deadlineMs: number,
    again: (agreed: boolean) => void,
  ): void {
    const { clock, timers, replicas } = this.#ports;
    const agree = (): void => {
      const done = (): void => again(clock.monotonicMs() < deadlineMs);
      replicas.agreeOnEpoch(node, theirEpoch).then(done, done);
    };
    const waitMs = this.#nextWaitMs();
    if (waitMs === 0) agree();
    else if (clock.monotonicMs() + waitMs >= deadlineMs) again(false);
    else timers.after(waitMs, agree);
  }

  #nextWaitMs(): number {
    const attempt = this.#attempts++;
    return attempt === 0 ? 0 : backoffMs(WAIT_MS, attempt - 1, this.#ports.random);
  }
}
