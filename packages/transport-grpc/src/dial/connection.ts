import { type ClientHttp2Session, connect, type OutgoingHttpHeaders } from "node:http2";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { ADDRESS_FORM, type Identity, parseAddress } from "@coterie/core";
import type { ChannelCredentials } from "@grpc/grpc-js";
import { ReceiveWindow, WINDOW_BYTES } from "../receive-window.ts";
import { identityInNames } from "../tls/certificate-identity.ts";
import { type Secured, secureWith } from "../tls/dial-credentials.ts";
import { type CallCarrier, type CallEvents, GrpcCall } from "./grpc-call.ts";
import { type HostNames, isIp } from "./host-names.ts";
import { dnsIsSilent } from "./look-up.ts";
import { openSocket } from "./open-socket.ts";
import { StallGuard } from "./stall-guard.ts";

export interface ConnectionOptions {
  /** Default: without encryption. */
  readonly credentials: ChannelCredentials | undefined;
  readonly names: HostNames;
}

/**
 * One HTTP/2 connection to a gRPC server. It begins to connect at once, and never connects again.
 *
 * It uses Node's HTTP/2 and not the client of grpc-js. That one hides what we need: it cannot give up a lookup or a
 * socket that is still connecting, its window is fixed, and it tells of a message only when all of it has arrived.
 */
export class Connection {
  readonly #options: ConnectionOptions;
  readonly #closing = new AbortController();
  readonly #opened: Promise<void>;
  #authority = "localhost";
  #secured: Secured | undefined;
  #session: ClientHttp2Session | undefined;
  #window: ReceiveWindow | undefined;
  #guard: StallGuard | undefined;
  #receivedBytes = 0;
  #obstacle: string | undefined;
  #isOpen = false;
  #hasFailed = false;

  /** `address` is `host:port`, or one of gRPC's forms `dns:///host:port` and `unix:path`. */
  constructor(address: string, options: ConnectionOptions) {
    this.#options = options;
    // A lookup may go on after the connection was closed. Calls do not wait for it.
    this.#opened = new Promise((resolve, reject) => {
      this.#closing.signal.addEventListener("abort", () =>
        reject(new Error("the connection was closed before it was open")),
      );
      this.#open(address).then(resolve, reject);
    });
    this.#opened.catch(() => this.close());
  }

  /** Whether calls may have been sent. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Why DNS keeps the connection from opening, or may be doing so. Undefined if it does not. */
  get obstacle(): string | undefined {
    return this.#obstacle;
  }

  /** False once it has failed or was closed, or the server has said that it takes no further calls. */
  get takesCalls(): boolean {
    return !this.#hasFailed && !this.#session?.closed && !this.#session?.destroyed;
  }

  /** The size of all messages that have arrived, also in part. */
  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  /** Who the server has proved to be. Undefined without encryption. */
  get identity(): Identity | undefined {
    const socket = this.#secured?.socket as TLSSocket | undefined;
    if (!socket?.authorized) return undefined;
    return identityInNames(socket.getPeerCertificate()?.subjectaltname);
  }

  /** Begins a call of the method at `path`. It waits until the connection is open. */
  call(path: string, events: CallEvents, headers?: () => OutgoingHttpHeaders): GrpcCall {
    const opened = this.#opened.then(async (): Promise<CallCarrier> => {
      const ofCredentials = await this.#secured!.headersFor?.(path);
      return {
        guard: this.#guard!,
        beginStream: () =>
          this.#session!.request({
            ...ofCredentials,
            ...headers?.(),
            ":authority": this.#authority,
            ":method": "POST",
            ":path": path,
            "content-type": "application/grpc",
            te: "trailers",
          }),
        arrived: (bytes) => {
          this.#receivedBytes += bytes;
          this.#window!.arrived(bytes, this.#receivedBytes);
        },
      };
    });
    return new GrpcCall(opened, events);
  }

  /** Calls `onAnswer` when the server has answered a ping. */
  ping(onAnswer: () => void): void {
    this.#window?.ping(onAnswer);
  }

  /** Lets the process end although the connection is open. */
  unref(): void {
    this.#session?.unref();
  }

  /** Ends the connection and its calls at once, however far it has come. */
  close(): void {
    this.#hasFailed = true;
    if (this.#session === undefined) {
      this.#closing.abort();
      return;
    }
    this.#session.destroy();
    // The session says goodbye, and would then wait for the other end, which may be gone.
    setImmediate(() => this.#closing.abort());
  }

  async #open(address: string): Promise<void> {
    const { signal } = this.#closing;
    const { credentials } = this.#options;
    const socket = await this.#openSocket(address, signal);
    this.#secured =
      credentials === undefined
        ? { socket, isEncrypted: false }
        : await secureWith(credentials, socket, this.#authority, signal);
    signal.throwIfAborted();
    await this.#beginHttp2(this.#secured.socket, this.#secured.isEncrypted);
    this.#isOpen = true;
  }

  async #openSocket(address: string, signal: AbortSignal): Promise<Socket> {
    const path = /^unix:(?:\/\/(?=\/))?(?!\d+$)(.+)/.exec(address)?.[1];
    if (path !== undefined) return openSocket([{ path }], signal);
    this.#authority = address.replace(/^dns:(\/\/[^/]*)?\//, "");
    const parsed = parseAddress(this.#authority) ?? parseAddress(`${this.#authority}:443`);
    if (parsed === undefined) throw new Error(`"${address}" is not ${ADDRESS_FORM}`);
    const { host, port } = parsed;
    if (isIp(host)) return openSocket([{ host, port }], signal);
    this.#obstacle = dnsIsSilent(host);
    const { addresses, isOld } = await this.#options.names.find(host, signal);
    this.#obstacle = isOld
      ? `${dnsIsSilent(host)}, and its last known address does not answer`
      : undefined;
    const places = addresses.map((ip) => ({ host: ip, port }));
    const socket = await openSocket(places, signal).catch((error: Error) => {
      throw isOld
        ? new Error(`${dnsIsSilent(host)}, and its last known address fails: ${error.message}`)
        : error;
    });
    this.#obstacle = undefined;
    return socket;
  }

  /** Resolves when the server has sent its settings. Until then no call is sent, so none can be in doubt. */
  #beginHttp2(socket: Socket, isEncrypted: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const ended = (): void => reject(new Error("the connection ended before the node answered"));
      if (socket.destroyed) {
        ended();
        return;
      }
      const session = connect(`${isEncrypted ? "https" : "http"}://localhost`, {
        createConnection: () => socket,
        settings: { initialWindowSize: WINDOW_BYTES, enablePush: false },
        // In megabytes. Links limit by themselves what they hold.
        maxSessionMemory: 4096,
      });
      this.#session = session;
      session.on("error", reject);
      session.once("close", ended);
      socket.once("close", () => {
        ended();
        // What has arrived before is still delivered.
        setImmediate(() => this.close());
      });
      session.once("connect", () => {
        this.#window = new ReceiveWindow(session);
        this.#guard = new StallGuard(session, this.#window);
      });
      session.once("remoteSettings", () => resolve());
    });
  }
}
