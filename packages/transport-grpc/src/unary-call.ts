import {
  create,
  type DescMessage,
  isMessage,
  type Message,
  type MessageInitShape,
  type MessageShape,
} from "@bufbuild/protobuf";
import type { Identity } from "@coterie/core";
import { ErrorSchema, type Error as Failure, isLongPoll, unreadFailure } from "@coterie/wire";
import { type handleClientStreamingCall, type Metadata, status as Status } from "@grpc/grpc-js";
import { approximateBytes } from "./approximate-bytes.ts";
import { Malformed } from "./codec.ts";
import { encodeError, plainStatus } from "./error-status.ts";
import { MessageReader } from "./grpc-messages.ts";
import type { ServerConnections } from "./server-connections.ts";
import { identityOf } from "./tls/certificate-identity.ts";

export interface UnaryContext {
  /** What is left of the caller's gRPC deadline, in milliseconds, up to 24 days. Undefined if the caller set none. */
  readonly timeoutMs: number | undefined;
  /** The caller's address, for people. */
  readonly from: string;
  /** Who the caller has proved to be. Undefined on connections without encryption. */
  readonly identity: Identity | undefined;
  readonly metadata: Metadata;
  /** Calls the listener when the caller cancels the call, or its connection ends. */
  readonly onCancel?: (listener: () => void) => void;
}

/**
 * Answers one request with the response, which may be a plain object, or with a `coterie.v1.Error` that says why not.
 */
export type UnaryHandler<I extends DescMessage, O extends DescMessage> = (
  request: MessageShape<I>,
  context: UnaryContext,
) => Promise<MessageInitShape<O> | Failure>;

/**
 * Serves a unary method. grpc-js knows it as a method whose client streams, so it calls this as soon as the headers
 * have arrived. The request is then read like the frames of a session, and grpc-js sends the answer.
 */
export function serveUnary(
  handler: UnaryHandler<DescMessage, DescMessage>,
  decode: (bytes: Buffer) => Message | Malformed,
  output: DescMessage,
  onFault: (error: unknown) => void,
  connections: ServerConnections,
): handleClientStreamingCall<unknown, Message> {
  return (call, answer) => {
    const { stream, encoding, farTimeoutMs, room } = connections.takeStream();
    let received: Buffer | undefined;
    const failed = (code: Status, details: string): void => {
      reader.stop();
      answer(plainStatus(code, details));
    };
    const notUnary = (): void => failed(Status.UNIMPLEMENTED, "this method takes one message");
    const message = (bytes: Buffer): void => {
      if (received === undefined) received = bytes;
      else notUnary();
    };
    const run = async (request: Message): Promise<void> => {
      if (isLongPoll(request)) room?.addWait(stream);
      const deadline = Number(call.getDeadline());
      const result = await handler(request, {
        timeoutMs: Number.isFinite(deadline) ? Math.max(0, deadline - Date.now()) : farTimeoutMs,
        from: call.getPeer(),
        identity: identityOf(call),
        metadata: call.metadata,
        onCancel: (listener) => (call.cancelled ? listener() : call.once("cancelled", listener)),
      });
      if (isMessage(result, ErrorSchema)) answer(encodeError(result));
      else if (room?.addAnswer(stream, approximateBytes(result)) === false)
        answer(encodeError(unreadFailure(request)));
      else answer(null, create(output, result));
    };
    const ended = (): void => {
      if (call.cancelled) return;
      const request = received && decode(received);
      if (request === undefined) notUnary();
      else if (request instanceof Malformed) failed(Status.INVALID_ARGUMENT, request.detail);
      else {
        run(request).catch((error: unknown) => {
          onFault(error);
          failed(Status.INTERNAL, "the node failed at this request; its log says how");
        });
      }
    };
    const reader = new MessageReader(stream, { message, receiving: () => {}, failed }, encoding);
    reader.readRequests(ended);
  };
}
