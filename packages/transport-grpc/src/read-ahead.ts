import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { WINDOW_BYTES } from "./channel-options.ts";

/**
 * A socket that goes on receiving while nobody reads it.
 *
 * Node's HTTP/2 does not read while a write waits for room in the socket. Our window is larger than the system's
 * buffers. So if large values travel both ways, each end can wait for the other to read, until the session times out.
 * It is enough that one end takes a whole window at any time.
 */
export function readAhead(socket: Socket): Socket {
  const stream = new Duplex({
    readableHighWaterMark: 2 * WINDOW_BYTES,
    read: () => void socket.resume(),
    writev(chunks, done) {
      socket.cork();
      for (const each of chunks)
        socket.write(each.chunk, each === chunks.at(-1) ? done : undefined);
      socket.uncork();
    },
    final: (done) => void socket.end(() => done()),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  socket.on("data", (chunk) => {
    if (!stream.push(chunk)) socket.pause();
  });
  socket.on("end", () => stream.push(null));
  socket.on("error", (error) => stream.destroy(error));
  // After an orderly end, what was received is still delivered.
  socket.on("close", () => socket.readableEnded || stream.destroy());
  stream.on("end", () => stream.destroy());
  // An error can come before HTTP/2 or TLS listens. They then find the stream closed.
  stream.on("error", () => {});
  // Both take any duplex stream. Credentials also ask for the address.
  const { remoteAddress, remotePort } = socket;
  return Object.assign(stream, { remoteAddress, remotePort }) as Socket;
}
