import type { Identity } from "@coterie/core";
import type { Channel, ChannelEvents, Listener } from "@coterie/peer-session";
import { type ServerDuplexStream, status as Status } from "@grpc/grpc-js";
import { Malformed } from "./codec.ts";
import { asDetails } from "./error-status.ts";
import { type AuthContext, identityOf } from "./tls/certificate-identity.ts";
import type { OpenConnections } from "./tls/open-connections.ts";

/** A smaller frame gains too little from compression. */
const COMPRESSED_BYTES_MIN = 256;
/** gRPC's flag for a message that is not compressed. grpc-js takes flags in place of an encoding. */
const NO_COMPRESS = "2";

/** What both ends of a grpc-js stream have. */
interface FrameStream {
  write(frame: Buffer, flags: string, written: () => void): unknown;
  pause(): unknown;
  resume(): unknown;
  _read(size: number): void;
  getAuthContext(): AuthContext | null;
}

/**
 * One end of a gRPC stream as a channel. `written` is called when HTTP/2 has taken the frame, with its flow control.
 * The two ends end a stream in different ways, so `end` is a parameter.
 */
export class StreamChannel<Out> implements Channel<Out> {
  readonly #stream: FrameStream;
  readonly #encode: (frame: Out) => Buffer;
  readonly #end: (reason: string) => void;
  /** Asked for each frame, because a session is often older than the ring that names its regions. */
  readonly #compresses: (() => boolean) | undefined;
  #isOpen = true;
  #isPaused = false;
  /** What the stream asked for while it was paused. */
  #owesRead: number | undefined;

  /** Frames are encoded here. If grpc-js did it, a frame that cannot be encoded would end the stream. */
  constructor(
    stream: FrameStream,
    encode: (frame: Out) => Buffer,
    end: (reason: string) => void,
    compresses?: () => boolean,
  ) {
    this.#stream = stream;
    this.#encode = encode;
    this.#end = end;
    this.#compresses = compresses;
    // Node reads ahead into a paused object stream until that has 16 frames, which may be large. So a paused channel
    // does not pass on the request to read.
    const read = stream._read.bind(stream);
    stream._read = (size) => {
      if (this.#isPaused) this.#owesRead = size;
      else read(size);
    };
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
    const bytes = this.#encode(frame);
    const compresses = bytes.length >= COMPRESSED_BYTES_MIN && this.#compresses?.();
    this.#stream.write(compresses ? joined(bytes) : bytes, compresses ? "0" : NO_COMPRESS, () => {
      if (this.#isOpen) written();
    });
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    const size = this.#owesRead;
    this.#owesRead = undefined;
    if (size !== undefined) this.#stream._read(size);
    this.#stream.resume();
  }

  close(reason: string): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#end(reason);
  }
}

/** An encoded frame is in pieces, and zlib needs it whole. */
function joined(frame: Buffer): Buffer {
  const whole = Buffer.allocUnsafe(frame.length);
  frame.copy(whole, 0);
  return whole;
}

/** Passes a stream that a client has opened to the listener. */
export function serveStream<Out, In>(
  stream: ServerDuplexStream<In | Malformed, Buffer>,
  encode: (frame: Out) => Buffer,
  listener: Listener<Out, In>,
  connections?: OpenConnections,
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
  const forget = connections?.beforeEnd(stream.getPeer(), () => {
    if (channel.isOpen) events.ended?.();
  });
  if (forget !== undefined) stream.once("close", forget);
  stream.on("cancelled", () => closed(Status.CANCELLED, "the connection to the other end is gone"));
}
