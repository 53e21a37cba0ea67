import type { NodeId } from "@coterie/core";
import type { Message } from "../src/messages.ts";
import type { Swim } from "../src/swim.ts";

/** How many messages wait for a paused process. A full socket buffer drops further ones. */
const INBOX_MAX = 4_096;

/** One life of one member: from a start to a crash. */
export class SimulatedProcess {
  readonly id: NodeId;
  readonly address: string;
  readonly swim: Swim;
  /** How far this process's clock is ahead of the simulation's, because members share no time. */
  readonly skewMs: number;
  /** When the process is woken up next. Events for other times are ignored. */
  wakeMs = Number.POSITIVE_INFINITY;
  isRunning = true;
  isPaused = false;
  readonly inbox: { readonly from: string; readonly message: Message }[] = [];

  constructor(id: NodeId, address: string, swim: Swim, skewMs: number) {
    this.id = id;
    this.address = address;
    this.swim = swim;
    this.skewMs = skewMs;
  }

  hold(from: string, message: Message): void {
    if (this.inbox.length < INBOX_MAX) this.inbox.push({ from, message });
  }
}
