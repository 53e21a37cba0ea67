import type { Clock, Timers } from "@coterie/core";

/** What is carried of one session before the next one has its turn. */
const PACKET_BYTES = 16 * 1024;
/** TCP sizes a send buffer by what its connection carries in a few round trips, within the limits of Linux. */
const SEND_BUFFER = { seconds: 0.2, bytesMin: 64 * 1024, bytesMax: 4 << 20 };

/** A frame that waits for a bottleneck. */
export interface Load {
  leftBytes: number;
  /** Called after each packet of the frame, with its size. `leftBytes` is 0 after the last one. */
  readonly onCarried: (bytes: number) => void;
}

/**
 * A link with a limited speed. Sessions share it packet by packet, as TCP connections do, and each keeps the order of
 * its frames.
 */
export class Bottleneck {
  /** The size of a frame in bytes. */
  readonly weigh: (frame: unknown) => number;
  /** All bytes that have crossed the link. */
  carriedBytes = 0;
  /** A session takes this much before the link has carried it. Beyond that, its writer has to wait. */
  readonly sendBufferBytes: number;
  readonly #time: Clock & Timers;
  #bytesPerSecond: number;
  /** The frames of each session. The first session has the next turn. */
  readonly #queues = new Map<object, Load[]>();
  #isBusy = false;

  constructor(time: Clock & Timers, bytesPerSecond: number, weigh: (frame: unknown) => number) {
    this.#time = time;
    this.#bytesPerSecond = bytesPerSecond;
    this.weigh = weigh;
    const { seconds, bytesMin, bytesMax } = SEND_BUFFER;
    this.sendBufferBytes = Math.min(bytesMax, Math.max(bytesMin, seconds * bytesPerSecond));
  }

  carry(session: object, load: Load): void {
    const queue = this.#queues.get(session) ?? [];
    queue.push(load);
    this.#queues.set(session, queue);
    if (!this.#isBusy) this.#carryPacket();
  }

  /** Drops the frames of a session that has ended. */
  forget(session: object): void {
    this.#queues.delete(session);
  }

  /** Ends the limit. The frames that wait cross at once, after the packet that is on its way. */
  widen(): void {
    this.#bytesPerSecond = Number.POSITIVE_INFINITY;
  }

  #carryPacket(): void {
    const [first] = this.#queues;
    this.#isBusy = first !== undefined;
    if (first === undefined) return;
    const [session, queue] = first;
    const load = queue[0]!;
    const bytes = Math.min(load.leftBytes, PACKET_BYTES);
    this.#time.after((1_000 * bytes) / this.#bytesPerSecond, () => {
      this.carriedBytes += bytes;
      load.leftBytes -= bytes;
      if (load.leftBytes === 0) queue.shift();
      if (this.#queues.delete(session) && queue.length > 0) this.#queues.set(session, queue);
      load.onCarried(bytes);
      this.#carryPacket();
    });
  }
}
