import { type ClientHttp2Session, connect, type OutgoingHttpHeaders } from "node:http2";
import type { NetConnectOpts } from "node:net";
import type { TLSSocket } from "node:tls";
import { domainToASCII } from "node:url";
import {
  ADDRESS_FORM,
  type Address,
  formatAddress,
  type Identity,
  parseAddress,
} from "@coterie/core";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { OPEN_BYTES, ReceiveWindow, WINDOW_BYTES } from "../receive-window.ts";
import { identityInNames } from "../tls/certificate-identity.ts";
import { type Secured, secureWith } from "../tls/dial-credentials.ts";
import { type CallCarrier, type CallEvents, GrpcCall } from "./grpc-call.ts";
import { findAddresses, isIp, passOver, whyNotFound } from "./host-names.ts";
import { openFirst, openSocket } from "./open-socket.ts";
import { StallGuard } from "./stall-guard.ts";

export interface ConnectionOptions {
  /** Default: without encryption. */
  readonly credentials: ChannelCredentials | undefined;
}

/** A connection whose handshakes are complete. */
interface Opened extends Secured {
  readonly session: ClientHttp2Session;
}

/**
 * One HTTP/2 connection to a gRPC server. It begins to connect at once, and never connects again.
 *
 * It uses Node's HTTP/2 and not the client of grpc-js. That one hides what we need: it cannot give up a socket that
 * is still connecting, its window is fixed, and it tells of a message only when all of it has arrived.
 */
export class Connection {
  readonly #options: ConnectionOptions;
  readonly #closing = new AbortController();
  readonly #carrier: Promise<CallCarrier>;
  #authority = "localhost";
  /** The host name, and the one of its IP addresses that has answered. */
  #chosen: { readonly name: string; readonly ip: string } | undefined;
  #opened: Opened | undefined;
  #window: ReceiveWindow | undefined;
  #receivedBytes = 0;
  #obstacle: (() => string) | undefined;

