import type { Clock, Timers } from "@coterie/core";
import type { ChannelEvents } from "../ports.ts";
import type { Bottleneck } from "./bottleneck.ts";

/** A frame that a `MemoryNetwork` carries, for those who watch it. */
export interface CarriedFrame {
  readonly from: string;
  readonly to: string;
  readonly frame: unknown;
  readonly sentMs: number;
  /** When it arrives, unless something holds it back. */
  readonly dueMs: number;
  /** A frame is lost if its session ends first. A stream never loses one frame alone. */
  readonly state: "underWay" | "delivered" | "lost";
  /** When it was delivered or lost. Undefined while it is under way. */
  readonly endedMs: number | undefined;
  /** Holds back this frame, and with it all later ones of its session, until `release`. */
  hold(): void;
  release(): void;
}

/** One direction between two distant places. It adds to the delays and holds of all routes that use it. */
export interface LongLink {
  readonly delayMs: number;
  readonly isCut: boolean;
}

/** A long link has a larger window, or it would carry only a few frames for each round trip. */
const LONG_WINDOW_FRAMES = 256;
/** TCP, TLS and HTTP/2 each take a round trip before the first frame leaves. That matters only on a long link. */
const HANDSHAKES = 3;

/** One direction between two endpoints. All sessions in that direction share it. */
export interface Route {
  readonly from: string;
  readonly to: string;
  held: boolean;
  delayMs: () => number;
  /** Undefined: the route carries any amount at once. */
  bottleneck: Bottleneck | undefined;
  /** The delay that `lengthen` has added. */
  distanceMs: number;
  readonly longLink: () => LongLink | undefined;
  /** Called for each frame when it is sent. */
  readonly onFrame: ((frame: CarriedFrame) => void) | undefined;
}

/** Something under way: a frame, which counts towards the window, or the beginning or end of the session. */
type Item = { readyMs: number } & (
  | { readonly frame: unknown; readonly watched: WatchedFrame | undefined }
  | { readonly deliver: () => void }
);

class WatchedFrame implements CarriedFrame {
  readonly from: string;
  readonly to: string;
  readonly frame: unknown;
  readonly sentMs: number;
  readonly dueMs: number;
  state: "underWay" | "delivered" | "lost" = "underWay";
  endedMs: number | undefined;
  isHeld = false;
  readonly #pump: () => void;

  constructor(
    { from, to }: Route,
    frame: unknown,
    { sentMs, dueMs }: Pick<CarriedFrame, "sentMs" | "dueMs">,
    pump: () => void,
  ) {
    this.from = from;
    this.to = to;
    this.frame = frame;
    this.sentMs = sentMs;
    this.dueMs = dueMs;
    this.#pump = pump;
  }

  end(state: "delivered" | "lost", monotonicMs: number): void {
    this.state = state;
    this.endedMs = monotonicMs;
  }

  hold(): void {
    this.isHeld = true;
  }

  release(): void {
    this.isHeld = false;
    this.#pump();
  }
}

/** One direction of one session. */
export class MemoryPipe {
  readonly #time: Clock & Timers;
  readonly #route: Route;
  readonly #copy: <T>(frame: T) => T;
  readonly #windowFrames: number;
  #items: Item[] = [];
  #underWay = 0;
  /** `endBytes` is the value of `#squeezedBytes` with the frame. */
  #unwritten: { readonly written: () => void; readonly endBytes: number }[] = [];
  /** The bytes that were given to a bottleneck, and those that have crossed it. */
  #squeezedBytes = 0;
  #carriedBytes = 0;
  #events: ChannelEvents<unknown> | undefined;
  #over: () => void = () => {};
  #isOver = false;
  #lastReadyMs = 0;
  #paused = false;
  #hung = false;
  #finished = false;
  #wakeMs = Number.POSITIVE_INFINITY;

  constructor(time: Clock & Timers, route: Route, copy: <T>(frame: T) => T, windowFrames: number) {
    this.#time = time;
    this.#route = route;
    this.#copy = copy;
    this.#windowFrames = route.longLink() === undefined ? windowFrames : LONG_WINDOW_FRAMES;
  }

  /** Whether the reading end knows that the session has ended. */
  get isOver(): boolean {
    return this.#isOver;
  }

  whenOver(over: () => void): void {
    this.#over = over;
  }

