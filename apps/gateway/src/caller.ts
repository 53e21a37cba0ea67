import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Problem } from "./problem.ts";

const TIMEOUT_MS = 5_000;
/** A call of the SDK gets the time that is left, and says why it has failed. It is aborted only so much later. */
const GRACE_MS = 250;

/** The options with which a call of the SDK ends when its request does. */
export interface Limits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/**
 * The controller that the last request of a connection did not abort. The next request takes it over, because with a
 * new signal for each request, a gateway on Node 20 serves a quarter fewer gets.
 */
const unused = new WeakMap<Socket, AbortController>();

/** The client of one request: whether it still waits for the answer, and for how long. */
export class Caller {
  readonly #response: ServerResponse;
  readonly #beganMs = performance.now();
  readonly #timeoutMs: number | undefined;
  #ended: AbortController;
  #timer: NodeJS.Timeout | undefined;

  /** `timeoutMs` is the parameter `timeout`, if the request has it. */
  constructor(response: ServerResponse, timeoutMs: number | undefined) {
    this.#response = response;
    this.#timeoutMs = timeoutMs;
    const { socket } = response.req;
    this.#ended = unused.get(socket) ?? new AbortController();
    unused.delete(socket);
    response.once("close", () => {
      clearTimeout(this.#timer);
      if (!response.writableFinished) this.#ended.abort();
      if (this.#ended.signal.aborted) return;
      unused.set(socket, this.#ended);
      // Nothing that is left of this request may abort the next one.
      this.#ended = new AbortController();
    });
  }

  get leftMs(): number {
    return Math.ceil(this.#beganMs + (this.#timeoutMs ?? TIMEOUT_MS) - performance.now());
  }

  /** For the next call of the SDK. All calls of a request share its time. */
  limits(): Limits {
    const { leftMs } = this;
    if (leftMs <= 0) throw timeIsOver();
    this.#timer ??= setTimeout(() => this.#ended.abort(), leftMs + GRACE_MS).unref();
    return { signal: this.#ended.signal, timeoutMs: leftMs };
  }

  /** For work that grows with a bucket. It has a time limit only if the request names one. */
  limitsOfScan(signal: AbortSignal): Partial<Limits> {
    if (this.#timeoutMs === undefined) return { signal };
    const limits = this.limits();
    signal.addEventListener("abort", () => this.#ended.abort());
    return limits;
  }

  /** Waits for work that has no time limit of its own, as long as the request lasts. */
  within<T>(work: () => Promise<T>): Promise<T> {
    const { signal } = this.limits();
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(timeIsOver());
      const giveUp = (): void => reject(timeIsOver());
      signal.addEventListener("abort", giveUp);
      work()
        .then(resolve, reject)
        .finally(() => signal.removeEventListener("abort", giveUp));
    });
  }

  /**
   * Throws if the client has closed its connection. It may have repeated the write elsewhere, and written again since.
   * After a stall of this process, the end of the connection waits right behind the request, and Node reads it only in
   * the next whole turn of the event loop.
   */
  async confirm(): Promise<void> {
    await nextTurn();
    await nextTurn();
    if (this.#response.socket?.writable) return;
    throw new Problem("UNAVAILABLE", "the client has closed its connection", { status: 499 });
  }
}

function timeIsOver(): Problem {
  return new Problem("UNAVAILABLE", "the cluster has not answered within the timeout: try again");
}
