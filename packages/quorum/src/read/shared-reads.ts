import { type RowKey, type Timer, type Timers, TransientMap, toHex } from "@coterie/core";
import type { Replicas } from "../replicas.ts";
import type { Consistency } from "../required-count.ts";

/** What every get has. */
interface Get {
  readonly rowKey: RowKey;
  readonly consistency?: Pick<Consistency, "eachRegion">;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
}

type Answer<Outcome> = (outcome: Outcome) => void;

/** How the gets of one kind are carried out. */
interface Reader<Request, Outcome> {
  read(request: Request, answer: Answer<Outcome>, replicas: Replicas | undefined): void;
  /** Whether two gets of one row ask for the same, apart from their deadlines. */
  areAlike(a: Request, b: Request): boolean;
}

/** Gets that will share one read, which was not sent yet. */
interface Gathering<Request, Outcome> {
  readonly request: Request;
  readonly waiting: Answer<Outcome>[];
  /** The access to the replicas that one of the waiting gets has brought. */
  replicas: Replicas | undefined;
}

/** The reads of one row that are running, and the gets that wait for one of them to end. */
interface RowReads<Request, Outcome> {
  readonly row: string;
  underWay: number;
  gatherings: readonly Gathering<Request, Outcome>[];
  timer: Timer | undefined;
}

const NONE: readonly never[] = [];

/**
 * How long a get waits at most for the read before it. If this is longer, more gets share a read while replicas are
 * slow, but a get that meets a slow read waits longer.
 */
const GATHER_MS = 5;
/** A get joins one whose deadline is not later than its own, and at most this much earlier. */
const DEADLINE_SLACK_MS = 50;

/**
 * Gets of the same key share reads. While a read of a key is running, later gets wait, and become one read when it
 * ends. So the replicas of a hot key are asked about once in the time of one read, however many clients want it.
 *
 * *A get never joins a read that was already sent.* That read may have asked a replica just before a write reached it.
 * A get that begins after that write was acknowledged would miss it. A read that is sent after the get has begun asks
 * every replica after that moment, like a read of the get's own. So it keeps the same promises: R + W > N, monotonic,
 * linearizable.
 */
export class SharedReads<Request extends Get, Outcome> {
  readonly #timers: Timers;
  readonly #reader: Reader<Request, Outcome>;
  readonly #byRow = new TransientMap<string, RowReads<Request, Outcome>>();
  #sent = 0;
  #shared = 0;

  constructor(timers: Timers, reader: Reader<Request, Outcome>) {
    this.#timers = timers;
    this.#reader = reader;
  }

  /** Number of reads that were sent. */
  get sent(): number {
    return this.#sent;
  }

  /** Number of gets that were answered by the read of another get. */
  get shared(): number {
    return this.#shared;
  }

  /** `replicas`: see `Coordinator.write`. */
  get(request: Request, answer: Answer<Outcome>, replicas?: Replicas): void {
    // A local get neither joins a read of all regions nor waits for one.
    const row = toHex(request.rowKey) + (request.consistency?.eachRegion ? " each" : "");
    const reads = this.#byRow.get(row);
    if (reads !== undefined) {
      this.#gather(reads, request, answer, replicas);
      return;
    }
    const fresh: RowReads<Request, Outcome> = {
      row,
      underWay: 0,
      gatherings: NONE,
      timer: undefined,
    };
    this.#byRow.set(row, fresh);
    this.#send(fresh, request, answer, replicas);
  }

  #gather(
    reads: RowReads<Request, Outcome>,
    request: Request,
    answer: Answer<Outcome>,
    replicas: Replicas | undefined,
  ): void {
    const gathering = reads.gatherings.find((other) => this.#fits(request, other.request));
    if (gathering === undefined) {
      reads.gatherings = [...reads.gatherings, { request, waiting: [answer], replicas }];
    } else {
      gathering.waiting.push(answer);
      gathering.replicas ??= replicas;
      this.#shared++;
    }
    reads.timer ??= this.#timers.after(GATHER_MS, () => this.#release(reads));
  }

  #send(
    reads: RowReads<Request, Outcome>,
    request: Request,
    answer: Answer<Outcome>,
    replicas: Replicas | undefined,
  ): void {
    reads.underWay++;
    this.#sent++;
    const onAnswer: Answer<Outcome> = (outcome) => {
      answer(outcome);
      reads.underWay--;
      this.#release(reads);
    };
    this.#reader.read(request, onAnswer, replicas);
  }

  /** Sends the reads of the gets that waited: a read has ended, or they have waited long enough. */
  #release(reads: RowReads<Request, Outcome>): void {
    reads.timer?.cancel();
    reads.timer = undefined;
    const { gatherings } = reads;
    reads.gatherings = NONE;
    for (const { request, waiting, replicas } of gatherings) {
      const answerAll: Answer<Outcome> = (outcome) => {
        for (const answer of waiting) answer(outcome);
      };
      this.#send(reads, request, answerAll, replicas);
    }
    if (reads.underWay === 0) this.#byRow.delete(reads.row);
  }

  #fits(request: Request, other: Request): boolean {
    const slackMs = request.deadlineMs - other.deadlineMs;
    return slackMs >= 0 && slackMs <= DEADLINE_SLACK_MS && this.#reader.areAlike(request, other);
  }
}