  /** `address` is `host:port`, or has one of gRPC's schemes `dns:`, `ipv4:`, `ipv6:` and `unix:`. */
  constructor(address: string, options: ConnectionOptions) {
    this.#options = options;
    // A lookup may go on after the connection was closed. Calls do not wait for it.
    this.#carrier = new Promise((resolve, reject) => {
      this.#closing.signal.addEventListener("abort", () =>
        reject(new Error("the connection was closed before it was open")),
      );
      this.#open(address)
        .then((opened) => this.#carry(opened))
        .then(resolve, reject);
    });
    this.#carrier.catch(() => this.close());
  }

  /** Whether calls may have been sent. */
  get isOpen(): boolean {
    return this.#opened !== undefined;
  }

  /** Why DNS keeps the connection from opening, or may be doing so. Undefined if it does not. */
  get obstacle(): string | undefined {
    return this.#obstacle?.();
  }

  /** False once it has failed or was closed, or the server has said that it takes no further calls. */
  get takesCalls(): boolean {
    const session = this.#opened?.session;
    return !this.#closing.signal.aborted && !session?.closed && !session?.destroyed;
  }

  /** The size of all messages that have arrived, also in part. */
  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  /** Who the server has proved to be. Undefined without encryption. */
  get identity(): Identity | undefined {
    const socket = this.#opened?.socket as TLSSocket | undefined;
    if (!socket?.authorized) return undefined;
    return identityInNames(socket.getPeerCertificate()?.subjectaltname);
  }

  /** Begins a call of the method at `path`. It waits until the connection is open. */
  call(path: string, events: CallEvents, headers?: () => OutgoingHttpHeaders): GrpcCall {
    const request = async (): Promise<OutgoingHttpHeaders> => ({
      ...(await this.#opened!.headersFor?.(path)),
      ...headers?.(),
      ":authority": this.#authority,
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      "grpc-accept-encoding": "identity",
      "user-agent": "grpc-node-coterie",
      te: "trailers",
    });
    return new GrpcCall(this.#carrier, request, events);
  }

  /** Calls `onAnswer` when the server has answered a ping. */
  ping(onAnswer: () => void): void {
    this.#window?.ping(onAnswer);
  }

  /** Lets the process end although the connection is open. */
  unref(): void {
    this.#opened?.session.unref();
  }

  /** If the host name has other addresses, the next connection tries these first. */
  passOver(): void {
    if (this.#chosen !== undefined) passOver(this.#chosen.name, this.#chosen.ip);
  }

  /** Ends the connection and its calls at once, however far it has come. */
  close(): void {
    this.#closing.abort();
  }

  async #open(address: string): Promise<Opened> {
    const { signal } = this.#closing;
    const open = (place: NetConnectOpts, attempt: AbortSignal): Promise<Opened> =>
      shakeHands(place, this.#options.credentials, this.#authority, attempt);
    const path = /^unix:(?:\/\/(?=\/))?(?!\d+$)(.+)/.exec(address)?.[1];
    if (path !== undefined) return openFirst([{ path }], open, signal);
    const places = placesOf(address);
    const { host: name, port } = places[0]!;
    // A header must be ASCII.
    const host = /[^ -~]/.test(name) ? domainToASCII(name) : name;
    this.#authority = formatAddress({ host, port });
    if (isIp(name)) return openFirst(places, open, signal);
    this.#obstacle = () => whyNotFound(name);
    const { addresses, isOld } = await findAddresses(name);
    const old = `${whyNotFound(name)}, and its last known address`;
    this.#obstacle = isOld ? () => `${old} does not answer` : undefined;
    const openIp = async (ip: string, attempt: AbortSignal): Promise<Opened> => {
      attempt.addEventListener("abort", () => this.#chosen?.ip === ip || passOver(name, ip));
      const opened = await open({ host: ip, port }, attempt);
      this.#chosen ??= { name, ip };
      return opened;
    };
    return openFirst(addresses, openIp, signal).catch((error: Error) => {
      throw isOld ? new Error(`${old} fails: ${error.message}`) : error;
    });
  }

  #carry(opened: Opened): CallCarrier {
    const { session } = opened;
    if (session.destroyed) throw new Error(ENDED);
    const window = new ReceiveWindow(session);
    this.#opened = opened;
    this.#window = window;
    this.#obstacle = undefined;
    let lastStreamId = Number.POSITIVE_INFINITY;
    session.on("goaway", (_, id) => {
      lastStreamId = id;
    });
    // Nodes are known by their window. Any other end is a proxy, or a node so old that its own window prevents a stall.
    const isNode = session.remoteSettings.initialWindowSize === WINDOW_BYTES;
    if (!isNode) {
      window.openWide();
      session.settings({ initialWindowSize: OPEN_BYTES });
    }
    return {
      session,
      guard: isNode ? new StallGuard(session, window) : undefined,
      isRefused: ({ id = 0 }) => id > lastStreamId,
      arrived: (bytes) => {
        this.#receivedBytes += bytes;
        window.arrived(bytes, this.#receivedBytes);
      },
    };
  }
}

/** One host name, or any number of IP addresses. See "gRPC Name Resolution". */
function placesOf(address: string): Address[] {
  const plain = parseAddress(address);
  if (plain !== undefined) return [plain];
  const listed = /^ipv[46]:(.*)/.exec(address)?.[1]?.split(",");
  return (listed ?? [address.replace(/^dns:(\/\/[^/]*)?\/?/, "")]).map((each) => {
    const place = parseAddress(each) ?? parseAddress(`${each}:443`);
    if (place === undefined || (listed && !isIp(place.host)))
      throw new Error(`"${address}" is not ${ADDRESS_FORM}`);
    return place;
  });
}

const ENDED = "the connection ended before the node answered";

/**
 * Resolves when the server has acknowledged our settings, and so has sent all of its own. That TCP connects proves
 * little: the kernel does it for a process that hangs. The signal ends the connection, also after it was returned.
 */
async function shakeHands(
  place: NetConnectOpts,
  credentials: ChannelCredentials | undefined,
  authority: string,
  signal: AbortSignal,
): Promise<Opened> {
  const sockets = new AbortController();
  let end = (): void => sockets.abort();
  signal.addEventListener("abort", () => end());
  const plain = await openSocket(place, sockets.signal);
  const secured =
    credentials === undefined
      ? { socket: plain, isEncrypted: false }
      : await secureWith(credentials, plain, authority, sockets.signal);
  const { socket, isEncrypted } = secured;
  if (signal.aborted || socket.destroyed) throw new Error(ENDED);
  const session = connect(`${isEncrypted ? "https" : "http"}://localhost`, {
    createConnection: () => socket,
    settings: { initialWindowSize: WINDOW_BYTES, enablePush: false },
    // In megabytes. Links limit by themselves what they hold.
    maxSessionMemory: 4096,
  });
  end = () => {
    session.destroy();
    // The session says goodbye, and would then wait for the other end, which may be gone.
    setImmediate(() => sockets.abort());
  };
  return new Promise((resolve, reject) => {
    session.on("error", reject);
    session.once("close", () => reject(new Error(ENDED)));
    socket.once("close", () => {
      reject(new Error(ENDED));
      // What has arrived before is still delivered.
      setImmediate(end);
    });
    session.once("localSettings", () => resolve({ ...secured, session }));
  });
}
