import type { Readable } from "node:stream";
import { unzip } from "node:zlib";
import { status as Status } from "@grpc/grpc-js";
import { MESSAGE_BYTES_MAX } from "./channel-options.ts";

// How gRPC puts messages on an HTTP/2 stream, for both ends.

/** Each message follows one byte that says whether it is compressed, and four for its length. */
export const PREFIX_BYTES = 5;

/** Fills the first `PREFIX_BYTES` of `bytes`, which were left free before a message. */
export function fillPrefix(bytes: Uint8Array, isCompressed = false): Uint8Array {
  const length = bytes.length - PREFIX_BYTES;
  bytes[0] = isCompressed ? 1 : 0;
  for (let i = 1; i < PREFIX_BYTES; i++) bytes[i] = length >>> (32 - 8 * i);
  return bytes;
}

/** A copy of a message, as it is sent. */
export function prefixed(message: Uint8Array, isCompressed = false): Uint8Array {
  return fillPrefix(Buffer.concat([Buffer.allocUnsafe(PREFIX_BYTES), message]), isCompressed);
}

export interface MessageEvents {
  message(bytes: Buffer): void;
  /** A part of a message has arrived, and the rest has not. */
  receiving(): void;
  /** The stream cannot be read any further. This is the last event. */
  failed(code: Status, details: string): void;
}

/** Cuts the data of a stream into messages. A message that has arrived in one chunk is a view of that chunk. */
export class MessageReader {
  readonly #stream: Readable;
  readonly #events: MessageEvents;
  readonly #encoding: string;
  /** The chunks of a message that is not complete, and how much it lacks at least. */
  readonly #parts: Buffer[] = [];
  #missingBytes = 0;
  #isPaused = false;
  #isStopped = false;
  /** Set while zlib works on a message. Later ones wait in the stream. */
  #unzipping: Promise<void> | undefined;

  /** `encoding` is the header `grpc-encoding` of the other end. */
  constructor(stream: Readable, events: MessageEvents, encoding = "identity") {
    this.#stream = stream;
    this.#events = events;
    this.#encoding = encoding;
  }

  /** To be called for each chunk of the stream. */
  readonly read = (chunk: Buffer): void => {
    if (this.#isStopped) return;
    let bytes = chunk;
    if (this.#parts.length > 0) {
      this.#parts.push(chunk);
      this.#missingBytes -= chunk.length;
      if (this.#missingBytes <= 0) bytes = Buffer.concat(this.#parts.splice(0));
    }
    for (let at = 0; this.#parts.length === 0;) {
      if (at === bytes.length || this.#isStopped) return;
      if (this.#isPaused || this.#unzipping !== undefined) {
        this.#stream.pause().unshift(bytes.subarray(at));
        return;
      }
      at = this.#readMessage(bytes, at);
    }
    this.#events.receiving();
  };

  /** Calls `then` after the messages that have left the stream. The stream may end while its last one is unzipped. */
  afterMessages(then: () => void): void {
    if (this.#unzipping === undefined) then();
    else void this.#unzipping.then(then);
  }

  /** For a server: reads the whole stream. Calls `ended` after the last message, if the client has ended its side. */
  readRequests(ended: () => void): void {
    const end = (): void => {
      // A stream that is reset ends too.
      if (this.#isStopped || this.#stream.closed) return;
      if (this.#parts.length === 0) ended();
      else this.#fail(Status.INTERNAL, "the stream has ended within a message");
    };
    this.#stream.on("data", this.read).resume();
    this.#stream.on("end", () => this.afterMessages(end));
  }

  pause(): void {
    this.#isPaused = true;
    if (!this.#isStopped) this.#stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#unzipping === undefined) this.#stream.resume();
  }

  /** Ends the events. What still arrives is dropped. */
  stop(): void {
    this.#isStopped = true;
    this.#stream.resume();
  }

  /** Returns the position of the next message. */
  #readMessage(bytes: Buffer, at: number): number {
    const start = at + PREFIX_BYTES;
    const length = start > bytes.length ? 0 : bytes.readUInt32BE(at + 1);
    const end = start + length;
    if (bytes[at] !== 0 && this.#encoding === "identity") {
      this.#fail(Status.INTERNAL, "a message is not plain gRPC");
    } else if (length > MESSAGE_BYTES_MAX) {
      this.#failAsTooLarge(`a message of ${length} bytes`);
    } else if (end > bytes.length) {
      this.#parts.push(bytes.subarray(at));
      this.#missingBytes = end - bytes.length;
    } else if (bytes[at] === 0) {
      this.#events.message(bytes.subarray(start, end));
    } else if (this.#encoding === "gzip" || this.#encoding === "deflate") {
      this.#unzipping = new Promise((resolve) => this.#unzip(bytes.subarray(start, end), resolve));
    } else {
      this.#fail(Status.UNIMPLEMENTED, "messages can be compressed only with gzip or deflate");
    }
    return end;
  }

  #unzip(zipped: Buffer, done: () => void): void {
    unzip(zipped, { maxOutputLength: MESSAGE_BYTES_MAX }, (error, message) => {
      this.#unzipping = undefined;
      done();
      if (this.#isStopped) return;
      if (error === null) this.#events.message(message);
      else if (error instanceof RangeError) this.#failAsTooLarge("an unzipped message");
      else this.#fail(Status.INTERNAL, `a message cannot be unzipped: ${error.message}`);
      if (!this.#isPaused) this.#stream.resume();
    });
  }

  #failAsTooLarge(what: string): void {
    const details = `${what} is larger than the limit of ${MESSAGE_BYTES_MAX}`;
    this.#fail(Status.RESOURCE_EXHAUSTED, details);
  }

  #fail(code: Status, details: string): void {
    this.stop();
    this.#events.failed(code, details);
  }
}
