import type { Clock } from "@coterie/core";
import { ByteWindow, expectedReplyBytes } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import {
  Error_Code,
  type PeerCall,
  type PeerReply,
  weighPeerCall,
  weighPeerReply,
} from "@coterie/wire";

/**
 * The timeout, or the deadline, that makes a call a *transfer*: a call of work that moves much data, such as a copy or
 * a repair. Nobody can tell how long its bytes will be on their way, so the caller does not time that. The session
 * notices a link that carries nothing, and the peer times its own work (`TRANSFER_WORK_MS`).
 */
export const AS_TRANSFER: number = Number.POSITIVE_INFINITY;
/** How long a node may work on a transfer, from its arrival until the reply is ready. */
export const TRANSFER_WORK_MS = 10_000;

/** How long transfers may wait in the network, in addition to the round trip. Other calls wait behind them. */
const QUEUE_MS = 250;
const BYTES_AT_FIRST = 128 << 10;
/** After a pause of this length, the link may have another speed. */
const IDLE_MS = 30_000;

type Result = CallResult<PeerReply>;

interface Waiting {
  readonly call: PeerCall;
  readonly resolve: (result: Result) => void;
}

export interface TransferWindowParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly roundTripMs: () => number;
  readonly send: (call: PeerCall) => Promise<Result>;
}

/**
 * Limits the bytes of the transfers that are under way with one peer, so that the calls of clients do not wait long
 * behind them. The window is what the link carries in one round trip plus `QUEUE_MS`.
 */
export class TransferWindow {
  readonly #parts: TransferWindowParts;
  readonly #waiting: Waiting[] = [];
  /** The largest of the recent replies, by `kindOf`. */
  readonly #replyBytes = new Map<string, number>();
  /** A page that is alone fills only half of the window. */
  readonly #window = new ByteWindow(BYTES_AT_FIRST, 2);
  #endedMs = 0;

  constructor(parts: TransferWindowParts) {
    this.#parts = parts;
  }

  /** The size of a page with which two transfers fit, so that the link is busy while one of them is worked on. */
  get pageBytes(): number {
    return this.#window.bytes / 2;
  }

  /** Sends the call when there is room, in the order of the calls. Never rejects. */
  transfer(call: PeerCall): Promise<Result> {
    if (this.#window.isEmpty && this.#parts.clock.monotonicMs() - this.#endedMs > IDLE_MS)
      this.#window.shrinkTo(BYTES_AT_FIRST);
    return new Promise((resolve) => {
      this.#waiting.push({ call, resolve });
      this.#sendWaiting();
    });
  }

  #sendWaiting(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const replyBytes = this.#replyBytes.get(kindOf(next.call)) ?? this.#window.bytes / 4;
      const bytes = weighPeerCall(next.call) + Math.ceil(replyBytes);
      if (!this.#window.hasRoomFor(bytes)) return;
      void this.#send(this.#waiting.shift()!, bytes);
    }
  }

  async #send({ call, resolve }: Waiting, expectedBytes: number): Promise<void> {
    const { clock, roundTripMs, send } = this.#parts;
    const place = this.#window.begin(expectedBytes);
    const result = judged(await send(call));
    this.#endedMs = clock.monotonicMs();
    resolve(result);
    if (result.type === "reply") {
      const kind = kindOf(call);
      const replyBytes = weighPeerReply(result.reply);
      this.#replyBytes.set(kind, expectedReplyBytes(this.#replyBytes.get(kind), replyBytes));
      const bytes = weighPeerCall(call) + replyBytes;
      const targetMs = roundTripMs() + QUEUE_MS;
      this.#window.end(place, { bytes, tookMs: result.latencyMs, targetMs });
    } else this.#window.end(place);
    if (result.type === "lost") {
      // Otherwise each of them would wait its turn to find out the same.
      for (const each of this.#waiting.splice(0))
        each.resolve({ type: "notSent", reason: result.reason });
    }
    this.#sendWaiting();
  }
}

/** Calls of the same kind get replies of about the same size. */
function kindOf({ body }: PeerCall): string {
  if (body.case === "scan") return body.value.versions && !body.value.hints ? "values" : "clocks";
  if (body.case === "read") return body.value.causalityOnly ? "clock" : "value";
  return body.case === "linearizableKey" ? `step ${body.value.step}` : `${body.case}`;
}

/** A peer that has given up waiting for its own work may still finish it. */
function judged(result: Result): Result {
  if (result.type !== "reply") return result;
  const { body } = result.reply;
  const isGivenUp = body.case === "error" && body.value.code === Error_Code.UNAVAILABLE;
  return isGivenUp ? { type: "lost", reason: body.value.message } : result;
}
