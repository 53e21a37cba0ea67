import type { Identity } from "@coterie/core";
import type { Channel, ChannelEvents, Listener } from "@coterie/peer-session";
import { type ServerDuplexStream, status as Status } from "@grpc/grpc-js";
import { Malformed } from "./codec.ts";
import { asDetails } from "./error-status.ts";
import { PausableCall } from "./pausable-call.ts";
import type { ServerConnections } from "./server-connections.ts";
import { identityOf } from "./tls/certificate-identity.ts";

type FrameStream = ServerDuplexStream<unknown, Buffer>;

/** The server's end of a gRPC stream as a channel. `written` is called when HTTP/2 has taken the frame. */
class StreamChannel<Out> implements Channel<Out> {
  readonly #stream: FrameStream;
  readonly #encode: (frame: Out) => Buffer;
  readonly #end: (reason: string) => void;
  #isOpen = true;

  /** Frames are encoded here. If grpc-js did it, a frame that cannot be encoded would end the stream. */
  constructor(stream: FrameStream, encode: (frame: Out) => Buffer, end: (reason: string) => void) {
    this.#stream = stream;
    this.#encode = encode;
    this.#end = end;
  }

  get identity(): Identity | undefined {
    return identityOf(this.#stream);
  }

  /** False after either end has closed. Then nothing is delivered any more. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  send(frame: Out, written: () => void): void {
    if (!this.#isOpen) return;
    this.#stream.write(this.#encode(frame), () => {
      if (this.#isOpen) written();
    });
  }

  pause(): void {
    PausableCall.of(this.#stream)?.pause();
    this.#stream.pause();
  }

  resume(): void {
    PausableCall.of(this.#stream)?.resume();
    this.#stream.resume();
  }

  close(reason: string): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#end(reason);
  }
}

/** Passes a stream that a client has opened to the listener. */
export function serveStream<Out, In>(
  stream: ServerDuplexStream<In | Malformed, Buffer>,
  encode: (frame: Out) => Buffer,
  listener: Listener<Out, In>,
  connections?: ServerConnections,
): void {
  let code = Status.UNAVAILABLE;
  const channel = new StreamChannel<Out>(stream, encode, (reason) => {
    // This makes grpc-js end the stream with a status. Frames that were written before are sent first.
    stream.emit("error", { code, details: asDetails(reason) });
  });
  const events: ChannelEvents<In> = listener.accept(channel, stream.getPeer());
  const closed = (status: Status, reason: string): void => {
    if (!channel.isOpen) return;
    code = status;
    channel.close(reason);
    events.closed(reason);
  };
  stream.on("data", (frame: In | Malformed) => {
    if (!channel.isOpen) return;
    if (frame instanceof Malformed) closed(Status.INVALID_ARGUMENT, frame.detail);
    else events.frame(frame);
  });
  stream.on("end", () => {
    if (!channel.isOpen) return;
    code = Status.OK; // whatever ends the session now, nothing is wrong with it
    if (events.ended === undefined) closed(code, "the other end has ended the session");
    else events.ended();
  });
  const forget = connections?.secure?.beforeEnd(stream.getPeer(), () => {
    if (channel.isOpen) events.ended?.();
  });
  if (forget !== undefined) stream.once("close", forget);
  const stopListening = connections?.onData(stream.getPeer(), () => {
    if (channel.isOpen) events.receiving?.();
  });
  if (stopListening !== undefined) stream.once("close", stopListening);
  stream.on("cancelled", () => closed(Status.CANCELLED, "the connection to the other end is gone"));
}
