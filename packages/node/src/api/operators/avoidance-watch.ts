import type { NodeId, Timers } from "@coterie/core";
import type { AvoidedMember } from "../../cluster/peers/peer-lateness.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { NodeEvent } from "../../node-event.ts";

export interface AvoidanceWatchParts {
  readonly timers: Pick<Timers, "after">;
  readonly avoided: () => readonly AvoidedMember[];
  readonly onEvent: (event: NodeEvent) => void;
}

/** Healthy nodes are also late for a moment, such as during a checkpoint. */
const NOISE_MS = 1_000;
const LOOK_MS = 1_000;

/**
 * Decides which avoided members operators hear of, and logs them. A member is reported from the time at which it has
 * been avoided for a second and is not returning yet, until it has its whole share again.
 */
export class AvoidanceWatch {
  readonly loop: PassLoop;
  readonly #parts: AvoidanceWatchParts;
  #reported: readonly AvoidedMember[] = [];

  constructor(parts: AvoidanceWatchParts) {
    this.#parts = parts;
    const pass = async (): Promise<void> => void this.look();
    this.loop = new PassLoop({ timers: parts.timers, pass, pauseMs: () => LOOK_MS });
  }

  /** Returns the members to report, and logs what has changed since the last look. */
  look(): readonly AvoidedMember[] {
    const { avoided, onEvent } = this.#parts;
    const before = this.#reported;
    const now = avoided().filter(
      ({ id, forMs, share }) => forMs >= NOISE_MS && (share === 0 || has(before, id)),
    );
    this.#reported = now;
    for (const { id, forMs } of before)
      if (!has(now, id)) onEvent({ type: "avoidanceEnded", id, forMs: Math.round(forMs) });
    for (const { id, forMs } of now)
      if (!has(before, id)) onEvent({ type: "avoidanceBegan", id, forMs: Math.round(forMs) });
    return now;
  }
}

function has(members: readonly AvoidedMember[], id: NodeId): boolean {
  return members.some((member) => member.id === id);
}
