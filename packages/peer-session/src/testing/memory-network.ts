import type { Clock, Timers } from "@coterie/core";
import type { Channel, ChannelEvents, Dialer, Listener } from "../ports.ts";
import { Bottleneck } from "./bottleneck.ts";
import { copyMessage } from "./copy-message.ts";
import { type CarriedFrame, type LongLink, MemoryPipe, type Route } from "./memory-pipe.ts";

export interface MemoryNetworkOptions {
  /** The clock and the timers for delays. `VirtualTime` is both. */
  readonly time: Clock & Timers;
  /** Copies a frame on its way from one end to the other. Default: `copyMessage`. */
  readonly copy?: <T>(frame: T) => T;
  /** Number of frames that may be under way in one direction of a session before `written` has to wait. Default: 4. */
  readonly windowFrames?: number;
  /** Receives each frame when it is sent. This changes nothing in the run. */
  readonly onFrame?: (frame: CarriedFrame) => void;
  /** The long link between two endpoints, if they are far apart. Call `deliverDue` when its cut has ended. */
  readonly longLink?: (from: string, to: string) => LongLink | undefined;
}

/** Some routes: a list, or a test that also applies to endpoints that appear later. */
type Routes =
  readonly (readonly [from: string, to: string])[] | ((from: string, to: string) => boolean);

interface MemorySession {
  readonly from: string;
  readonly to: string;
  readonly pipes: readonly MemoryPipe[];
}

/**
 * A network inside one process, on virtual time. It carries sessions between named endpoints, and keeps the order of
 * frames. Frames are copied when they are sent, and never delivered from inside a call of the sender.
 */
export class MemoryNetwork {
  readonly #time: Clock & Timers;
  readonly #copy: <T>(frame: T) => T;
  readonly #windowFrames: number;
  readonly #onFrame: ((frame: CarriedFrame) => void) | undefined;
  readonly #longLink: MemoryNetworkOptions["longLink"];
  readonly #listeners = new Map<string, Listener<unknown, unknown>>();
  readonly #routes = new Map<string, Route>();
  readonly #sessions = new Set<MemorySession>();
  /** What `narrow` and `lengthen` do to each new route. */
  readonly #shapes = new Set<(route: Route) => void>();

  constructor(options: MemoryNetworkOptions) {
    this.#time = options.time;
    this.#copy = options.copy ?? copyMessage;
    this.#windowFrames = options.windowFrames ?? 4;
    this.#onFrame = options.onFrame;
    this.#longLink = options.longLink;
  }

  /**
   * Number of sessions that at least one end does not know to be over. This includes attempts to connect, and half-open
   * sessions.
   */
  get sessions(): number {
    return this.#sessions.size;
  }

  /** The dialer of the endpoint `from`. */
  dialer<Out, In>(from: string): Dialer<Out, In> {
    return {
      dial: (address, events) => this.#dial(from, address, events as ChannelEvents<unknown>),
    };
  }

  /** Accepts sessions for `address`. `close` breaks them, as if the process at `address` had ended. */
  listen<Out, In>(address: string, listener: Listener<Out, In>): { close(): void } {
    const untyped = listener as unknown as Listener<unknown, unknown>;
    this.#listeners.set(address, untyped);
    return {
      close: () => {
        if (this.#listeners.get(address) === untyped) this.#listeners.delete(address);
        this.#break((session) => session.to === address, `${address} has stopped`);
      },
    };
  }

  /** Delays what is sent from `from` to `to`. The order is kept. */
  delay(from: string, to: string, delayMs: number | (() => number)): void {
    this.#route(from, to).delayMs = typeof delayMs === "number" ? () => delayMs : delayMs;
  }

  /**
   * Lets these routes share one link of a limited speed. `weigh` tells the size of a frame in bytes. The result counts
   * the bytes that have crossed the link, and its `remove` ends the limit. A route keeps only its latest limit.
   */
  narrow(
    routes: Routes,
    bytesPerSecond: number,
    weigh: (frame: unknown) => number,
  ): { readonly carriedBytes: number; remove(): void } {
    const bottleneck = new Bottleneck(this.#time, bytesPerSecond, weigh);
    const remove = this.#shape(routes, (route) => {
      route.bottleneck = bottleneck;
      return () => {
        bottleneck.widen();
        if (route.bottleneck === bottleneck) route.bottleneck = undefined;
      };
    });
    return {
      get carriedBytes() {
        return bottleneck.carriedBytes;
      },
      remove,
    };
  }

