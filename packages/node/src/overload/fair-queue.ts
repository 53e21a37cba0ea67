import { Fifo } from "@coterie/peer-session/internal";

/** Who has sent a request. */
export interface Origin {
  /** The address of the connection. Requests from one address take turns with those from the others. */
  readonly from: string;
  /** Whether the client keeps to the window that it is told. */
  readonly knowsWindow?: boolean | undefined;
  /** Whether the request is a later step of a call that has begun, or keeps a lock. */
  readonly goesFirst?: boolean | undefined;
}

export interface Queued {
  readonly origin: Origin;
  readonly permits: number;
  /** It is not begun after this time. */
  readonly untilMs: number;
}

/**
 * The requests that wait for permits. Those that go first do, and the connections take turns with the others. So a
 * client that sends more than its share only makes its own requests wait.
 */
export class FairQueue<Request extends Queued> {
  readonly #first = new Fifo<Request>();
  /** The connection whose turn it is comes first. No queue is empty. */
  readonly #byOrigin = new Map<string, Fifo<Request>>();
  #length = 0;
  #windowedPermits = 0;

  get length(): number {
    return this.#length;
  }

  /** The number of connections with requests that wait for their turn. */
  get origins(): number {
    return this.#byOrigin.size;
  }

  /** The permits that are wanted by clients that know windows. */
  get windowedPermits(): number {
    return this.#windowedPermits;
  }

  /** The number of requests of one connection that wait for their turn. */
  lengthOf(from: string): number {
    return this.#byOrigin.get(from)?.length ?? 0;
  }

  push(request: Request): void {
    const { from, goesFirst } = request.origin;
    const queue = goesFirst ? this.#first : (this.#byOrigin.get(from) ?? new Fifo<Request>());
    if (queue.length === 0 && !goesFirst) this.#byOrigin.set(from, queue);
    queue.push(request);
    this.#count(request, 1);
  }

  shift(): Request | undefined {
    const request = this.#first.shift() ?? this.#takeTurn();
    if (request !== undefined) this.#count(request, -1);
    return request;
  }

  /** Removes the requests whose time is over. Returns them, and when the next time is over. */
  expire(monotonicMs: number): { readonly expired: Request[]; readonly nextMs: number } {
    const expired: Request[] = [];
    let nextMs = Number.POSITIVE_INFINITY;
    const stays = (request: Request): boolean => {
      if (request.untilMs <= monotonicMs) expired.push(request);
      else nextMs = Math.min(nextMs, request.untilMs);
      return request.untilMs > monotonicMs;
    };
    this.#first.filter(stays);
    for (const [from, queue] of this.#byOrigin) {
      queue.filter(stays);
      if (queue.length === 0) this.#byOrigin.delete(from);
    }
    for (const request of expired) this.#count(request, -1);
    return { expired, nextMs };
  }

  #takeTurn(): Request | undefined {
    for (const [from, queue] of this.#byOrigin) {
      const request = queue.shift();
      this.#byOrigin.delete(from);
      if (queue.length > 0) this.#byOrigin.set(from, queue);
      return request;
    }
    return undefined;
  }

  #count({ origin, permits }: Request, step: 1 | -1): void {
    this.#length += step;
    if (origin.knowsWindow) this.#windowedPermits += step * permits;
  }
}
