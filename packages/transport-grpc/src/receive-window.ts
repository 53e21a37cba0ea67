import type { Http2Session } from "node:http2";

/**
 * How much one end may send on a stream before the other has taken it, and the most that a `ReceiveWindow` grows to. A
 * link carries at most one window in each round trip: with HTTP/2's default of 64 KiB, that is 2 MB/s at 30 ms.
 */
export const WINDOW_BYTES = 8 * 1024 * 1024;

/** A window that is never used up. HTTP/2 renews it when half of it is used, and no buffers hold that much. */
export const OPEN_BYTES: number = 2 ** 30;

/** HTTP/2's default window. TCP's buffers hold this much in each direction, even if they are small and do not grow. */
export const BUFFERED_BYTES = 65_535;
/** A shorter round trip consists mostly of the work of the two processes, and says little about the network. */
const LONG_LINK_MS = 3;
/** A busy process makes a round trip look longer than it is. So a link counts as long only after this many pings. */
const PINGS_MIN = 4;

/**
 * The window of an HTTP/2 connection: how much the other end may have on its way to this one.
 *
 * Node's HTTP/2 does not read while one of its writes waits for room in the socket. An end whose writes wait for long
 * misses the heartbeats of the other. If both ends wait, the connection stalls. So the window should fit into TCP's
 * buffers, and yet be large enough to fill the link.
 *
 * Node does not tell the size of these buffers. But systems let each of the two grow to about twice what arrives in
 * one round trip, so the window follows the same measure. `StallGuard` covers systems that do not.
 */
export class ReceiveWindow {
  readonly #session: Http2Session;
  #bytes = BUFFERED_BYTES;
  /** The shortest that was measured. Longer ones include time in queues. */
  #roundTripMs = 0;
  #pings = 0;
  #isPinging = false;
  /** When the present round trip began, and how much had arrived before. */
  #roundBeganMs = Number.NEGATIVE_INFINITY;
  #bytesBeforeRound = 0;
  #mostInRound = 0;

  /** `session` must be connected. */
  constructor(session: Http2Session) {
    this.#session = session;
    this.ping();
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * A window that fits also into buffers that do not grow. On a long link, what has arrived in one round trip had room
   * twice: in our receive buffer, and in the send buffer of the other end, which keeps it until it is acknowledged.
   */
  get safeBytes(): number {
    const isLong = this.#pings >= PINGS_MIN && this.#roundTripMs >= LONG_LINK_MS;
    return Math.min(WINDOW_BYTES, Math.max(BUFFERED_BYTES, isLong ? 2 * this.#mostInRound : 0));
  }

  /**
   * Gives up the limit, for a connection to a proxy. While HAProxy waits for a window on one connection, it reads no
   * frame of the other, not even one that renews a window. If it waits in both directions, it waits for good.
   */
  openWide(): void {
    this.#bytes = OPEN_BYTES;
    this.#pings = PINGS_MIN; // the length of the link does not matter any more
    if (!this.#session.destroyed) this.#session.setLocalWindowSize(OPEN_BYTES);
  }

  /** To be called for each chunk of data. `totalBytes` is all that the connection has received, with this chunk. */
  arrived(chunkBytes: number, totalBytes: number): void {
    const monotonicMs = performance.now();
    if (monotonicMs - this.#roundBeganMs > this.#roundTripMs) {
      this.#roundBeganMs = monotonicMs;
      this.#bytesBeforeRound = totalBytes - chunkBytes;
    }
    this.#mostInRound = Math.max(this.#mostInRound, totalBytes - this.#bytesBeforeRound);
    // HTTP/2 renews a window when half of it is used. So it takes a factor above 2 to make the window grow quickly.
    const bytes = Math.min(WINDOW_BYTES, 3 * this.#mostInRound);
    if (bytes <= this.#bytes || this.#session.destroyed) return;
    this.#bytes = bytes;
    this.#session.setLocalWindowSize(bytes);
    this.ping();
  }

  /** Measures the round trip, and calls `onAnswer`. Does nothing while an earlier ping has no answer. */
  ping(onAnswer?: () => void): void {
    if (this.#isPinging || this.#session.destroyed) return;
    this.#isPinging = true;
    const sentMs = performance.now();
    const answered = (error: Error | null): void => {
      this.#isPinging = false;
      if (error) return;
      const tookMs = performance.now() - sentMs;
      this.#roundTripMs = this.#pings++ === 0 ? tookMs : Math.min(this.#roundTripMs, tookMs);
      onAnswer?.();
      if (this.#pings < PINGS_MIN && this.#bytes > BUFFERED_BYTES) this.ping();
    };
    // Calls go on after a GOAWAY, but Node sends no more pings. The other end acknowledges settings, too.
    if (this.#session.closed) this.#session.settings({}, answered);
    else this.#session.ping(answered);
  }
}
