import {
  create,
  type DescMessage,
  type DescMethod,
  type DescService,
  type MessageInitShape,
  type MessageShape,
} from "@bufbuild/protobuf";
import { AdminService, type Error as Failure, KvService, NODE_METADATA } from "@coterie/wire";
import { type ChannelCredentials, status as Status } from "@grpc/grpc-js";
import { MESSAGE_BYTES_MAX } from "./channel-options.ts";
import { deserializer, serializer } from "./codec.ts";
import type { CallEnd } from "./dial/grpc-call.ts";
import { UnaryConnections } from "./dial/unary-connections.ts";
import { ERROR_TRAILER, failureOf } from "./error-status.ts";

/** The result of a unary call, which never rejects. */
export type UnaryResult<T> =
  | { readonly type: "ok"; readonly response: T }
  /**
   * If `error.code` is IN_DOUBT, no answer came, and the request may have been carried out. `status` is that of gRPC.
   * `isSilent`: the error does not come from the node, which has not answered.
   */
  | {
      readonly type: "failed";
      readonly error: Failure;
      readonly status: Status;
      readonly isSilent?: boolean;
    };

export interface UnaryClientOptions {
  /** Default: without encryption. */
  readonly credentials?: ChannelCredentials;
  /** Timeout of calls that name none, in milliseconds. Default 5000. */
  readonly timeoutMs?: number;
}

export interface UnaryCallOptions {
  readonly timeoutMs?: number;
  /** The node that is to answer. The node at the address relays the call, unless its release is before 0.5.0. */
  readonly nodeId?: string | undefined;
}

type UnaryMethod<M> = M extends { methodKind: "unary"; input: infer I; output: infer O }
  ? I extends DescMessage
    ? O extends DescMessage
      ? (
          request: MessageInitShape<I>,
          options?: UnaryCallOptions,
        ) => Promise<UnaryResult<MessageShape<O>>>
      : never
    : never
  : never;

/** The unary methods of a service, by their names in TypeScript. */
export type UnaryClient<S extends DescService> = {
  readonly [K in keyof S["method"] as S["method"][K] extends { methodKind: "unary" }
    ? K
    : never]: UnaryMethod<S["method"][K]>;
} & {
  /** Closes the connection. Calls in progress still end. */
  close(): void;
};

/** A client for the unary methods of `service` at `address` ("host:port"). Each call has its own deadline. */
function unaryClient<S extends DescService>(
  service: S,
  address: string,
  options: UnaryClientOptions = {},
): UnaryClient<S> {
  const connections = new UnaryConnections(address, options.credentials);
  const client: Record<string, unknown> = { close: () => connections.close() };
  for (const method of service.methods) {
    if (method.methodKind !== "unary") continue;
    client[method.localName] = (
      request: MessageInitShape<DescMessage>,
      { timeoutMs = options.timeoutMs ?? 5000, nodeId }: UnaryCallOptions = {},
    ) => call(connections, method, create(method.input, request), timeoutMs, nodeId);
  }
  return client as UnaryClient<S>;
}

/** Reads and writes, one call at a time. If there are many at once, use a session. */
export function kvClient(
  address: string,
  options?: UnaryClientOptions,
): UnaryClient<typeof KvService> {
  return unaryClient(KvService, address, options);
}

export function adminClient(
  address: string,
  options?: UnaryClientOptions,
): UnaryClient<typeof AdminService> {
  return unaryClient(AdminService, address, options);
}

async function call(
  connections: UnaryConnections,
  method: DescMethod,
  request: MessageShape<DescMessage>,
  timeoutMs: number,
  nodeId: string | undefined,
): Promise<UnaryResult<MessageShape<DescMessage>>> {
  let bytes: Buffer;
  try {
    bytes = serializer(method.input)(request);
  } catch (error) {
    const details = `Request message serialization failure: ${(error as Error).message}`;
    return failed({ code: Status.INTERNAL, details });
  }
  if (bytes.length > MESSAGE_BYTES_MAX) {
    const details = `a request of ${bytes.length} bytes is larger than the limit of ${MESSAGE_BYTES_MAX}`;
    return failed({ code: Status.RESOURCE_EXHAUSTED, details });
  }
  const path = `/${method.parent.typeName}/${method.name}`;
  const headers = nodeId === undefined ? {} : { [NODE_METADATA]: nodeId };
  const answer = await connections.call({ path, headers, bytes }, timeoutMs);
  if (!Buffer.isBuffer(answer)) return failed(answer);
  try {
    return { type: "ok", response: deserializer(method.output)(answer) };
  } catch (error) {
    const details = `the answer cannot be read: ${(error as Error).message}`;
    return failed({ code: Status.INTERNAL, details });
  }
}

function failed(end: CallEnd): UnaryResult<never> {
  const text = end.trailers?.[ERROR_TRAILER];
  const trailer = typeof text === "string" ? Buffer.from(text, "base64") : undefined;
  const error = failureOf(end, trailer);
  return { type: "failed", error, status: end.code, isSilent: trailer === undefined };
}
