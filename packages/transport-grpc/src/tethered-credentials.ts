import type { Socket } from "node:net";
import { ChannelCredentials } from "@grpc/grpc-js";
import { readAhead } from "./read-ahead.ts";

type CreateConnector = ChannelCredentials["_createSecureConnector"];

/**
 * Credentials that remember the sockets of the one client that they are given to. When a grpc-js client is closed, a
 * connection that is still being made goes on. If the server takes connections and never answers, that connection would
 * stay open for ever, and each attempt would add another one. Credentials are the place where grpc-js hands out the
 * socket. The inner credentials may come from another copy of grpc-js, which our copy would refuse by their class.
 */
export class TetheredCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #sockets = new Set<Socket>();
  readonly #readsAhead: boolean;
  #isCut = false;

  constructor(inner: ChannelCredentials, { readsAhead = false }: { readsAhead?: boolean } = {}) {
    super();
    // grpc-js would notice only while it connects, where nobody can catch the error.
    if (typeof inner._createSecureConnector !== "function")
      throw new TypeError("these are no channel credentials of @grpc/grpc-js 1.13 or newer");
    this.#inner = inner;
    this.#readsAhead = readsAhead;
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  /** Destroys every socket, also those that are still to connect. What was handed over before is sent first. */
  cut(): void {
    this.#isCut = true;
    setImmediate(() => {
      for (const socket of this.#sockets) socket.destroy();
    });
  }

  override _createSecureConnector(
    ...args: Parameters<CreateConnector>
  ): ReturnType<CreateConnector> {
    const inner = this.#inner._createSecureConnector(...args);
    return {
      connect: async (socket) => {
        if (this.#isCut)
          return Promise.reject(new Error("the client was closed while it connected"));
        this.#sockets.add(socket);
        socket.once("close", () => this.#sockets.delete(socket));
        if (!this.#readsAhead) return inner.connect(socket);
        const given = readAhead(socket);
        const made = await inner.connect(given);
        // With optional TLS, the credentials may have connected again without it.
        return made.secure || made.socket === given
          ? made
          : { ...made, socket: readAhead(made.socket) };
      },
      waitForReady: () => inner.waitForReady(),
      getCallCredentials: () => inner.getCallCredentials(),
      destroy: () => inner.destroy(),
    };
  }
}
