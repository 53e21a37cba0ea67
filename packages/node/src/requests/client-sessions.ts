import { create } from "@bufbuild/protobuf";
import { bytesEqual, type Clock, type Timers, toHex } from "@coterie/core";
import { SessionServer } from "@coterie/peer-session";
import {
  type ClientCall,
  type ClientHello,
  type ClientReply,
  commonProtocol,
  Error_Code,
  protocolsInHello,
  type ServerHello,
  ServerHelloSchema,
  weighClientCall,
  weighClientReply,
  whyNoCommonProtocol,
} from "@coterie/wire";
import type { Access, Caller } from "../access/access.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { NodeReadiness } from "../cluster/node-readiness.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import type { ClientService } from "./client-service.ts";

export interface ClientSessionsParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly cluster: Cluster;
  readonly readiness: Pick<NodeReadiness, "whyNotReady">;
  readonly clients: ClientService;
  readonly access: Access;
  readonly onFault: (error: unknown, doing: string) => void;
}

export type ClientSessions = SessionServer<ServerHello, ClientCall, ClientReply, ClientHello>;

/** Serves the streams of SDKs. They carry the requests of `KvService`, many at a time on one session. */
export function clientSessions(parts: ClientSessionsParts): ClientSessions {
  const { clock, timers, cluster, clients, access, onFault } = parts;
  const reply = (id: number, body: ClientReply["body"]): ClientReply => ({
    $typeName: "coterie.v1.ClientReply",
    id,
    body,
    epoch: cluster.hasRing ? cluster.ring.record.epoch : 0,
  });
  const refused = (id: number, value: Failure): ClientReply => reply(id, { case: "error", value });
  return new SessionServer({
    clock,
    timers,
    greet: (theirs) => greet(cluster, theirs),
    handle: ({ id, body, timeoutMs: leftMs, traceparent }, { session }) => {
      switch (body.case) {
        case "put": {
          const refusal = access.bucketRefusal(session, "write", body.value.bucket);
          if (refusal !== undefined) return refused(id, refusal);
          limitDeadline(body.value, leftMs);
          return clients
            .put(body.value, traceparent)
            .then((value) =>
              reply(id, isFailure(value) ? { case: "error", value } : { case: "put", value }),
            );
        }
        case "get": {
          const refusal = access.bucketRefusal(session, "read", body.value.bucket);
          if (refusal !== undefined) return refused(id, refusal);
          limitDeadline(body.value, leftMs);
          return clients
            .get(body.value, traceparent)
            .then((value) =>
              reply(id, isFailure(value) ? { case: "error", value } : { case: "get", value }),
            );
        }
        case "topology": {
          const refusal = access.refusal(session, "known");
          if (refusal !== undefined) return refused(id, refusal);
          const value = clients.topology();
          if (isFailure(value)) return refused(id, value);
          value.buckets = access.visible(session, value.buckets);
          return reply(id, { case: "topology", value });
        }
        default: {
          const refusal = refusalOfRare(access, session, body);
          if (refusal !== undefined) return refused(id, refusal);
          return answer(clients, body, leftMs, traceparent).then((answered) => reply(id, answered));
        }
      }
    },
    weighCall: weighClientCall,
    weighReply: weighClientReply,
    reject: (call, { type, detail }) => {
      const code = type === "draining" ? Error_Code.NOT_READY : Error_Code.INTERNAL;
      return reply(call.id, { case: "error", value: failure(code, detail) });
    },
    onFault: (error, call) => onFault(error, `answering a client's ${call.body.case}`),
  });
}

function greet(cluster: Cluster, theirs: ClientHello): { hello: ServerHello; refused?: string } {
  const hello = {
    ...protocolsInHello(),
    clusterId: cluster.clusterId,
    nodeId: cluster.self,
    epoch: cluster.hasRing ? cluster.ring.record.epoch : 0,
  };
  const refused = whyRefused(cluster, theirs);
  if (refused === undefined) return { hello: create(ServerHelloSchema, hello) };
  const reason = failure(Error_Code.WRONG_CLUSTER, refused);
  return { hello: create(ServerHelloSchema, { ...hello, refused: reason }), refused };
}

function whyRefused(cluster: Cluster, theirs: ClientHello): string | undefined {
  if (commonProtocol(theirs) === undefined) {
    return whyNoCommonProtocol("the client", theirs, `node ${cluster.self}`);
  }
  if (theirs.clusterId.length > 0 && !bytesEqual(theirs.clusterId, cluster.clusterId)) {
    return `node ${cluster.self} belongs to cluster ${toHex(cluster.clusterId)}, and the client looks for ${toHex(theirs.clusterId)}`;
  }
  return undefined;
}

/** Shortens a request's deadline by the time that it waited for its turn on the stream. */
function limitDeadline(request: { timeoutMs: number }, leftMs: number): void {
  if (leftMs > 0 && request.timeoutMs > leftMs) request.timeoutMs = leftMs;
}

type RareCall = Exclude<ClientCall["body"], { case: "put" | "get" | "topology" }>;

function refusalOfRare(access: Access, caller: Caller, body: RareCall): Failure | undefined {
  switch (body.case) {
    case "delete":
      return access.bucketRefusal(caller, "write", body.value.bucket);
    case "update":
      // To look up is to read.
      return access.bucketRefusal(caller, body.value.lookUp ? "read" : "write", body.value.bucket);
    case "define":
      // SDKs do this at the first use of a bucket that they do not know, also if the user has nothing to do with it.
      return (
        access.bucketRefusal(caller, "any", body.value.name) ??
        access.bucketRefusal(caller, "create", body.value.name)
      );
    case "listKeys":
      return access.bucketRefusal(caller, "read", body.value.bucket);
    case undefined:
      return undefined;
  }
}

/** Answers the rarer calls. `handle` answers puts, gets and topology requests itself. */
async function answer(
  clients: ClientService,
  body: RareCall,
  leftMs: number,
  traceparent: string | undefined,
): Promise<ClientReply["body"]> {
  switch (body.case) {
    case "delete": {
      limitDeadline(body.value, leftMs);
      const value = await clients.delete(body.value, traceparent);
      return isFailure(value) ? { case: "error", value } : { case: "delete", value };
    }
    case "update": {
      limitDeadline(body.value, leftMs);
      const value = await clients.update(body.value, traceparent);
      return isFailure(value) ? { case: "error", value } : { case: "update", value };
    }
    case "define": {
      const value = await clients.define(body.value);
      return isFailure(value) ? { case: "error", value } : { case: "define", value };
    }
    case "listKeys": {
      const value = await clients.listKeys(body.value, traceparent);
      return isFailure(value) ? { case: "error", value } : { case: "listKeys", value };
    }
    case undefined: {
      const detail = "this node does not know the call: the client is of a newer version";
      return { case: "error", value: failure(Error_Code.INVALID, detail) };
    }
  }
}
