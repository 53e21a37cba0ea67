import type { DescMessage, DescMethod, DescService, MessageShape } from "@bufbuild/protobuf";
import type { Listener } from "@coterie/peer-session";
import type {
  handleBidiStreamingCall,
  ServiceDefinition,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";
import {
  deserializer,
  frameEncoder,
  type Plain,
  serializer,
  tolerantDeserializer,
} from "./codec.ts";
import type { ServerConnections } from "./server-connections.ts";
import { serveStream } from "./stream-channel.ts";
import { serveUnary, type UnaryHandler } from "./unary-call.ts";

/** Accepts the sessions of a bidirectional method. A `SessionServer` fits. */
type StreamListener<I extends DescMessage, O extends DescMessage> = Listener<
  Plain<MessageShape<O>>,
  MessageShape<I>
>;

type Implementation<M> = M extends { methodKind: infer K; input: infer I; output: infer O }
  ? I extends DescMessage
    ? O extends DescMessage
      ? K extends "unary"
        ? UnaryHandler<I, O>
        : K extends "bidi_streaming"
          ? StreamListener<I, O>
          : never
      : never
    : never
  : never;

/** One handler for each unary method of a protobuf-es service, and one listener for each bidirectional method. */
export type ServiceImplementation<S extends DescService> = {
  readonly [K in keyof S["method"]]: Implementation<S["method"][K]>;
};

/** Describes a protobuf-es service to grpc-js for `Server.addService`. */
export function serviceDefinition(service: DescService): ServiceDefinition {
  const definition: Record<string, object> = {};
  for (const method of service.methods) {
    definition[method.localName] = {
      ...shapeOf(method),
      requestSerialize: serializer(method.input),
      requestDeserialize: tolerantDeserializer(method.input),
      responseSerialize: serializer(method.output),
      responseDeserialize: deserializer(method.output),
    };
  }
  return definition as ServiceDefinition;
}

/**
 * The handlers for `serviceDefinition`. grpc-js answers UNIMPLEMENTED for methods that are left out. If a handler
 * throws, `onFault` is called and the caller gets INTERNAL.
 */
export function serviceHandlers<S extends DescService>(
  service: S,
  implementation: Partial<ServiceImplementation<S>>,
  onFault: (error: unknown, method: string) => void,
  connections: ServerConnections,
): UntypedServiceImplementation {
  const handlers: UntypedServiceImplementation = {};
  for (const method of service.methods) {
    const given = implementation[method.localName as keyof S["method"]];
    if (given === undefined) continue;
    const name = `${service.typeName}/${method.name}`;
    const decode = tolerantDeserializer(method.input);
    if (method.methodKind === "unary") {
      const handler = given as unknown as UnaryHandler<DescMessage, DescMessage>;
      const fault = (error: unknown): void => onFault(error, name);
      handlers[method.localName] = serveUnary(handler, decode, method.output, fault, connections);
    } else {
      const listener = given as unknown as StreamListener<DescMessage, DescMessage>;
      const encode = frameEncoder(method.output);
      const serve: handleBidiStreamingCall<unknown, unknown> = (call) =>
        serveStream(call, encode, decode, listener, connections);
      handlers[method.localName] = serve;
    }
  }
  return handlers;
}

function shapeOf(method: DescMethod) {
  return {
    path: `/${method.parent.typeName}/${method.name}`,
    requestStream: true, // also for unary methods: see `serveUnary`
    responseStream:
      method.methodKind === "bidi_streaming" || method.methodKind === "server_streaming",
    originalName: method.localName,
  };
}
