import { once } from "node:events";
import { createServer, connect as dial, type Server, type Socket } from "node:net";

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** What ends a connection. Only the first `after` bytes of the chunk arrive. */
export interface Fault {
  readonly type: "reset" | "drop";
  readonly after: number;
}

/** The way between callers and nodes. Several proxies may share one. */
export interface Line {
  /** Asked for each new connection. The result is asked for each of its chunks. */
  faults?(): (bytes: number) => Fault | undefined;
  /** How long the chunk takes. Its sender waits meanwhile. */
  takesMs?(bytes: number, isReply: boolean): number;
}

/** Passes bytes from one socket to another, in order. Each chunk gets the delay that is set when it arrives. */
class Pipe {
  readonly #to: Socket;
  readonly #delayMs: () => number;
  #dueMs = 0;
  /** Nothing arrives any more, not even the end. */
  isDropped = false;

  /** `carry` writes a chunk to the other socket. */
  constructor(from: Socket, to: Socket, delayMs: () => number, carry: (chunk: Buffer) => void) {
    this.#to = to;
    this.#delayMs = delayMs;
    from.on("data", (chunk: Buffer) => this.#pass(() => carry(chunk)));
    from.on("end", () => this.#pass(() => to.end()));
  }

  #pass(action: () => void): void {
    if (this.isDropped) return;
    const monotonicMs = performance.now();
    const delayMs = this.#delayMs();
    if (delayMs === 0 && this.#dueMs <= monotonicMs) {
      action();
      return;
    }
    this.#dueMs = Math.max(this.#dueMs, monotonicMs + delayMs);
    setTimeout(() => {
      if (!this.#to.destroyed) action();
    }, this.#dueMs - monotonicMs);
  }
}

/**
 * A proxy before a node. Everything that others send to the node, and its answers, can be delayed or stopped here.
 * Before several nodes it is a load balancer: each connection goes to the next one.
 */
export class FaultyProxy {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #replyDelayMs = 0;
  #isCut = false;

  private constructor(targets: readonly Endpoint[], line: Line) {
    let turn = 0;
    this.#server = createServer({ allowHalfOpen: true }, (caller) => {
      const { port, host } = targets[turn++ % targets.length]!;
      this.#join(caller, dial({ port, host, allowHalfOpen: true }), line);
    });
  }

  /** Listens on `host`, by default on a free port. */
  static async before(
    target: Endpoint | readonly Endpoint[],
    host: string,
    { port = 0, line = {} }: { readonly port?: number; readonly line?: Line } = {},
  ): Promise<FaultyProxy> {
    const proxy = new FaultyProxy([target].flat(), line);
    await once(proxy.#server.listen(port, host), "listening");
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as { port: number }).port;
  }

  /** Delays each answer from now on. */
  slow(replyDelayMs: number): void {
    this.#replyDelayMs = replyDelayMs;
  }

  /** Stops everything, and nobody is told. Connections stay open, and new ones are accepted but get no answer. */
  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.pause();
  }

  mend(): void {
    this.#isCut = false;
    for (const socket of this.#sockets) socket.resume();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(caller: Socket, node: Socket, line: Line): void {
    const faultIn = line.faults?.();
    const carry = (from: Socket, to: Socket) => (chunk: Buffer) => {
      const fault = faultIn?.(chunk.length);
      if (fault !== undefined) {
        for (const pipe of pipes) pipe.isDropped = true;
        to.write(chunk.subarray(0, fault.after), () => {
          if (fault.type === "drop") return;
          for (const socket of [caller, node]) if (!socket.destroyed) socket.resetAndDestroy();
        });
        return;
      }
      const takesMs = line.takesMs?.(chunk.length, from === node) ?? 0;
      if (takesMs === 0) {
        to.write(chunk);
        return;
      }
      from.pause();
      setTimeout(() => to.write(chunk, () => from.resume()), takesMs);
    };
    const isTold = (): boolean => !pipes[0].isDropped;
    this.#keep(caller, node, isTold);
    this.#keep(node, caller, isTold);
    const pipes = [
      new Pipe(caller, node, () => 0, carry(caller, node)),
      new Pipe(node, caller, () => this.#replyDelayMs, carry(node, caller)),
    ] as const;
  }

  #keep(socket: Socket, other: Socket, isTold: () => boolean): void {
    this.#sockets.add(socket);
    socket.setNoDelay(true);
    socket.on("error", () => {});
    socket.on("close", () => {
      this.#sockets.delete(socket);
      if (isTold()) other.destroy();
    });
    // A data listener that is added later makes the socket flow, unless the socket was paused before.
    if (this.#isCut) socket.pause();
  }
}
