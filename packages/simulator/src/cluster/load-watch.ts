import type { Clock, NodeId } from "@coterie/core";
import { type ConnectRequest, type ConnectResponse, Error_Code } from "@coterie/wire";

/** A thread or a link that has kept work waiting for this long is busy. Nodes ask for more. */
const BUSY_MS = 15;
/** A node that owes an answer and misses its heartbeats may be too busy to send them. */
const SILENT_MS = 900;
/** A node acts for a moment on what it has measured, or on what a far replica has told it. */
const GRACE_MS = 1_500;
/**
 * The words with which a gate refuses, unless it is at a fixed limit. Those hold at any time, as that on hints does.
 */
const FOR_LOAD = /(?<!under way|this key), and takes no more at present/;
const REFUSALS_MAX = 3;

/** What happens on a session that a node has dialled. */
export interface WatchedLink {
  sent(frame: unknown): void;
  written(): void;
  heard(): void;
  closed(): void;
}

/**
 * Checks that a node refuses a call for overload only while something is busy: the thread of a node, or a link between
 * nodes. It sees that in the simulated machines, and trusts no measurement of a node. Distance and syncs excuse
 * nothing.
 */
export class LoadWatch {
  /** Sentences about refusals while nothing was busy. */
  readonly idleRefusals: string[] = [];
  readonly #time: Clock;
  /** The waits that have not ended, and from when on each means that something is busy. */
  readonly #waits = new Map<object, number>();
  #busyMs = Number.NEGATIVE_INFINITY;

  constructor(time: Clock) {
    this.#time = time;
  }

  /** To be called when a thread begins to work or to stand still. */
  beginWait(of: object, forMs = BUSY_MS): void {
    if (!this.#waits.has(of)) this.#waits.set(of, this.#time.monotonicMs() + forMs);
  }

  newLink(): WatchedLink {
    const [writing, asking] = [{}, {}];
    return {
      sent: (frame) => {
        this.beginWait(writing);
        if ((frame as Partial<ConnectRequest>).requests?.length) this.beginWait(asking, SILENT_MS);
      },
      written: () => this.endWait(writing),
      heard: () => this.endWait(asking),
      closed: () => {
        this.endWait(writing);
        this.endWait(asking);
      },
    };
  }

  endWait(of: object): void {
    if (this.#time.monotonicMs() >= (this.#waits.get(of) ?? Number.POSITIVE_INFINITY))
      this.noteBusy();
    this.#waits.delete(of);
  }

  noteBusy(): void {
    this.#busyMs = this.#time.monotonicMs();
  }

  /** To be called for each frame that a node sends. */
  noteFrame(node: NodeId, frame: unknown): void {
    for (const { $typeName, body } of (frame as Partial<ConnectResponse>).responses ?? []) {
      if ($typeName !== "coterie.v1.ClientReply" || body.case !== "error") continue;
      const { code, message } = body.value;
      // biome-ignore lint/plugin: no code tells the fixed limits apart, because clients treat all refusals alike
      if (code !== Error_Code.OVERLOADED || !FOR_LOAD.test(message) || this.#isBusy) continue;
      if (this.idleRefusals.length < REFUSALS_MAX)
        this.idleRefusals.push(`${node} has refused a call while nothing was busy: ${message}`);
    }
  }

  get #isBusy(): boolean {
    const monotonicMs = this.#time.monotonicMs();
    if (monotonicMs < this.#busyMs + GRACE_MS) return true;
    return [...this.#waits.values()].some((fromMs) => fromMs <= monotonicMs);
  }
}
