import type { Listener } from "@coterie/peer-session";
import { Metadata, type ServerDuplexStream, status as Status } from "@grpc/grpc-js";
import { Malformed } from "./codec.ts";
import { plainStatus } from "./error-status.ts";
import { MessageReader } from "./grpc-messages.ts";
import type { ServerConnections } from "./server-connections.ts";
import { identityOf } from "./tls/certificate-identity.ts";

/**
 * Passes a stream that a client has opened to the listener, as a channel. grpc-js has accepted the call, and keeps its
 * headers, its deadline and its status. The frames do not pass grpc-js: the channel reads and writes the HTTP/2 stream.
 */
export function serveStream<Out, In>(
  call: ServerDuplexStream<unknown, unknown>,
  encode: (frame: Out) => Uint8Array,
  decode: (bytes: Buffer) => In | Malformed,
  listener: Listener<Out, In>,
  connections: ServerConnections,
): void {
  const { stream, encoding } = connections.takeStream();
  let isOpen = true;
  let hasEnded = false;
  const end = (code: Status, reason: string): void => {
    if (!isOpen) return;
    isOpen = false;
    reader.stop();
    // This makes grpc-js end the stream with a status. Frames that were written before are sent first.
    call.emit("error", plainStatus(code, reason));
  };
  // OK says that every call has its reply.
  const close = (reason: string, lacksReplies = false): void =>
    end(hasEnded && !lacksReplies ? Status.OK : Status.UNAVAILABLE, reason);
  const failed = (code: Status, reason: string): void => {
    if (!isOpen) return;
    end(code, reason);
    events.closed(reason);
  };
  const message = (bytes: Buffer): void => {
    const frame = decode(bytes);
    if (frame instanceof Malformed) failed(Status.INVALID_ARGUMENT, frame.detail);
    else events.frame(frame);
  };
  const ended = (): void => {
    hasEnded = true;
    if (events.ended === undefined) failed(Status.OK, "the other end has ended the session");
    else events.ended();
  };
  const send = (frame: Out, written: () => void): void => {
    if (!isOpen || !stream.writable) return;
    const bytes = encode(frame);
    if (!stream.headersSent) call.sendMetadata(new Metadata());
    stream.write(bytes, (error) => {
      if (isOpen && !error) written();
    });
  };
  const receiving = (): void => events.receiving?.();
  const reader = new MessageReader(stream, { message, receiving, failed }, encoding);
  reader.readRequests(ended);
  call.on("cancelled", () => failed(Status.CANCELLED, "the connection to the other end is gone"));
  const events = listener.accept(
    {
      get identity() {
        return identityOf(call);
      },
      send,
      pause: () => reader.pause(),
      resume: () => reader.resume(),
      close,
    },
    call.getPeer(),
  );
  const forget = connections.secure?.beforeEnd(call.getPeer(), () => {
    if (isOpen) events.ended?.();
  });
  if (forget !== undefined) stream.once("close", forget);
}
