import type { Clock, Timer, Timers } from "@coterie/core";
import type { Channel, ChannelEvents, Dialer, Listener } from "@coterie/peer-session";
import type { LoadWatch, WatchedLink } from "./load-watch.ts";
import { Processor, type ProcessorSpeed } from "./processor.ts";

/** A machine's clock, which may be wrong and may run too fast or too slowly. */
export class MachineClock {
  readonly #time: Clock;
  /** Every `offsetMs` that it has had. */
  readonly offsetsMs = new Set([0]);
  #offsetMs = 0;
  #rate = 1;
  #sinceMs = 0;
  #elapsedMs = 0;

  constructor(time: Clock) {
    this.#time = time;
  }

  /** Milliseconds by which its wall clock is ahead of the world's. */
  get offsetMs(): number {
    return this.#offsetMs;
  }

  set offsetMs(offsetMs: number) {
    this.#offsetMs = offsetMs;
    this.offsetsMs.add(offsetMs);
  }

  /** Its speed, relative to the world's time. 1.0002 is 200 ppm fast. */
  get rate(): number {
    return this.#rate;
  }

  /** Changes the speed from now on. The time that it shows does not jump. */
  set rate(rate: number) {
    this.#elapsedMs = this.monotonicMs();
    this.#sinceMs = this.#time.monotonicMs();
    this.#rate = rate;
  }

  nowMs(): number {
    return this.#time.nowMs() + this.offsetMs;
  }

  monotonicMs(): number {
    return this.#elapsedMs + (this.#time.monotonicMs() - this.#sinceMs) * this.#rate;
  }
}

/**
 * Timers fire this much late, and never early. Otherwise rounding could set a timer again and again without any
 * progress of time.
 */
const TICK_MS = 0.001;

/** When a process dies. See `crash` in fault.ts. */
export interface DeathMoment {
  readonly atCall: number;
  readonly awaits: number;
}

/**
 * One process of a node, from its start to its crash. It gives the node the time and the network as that process sees
 * them. Once the process is dead, nothing reaches it and nothing leaves it: no timer fires, no frame arrives or goes
 * out, and no promise of its ports settles. While it is paused (SIGSTOP, a long garbage collection), everything waits,
 * and then comes at once. Its work takes no time, unless it has a processor.
 */
export class SimulatedProcess implements Clock, Timers {
  readonly #time: Clock & Timers;
  readonly #clock: MachineClock;
  readonly #onSend: ((frame: unknown) => void) | undefined;
  readonly #load: LoadWatch | undefined;
  /** Of the sessions that this process has dialled. */
  readonly #links = new Set<WatchedLink>();
  #processor: Processor | undefined;
  #alive = true;
  #paused = false;
  #waiting: (() => void)[] = [];
  #callsLeft = Number.POSITIVE_INFINITY;
  #awaits = 0;
  #kill: () => void = () => {};

  /** `onSend` sees each frame that the process has sent. `load` hears when its thread and its links are busy. */
  constructor(
    time: Clock & Timers,
    clock: MachineClock,
    onSend?: (frame: unknown) => void,
    load?: LoadWatch,
  ) {
    this.#load = load;
    this.#time = time;
    this.#clock = clock;
    this.#onSend = onSend;
  }

  get isAlive(): boolean {
    return this.#alive;
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  /** From now on, its frames and commits take time. */
  useProcessor(speed: ProcessorSpeed): void {
    this.#processor ??= new Processor(this.#time, this.#load);
    this.#processor.setSpeed(speed);
    this.#processor.setPaused(this.#paused);
  }

  chargeCommit(writes: number): void {
    this.#processor?.chargeCommit(writes);
  }

  /** Ends the process for ever. */
  die(): void {
    this.#alive = false;
    this.#load?.endWait(this);
    for (const link of this.#links) link.closed();
    this.#waiting = [];
  }

  /**
   * Calls `kill` instead of the `atCall`-th event of the ports from now, or `awaits` awaits into that event. So a
   * process can die between any two events, and at any await.
   */
  dieAt({ atCall, awaits }: DeathMoment, kill: () => void): void {
    this.#callsLeft = atCall;
    this.#awaits = awaits;
    this.#kill = kill;
  }

  /** Cancels `dieAt`. */
  disarm(): void {
    this.#callsLeft = Number.POSITIVE_INFINITY;
  }

  pause(): void {
    this.#paused = true;
    this.#load?.beginWait(this);
    this.#processor?.setPaused(true);
  }

  /** Everything that waited happens now, in order. */
  resume(): void {
    this.#paused = false;
    this.#load?.endWait(this);
    this.#processor?.setPaused(false);
    for (const callback of this.#waiting.splice(0))
      this.#time.endOfTurn(() => this.#call(callback));
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  after(delayMs: number, callback: () => void): Timer {
    // A timer that became due during a pause can still be cancelled before it runs.
    let isCancelled = false;
    const timer = this.#time.after(delayMs / this.#clock.rate + TICK_MS, () =>
      this.#call(() => isCancelled || callback()),
    );
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  endOfTurn(callback: () => void): void {
    if (this.#processor === undefined) this.#time.endOfTurn(() => this.#call(callback));
    else this.#processor.endOfTurn(() => this.#run(callback));
  }

  dialer<Out, In>(inner: Dialer<Out, In>): Dialer<Out, In> {
    return {
      dial: (address, events) => {
        const link = this.#load?.newLink();
        if (link !== undefined) this.#links.add(link);
        return this.#channel(inner.dial(address, this.#events(events, link)), link);
      },
    };
  }

  listener<Out, In>(inner: Listener<Out, In>): Listener<Out, In> {
    return {
      accept: (channel, from) => this.#events(inner.accept(this.#channel(channel), from)),
    };
  }

  #events<In>(events: ChannelEvents<In>, link?: WatchedLink): ChannelEvents<In> {
    return {
      frame: (frame) =>
        this.#call(() => {
          this.#processor?.chargeFrame(frame);
          link?.heard();
          events.frame(frame);
        }),
      receiving: () => {
        this.#load?.noteBusy();
        this.#call(() => events.receiving?.());
      },
      closed: (reason) => this.#call(() => events.closed(reason)),
    };
  }

  #channel<Out>(channel: Channel<Out>, link?: WatchedLink): Channel<Out> {
    return {
      send: (frame, written) => {
        if (!this.#alive) return;
        channel.send(frame, () => {
          link?.written();
          this.#call(written);
        });
        link?.sent(frame);
        this.#processor?.chargeFrame(frame);
        this.#onSend?.(frame);
      },
      pause: () => channel.pause(),
      resume: () => channel.resume(),
      close: (reason) => {
        link?.closed();
        if (link !== undefined) this.#links.delete(link);
        if (this.#alive) channel.close(reason);
      },
    };
  }

  #call(callback: () => void): void {
    if (!this.#alive) return;
    if (this.#paused) this.#waiting.push(callback);
    else if (this.#processor === undefined) this.#run(callback);
    else this.#processor.enqueue(() => this.#run(callback));
  }

  #run(callback: () => void): void {
    if (!this.#alive) return;
    if (--this.#callsLeft > 0) callback();
    else this.#lastCall(callback);
  }

  #lastCall(callback: () => void): void {
    if (this.#awaits === 0) {
      this.#kill();
      return;
    }
    callback();
    let moment = Promise.resolve();
    for (let i = 1; i < this.#awaits; i++) moment = moment.then(() => {});
    void moment.then(() => {
      if (this.#alive && this.#callsLeft <= 0) this.#kill();
    });
  }
}
