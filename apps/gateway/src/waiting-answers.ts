import type { ServerResponse } from "node:http";
import { LIMITS } from "./limits.ts";
import { Problem } from "./problem.ts";

/** The pages that are being read, and the large answers that clients have not taken yet. Together they have a limit. */
export class WaitingAnswers {
  bytes = 0;
  /** The oldest comes first. */
  readonly #waiting = new Map<
    ServerResponse,
    { readonly bytes: number; readonly sinceMs: number }
  >();
  readonly #reading = new Set<ServerResponse>();
  /** The requests that want to read a page, in order. Each is told whether it has got its room. */
  readonly #queue = new Map<ServerResponse, (hasRoom: boolean) => void>();

  /**
   * Counts a page that is about to be read, until `hold` or `release`. Its size is not known yet, and most are small.
   * So a request waits while other pages are read. It rejects with a `Problem` if they leave no room in time.
   */
  async reserve(response: ServerResponse, withinMs: number): Promise<void> {
    if (this.#reading.has(response)) return;
    if (response.destroyed) throw noRoom();
    const admitted = new Promise<boolean>((resolve) => this.#queue.set(response, resolve));
    const timer = setTimeout(() => this.release(response), Math.max(0, withinMs));
    this.#admit();
    const hasRoom = await admitted;
    clearTimeout(timer);
    if (!hasRoom) throw noRoom();
  }

  /**
   * Counts an answer until `release`. To make room, it ends the connections of readers that have stalled. If that is
   * not enough, it throws a `Problem`. The answer to a write cannot be refused any more, so other readers give way.
   */
  hold(response: ServerResponse, bytes: number, mayRefuse: boolean): void {
    this.#forget(response);
    const counts = bytes > LIMITS.smallAnswerBytes && !response.destroyed;
    const isRefused = counts && !this.#makeRoom(bytes, mayRefuse) && mayRefuse;
    if (counts && !isRefused) {
      this.#waiting.set(response, { bytes, sinceMs: performance.now() });
      this.bytes += bytes;
    }
    this.#admit();
    if (isRefused) throw noRoom();
  }

  release(response: ServerResponse): void {
    this.#forget(response);
    this.#admit();
  }

  #forget(response: ServerResponse): void {
    this.bytes -= this.#waiting.get(response)?.bytes ?? 0;
    this.#waiting.delete(response);
    if (this.#reading.delete(response)) this.bytes -= LIMITS.pageReadBytes;
    this.#queue.get(response)?.(false);
    this.#queue.delete(response);
  }

  #admit(): void {
    for (const [response, tell] of this.#queue) {
      if (this.#reading.size >= LIMITS.pagesRead) return;
      const hasRoom = this.#makeRoom(LIMITS.pageReadBytes, true);
      if (!hasRoom && this.#reading.size > 0) return;
      this.#queue.delete(response);
      if (hasRoom) {
        this.#reading.add(response);
        this.bytes += LIMITS.pageReadBytes;
      }
      tell(hasRoom);
    }
  }

  /** Returns whether there is room for so many bytes now. */
  #makeRoom(bytes: number, onlyStalled: boolean): boolean {
    const fits = (): boolean => this.bytes + bytes <= LIMITS.allAnswersBytes;
    for (const [other, { sinceMs }] of this.#waiting) {
      if (fits() || (onlyStalled && performance.now() - sinceMs < LIMITS.slowReaderMs)) break;
      this.#forget(other);
      other.destroy();
    }
    return fits();
  }
}

function noRoom(): Problem {
  return new Problem(
    "OVERLOADED",
    "too many large answers of this gateway are being read, or wait for their readers",
  );
}
