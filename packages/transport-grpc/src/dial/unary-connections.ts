import { setTimeout as sleep } from "node:timers/promises";
import { type ChannelCredentials, status as Status } from "@grpc/grpc-js";
import { prefixed } from "../grpc-messages.ts";
import { Connection, type ConnectionOptions } from "./connection.ts";
import type { CallEnd } from "./grpc-call.ts";

/** A connection without calls is closed after this time. A firewall may forget an idle one without a word. */
const IDLE_MS = 4_000;
/** While calls wait, the server is pinged at this pace. After three such times without a sign of life, it is gone. */
const PING_MS = 10_000;
/** The longest that timers can wait, 24 days. */
const TIMEOUT_MS_MAX = 0x7fff_ffff;

/** A connection, and how it is used. */
interface Used {
  readonly connection: Connection;
  calls: number;
  /** Pings while there are calls, and closes the connection when there are none. */
  timer?: NodeJS.Timeout;
}

interface UnaryRequest {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes: Uint8Array;
}

/** Makes unary calls to one address. They share a connection, which is replaced when it may be dead. */
export class UnaryConnections {
  readonly #address: string;
  readonly #options: ConnectionOptions;
  /** The one that gets new calls. Earlier ones are closed with their last call. */
  #present: Used | undefined;
  readonly #withCalls = new Set<Used>();
  #isClosed = false;

  constructor(address: string, credentials: ChannelCredentials | undefined) {
    this.#address = address;
    this.#options = { credentials };
  }

  /**
   * Resolves to the encoded response, or to the reason why there is none. A call is sent again only if it is certain
   * that the server has not begun it (gRFC A6). That may happen often, if a proxy takes few calls on each connection.
   */
  async call(request: UnaryRequest, timeoutMs: number): Promise<Buffer | CallEnd> {
    const deadlineMs = performance.now() + timeoutMs;
    for (let leftMs = timeoutMs, pauseMs = 0; ; pauseMs++) {
      const answer = await this.#attempt(request, leftMs);
      if (Buffer.isBuffer(answer) || !answer.isRefused) return answer;
      await sleep(pauseMs);
      leftMs = deadlineMs - performance.now();
      if (leftMs <= 0) return answer;
    }
  }

  #attempt({ path, headers, bytes }: UnaryRequest, timeoutMs: number): Promise<Buffer | CallEnd> {
    if (this.#isClosed) {
      const details = "the client was closed";
      return Promise.resolve({ code: Status.UNAVAILABLE, details, isUntouched: true });
    }
    const used = this.#take();
    const { connection } = used;
    const waitMs = Math.max(0, Math.min(timeoutMs, TIMEOUT_MS_MAX));
    const deadlineMs = performance.now() + waitMs;
    return new Promise((resolve) => {
      let response: Buffer | undefined;
      const message = (arrived: Buffer): void => {
        response = arrived;
      };
      const ended = (end: CallEnd): void => {
        clearTimeout(timer);
        const isVain = end.code === Status.UNAVAILABLE || end.code === Status.DEADLINE_EXCEEDED;
        if (isVain && this.#present === used) {
          // Another connection may lead to another node.
          if (!end.isRefused) connection.passOver();
          this.#present = undefined;
        }
        this.#release(used);
        if (end.code !== Status.OK) resolve(end);
        else resolve(response ?? { code: Status.INTERNAL, details: "the answer has no message" });
      };
      const call = connection.call(path, { message, ended }, () => ({
        ...headers,
        "grpc-timeout": timeoutHeader(deadlineMs - performance.now()),
      }));
      const timer = setTimeout(() => {
        call.cancel();
        const details = connection.obstacle ?? `no answer within ${(waitMs / 1000).toFixed(3)} s`;
        ended({ code: Status.DEADLINE_EXCEEDED, details, isUntouched: !call.hasBegun });
      }, waitMs);
      call.sendLast(prefixed(bytes));
    });
  }

  /** Calls that were sent still get their answers. Everything else ends at once. */
  close(): void {
    this.#isClosed = true;
    if (this.#present?.calls === 0) end(this.#present);
    this.#present = undefined;
    for (const used of this.#withCalls) if (!used.connection.isOpen) end(used);
  }

  #take(): Used {
    if (this.#present?.connection.takesCalls === false) {
      if (this.#present.calls === 0) end(this.#present);
      this.#present = undefined;
    }
    this.#present ??= { connection: new Connection(this.#address, this.#options), calls: 0 };
    const used = this.#present;
    if (used.calls++ === 0) watch(used);
    this.#withCalls.add(used);
    return used;
  }

  #release(used: Used): void {
    if (--used.calls > 0) return;
    this.#withCalls.delete(used);
    if (used !== this.#present) {
      end(used);
      return;
    }
    clearTimeout(used.timer);
    used.connection.unref();
    used.timer = setTimeout(() => end(used), IDLE_MS).unref();
  }
}

function end({ connection, timer }: Used): void {
  clearTimeout(timer);
  connection.close();
}

/** Closes the connection if the server stays silent. */
function watch(used: Used): void {
  const { connection } = used;
  let receivedBytes = connection.receivedBytes;
  let silences = 0;
  clearTimeout(used.timer);
  used.timer = setInterval(() => {
    silences = connection.receivedBytes > receivedBytes ? 0 : silences + 1;
    receivedBytes = connection.receivedBytes;
    if (silences === 3) end(used);
    if (silences === 0) return;
    connection.ping(() => {
      silences = 0;
    });
  }, PING_MS);
}

/** gRPC allows eight digits and a unit. */
function timeoutHeader(leftMs: number): string {
  return leftMs < 1e8 - 1 ? `${Math.max(1, Math.ceil(leftMs))}m` : `${Math.ceil(leftMs / 1000)}S`;
}
