import { assert, fraction, type NodeId, SeededRandom } from "@coterie/core";
import { decodeMessage, encodeMessage } from "../src/codec.ts";
import type { SwimConfig } from "../src/config.ts";
import type { Effect } from "../src/effects.ts";
import type { MemberRecord } from "../src/member-record.ts";
import type { Message } from "../src/messages.ts";
import { Swim } from "../src/swim.ts";
import { EventQueue } from "./event-queue.ts";
import { healthyNetwork, type NetworkFaults, SimulatedNetwork } from "./simulated-network.ts";
import { SimulatedProcess } from "./simulated-process.ts";

export interface SimulationOptions {
  /** The same seed and the same calls give the same run. */
  readonly seed: number;
  readonly config?: Partial<SwimConfig>;
  readonly network?: Partial<NetworkFaults>;
  /** How long it takes until an incarnation is durable. A crash before that loses it. 2 by default. */
  readonly persistMs?: number;
  /** Sends every message through the codec, as a real transport does. Slower; off by default. */
  readonly encode?: boolean;
  /** Gets each effect of each member, with the time of the simulation. */
  readonly observe?: (process: SimulatedProcess, effect: Effect, monotonicMs: number) => void;
}

export interface StartOptions {
  /** Where the process listens. By default, this is the id. */
  readonly address?: string;
  readonly seeds?: readonly string[];
  readonly config?: Partial<SwimConfig>;
  readonly metadata?: Uint8Array;
  /** Starts without the stored incarnation, as if the disk was wiped. */
  readonly forgetsIncarnation?: boolean;
}

type Event =
  | { readonly atMs: number; readonly type: "wake"; readonly process: SimulatedProcess }
  | {
      readonly atMs: number;
      readonly type: "arrival";
      readonly from: string;
      readonly to: string;
      readonly message: Message;
    }
  | {
      readonly atMs: number;
      readonly type: "durable";
      readonly process: SimulatedProcess;
      readonly incarnation: number;
    }
  | { readonly atMs: number; readonly type: "call"; readonly callback: () => void };

/**
 * A cluster of real `Swim`s on virtual time over a simulated network. Methods for faults: `crash`, `pause`, `resume`,
 * `starve`, `network.partition`, `network.cut` and `network.heal`. `run` lets time pass.
 */
