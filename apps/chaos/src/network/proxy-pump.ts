import type { Socket } from "node:net";

/** One direction between two nodes. All connections share it. */
export interface Route {
  /** While this is true, messages wait and nobody is told. */
  held: boolean;
  delayMs: number;
  /** All that was sent so far. */
  bytes: number;
}

interface Chunk {
  readonly dueMs: number;
  readonly bytes: Buffer;
}

/** With this many waiting chunks, the sender is stopped. */
const CHUNKS_MAX = 64;

/** Carries the bytes of one direction of a connection, and its end, as late as the route says. */
export class ProxyPump {
  readonly #source: Socket;
  readonly #sink: Socket;
  readonly #route: Route;
  #chunks: Chunk[] = [];
  #end: "open" | "ended" | "broken" = "open";
  #timer: NodeJS.Timeout | undefined;

  /** `openMs`: when the connection would be open if it were as long as the route. Nothing is sent before. */
  constructor(source: Socket, sink: Socket, route: Route, openMs: number) {
    this.#source = source;
    this.#sink = sink;
    this.#route = route;
    source.on("data", (bytes: Buffer) => {
      route.bytes += bytes.length;
      this.#chunks.push({ dueMs: Math.max(openMs, performance.now()) + route.delayMs, bytes });
      if (this.#chunks.length >= CHUNKS_MAX) source.pause();
      this.move();
    });
    source.on("end", () => this.#over("ended"));
    source.on("error", () => this.#over("broken"));
    source.on("close", () => this.#over("broken"));
    sink.on("drain", () => this.move());
  }

  /** Delivers what may go now. Call this when the route has changed. */
  move(): void {
    clearTimeout(this.#timer);
    if (this.#route.held || this.#sink.destroyed) return;
    for (let next = this.#chunks[0]; next !== undefined; next = this.#chunks[0]) {
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.move(), waitMs);
        return;
      }
      this.#chunks.shift();
      if (!this.#sink.write(next.bytes)) return;
    }
    if (this.#end === "open") this.#source.resume();
    else if (this.#end === "ended") this.#sink.end();
    else this.#sink.destroy();
  }

  #over(how: "ended" | "broken"): void {
    if (this.#end === "broken") return;
    this.#end = how;
    this.move();
  }
}
