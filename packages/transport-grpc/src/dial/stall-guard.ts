import type { Http2Session } from "node:http2";
import { BUFFERED_BYTES, type ReceiveWindow, WINDOW_BYTES } from "../receive-window.ts";

/** The window stays narrow for this long after the client has sent much. */
const NARROW_MS = 2_000;

/**
 * Keeps a client and its server from both waiting for room in their sockets, which would stall the connection (see
 * `ReceiveWindow`). At any time, one of two things holds:
 *
 * 1. The client has little on its way. The answer to a ping shows what the server has read.
 * 2. The server may send only what certainly fits into TCP's buffers.
 *
 * So before the client sends much, it narrows the window of its streams. Large values in one direction keep their full
 * speed. A connection to a proxy has no guard, because a narrow window could stall the proxy (see `openWide`).
 */
export class StallGuard {
  readonly #session: Http2Session;
  readonly #window: ReceiveWindow;
  #streamWindowBytes = WINDOW_BYTES;
  #narrowUntilMs = Number.NEGATIVE_INFINITY;
  /** Counts of all bytes that were given to HTTP/2, that it has written, and that the server has certainly read. */
  #givenBytes = 0;
  #writtenBytes = 0;
  #readBytes = 0;
  /** Those who wait until the server has acknowledged a narrower window. Undefined if writes may go on. */
  #waiting: Set<() => void> | undefined;
  #isSetting = false;

  constructor(session: Http2Session, window: ReceiveWindow) {
    this.#session = session;
    this.#window = window;
  }

  /** Whether these bytes may be written now. If not, `retry` is called later. */
  admits(bytes: number, retry: () => void): boolean {
    if (this.#givenBytes + bytes - this.#readBytes > BUFFERED_BYTES) {
      this.#narrowUntilMs = performance.now() + NARROW_MS;
      this.#narrow();
    } else if (this.#streamWindowBytes < WINDOW_BYTES && performance.now() > this.#narrowUntilMs) {
      this.#set(WINDOW_BYTES);
    }
    if (this.#waiting !== undefined) {
      this.#waiting.add(retry);
      return false;
    }
    this.#givenBytes += bytes;
    return true;
  }

  written(bytes: number): void {
    this.#writtenBytes += bytes;
    const writtenBytes = this.#writtenBytes;
    if (writtenBytes - this.#readBytes < BUFFERED_BYTES / 3) return;
    this.#window.ping(() => {
      this.#readBytes = writtenBytes;
    });
  }

  #narrow(): void {
    const { safeBytes, bytes } = this.#window;
    if (this.#streamWindowBytes > safeBytes) {
      // The server may be using a wider window at this moment.
      if (bytes > safeBytes || this.#isSetting) this.#waiting ??= new Set();
      this.#set(safeBytes);
    } else if (this.#streamWindowBytes < 0.9 * safeBytes) {
      this.#set(safeBytes);
    }
  }

  #set(initialWindowSize: number): void {
    if (this.#isSetting || this.#session.destroyed) return;
    this.#isSetting = true;
    this.#streamWindowBytes = initialWindowSize;
    this.#session.settings({ initialWindowSize }, () => {
      this.#isSetting = false;
      const waiting = this.#waiting ?? [];
      this.#waiting = undefined;
      for (const retry of waiting) retry();
    });
  }
}