export class SwimSimulation {
  readonly network: SimulatedNetwork;
  readonly random: SeededRandom;
  /** The virtual time since the simulation began. */
  monotonicMs = 0;
  readonly #options: SimulationOptions;
  readonly #queue = new EventQueue<Event>();
  readonly #processes = new Map<NodeId, SimulatedProcess>();
  readonly #listeners = new Map<string, SimulatedProcess>();
  readonly #stored = new Map<NodeId, number>();

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.random = new SeededRandom(options.seed);
    const faults = { ...healthyNetwork, ...options.network };
    this.network = new SimulatedNetwork(faults, this.random.fork());
  }

  /** The running processes, in order of their first start. */
  get processes(): SimulatedProcess[] {
    return [...this.#processes.values()].filter((process) => process.isRunning);
  }

  process(id: NodeId): SimulatedProcess {
    const process = this.#processes.get(id);
    assert(process?.isRunning, `${id} does not run`);
    return process!;
  }

  isRunning(id: NodeId): boolean {
    return this.#processes.get(id)?.isRunning === true;
  }

  start(id: NodeId, options: StartOptions = {}): SimulatedProcess {
    assert(!this.isRunning(id), `${id} runs already`);
    const process = this.startCopy(id, options);
    this.#processes.set(id, process);
    return process;
  }

  /** Starts one more process with an id, as from a copied directory. `crash`, `pause` and the like do not affect it. */
  startCopy(id: NodeId, options: StartOptions = {}): SimulatedProcess {
    const { address = id, seeds = [], metadata = new Uint8Array() } = options;
    const incarnation = options.forgetsIncarnation ? 0 : (this.#stored.get(id) ?? 0);
    const config = { ...this.#options.config, ...options.config };
    const random = this.random.fork();
    const swim = new Swim({ ...config, id, address, incarnation, metadata, random });
    const process = new SimulatedProcess(id, address, swim, fraction(this.random) * 1e6);
    this.#listeners.set(address, process);
    this.#perform(process, swim.start());
    if (seeds.length > 0) this.call(process, () => swim.join(seeds, this.#clock(process)));
    return process;
  }

  /** Starts members that know each other from the beginning, without the messages of a join. */
  assemble(ids: readonly NodeId[]): void {
    const started = ids.map((id) => this.start(id));
    this.run(this.#options.persistMs ?? 2);
    const records = started.map((process) => process.swim.self!);
    for (const process of started) {
      const teller = started.find((other) => other !== process)?.swim.self;
      if (teller === undefined) continue;
      this.call(process, () =>
        process.swim.receive(
          teller.address,
          tellingOf(records, teller, process.id),
          this.#clock(process),
        ),
      );
    }
  }

  /** Ends the process without telling the others. Data that was not durable is lost. */
  crash(id: NodeId): void {
    const process = this.process(id);
    process.isRunning = false;
    if (this.#listeners.get(process.address) === process) this.#listeners.delete(process.address);
  }

  /** Pauses the process. Messages that arrive wait in its socket. */
  pause(id: NodeId): void {
    this.process(id).isPaused = true;
  }

  /** Ends a pause. As in an event loop, timers run first, then the messages that have arrived. */
  resume(id: NodeId): void {
    const process = this.process(id);
    if (!process.isPaused) return;
    process.isPaused = false;
    this.#wake(process);
    for (const { from, message } of process.inbox.splice(0)) this.#deliver(process, from, message);
  }

  /** Until `untilMs`, the process works for `runMs` and then pauses for `pauseMs`, in turns. */
  starve(id: NodeId, runMs: number, pauseMs: number, untilMs: number): void {
    const process = this.process(id);
    const pause = (): void => {
      if (!process.isRunning || this.monotonicMs >= untilMs) return;
      this.pause(id);
      this.after(pauseMs, () => {
        if (!process.isRunning) return;
        this.resume(id);
        this.after(runMs, pause);
      });
    };
    pause();
  }

  /** Calls a `Swim` from outside and carries out what it returns. */
  call(process: SimulatedProcess, act: (monotonicMs: number) => Effect[]): void {
    if (process.isRunning) this.#perform(process, act(this.#clock(process)));
  }

  after(delayMs: number, callback: () => void): void {
    this.#queue.push({ atMs: this.monotonicMs + delayMs, type: "call", callback });
  }

  /** Lets `byMs` pass. */
  run(byMs: number): void {
    const untilMs = this.monotonicMs + byMs;
    while (this.#queue.nextMs <= untilMs) this.#step(this.#queue.pop()!);
    this.monotonicMs = untilMs;
  }

  /** Lets time pass until `holds` returns true, checked every `stepMs`. Returns false after `limitMs`. */
  runUntil(holds: () => boolean, limitMs: number, stepMs = 100): boolean {
    const untilMs = this.monotonicMs + limitMs;
    while (!holds()) {
      if (this.monotonicMs >= untilMs) return false;
      this.run(stepMs);
    }
    return true;
  }

  #step(event: Event): void {
    this.monotonicMs = Math.max(this.monotonicMs, event.atMs);
    switch (event.type) {
      case "wake":
        if (event.process.wakeMs !== event.atMs) break;
        event.process.wakeMs = Number.POSITIVE_INFINITY;
        this.#wake(event.process);
        break;
      case "arrival": {
        const process = this.#listeners.get(event.to);
        if (process !== undefined) this.#deliver(process, event.from, event.message);
        break;
      }
      case "durable": {
        const { process, incarnation } = event;
        if (!process.isRunning) break;
        this.#stored.set(process.id, Math.max(incarnation, this.#stored.get(process.id) ?? 0));
        this.call(process, (monotonicMs) => process.swim.persisted(incarnation, monotonicMs));
        break;
      }
      case "call":
        event.callback();
        break;
    }
  }

  #wake(process: SimulatedProcess): void {
    if (process.isPaused) return;
    this.call(process, (monotonicMs) => process.swim.tick(monotonicMs));
  }

  #deliver(process: SimulatedProcess, from: string, message: Message): void {
    if (process.isPaused) process.hold(from, message);
    else this.call(process, (monotonicMs) => process.swim.receive(from, message, monotonicMs));
  }

  #perform(process: SimulatedProcess, effects: readonly Effect[]): void {
    for (const effect of effects) {
      this.#options.observe?.(process, effect, this.monotonicMs);
      if (effect.type === "send") this.#send(process, effect.to.address, effect.message);
      if (effect.type !== "persist") continue;
      const { incarnation } = effect;
      const atMs = this.monotonicMs + (this.#options.persistMs ?? 2);
      this.#queue.push({ atMs, type: "durable", process, incarnation });
    }
    // Slightly late, because rounding could make a wake-up too early, which would then repeat for ever.
    const wakeMs = process.swim.deadlineMs - process.skewMs + 0.001;
    if (wakeMs < process.wakeMs) {
      process.wakeMs = Math.max(wakeMs, this.monotonicMs);
      this.#queue.push({ atMs: process.wakeMs, type: "wake", process });
    }
  }

  #send({ address: from }: SimulatedProcess, to: string, sent: Message): void {
    for (const delayMs of this.network.deliveries(from, to)) {
      const message = this.#options.encode ? decodeMessage(encodeMessage(sent)) : sent;
      this.#queue.push({ atMs: this.monotonicMs + delayMs, type: "arrival", from, to, message });
    }
  }

  #clock(process: SimulatedProcess): number {
    return this.monotonicMs + process.skewMs;
  }
}

function tellingOf(records: readonly MemberRecord[], teller: MemberRecord, to: NodeId): Message {
  const { id: from, session, incarnation } = teller;
  const body = { type: "records", records } as const;
  return { from, session, incarnation, to, knows: incarnation, body, updates: [] };
}
