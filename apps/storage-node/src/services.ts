import { type DescService, toJsonString } from "@bufbuild/protobuf";
import type { NodePorts, StorageNode } from "@coterie/node";
import {
  GrpcServer,
  type SecureServerOptions,
  type ServiceImplementation,
  type UnaryContext,
} from "@coterie/transport-grpc";
import { AdminService, KvService, NODE_METADATA, ReplicaService } from "@coterie/wire";

/** Adds the node's services to a new server, which is not bound yet. */
export function buildServer(
  node: StorageNode,
  onEvent: NodePorts["onEvent"],
  tls?: SecureServerOptions,
): GrpcServer {
  return new GrpcServer({ onFault: tellFault(onEvent), tls })
    .addService(KvService, { ...unaryHandlers(node, KvService), connect: node.clientSessions })
    .addService(ReplicaService, { exchange: node.sessions })
    .addService(AdminService, unaryHandlers(node, AdminService));
}

/** Reports what was thrown as an event. */
export function tellFault(onEvent: NodePorts["onEvent"]): (error: unknown, doing: string) => void {
  return (error, doing) => {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    onEvent({ type: "fault", doing, detail });
  };
}

/**
 * The node's share of the caller's gRPC deadline. The rest is for the way back, because the node's answer says more
 * than an expired deadline.
 */
const NODE_SHARE = 0.9;

/** Passes each unary method to the node's table of operations. */
function unaryHandlers<S extends DescService>(
  node: StorageNode,
  service: S,
): ServiceImplementation<S> {
  const unary = service.methods.filter(({ methodKind }) => methodKind === "unary");
  const handlers = unary.map(({ localName, input }) => {
    const show = (request: object): string => toJsonString(input, request as never);
    const handle = (request: object, caller: UnaryContext): Promise<object> => {
      const { timeoutMs, metadata, onCancel } = caller;
      const leftMs =
        timeoutMs === undefined ? undefined : Math.max(1, Math.floor(timeoutMs * NODE_SHARE));
      const traceparent = metadata.get("traceparent")[0]?.toString();
      const call = { caller, leftMs, traceparent, show, onCancel };
      return node.serve(localName, request, call, metadata.get(NODE_METADATA)[0]?.toString());
    };
    return [localName, handle];
  });
  return Object.fromEntries(handlers);
}
