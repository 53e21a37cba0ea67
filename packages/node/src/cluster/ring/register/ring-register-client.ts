import {
  type Change,
  decodeReply,
  encodeRequest,
  type Outcome,
  Proposer,
  type ProposerEffect,
} from "@coterie/caspaxos";
import {
  bytesEqual,
  type Clock,
  CodecError,
  nodesInWords,
  type Random,
  type Timer,
  type Timers,
} from "@coterie/core";
import { hasSeveralRegions } from "@coterie/hash-ring/internal";
import type { RingRegisterRequest } from "../../../local/storage/ring-register-acceptor.ts";
import {
  acceptorSetsOf,
  decodeRingRegisterValue,
  encodeRingRegisterValue,
  isNewerState,
  type RingRegisterState,
  type RingRegisterValue,
} from "../../../local/storage/ring-register-state.ts";

export interface RingRegisterClientParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** New at every start of the process. */
  readonly proposerId: string;
  /** Sends a message to the node that runs the acceptor. Undefined if there is no answer. Never rejects. */
  readonly send: (request: RingRegisterRequest) => Promise<Uint8Array | undefined>;
  /** The longest round trip to an acceptor. Default 0. */
  readonly roundTripMs?: () => number;
  /** Called with each state that the register was found to hold. */
  readonly onChosen: (state: RingRegisterState) => void;
}

/** The result of a read or a write. */
export type RingRegisterOutcome =
  | { readonly type: "ok"; readonly value: RingRegisterValue }
  /** The register held another value than expected, and was not changed. */
  | { readonly type: "outdated"; readonly value: RingRegisterValue }
  /** Nothing was written. */
  | { readonly type: "failed"; readonly detail: string }
  /** The new value may have been written, or may still be. */
  | { readonly type: "inDoubt"; readonly detail: string };

/** An outvoted proposer waits about as long as its rival's round takes. Otherwise both interrupt each other again. */
const BACKOFF_MS = 10;
const FAR_BACKOFF_MS = 600;
const BACKOFF_MS_MAX = 1_000;
/** A round takes two round trips. This leaves time for one that is outvoted, and for those of its rivals. */
const ROUND_TRIPS = 8;

interface NextRead {
  /** When the last of its callers gives it up, by the monotonic clock. */
  untilMs: number;
  timeoutMs: number;
  readonly outcome: Promise<RingRegisterOutcome>;
}

/**
 * Reads and writes the ring register, one step at a time, with a proposer of its own. The register holds the ring
 * record, and a majority of the owners decides on each write (CASPaxos).
 */
export class RingRegisterClient {
  readonly #parts: RingRegisterClientParts;
  /** The newest state that this node knows. Must be learned before the first read or write. */
  #newest: RingRegisterState | undefined;
  /** Made with the first read or write of each generation. A forced ring begins a new one. */
  #proposer: Proposer | undefined;
  #proposerGeneration = 0;
  /** Set to the proposer's next deadline. */
  #timer: Timer | undefined;
  /** Ends the read or write that is running. */
  #endRun: ((outcome: Outcome) => void) | undefined;
  /** The last read or write that was asked for. The next one waits for it. Never rejects. */
  #lastJob: Promise<unknown> = Promise.resolve();
  /** The next read. It has not started, so it can be the read of every caller until then. */
  #nextRead: NextRead | undefined;

  constructor(parts: RingRegisterClientParts) {
    this.#parts = parts;
  }

