import type { Timers } from "@coterie/core";
import {
  type ClientCall,
  type ClientReply,
  type PeerCall,
  type PeerReply,
  weighClientCall,
  weighClientReply,
  weighPeerCall,
  weighPeerReply,
} from "@coterie/wire";
import type { LoadWatch } from "./load-watch.ts";

/**
 * The CPU time of all threads of a real node, in ms. A frame, its messages and its bytes cost this much at each end.
 * docs/internals/simulation.md describes the measurement.
 */
const COST_MS = { frame: 0.08, message: 0.022, kibibyte: 0.015, commit: 1.3, write: 0.04 };
/** A process that has just started needs this many times as long, because its code is not optimised yet. */
const COLD_SLOWDOWN = 5;

export interface ProcessorSpeed {
  /** All work takes this many times as long as on a real node. A slow node is saturated by few calls. */
  readonly slowdown: number;
  /** The processor begins cold, and reaches its speed after it has been busy for so long. Default: it is warm. */
  readonly warmUpMs?: number;
}

type Task = () => void;
type Message = ClientCall | ClientReply | PeerCall | PeerReply;

/**
 * The one thread of a process, whose work takes virtual time. As in the event loop of Node.js, a turn first handles
 * all that has arrived, and then runs the callbacks for its end, which send the frames. After each of the two phases,
 * the thread is busy for as long as that work costs. What arrives meanwhile waits for the next turn. So a busy node
 * has larger batches, and late timers.
 */
export class Processor {
  readonly #time: Timers;
  readonly #load: LoadWatch | undefined;
  readonly #arrived: Task[] = [];
  readonly #ending: Task[] = [];
  #speed: ProcessorSpeed = { slowdown: 0 };
  /** The tasks that are left of the present phase, the next one last. */
  #phase: Task[] = [];
  #isEndOfTurn = true;
  #isStepping = false;
  #isPaused = false;
  /** The cost of the present phase so far. */
  #owedMs = 0;
  /** Since the speed was set. */
  #busyMs = 0;

  constructor(time: Timers, load?: LoadWatch) {
    this.#load = load;
    this.#time = time;
  }

  setSpeed(speed: ProcessorSpeed): void {
    this.#speed = speed;
    this.#busyMs = 0;
  }

  /** Runs the task in the next turn. */
  enqueue(task: Task): void {
    this.#arrived.push(task);
    this.#wake();
  }

  endOfTurn(task: Task): void {
    this.#ending.push(task);
    this.#wake();
  }

  /** Tasks keep their order while the process is paused. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    this.#wake();
  }

  /** For a frame that the process sends or receives. A heartbeat is a frame without messages. */
  chargeFrame(frame: unknown): void {
    const { requests, responses } = frame as { requests?: Message[]; responses?: Message[] };
    let costMs = COST_MS.frame;
    for (const message of requests ?? responses ?? [])
      costMs += COST_MS.message + (COST_MS.kibibyte * bytesOf(message)) / 1_024;
    this.#charge(costMs);
  }

  chargeCommit(writes: number): void {
    this.#charge(COST_MS.commit + writes * COST_MS.write);
  }

  #charge(costMs: number): void {
    const { slowdown, warmUpMs = 0 } = this.#speed;
    const coldness = this.#busyMs < warmUpMs ? 1 - this.#busyMs / warmUpMs : 0;
    const tookMs = costMs * slowdown * COLD_SLOWDOWN ** coldness;
    this.#owedMs += tookMs;
    this.#busyMs += tookMs;
  }

  #wake(): void {
    if (this.#isStepping) return;
    this.#isStepping = true;
    this.#load?.beginWait(this);
    this.#time.endOfTurn(this.#step);
  }

  /** Each task has a virtual event of its own, so that its promises settle before the next task. */
  readonly #step = (): void => {
    while (this.#phase.length === 0 && this.#owedMs === 0 && this.#hasTasks) {
      this.#isEndOfTurn = !this.#isEndOfTurn;
      this.#phase = (this.#isEndOfTurn ? this.#ending : this.#arrived).splice(0).reverse();
    }
    if (this.#isPaused) {
      this.#isStepping = false;
      this.#load?.endWait(this);
    } else if (this.#phase.length > 0) {
      this.#time.endOfTurn(this.#step);
      this.#phase.pop()!();
    } else if (this.#owedMs > 0) {
      this.#time.after(this.#owedMs, this.#step);
      this.#owedMs = 0;
    } else {
      this.#isStepping = false;
      this.#isEndOfTurn = true;
      this.#load?.endWait(this);
    }
  };

  get #hasTasks(): boolean {
    return this.#arrived.length + this.#ending.length > 0;
  }
}

function bytesOf(message: Message): number {
  switch (message.$typeName) {
    case "coterie.v1.ClientCall":
      return weighClientCall(message);
    case "coterie.v1.ClientReply":
      return weighClientReply(message);
    case "coterie.v1.PeerCall":
      return weighPeerCall(message);
    case "coterie.v1.PeerReply":
      return weighPeerReply(message);
  }
}
