import type {
  Http2Server,
  IncomingHttpHeaders,
  ServerHttp2Session,
  ServerHttp2Stream,
} from "node:http2";
import type { Socket } from "node:net";
import { assert } from "@coterie/core";
import { ConnectionRoom } from "./connection-room.ts";
import { BUFFERED_BYTES, ReceiveWindow, WINDOW_BYTES } from "./receive-window.ts";
import type { OpenConnections } from "./tls/open-connections.ts";

interface Connection {
  readonly socket: Socket;
  readonly streams: Set<ServerHttp2Stream>;
}

interface TakenStream {
  readonly stream: ServerHttp2Stream;
  /** How the client compresses its messages. */
  readonly encoding: string | undefined;
  /** Stands in for a deadline that is too far for grpc-js. Undefined if the call has no such deadline. */
  readonly farTimeoutMs: number | undefined;
  /** Undefined if the connection is gone. */
  readonly room: ConnectionRoom | undefined;
}

/** grpc-js keeps only 31 bits of a timeout in milliseconds, so a longer one may seem to have passed. */
const TIMEOUT_MS_MAX = 24 * 86_400_000;
/** The units of `grpc-timeout` in which its eight digits can say more than that. */
const UNITS_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000 };

/**
 * The connections of a server. grpc-js can neither set their windows, nor hand over a stream, nor close one whose
 * other end is silent.
 */
export class ServerConnections {
  readonly secure: OpenConnections | undefined;
  /** By the address of their other end, as grpc-js writes it. */
  readonly #byPeer = new Map<string, Connection>();
  readonly #rooms = new WeakMap<object, ConnectionRoom>();
  /** The stream that grpc-js is accepting at this moment. */
  #accepting: TakenStream | undefined;

  constructor(secure: OpenConnections | undefined) {
    this.secure = secure;
  }

  watch(server: Http2Server): void {
    server.prependListener("connection", (socket: Socket) => this.#add(socket));
    server.on("session", (session) => this.#begin(session));
    // The listener of grpc-js comes between these two, and calls the handler of the stream.
    server.prependListener("stream", (stream, headers) => {
      this.#accepting = {
        stream: stream as ServerHttp2Stream,
        encoding: headers["grpc-encoding"]?.toString(),
        farTimeoutMs: removeFarTimeout(headers),
        room: stream.session && this.#rooms.get(stream.session),
      };
    });
    server.on("stream", () => {
      this.#accepting = undefined;
    });
    // A connection that cannot be accepted must not end the process.
    server.on("error", () => {});
  }

  /** For a handler that grpc-js has just called. Returns its HTTP/2 stream, of which grpc-js then reads nothing. */
  takeStream(): TakenStream {
    assert(this.#accepting !== undefined, "grpc-js calls a handler while it accepts the stream");
    this.#accepting.stream.removeAllListeners("data");
    return this.#accepting;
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
    this.#byPeer.set(peer, { socket, streams: new Set() });
    socket.once("close", () => {
      if (this.#byPeer.get(peer)?.socket === socket) this.#byPeer.delete(peer);
    });
  }

  #begin(session: ServerHttp2Session): void {
    const connection = session.destroyed ? undefined : this.#byPeer.get(peerOf(session.socket));
    if (connection === undefined) return;
    const { socket, streams } = connection;
    // Before its certificate ends, the client is told to make its next calls on a new connection.
    this.secure?.beforeEnd(peerOf(socket), () => session.close());
    this.#rooms.set(session, new ConnectionRoom());
    session.settings({ initialWindowSize: WINDOW_BYTES });
    const window = new ReceiveWindow(session);
    // An end with HTTP/2's default window never makes our writes wait. HAProxy is one.
    session.once("remoteSettings", ({ initialWindowSize = BUFFERED_BYTES }) => {
      if (initialWindowSize <= BUFFERED_BYTES) window.openWide();
    });
    // A stream that was paused delivers old chunks all at once. Only the socket tells what has just arrived.
    const onChunk = ({ length }: Buffer): void => window.arrived(length, socket.bytesRead);
    session.on("stream", (stream) => {
      streams.add(stream);
      stream.on("data", onChunk).once("close", () => streams.delete(stream));
    });
  }
}

/** The client keeps such a deadline by itself. */
function removeFarTimeout(headers: IncomingHttpHeaders): number | undefined {
  const text = headers["grpc-timeout"]?.toString() ?? "";
  const timeoutMs = Number.parseInt(text, 10) * (UNITS_MS[text.slice(-1)] ?? 0);
  if (!(timeoutMs > TIMEOUT_MS_MAX)) return undefined;
  delete headers["grpc-timeout"];
  return TIMEOUT_MS_MAX;
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
