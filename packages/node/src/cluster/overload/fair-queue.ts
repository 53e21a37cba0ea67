import { Fifo } from "@coterie/peer-session";

/**
 * - `new`: the first step of a call.
 * - `begun`: a later step or a repeat, or a write that keeps a lock. It goes before all new ones.
 * - `forwarded`: another node has admitted it. It never waits, or two nodes could wait for each other.
 */
type Priority = "new" | "begun" | "forwarded";

/** Who has sent a request. */
export interface Origin {
  /** The address of the connection. */
  readonly from: string;
  /** Whether the client keeps to its credits. */
  readonly knowsCredits?: boolean | undefined;
  /** Default: `new`. */
  readonly priority?: Priority;
}

export interface Queued {
  readonly bucket: string;
  readonly origin: Origin;
  readonly permits: number;
}

/** A bucket or a connection. After a request of several permits, it sits out as many rounds. */
interface Flow {
  roundsOut: number;
}

interface Connection<Request> extends Flow {
  readonly requests: Fifo<Request>;
}

interface Bucket<Request> extends Flow {
  readonly connections: Map<string, Connection<Request>>;
  length: number;
}

/**
 * The requests that wait for permits, in deficit round robin (Shreedhar and Varghese, 1995): the buckets get equal
 * shares, and so do the connections within a bucket. Whoever needs less than a share gets all that it needs, and
 * whoever sends more only makes its own requests wait. Pure.
 */
export class FairQueue<Request extends Queued> {
  readonly #begun = new Fifo<Request>();
  /** Only flows with requests are kept, in the order of the round. */
  readonly #buckets = new Map<string, Bucket<Request>>();
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** The number of connections whose new requests wait in a bucket. */
  connectionsIn(bucket: string): number {
    return this.#buckets.get(bucket)?.connections.size ?? 0;
  }

  /** The number of new requests of one connection that wait in a bucket. */
  lengthOf(bucket: string, from: string): number {
    return this.#buckets.get(bucket)?.connections.get(from)?.requests.length ?? 0;
  }

  push(request: Request): void {
    this.#length++;
    const { from, priority } = request.origin;
    if (priority === "begun") {
      this.#begun.push(request);
      return;
    }
    const empty = { connections: new Map(), length: 0, roundsOut: 0 };
    const bucket: Bucket<Request> = this.#buckets.get(request.bucket) ?? empty;
    const connection = bucket.connections.get(from) ?? { requests: new Fifo(), roundsOut: 0 };
    connection.requests.push(request);
    bucket.length++;
    bucket.connections.set(from, connection);
    this.#buckets.set(request.bucket, bucket);
  }

  /** The queue must not be empty. */
  shift(): Request {
    if (this.#begun.length === 0) return this.#shiftFrom(nextOf(this.#buckets));
    this.#length--;
    return this.#begun.shift()!;
  }

  /** Makes room for a request, as in FQ-CoDel: removes one of the longest bucket, if that has more than its share. */
  shedFor({ bucket, origin: { priority = "new" } }: Omit<Queued, "permits">): Request | undefined {
    let longest: Bucket<Request> | undefined;
    let length = priority === "new" ? (this.#buckets.get(bucket)?.length ?? 0) + 1 : 0;
    for (const each of this.#buckets.values())
      if (each.length > length) [longest, length] = [each, each.length];
    return longest && this.#shiftFrom(longest);
  }

  /** Removes the requests that pass the test, and returns them. */
  remove(test: (request: Request) => boolean): Request[] {
    const removed: Request[] = [];
    const stays = (request: Request): boolean => !(test(request) && removed.push(request));
    this.#begun.filter(stays);
    const begun = removed.length;
    this.#length -= begun;
    for (const { connections } of this.#buckets.values())
      for (const { requests } of connections.values()) requests.filter(stays);
    for (const request of removed.slice(begun)) this.#noteGone(request);
    return removed;
  }

  #shiftFrom(bucket: Bucket<Request>): Request {
    const connection = nextOf(bucket.connections);
    const request = connection.requests.shift()!;
    bucket.roundsOut = connection.roundsOut = request.permits - 1;
    this.#noteGone(request);
    return request;
  }

  #noteGone({ bucket: name, origin: { from } }: Request): void {
    const bucket = this.#buckets.get(name)!;
    this.#length--;
    if (bucket.connections.get(from)?.requests.length === 0) bucket.connections.delete(from);
    if (--bucket.length === 0) this.#buckets.delete(name);
  }
}

/** Goes round to the next flow that does not sit out. There must be a flow. */
function nextOf<F extends Flow>(flows: Map<string, F>): F {
  for (;;) {
    const [name, flow] = flows.entries().next().value!;
    flows.delete(name);
    flows.set(name, flow);
    if (flow.roundsOut-- <= 0) return flow;
  }
}
