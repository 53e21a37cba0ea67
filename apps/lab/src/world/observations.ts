import type { NodeId } from "@coterie/core";
import type { Message, ScenarioOptions } from "@coterie/simulator/scenario";
import { Detours } from "./detours.ts";

type NodeEvent = Parameters<NonNullable<ScenarioOptions["onEvent"]>>[1];

/** An event of a node, as its log has it. */
export interface TimedEvent {
  readonly atMs: number;
  readonly node: NodeId;
  readonly event: NodeEvent;
}

export interface MemberNews {
  readonly atMs: number;
  /** Who says it. */
  readonly by: NodeId;
  readonly about: NodeId;
  readonly state: "alive" | "suspected" | "dead";
}

/** A node has taken up a write and given it its name. Until then it has not happened. */
export interface Mint {
  readonly atMs: number;
  readonly node: NodeId;
  readonly key: string;
}

/** The messages by which the owners agree on a ring. They are about no key. */
export const RING = "register";

/** Records what can be seen of a cluster: its messages, its events, and what its nodes say of one another. */
export class Observations {
  /** Messages whose frames are not delivered or lost yet, and those of the last moments. */
  readonly messages: Message[] = [];
  /** All messages about keys since the last step began. */
  readonly said: Message[] = [];
  /** All answers by which somebody was refused something about a key. */
  readonly refusals: Message[] = [];
  readonly news: MemberNews[] = [];
  readonly detours = new Detours();
  readonly mints: Mint[] = [];
  readonly events: TimedEvent[] = [];
  /** How many puts clients have sent, with all their repeats. */
  sentPuts = 0;
  /** Requests about keys that nodes have sent to one another, by the step in which that was. */
  readonly #asked = new Map<number, number>();
  #step = 0;
  /** The clock of the cluster. Undefined until `begin`. */
  #now: (() => number) | undefined;
  #beganMs = 0;

  /** Begins to record. What happened before is left out. */
  begin(now: () => number): void {
    this.#now = now;
    this.#beganMs = now();
  }

  /** A time of the cluster's clock, in milliseconds since `begin`. */
  elapsedAt(worldMs: number): number {
    return worldMs - this.#beganMs;
  }

  beginStep(number: number): void {
    this.said.length = 0;
    this.#step = number;
  }

  onMessage(message: Message): void {
    if (this.#now === undefined) return;
    this.messages.push(message);
    this.detours.notice(message, this.elapsedAt(message.carrier.sentMs));
    if (message.key === undefined && message.kind !== RING) return;
    this.said.push(message);
    if (message.work === "client" && message.kind === "put" && !message.isReply) this.sentPuts++;
    if (message.isRefusal && message.key !== undefined) this.refusals.push(message);
    if (!message.isReply && message.work !== "client" && message.kind !== RING) {
      this.#asked.set(this.#step, this.askedInStep(this.#step) + 1);
    }
  }

  onEvent(node: NodeId, event: NodeEvent): void {
    if (this.#now === undefined) return;
    const atMs = this.elapsedAt(this.#now());
    this.events.push({ atMs, node, event });
    if (event.type !== "member") return;
    const { change: state, id: about } = event;
    if (state === "suspected" || state === "dead" || state === "alive") {
      this.news.push({ atMs, by: node, about, state });
    }
  }

  onMint(node: NodeId, key: string): void {
    if (this.#now !== undefined) {
      this.mints.push({ atMs: this.elapsedAt(this.#now()), node, key });
    }
  }

  /** How many requests about keys the nodes have sent to one another in a step. */
  askedInStep(number: number): number {
    return this.#asked.get(number) ?? 0;
  }

  /** A message that is under way. */
  message(number: number): Message | undefined {
    return this.messages.find((message) => message.number === number);
  }

  /** Drops messages that nobody can see any more. */
  forgetDelivered(): void {
    const still = this.messages.filter(({ carrier }) => carrier.state === "underWay");
    this.messages.splice(0, this.messages.length, ...still);
  }
}
