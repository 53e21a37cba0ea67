import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { FaultyNetwork } from "./faulty-network.ts";
import { ProxyPump, type Route } from "./proxy-pump.ts";
import { socketProcesses } from "./socket-process.ts";

/** A node behind its proxy. */
export interface ProxyTarget {
  readonly id: string;
  /** The port on 127.0.0.1 where it listens. */
  readonly port: number;
  /** The port of its proxy. Default: a free one. */
  readonly proxyPort?: number;
  /** The id of its process, while one runs. */
  readonly pid: () => number | undefined;
}

interface Connection {
  /** The node that dialled. Undefined if it was a client. */
  readonly from: string | undefined;
  readonly to: string;
  readonly sockets: readonly Socket[];
  readonly pumps: readonly ProxyPump[];
}

/**
 * Every node is reached through its own TCP proxy, which needs no privileges. The process that owns the other end of a
 * connection tells who dialled. So single pairs can be cut, in one direction or both.
 */
export class ProxyNetwork implements FaultyNetwork {
  readonly name = "TCP proxies";
  readonly canSlow = true;
  readonly #targets: readonly ProxyTarget[];
  readonly #servers = new Map<string, Server>();
  readonly #routes = new Map<string, Route>();
  readonly #connections = new Set<Connection>();
  /** New connections whose dialler is not known yet. */
  readonly #arrived = new Map<Socket, ProxyTarget>();

  private constructor(targets: readonly ProxyTarget[]) {
    this.#targets = targets;
  }

  static async open(targets: readonly ProxyTarget[]): Promise<ProxyNetwork> {
    const network = new ProxyNetwork(targets);
    try {
      for (const target of targets) await network.#listen(target);
    } catch (error) {
      network.close();
      throw error;
    }
    return network;
  }

  /** The address for other nodes and for clients. */
  addressOf(id: string): string {
    return `127.0.0.1:${portOf(this.#servers.get(id)!)}`;
  }

  cut(from: string, to: string): void {
    this.route(from, to).held = true;
  }

  slow(node: string, delayMs: number): void {
    for (const { id } of this.#targets) {
      this.route(node, id).delayMs = delayMs;
      this.route(id, node).delayMs = delayMs;
    }
  }

  reset(a: string, b: string): void {
    for (const { from, to, sockets } of this.#connections) {
      const isBetween = (from === a && to === b) || (from === b && to === a);
      if (isBetween) for (const socket of sockets) socket.resetAndDestroy();
    }
  }

  heal(): void {
    for (const route of this.#routes.values()) {
      route.held = false;
      route.delayMs = 0;
    }
    this.move();
  }

  /** Delivers what may go after a route has changed. */
  move(): void {
    for (const { pumps } of this.#connections) for (const pump of pumps) pump.move();
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
    for (const socket of this.#arrived.keys()) socket.destroy();
    for (const { sockets } of this.#connections) for (const socket of sockets) socket.destroy();
  }

  async #listen(target: ProxyTarget): Promise<void> {
    const server = createServer({ noDelay: true, allowHalfOpen: true });
    this.#servers.set(target.id, server);
    server.on("connection", (socket) => {
      if (this.#arrived.size === 0) setTimeout(() => this.#acceptArrived(), GATHER_MS);
      this.#arrived.set(socket, target);
      socket.on("error", () => socket.destroy());
    });
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(target.proxyPort ?? 0, "127.0.0.1", resolve);
    });
  }

  #accept(dialled: Socket, { id, port }: ProxyTarget, from: string | undefined): void {
    const onward = connect({ port, host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
    const there = from === undefined ? OPEN : this.route(from, id);
    const back = from === undefined ? OPEN : this.route(id, from);
    const openMs = performance.now() + there.delayMs + back.delayMs;
    const connection: Connection = {
      from,
      to: id,
      sockets: [dialled, onward],
      pumps: [
        new ProxyPump(dialled, onward, there, openMs),
        new ProxyPump(onward, dialled, back, openMs),
      ],
    };
    this.#connections.add(connection);
    for (const socket of connection.sockets) {
      socket.on("close", () => {
        if (connection.sockets.every((each) => each.destroyed)) {
          this.#connections.delete(connection);
        }
      });
    }
  }

  #acceptArrived(): void {
    const diallers = socketProcesses(this.#targets.flatMap(({ pid }) => pid() ?? []));
    for (const [socket, target] of this.#arrived) {
      const dialler = diallers.get(`${socket.remotePort} ${socket.localPort}`);
      const from = this.#targets.find(({ pid }) => dialler !== undefined && pid() === dialler);
      if (socket.readable) this.#accept(socket, target, from?.id);
      else socket.destroy();
    }
    this.#arrived.clear();
  }

  route(from: string, to: string): Route {
    const name = `${from} ${to}`;
    let route = this.#routes.get(name);
    if (route === undefined) {
      route = { held: false, delayMs: 0, bytes: 0 };
      this.#routes.set(name, route);
    }
    return route;
  }
}

/** Looking up diallers takes 10 ms or more. With a look for each connection, a busy machine would never catch up. */
const GATHER_MS = 10;

/** The route of clients, which is never cut and never slow. */
const OPEN: Route = { held: false, delayMs: 0, bytes: 0 };

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}
