import type { NodeId } from "@coterie/core";
import type { PeerHealth } from "@coterie/peer-session";

/** Something that requests need, and in whose queue work keeps waiting. */
export interface Busy {
  /** For operators, such as "the event loop of n1". */
  readonly what: string;
  readonly queueMs: number;
  /** The queue is at this node, which therefore hears of it at once. */
  readonly isOwn?: true;
}

interface LoadedPeer {
  readonly link: { readonly queueMs: number; readonly peerQueueMs: number };
  readonly health: PeerHealth;
  readonly demand: PeerDemand;
}

/** The queue at a peer or at its link. A late peer does not count, nor does one that no quorum needs. */
export function loadOf(
  id: NodeId,
  { link, health, demand }: LoadedPeer,
  monotonicMs: number,
): Busy | undefined {
  if (!demand.isNeeded(monotonicMs)) return undefined;
  if (health.calls === 0 || !health.isUp || health.share(monotonicMs) === 0) return undefined;
  const { queueMs, peerQueueMs } = link;
  if (peerQueueMs > 0)
    return { what: `the answers of ${id}`, queueMs: Math.max(queueMs, peerQueueMs) };
  return queueMs > 0 ? { what: `a link to ${id}`, queueMs } : undefined;
}

/** A peer is needed if requests wait for this share of its bytes. Of two equal peers, each gets about half. */
const NEEDED_SHARE = 1 / 8;
const HALF_LIFE_MS = 250;

/**
 * Tells whether requests wait for a peer. A replica gets a copy of every write, but the quorum is often reached before
 * it answers. If that is nearly always so, to admit fewer requests would make none of them quicker.
 */
export class PeerDemand {
  #bytes = 0;
  #neededBytes = 0;
  #fadedMs = 0;

  /** To be called when a call has ended. `isSpare`: its quorum was reached without it. */
  noteCall(bytes: number, isSpare: boolean): void {
    this.#bytes += bytes;
    if (!isSpare) this.#neededBytes += bytes;
  }

  /** Recent calls count most. A peer without calls counts as needed. */
  isNeeded(monotonicMs: number): boolean {
    const isNeeded = this.#neededBytes >= NEEDED_SHARE * this.#bytes;
    const kept = 2 ** ((this.#fadedMs - monotonicMs) / HALF_LIFE_MS);
    this.#fadedMs = monotonicMs;
    this.#bytes *= kept;
    this.#neededBytes *= kept;
    return isNeeded;
  }
}
