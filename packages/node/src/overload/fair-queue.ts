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

/** After this time, the permits that a connection has got count half. */
const HALF_LIFE_MS = 5_000;
/** A connection is quiet if it has got less than this share of the average. */
const QUIET_SHARE = 3 / 4;

/** The waiting requests of one connection, and the permits that it has got from the queue lately. */
interface Line<Request> {
  readonly requests: Fifo<Request>;
  served: number;
}

/**
 * The requests that wait for permits. Those that go first do, and the connections take turns with the others. So a
 * client that sends more than its share only makes its own requests wait.
 *
 * Every second turn belongs to the connection that has got least lately, so that a quiet client does not wait for a
 * whole round of a crowd. If all turns did, a stream of new connections could starve the old ones.
 */
export class FairQueue<Request extends Queued> {
  readonly #first = new Fifo<Request>();
  readonly #lines = new Map<string, Line<Request>>();
  /** The lines that are not empty, in the order of their turns. */
  readonly #round = new Set<Line<Request>>();
  #turns = 0;
  /** The sum over all lines. */
  #served = 0;
  #halvedMs = Number.NEGATIVE_INFINITY;
  #length = 0;
  #windowedPermits = 0;

  get length(): number {
    return this.#length;
  }

  /** The number of connections with requests that wait for their turn. */
  get origins(): number {
    return this.#round.size;
  }

  /** The permits that are wanted by clients that know windows. */
  get windowedPermits(): number {
    return this.#windowedPermits;
  }

  /** The number of requests of one connection that wait for their turn. */
  lengthOf(from: string): number {
    return this.#lines.get(from)?.requests.length ?? 0;
  }

  /** Whether a connection has lately got clearly less than the others. */
  isQuiet(from: string): boolean {
    const served = this.#lines.get(from)?.served ?? 0;
    return served * this.#lines.size < QUIET_SHARE * this.#served;
  }

  /** Whether fewer than `count` of the connections that wait were known here before this one. */
  isAmongOldest(from: string, count: number): boolean {
    let older = 0;
    for (const [each, line] of this.#lines) {
      if (each === from) break;
      if (line.requests.length > 0 && ++older === count) return false;
    }
    return true;
  }

  push(request: Request, monotonicMs: number): void {
    this.#forget(monotonicMs);
    const { from, goesFirst } = request.origin;
    if (goesFirst) this.#first.push(request);
    else {
      const line = this.#lines.get(from) ?? { requests: new Fifo<Request>(), served: 0 };
      line.requests.push(request);
      this.#lines.set(from, line);
      this.#round.add(line);
    }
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
    for (const line of this.#round) {
      line.requests.filter(stays);
      if (line.requests.length === 0) this.#round.delete(line);
    }
    for (const request of expired) this.#count(request, -1);
    return { expired, nextMs };
  }

  #takeTurn(): Request | undefined {
    let [next] = this.#round;
    if (next === undefined) return undefined;
    if (this.#turns++ % 2 === 1)
      for (const line of this.#round) if (line.served < next.served) next = line;
    const request = next.requests.shift()!;
    next.served += request.permits;
    this.#served += request.permits;
    this.#round.delete(next);
    if (next.requests.length > 0) this.#round.add(next);
    return request;
  }

  #forget(monotonicMs: number): void {
    const halvings = Math.floor((monotonicMs - this.#halvedMs) / HALF_LIFE_MS);
    if (halvings === 0) return;
    this.#halvedMs = monotonicMs;
    this.#served = 0;
    for (const [from, line] of this.#lines) {
      line.served /= 2 ** halvings;
      if (line.served < 1 && line.requests.length === 0) this.#lines.delete(from);
      else this.#served += line.served;
    }
  }

  #count({ origin, permits }: Request, step: 1 | -1): void {
    this.#length += step;
    if (origin.knowsWindow) this.#windowedPermits += step * permits;
  }
}
