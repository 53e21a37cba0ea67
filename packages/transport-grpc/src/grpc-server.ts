import type { Http2Server } from "node:http2";
import type { DescService } from "@bufbuild/protobuf";
import { ADDRESS_FORM, formatAddress, parseAddress, systemTimers } from "@coterie/core";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { serverOptions } from "./channel-options.ts";
import { Health, healthFile } from "./health.ts";
import { hiddenNameFault, ipsToListen } from "./listen-address.ts";
import { addReflection } from "./reflection.ts";
import { ServerConnections } from "./server-connections.ts";
import {
  type ServiceImplementation,
  serviceDefinition,
  serviceHandlers,
} from "./service-adapter.ts";
import { SecurePort, type SecureServerOptions } from "./tls/secure-port.ts";

export type BindResult =
  /**
   * `address` has the port that was really taken. `warning` is a sentence that says why no other machine can reach it,
   * although its name looks as if it could.
   */
  | { readonly type: "bound"; readonly address: string; readonly warning?: string }
  /** `reason` is a sentence that says what is wrong and what to do. */
  | { readonly type: "failed"; readonly reason: string };

export interface GrpcServerOptions {
  /** Default: without encryption. */
  readonly credentials?: ServerCredentials;
  /** Encrypts connections and accepts only nodes and users of the cluster. Then `credentials` are not used. */
  readonly tls?: SecureServerOptions | undefined;
  /** Called if a handler throws. That is a bug, and should be logged. */
  readonly onFault?: (error: unknown, method: string) => void;
}

/** When the server finishes, clients that have all their answers get this long to close their connections. */
const FAREWELL_MS = 500;

/** Hosts services with health checks and reflection. The health is NOT_SERVING until `setServing(true)`. */
export class GrpcServer {
  readonly #server: Server;
  readonly #health = new Health();
  readonly #services: DescService[] = [];
  readonly #credentials: ServerCredentials;
  readonly #secure: SecurePort | undefined;
  readonly #connections: ServerConnections;
  readonly #onFault: (error: unknown, method: string) => void;
  #address: string | undefined;
  #isComplete = false;

  constructor(options: GrpcServerOptions = {}) {
    this.#credentials = options.credentials ?? ServerCredentials.createInsecure();
    this.#onFault = options.onFault ?? (() => {});
    this.#connections = new ServerConnections(options.tls?.connections);
    this.#server = createServer(this.#connections);
    this.#secure = options.tls && this.#securePort(options.tls);
    this.setServing(false);
  }

  /** `host:port` as bound. Undefined before `bind`. */
  get address(): string | undefined {
    return this.#address;
  }

  /** Call this before `bind`. Methods that `implementation` leaves out are answered with UNIMPLEMENTED. */
  addService<S extends DescService>(
    service: S,
    implementation: Partial<ServiceImplementation<S>>,
  ): this {
    this.#services.push(service);
    this.#server.addService(
      serviceDefinition(service),
      serviceHandlers(service, implementation, this.#onFault, this.#connections),
    );
    this.setServing(false);
    return this;
  }

  /** Listens on `host:port`. Port 0 takes a free one. Call this once, and again only if it failed. */
  async bind(address: string): Promise<BindResult> {
    const parsed = parseAddress(address);
    if (parsed === undefined) {
      const reason = `"${address}" is no address to listen on: use ${ADDRESS_FORM}`;
      return { type: "failed", reason };
    }
    const { host } = parsed;
    const ips = await ipsToListen(host, parsed.port);
    if (typeof ips === "string") return { type: "failed", reason: ips };
    this.#addHealthAndReflection();
    let { port } = parsed;
    const bound: string[] = [];
    try {
      for (const ip of ips) {
        port = await (this.#secure?.listen(ip, port) ??
          this.#bindTo(formatAddress({ host: ip, port })));
        bound.push(formatAddress({ host: ip, port }));
      }
    } catch (error) {
      this.#secure?.close();
      for (const each of bound) this.#server.unbind(each);
      return { type: "failed", reason: `cannot listen on ${address}: ${(error as Error).message}` };
    }
    this.#address = formatAddress({ host, port });
    const warning = hiddenNameFault(host, port, ips);
    return { type: "bound", address: this.#address, ...(warning && { warning }) };
  }

  #securePort(options: SecureServerOptions): SecurePort {
    // The connections that are injected are decrypted already, so grpc-js needs no credentials.
    const injector = this.#server.createConnectionInjector(ServerCredentials.createInsecure());
    return new SecurePort(options, (connection) => injector.injectConnection(connection));
  }

  /** Resolves to the port. */
  #bindTo(target: string): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#server.bindAsync(target, this.#credentials, (error, port) =>
        error === null ? resolve(port) : reject(error),
      );
    });
  }

  /**
   * Reflection has to know all services, so it is added last. This runs once, although a failed `bind` may be repeated.
   */
  #addHealthAndReflection(): void {
    if (this.#isComplete) return;
    this.#isComplete = true;
    this.#health.addToServer(this.#server);
    addReflection(this.#server, this.#services, [healthFile]);
  }

  /** Sets the health of the server and of each service. */
  setServing(serving: boolean): void {
    this.#health.set("", serving);
    for (const { typeName } of this.#services) this.#health.set(typeName, serving);
  }

  /** Sets the health of `part`, a name that is no service of this server. */
  setHealth(part: string, isWell: boolean): void {
    this.#health.set(part, isWell);
  }

  /**
   * Takes no further connections or calls, and lets those in progress end. After `timeoutMs` it stops by force.
   * Sessions do not end by themselves, so finish their `SessionServer` first. True if nothing had to be forced.
   */
  finish(timeoutMs: number): Promise<boolean> {
    this.setServing(false);
    this.#secure?.close();
    return new Promise((resolve) => {
      const timer = systemTimers.after(timeoutMs, () => {
        this.stop();
        resolve(false);
      });
      const farewell = systemTimers.after(FAREWELL_MS, () => this.#connections.cutAnswered());
      this.#server.tryShutdown(() => {
        farewell.cancel();
        timer.cancel();
        resolve(true);
      });
    });
  }

  /** Stops at once and cuts all connections. */
  stop(): void {
    this.#secure?.close();
    this.#server.forceShutdown();
    // The other ends are told first. A silent one would never close its side.
    setImmediate(() => this.#connections.cutAll());
  }
}

/** A private member of a grpc-js server. `receive-window.test.ts` fails if it changes. */
interface ServerInternals {
  createHttp2Server(credentials: ServerCredentials): Http2Server;
}

/** A grpc-js server that tells of its HTTP/2 connections, on the ports that it binds and if they are injected. */
function createServer(connections: ServerConnections): Server {
  const server = new Server(serverOptions);
  const internals = server as unknown as ServerInternals;
  const { createHttp2Server } = internals;
  internals.createHttp2Server = (credentials) => {
    const http2Server = createHttp2Server.call(server, credentials);
    connections.watch(http2Server);
    return http2Server;
  };
  return server;
}