  /** What long links add to the timeout of each read and write. */
  get travelMs(): number {
    return ROUND_TRIPS * (this.#parts.roundTripMs?.() ?? 0);
  }

  /** Takes over a chosen state from the disk or another node. Older states are ignored. */
  learn(state: RingRegisterState): void {
    if (this.#newest !== undefined && !isNewerState(state, this.#newest)) return;
    this.#newest = state;
    if (state.generation === this.#proposerGeneration) this.#proposer?.learn(state.membership);
  }

  /**
   * Reads the register from a majority. All reads that wait for their turn are carried out as one, with the longest
   * timeout of them. A caller that cannot wait for the others stops waiting by itself. After `timeoutMs`, a read that
   * has not started counts as given up.
   */
  read(timeoutMs: number): Promise<RingRegisterOutcome> {
    const untilMs = this.#parts.clock.monotonicMs() + timeoutMs + this.travelMs;
    const next = this.#nextRead;
    if (next !== undefined) {
      next.untilMs = Math.max(next.untilMs, untilMs);
      next.timeoutMs = Math.max(next.timeoutMs, timeoutMs);
      return next.outcome;
    }
    const outcome = this.#inOrder(() => this.#startRead());
    this.#nextRead = { untilMs, timeoutMs, outcome };
    return outcome;
  }

  async #startRead(): Promise<RingRegisterOutcome> {
    const { untilMs, timeoutMs } = this.#nextRead!;
    this.#nextRead = undefined;
    if (this.#parts.clock.monotonicMs() > untilMs) {
      return { type: "failed", detail: "earlier requests to the ring register took too long" };
    }
    return this.#run(() => ({ type: "keep" }), timeoutMs);
  }

  /** Writes the next value if the register still holds `expected`. */
  swap(
    expected: RingRegisterValue,
    next: Pick<RingRegisterValue, "record" | "acceptors">,
    timeoutMs: number,
  ): Promise<RingRegisterOutcome> {
    const { origin } = expected;
    const wanted: RingRegisterValue = { ...next, origin, version: expected.version + 1 };
    const bytes = encodeRingRegisterValue(wanted);
    const change: Change = ({ value }) => {
      if (value !== undefined && bytesEqual(value, bytes)) return { type: "keep" };
      if (this.#valueOf(value).version !== expected.version) {
        return { type: "refuse", reason: "another step came first" };
      }
      return { type: "write", value: bytes, acceptors: acceptorSetsOf(wanted) };
    };
    return this.#inOrder(() => this.#run(change, timeoutMs));
  }

  stop(): void {
    this.#timer?.cancel();
    this.#proposer = undefined;
  }

  #inOrder<T>(job: () => Promise<T>): Promise<T> {
    const done = this.#lastJob.then(job);
    this.#lastJob = done.catch(() => {});
    return done;
  }

  async #run(change: Change, timeoutMs: number): Promise<RingRegisterOutcome> {
    const { clock } = this.#parts;
    const { generation } = this.#newest!;
    const monotonicMs = clock.monotonicMs();
    const deadlineMs = monotonicMs + timeoutMs + this.travelMs;
    const proposer = this.#proposerOf(this.#newest!);
    const outcome = await new Promise<Outcome>((resolve) => {
      this.#endRun = resolve;
      this.#carryOut(generation, proposer.propose(monotonicMs, change, deadlineMs));
    });
    this.#endRun = undefined;
    if (outcome.type !== "ok" && outcome.type !== "refused") {
      return { type: outcome.type, detail: this.#inWords(outcome) };
    }
    const value = this.#valueOf(outcome.register.value);
    const state = { generation, value, membership: outcome.register.membership };
    this.learn(state);
    this.#parts.onChosen(state);
    return { type: outcome.type === "ok" ? "ok" : "outdated", value };
  }

  /** The proposer knows only the ids of acceptors. Operators know those of nodes. */
  #inWords({ detail, unmet: [first] }: Extract<Outcome, { detail: string }>): string {
    if (first === undefined) return detail;
    const nodeOf = new Map([...this.#newest!.value.acceptors].map(([node, id]) => [id, node]));
    const nodes = first.acceptors.map((id) => nodeOf.get(id) ?? "a new owner").sort();
    return `${first.received} of ${nodesInWords(nodes)} voted, and a majority is ${first.required}`;
  }

  /** A forced ring has a new register, which begins empty. */
  #proposerOf({ generation, membership }: RingRegisterState): Proposer {
    const { proposerId: id, random } = this.#parts;
    if (this.#proposer === undefined || this.#proposerGeneration !== generation) {
      const isFar = (): boolean => hasSeveralRegions(this.#newest!.value.record);
      const travelMs = (): number => this.travelMs;
      this.#proposer = new Proposer({
        id,
        membership,
        random,
        get backoffMinMs(): number {
          return isFar() ? FAR_BACKOFF_MS : BACKOFF_MS;
        },
        get backoffMaxMs(): number {
          return Math.max(BACKOFF_MS_MAX, travelMs());
        },
      });
      this.#proposerGeneration = generation;
    }
    return this.#proposer;
  }

  /** An empty register stands for the value that it was created with, which every node knows. */
  #valueOf(value: Uint8Array | undefined): RingRegisterValue {
    return value === undefined ? this.#newest!.value : decodeRingRegisterValue(value);
  }

  #carryOut(generation: number, effects: readonly ProposerEffect[]): void {
    for (const effect of effects) {
      if (effect.type === "outcome") this.#endRun?.(effect.outcome);
      else void this.#send(generation, effect);
    }
    this.#arm(generation);
  }

  async #send(
    generation: number,
    { to, request }: Extract<ProposerEffect, { type: "send" }>,
  ): Promise<void> {
    const { clock, send } = this.#parts;
    const proposer = this.#proposer;
    const { origin = "" } = this.#newest!.value;
    const call = { acceptor: to, generation, origin, request: encodeRequest(request) };
    const reply = await send(call);
    if (reply === undefined || proposer === undefined || this.#proposer !== proposer) return;
    try {
      this.#carryOut(generation, proposer.receive(clock.monotonicMs(), to, decodeReply(reply)));
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
    }
  }

  #arm(generation: number): void {
    const { clock, timers } = this.#parts;
    this.#timer?.cancel();
    const proposer = this.#proposer;
    if (proposer === undefined || proposer.deadlineMs === Number.POSITIVE_INFINITY) return;
    const waitMs = Math.max(0, proposer.deadlineMs - clock.monotonicMs());
    this.#timer = timers.after(waitMs, () => {
      if (this.#proposer !== proposer) return;
      this.#carryOut(generation, proposer.tick(clock.monotonicMs()));
    });
  }
}