  /** To be called when the reading end is there. */
  connect(events: ChannelEvents<unknown>): void {
    if (!this.#isOver) this.#events = events;
  }

  /** Puts the attempt to connect into the pipe, as its first item. `arrived` is called when it arrives. */
  whenArrived(arrived: () => void): void {
    this.#lastReadyMs = this.#readyMs() + 2 * HANDSHAKES * this.#distanceMs;
    this.#push({ readyMs: this.#lastReadyMs, deliver: arrived });
  }

  send(frame: unknown, written: () => void): void {
    if (this.#finished) return;
    const copy = this.#copy(frame);
    this.#underWay++;
    const readyMs = this.#readyMs();
    const item = { readyMs, frame: copy, watched: this.#watched(copy, readyMs) };
    if (this.#route.bottleneck !== undefined) this.#squeeze(item, this.#route.bottleneck);
    this.#unwritten.push({ written, endBytes: this.#squeezedBytes });
    this.#push(item);
    this.#acknowledge();
  }

  /**
   * The frame begins its way when all of it has crossed the bottleneck. The reader sees each earlier packet arrive,
   * after the delay of the route.
   */
  #squeeze(item: Item & { readonly frame: unknown }, bottleneck: Bottleneck): void {
    const delayMs = item.readyMs - this.#time.monotonicMs();
    item.readyMs = Number.POSITIVE_INFINITY;
    const load = {
      leftBytes: bottleneck.weigh(item.frame),
      onCarried: (bytes: number): void => {
        this.#carriedBytes += bytes;
        if (load.leftBytes === 0) {
          item.readyMs = this.#readyMs();
          this.pump();
        } else this.#time.after(delayMs, this.#tellReceiving);
        this.#acknowledge();
      },
    };
    this.#squeezedBytes += load.leftBytes;
    bottleneck.carry(this, load);
  }

  readonly #tellReceiving = (): void => {
    if (!this.#stopped) this.#events?.receiving?.();
  };

  /** To be called when the sender has closed. The reader gets what is under way, and then the reason. */
  finish(reason: string): void {
    if (this.#finished) return;
    this.#finished = true;
    this.#unwritten = [];
    this.#push({ readyMs: this.#readyMs(), deliver: () => this.#tellClosed(reason) });
  }

  /** Drops what is under way, and tells the reader at once, even if the route is held or delayed. */
  reset(reason: string): void {
    this.#finished = true;
    this.#hung = true;
    this.#lose();
    this.#items = [];
    this.#unwritten = [];
    this.#time.endOfTurn(() => this.#tellClosed(reason));
  }

  /** To be called when the reading end wants nothing more. */
  deafen(): void {
    this.#finished = true;
    this.#unwritten = [];
    this.#lose();
    this.#items = this.#items.filter((item) => "deliver" in item);
    this.#end();
  }

  hang(): void {
    this.#hung = true;
    this.#lose();
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.pump();
  }

  /** Delivers what is due. This happens later in this turn. */
  pump(): void {
    const next = this.#items[0];
    if (next === undefined || this.#stopped || isHeld(next)) return;
    const readyMs = Math.max(next.readyMs, this.#time.monotonicMs());
    if (readyMs >= this.#wakeMs) return;
    this.#wakeMs = readyMs;
    const delayMs = readyMs - this.#time.monotonicMs();
    if (delayMs > 0) this.#time.after(delayMs, this.#wake);
    else this.#time.endOfTurn(this.#wake);
  }

  readonly #wake = (): void => {
    this.#wakeMs = Number.POSITIVE_INFINITY;
    this.#deliver();
  };

  get #stopped(): boolean {
    return this.#route.held || this.#hung || this.#paused || this.#route.longLink()?.isCut === true;
  }

  get #distanceMs(): number {
    return this.#route.distanceMs + (this.#route.longLink()?.delayMs ?? 0);
  }

  #deliver(): void {
    const monotonicMs = this.#time.monotonicMs();
    for (let next = this.#items[0]; next !== undefined; next = this.#items[0]) {
      if (this.#stopped || isHeld(next) || next.readyMs > monotonicMs) break;
      this.#items.shift();
      if ("deliver" in next) {
        next.deliver();
      } else {
        this.#underWay--;
        next.watched?.end("delivered", monotonicMs);
        this.#events?.frame(next.frame);
      }
    }
    this.#acknowledge();
    this.pump();
  }

  #push(item: Item): void {
    this.#items.push(item);
    this.pump();
  }

  #watched(frame: unknown, dueMs: number): WatchedFrame | undefined {
    const { onFrame } = this.#route;
    if (onFrame === undefined) return undefined;
    const times = { sentMs: this.#time.monotonicMs(), dueMs };
    const watched = new WatchedFrame(this.#route, frame, times, () => this.pump());
    if (this.#hung) watched.end("lost", times.sentMs);
    onFrame(watched);
    return watched;
  }

  #lose(): void {
    this.#route.bottleneck?.forget(this);
    const monotonicMs = this.#time.monotonicMs();
    for (const item of this.#items) {
      if ("watched" in item) item.watched?.end("lost", monotonicMs);
    }
  }

  /** When an item that is sent now arrives. Never before an earlier item. */
  #readyMs(): number {
    const readyMs = this.#time.monotonicMs() + this.#route.delayMs() + this.#distanceMs;
    this.#lastReadyMs = Math.max(readyMs, this.#lastReadyMs);
    return this.#lastReadyMs;
  }

  /**
   * Calls `written` while there is room in the window and in the send buffer, so that the sender notices a reader that
   * has stopped, and a thin link. Never from inside `send`. Uses promises, because a timer event for every frame would
   * cost too much.
   */
  #acknowledge(): void {
    const windowFrames = this.#route.distanceMs > 0 ? LONG_WINDOW_FRAMES : this.#windowFrames;
    const bufferBytes = this.#route.bottleneck?.sendBufferBytes ?? Number.POSITIVE_INFINITY;
    while (this.#unwritten.length > 0 && this.#underWay < windowFrames) {
      if (this.#unwritten[0]!.endBytes - this.#carriedBytes > bufferBytes) return;
      const { written } = this.#unwritten.shift()!;
      void Promise.resolve().then(() => {
        if (!this.#finished) written();
      });
    }
  }

  #tellClosed(reason: string): void {
    const events = this.#events;
    this.#end();
    events?.closed(reason);
  }

  #end(): void {
    this.#events = undefined;
    this.#isOver = true;
    this.#over();
  }
}

function isHeld(item: Item): boolean {
  return "watched" in item && item.watched?.isHeld === true;
}
