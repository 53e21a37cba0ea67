import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

/** The cable between a client and a server: a TCP relay that can inject faults. */
export class Cable {
  readonly #server: Server;
  readonly #pairs = new Set<{ near: Socket; far: Socket | undefined }>();
  readonly #target: () => string | undefined;
  #deaf = false;
  #resetAfterBytes: number | undefined;
  /** With `resetAfter`: how many bytes the last connection had carried at the end of each chunk. */
  chunkEnds: number[] = [];
  #link: { readonly delayMs: number; readonly bytesPerMs: number } | undefined;
  /** With `stretch`: the most bytes that were under way at once, to the server and to the client. */
  readonly mostUnderWay = { up: 0, down: 0 };
  /** Number of connections that were accepted since the start. */
  taken = 0;

  private constructor(target: () => string | undefined) {
    this.#target = target;
    this.#server = createServer((near) => this.#relay(near));
  }

  /** If `target` returns undefined, connections are accepted and never answered. */
  static async to(target: () => string | undefined): Promise<Cable> {
    const cable = new Cable(target);
    await new Promise<void>((resolve) => cable.#server.listen(0, "127.0.0.1", resolve));
    return cable;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Number of connections that are open now. */
  get open(): number {
    return this.#pairs.size;
  }

  /** What clients have sent on the open connections. */
  get sentBytes(): number {
    return [...this.#pairs].reduce((sum, { near }) => sum + near.bytesRead, 0);
  }

  /** Present connections carry nothing more in either direction, and nobody is told. */
  hang(): void {
    for (const { near, far } of this.#pairs) {
      near.pause().unpipe();
      far?.pause().unpipe();
    }
  }

  /** True: new connections are accepted and never answered. False: they are relayed again. */
  deafen(deaf: boolean): void {
    this.#deaf = deaf;
  }

  /** New connections have this delay and this speed in each direction. */
  stretch(delayMs: number, bytesPerMs = Number.POSITIVE_INFINITY): void {
    this.#link = { delayMs, bytesPerMs };
  }

  /** New connections are reset at both ends as soon as this many bytes have passed, in both directions together. */
  resetAfter(bytes: number): void {
    this.#resetAfterBytes = bytes;
  }

  async close(): Promise<void> {
    for (const { near, far } of this.#pairs) {
      near.destroy();
      far?.destroy();
    }
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #relay(near: Socket): void {
    this.taken++;
    const target = this.#deaf ? undefined : this.#target();
    const [host, port] = target?.split(":") ?? [];
    const far = port === undefined ? undefined : connect(Number(port), host);
    const pair = { near, far };
    this.#pairs.add(pair);
    const end = (): void => {
      near.destroy();
      far?.destroy();
      this.#pairs.delete(pair);
    };
    for (const socket of [near, far]) socket?.on("error", end).on("close", end).setNoDelay();
    if (far === undefined) near.resume();
    else if (this.#resetAfterBytes !== undefined) this.#reset(near, far, this.#resetAfterBytes);
    else if (this.#link === undefined) near.pipe(far).pipe(near);
    else {
      this.#deliver(near, far, "up");
      this.#deliver(far, near, "down");
    }
  }

  #reset(near: Socket, far: Socket, afterBytes: number): void {
    const ends: number[] = [];
    this.chunkEnds = ends;
    const reset = (): void => {
      for (const socket of [near, far]) if (!socket.destroyed) socket.resetAndDestroy();
    };
    const pass = (to: Socket) => (chunk: Buffer) => {
      const leftBytes = afterBytes - (ends.at(-1) ?? 0);
      ends.push((ends.at(-1) ?? 0) + chunk.length);
      if (chunk.length < leftBytes) to.write(chunk);
      else if (leftBytes > 0) to.write(chunk.subarray(0, leftBytes), reset);
    };
    near.on("data", pass(far));
    far.on("data", pass(near));
  }

  #deliver(from: Socket, to: Socket, direction: "up" | "down"): void {
    const { delayMs, bytesPerMs } = this.#link!;
    const held: { readonly piece: Buffer; readonly dueMs: number }[] = [];
    let heldBytes = 0;
    let freeMs = 0;
    const timer = setInterval(() => {
      while (held.length > 0 && held[0]!.dueMs <= performance.now()) {
        const { piece } = held.shift()!;
        heldBytes -= piece.length;
        to.write(piece);
      }
    }, 2);
    from.on("close", () => clearInterval(timer));
    from.on("data", (chunk: Buffer) => {
      for (let at = 0; at < chunk.length; at += 16_384) {
        const piece = chunk.subarray(at, at + 16_384);
        freeMs = Math.max(freeMs, performance.now()) + piece.length / bytesPerMs;
        held.push({ piece, dueMs: freeMs + delayMs });
      }
      heldBytes += chunk.length;
      this.mostUnderWay[direction] = Math.max(this.mostUnderWay[direction], heldBytes);
    });
  }
}
