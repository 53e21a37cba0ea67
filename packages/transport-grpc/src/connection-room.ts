import type { ServerHttp2Stream } from "node:http2";
import { TRAFFIC } from "@coterie/core";
import { LARGE_BYTES } from "@coterie/peer-session";
import { UNREAD_BYTES_MAX } from "@coterie/wire";
import { CALLS_MAX } from "./channel-options.ts";

/** What the unary calls of one connection may take: streams, and memory for answers that the client has not read. */
export class ConnectionRoom {
  #waits = 0;
  /** The streams that are allowed beyond `CALLS_MAX`. This never shrinks, because that could refuse calls under way. */
  #extraStreams = 0;
  #unreadBytes = 0;

  /**
   * Makes room for a call that waits for a change, so that it holds back no other call.
   * The room doubles, because Node ends a connection with more than ten settings that are not acknowledged.
   */
  addWait(stream: ServerHttp2Stream): void {
    stream.once("close", () => this.#waits--);
    if (++this.#waits <= this.#extraStreams || stream.session?.destroyed !== false) return;
    if (this.#extraStreams >= TRAFFIC.gate.longPollsMax) return;
    this.#extraStreams = Math.max(CALLS_MAX, 2 * this.#extraStreams);
    stream.session.settings({ maxConcurrentStreams: CALLS_MAX + this.#extraStreams });
  }

  /** Counts an answer until it is sent. False if it must be dropped. */
  addAnswer(stream: ServerHttp2Stream, bytes: number): boolean {
    if (bytes < LARGE_BYTES || stream.destroyed) return true;
    if (this.#unreadBytes >= UNREAD_BYTES_MAX) return false;
    this.#unreadBytes += bytes;
    stream.once("close", () => {
      this.#unreadBytes -= bytes;
    });
    return true;
  }
}
