import type { Http2Server, ServerHttp2Session, ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import { BUFFERED_BYTES, ReceiveWindow, WINDOW_BYTES } from "./receive-window.ts";
import type { OpenConnections } from "./tls/open-connections.ts";

interface Connection {
  readonly socket: Socket;
  readonly streams: Set<ServerHttp2Stream>;
  readonly dataListeners: Set<() => void>;
}

/**
 * The connections of a server. grpc-js can neither set their windows, nor tell of a message that is still arriving, nor
 * close one whose other end is silent.
 */
export class ServerConnections {
  readonly secure: OpenConnections | undefined;
  /** By the address of their other end, as grpc-js writes it. */
  readonly #byPeer = new Map<string, Connection>();

  constructor(secure: OpenConnections | undefined) {
    this.secure = secure;
  }

  watch(server: Http2Server): void {
    server.prependListener("connection", (socket: Socket) => this.#add(socket));
    server.on("session", (session) => this.#begin(session));
    // A connection that cannot be accepted must not end the process.
    server.on("error", () => {});
  }

  /** Calls `listener` whenever data arrives from `peer`. Returns a function that cancels this. */
  onData(peer: string, listener: () => void): () => void {
    const listeners = this.#byPeer.get(peer)?.dataListeners.add(listener);
    return () => void listeners?.delete(listener);
  }

  /** Cuts the connections on which every answer has been written. */
  cutAnswered(): void {
    for (const { socket, streams } of this.#byPeer.values()) {
      if ([...streams].every(({ writableFinished }) => writableFinished)) socket.destroy();
    }
  }

  cutAll(): void {
    for (const { socket } of this.#byPeer.values()) socket.destroy();
  }

  #add(socket: Socket): void {
    const peer = peerOf(socket);
    this.#byPeer.set(peer, { socket, streams: new Set(), dataListeners: new Set() });
    socket.once("close", () => {
      if (this.#byPeer.get(peer)?.socket === socket) this.#byPeer.delete(peer);
    });
  }

  #begin(session: ServerHttp2Session): void {
    const connection = session.destroyed ? undefined : this.#byPeer.get(peerOf(session.socket));
    if (connection === undefined) return;
    const { socket, streams, dataListeners } = connection;
    session.settings({ initialWindowSize: WINDOW_BYTES });
    const window = new ReceiveWindow(session);
    // An end with HTTP/2's default window never makes our writes wait. HAProxy is one.
    session.once("remoteSettings", ({ initialWindowSize = BUFFERED_BYTES }) => {
      if (initialWindowSize <= BUFFERED_BYTES) window.openWide();
    });
    const onChunk = ({ length }: Buffer): void => {
      // A stream that was paused delivers old chunks all at once. Only the socket tells what has just arrived.
      window.arrived(length, socket.bytesRead);
      for (const listener of dataListeners) listener();
    };
    session.on("stream", (stream) => {
      streams.add(stream);
      stream.on("data", onChunk).once("close", () => streams.delete(stream));
    });
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
