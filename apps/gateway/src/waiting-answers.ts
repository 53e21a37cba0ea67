import type { ServerResponse } from "node:http";
import { LIMITS } from "./limits.ts";
import { Problem } from "./problem.ts";

/** The large answers and events that their clients have not taken yet. Together they have a limit. */
export class WaitingAnswers {
  bytes = 0;
  /** The oldest comes first. */
  readonly #waiting = new Map<
    ServerResponse,
    { readonly bytes: number; readonly sinceMs: number }
  >();

  /**
   * Counts an answer until `release`. To make room, it ends the connections of readers that have stalled. If that is
   * not enough, it throws a `Problem`. The answer to a write cannot be refused any more, so other readers give way.
   */
  hold(response: ServerResponse, bytes: number, mayRefuse: boolean): void {
    this.release(response);
    if (bytes <= LIMITS.smallAnswerBytes || response.destroyed) return;
    const nowMs = performance.now();
    for (const [other, { sinceMs }] of this.#waiting) {
      if (this.bytes + bytes <= LIMITS.allAnswersBytes) break;
      if (mayRefuse && nowMs - sinceMs < LIMITS.slowReaderMs)
        throw new Problem(
          "OVERLOADED",
          "too many large answers of this gateway wait for their readers",
        );
      this.release(other);
      other.destroy();
    }
    this.#waiting.set(response, { bytes, sinceMs: nowMs });
    this.bytes += bytes;
  }

  release(response: ServerResponse): void {
    this.bytes -= this.#waiting.get(response)?.bytes ?? 0;
    this.#waiting.delete(response);
  }
}