  /**
   * Makes these routes longer by `delayMs`, until `remove`. Unlike `delay`, this is distance: a new session needs its
   * handshakes, and the window grows, so that the routes carry as much as before.
   */
  lengthen(routes: Routes, delayMs: number): { remove(): void } {
    const remove = this.#shape(routes, (route) => {
      route.distanceMs += delayMs;
      return () => {
        route.distanceMs -= delayMs;
      };
    });
    return { remove };
  }

  /** Changes these routes, now and when they are first used. `change` and this method return how to undo that. */
  #shape(routes: Routes, change: (route: Route) => () => void): () => void {
    const undos: (() => void)[] = [];
    const shape = (route: Route): void => {
      if (includes(routes, route)) undos.push(change(route));
    };
    for (const route of this.#routes.values()) shape(route);
    this.#shapes.add(shape);
    return () => {
      this.#shapes.delete(shape);
      for (const undo of undos.splice(0)) undo();
    };
  }

  /**
   * Holds back what is sent from `from` to `to`, including attempts to connect, until `release`. The other direction is
   * not affected.
   */
  hold(from: string, to: string): void {
    this.#route(from, to).held = true;
  }

  /** Delivers in order what was held back, and no longer holds back what follows. */
  release(from: string, to: string): void {
    this.#route(from, to).held = false;
    this.deliverDue();
  }

  /** Delivers in order what nothing holds back any more. */
  deliverDue(): void {
    for (const session of this.#sessions) for (const pipe of session.pipes) pipe.pump();
  }

  /** Whether `hold` is in force. */
  isHeld(from: string, to: string): boolean {
    return this.#route(from, to).held;
  }

  /**
   * Makes the sessions between the two carry nothing more in either direction. No end is told. This is what remains
   * when a machine loses its power. New sessions are not affected.
   */
  hang(a: string, b: string): void {
    for (const session of this.#sessions) {
      if (isBetween(session, a, b)) for (const pipe of session.pipes) pipe.hang();
    }
  }

  /** Breaks the sessions between the two. Both ends are told, and frames under way are lost. */
  break(a: string, b: string, reason = "the connection was reset"): void {
    this.#break((session) => isBetween(session, a, b), reason);
  }

  #dial(from: string, to: string, events: ChannelEvents<unknown>): Channel<unknown> {
    const out = this.#pipe(from, to);
    const back = this.#pipe(to, from);
    const session: MemorySession = { from, to, pipes: [out, back] };
    this.#sessions.add(session);
    for (const pipe of session.pipes) {
      pipe.whenOver(() => {
        if (out.isOver && back.isOver) this.#sessions.delete(session);
      });
    }
    back.connect(events);
    out.whenArrived(() => {
      const listener = this.#listeners.get(to);
      if (listener === undefined) {
        out.deafen();
        back.finish(`nothing listens at ${to}`);
      } else {
        out.connect(listener.accept(new MemoryChannel(back, out), from));
      }
    });
    return new MemoryChannel(out, back);
  }

  #pipe(from: string, to: string): MemoryPipe {
    const route = this.#route(from, to);
    return new MemoryPipe(this.#time, route, this.#copy, this.#windowFrames);
  }

  #route(from: string, to: string): Route {
    const name = `${from}\n${to}`;
    let route = this.#routes.get(name);
    if (route === undefined) {
      const longLink: Route["longLink"] = () => this.#longLink?.(from, to);
      route = {
        from,
        to,
        held: false,
        delayMs: () => 0,
        bottleneck: undefined,
        distanceMs: 0,
        longLink,
        onFrame: this.#onFrame,
      };
      for (const shape of this.#shapes) shape(route);
      this.#routes.set(name, route);
    }
    return route;
  }

  #break(concerns: (session: MemorySession) => boolean, reason: string): void {
    for (const session of [...this.#sessions]) {
      if (concerns(session)) for (const pipe of session.pipes) pipe.reset(reason);
    }
  }
}

/** One end of a session. Sends into one pipe and reads from the other. */
class MemoryChannel implements Channel<unknown> {
  readonly #out: MemoryPipe;
  readonly #in: MemoryPipe;

  constructor(out: MemoryPipe, incoming: MemoryPipe) {
    this.#out = out;
    this.#in = incoming;
  }

  send(frame: unknown, written: () => void): void {
    this.#out.send(frame, written);
  }

  pause(): void {
    this.#in.pause();
  }

  resume(): void {
    this.#in.resume();
  }

  close(reason: string): void {
    this.#in.deafen();
    this.#out.finish(reason);
  }
}

function includes(routes: Routes, { from, to }: Route): boolean {
  if (typeof routes === "function") return routes(from, to);
  return routes.some(([a, b]) => a === from && b === to);
}

function isBetween(session: MemorySession, a: string, b: string): boolean {
  return (session.from === a && session.to === b) || (session.from === b && session.to === a);
}
