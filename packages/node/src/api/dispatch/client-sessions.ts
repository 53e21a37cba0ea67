import { create } from "@bufbuild/protobuf";
import { bytesEqual, RELEASE_OF_LEVEL, TRAFFIC, toHex } from "@coterie/core";
import { type Session, SessionServer } from "@coterie/peer-session";
import { LATE_MS } from "@coterie/shard-engine";
import {
  type ClientCall,
  type ClientHello,
  type ClientReply,
  commonIdlePace,
  commonProtocol,
  Error_Code,
  IDLE_HEARTBEAT_MS,
  isLongPoll,
  protocolsInHello,
  type ServerHello,
  ServerHelloSchema,
  UNREAD_BYTES_MAX,
  unreadFailure,
  weighClientCall,
  weighClientReply,
  whyNoCommonProtocol,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { SessionCredits } from "../../cluster/overload/session-credits.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import { failure, isFailure } from "../../local/wire/failure.ts";
import { beginOperation, type ServingNode } from "./operations.ts";
import type { Relay } from "./relay.ts";

export interface ClientSessionsParts
  extends ServingNode,
    Pick<Core, "clock" | "timers" | "cluster" | "peers" | "gate" | "slowness" | "startId">,
    Pick<Core, "clockCheck" | "load" | "readiness"> {
  readonly relay: Relay;
  readonly onFault: (error: unknown, doing: string) => void;
}

export type ClientSessions = SessionServer<ServerHello, ClientCall, ClientReply, ClientHello>;

/** Serves the streams of SDKs. They carry the requests of `KvService`, many at a time on one session. */
export function clientSessions(parts: ClientSessionsParts): ClientSessions {
  const { clock, timers, cluster, peers, onFault } = parts;
  const credits = new SessionCredits<Session<ClientHello>>({
    ...parts,
    isStarting: () => parts.readiness.whyNotReady !== undefined,
    tell: (session) => session.beat?.(),
  });
  const reply = (id: number, kind: string, value: object, dateMs = 0): ClientReply => {
    const made: ClientReply = {
      $typeName: "coterie.v1.ClientReply",
      id,
      body: { case: isFailure(value) ? "error" : kind, value } as ClientReply["body"],
      epoch: cluster.hasRing ? cluster.ring.record.epoch : 0,
    };
    const nowMs = dateMs && parts.clockCheck.toldMs;
    if (nowMs > 0 && (dateMs >= nowMs + 1 || dateMs <= nowMs - LATE_MS)) made.wallMs = nowMs;
    return made;
  };
  /** A node that does not serve names that cause instead, because it lasts longer and may need an operator. */
  const refuseForNow = (id: number, why: string): ClientReply => {
    const detail = `node ${cluster.self} ${why}: nothing was done`;
    return reply(id, "error", parts.readiness.refusal ?? failure(Error_Code.UNAVAILABLE, detail));
  };
  return new SessionServer<ServerHello, ClientCall, ClientReply, ClientHello>({
    clock,
    timers,
    greet: (theirs) => greet(parts, theirs),
    idleHeartbeatMs: commonIdlePace,
    window: (session) => credits.ofFrame(session),
    handle: ({ id, body, timeoutMs, traceparent, waitId, nodeId, hasChoice, goesFirst }, open) => {
      const { session, arrivedMs } = open;
      const { case: kind, value } = body;
      if (kind === undefined) {
        const detail = "this node does not know the call: the client is of a newer version";
        return reply(id, "error", failure(Error_Code.INVALID, detail));
      }
      if (kind === "endWait") {
        parts.clients.longPolls.end(session, value.waitId);
        return reply(id, kind, value);
      }
      if (kind === "probe") return peers.lateness.untilServing().then(() => reply(id, kind, value));
      if (hasChoice && peers.lateness.isCutOff)
        return refuseForNow(id, "hears none of its peers at present");
      // Released SDKs send some writes without a date, and so do all that no node has told the time yet. Such a write
      // may have been carried out elsewhere meanwhile.
      if (isUndated(body) && parts.slowness.hasJustWoken)
        return refuseForNow(id, "has stood still, and cannot tell how old this write is");
      // The call may have waited for its turn on the stream. A request without a deadline gets the node's default.
      const isLimited = timeoutMs > 0 && "timeoutMs" in value && value.timeoutMs > 0;
      const leftMs = isLimited ? timeoutMs : undefined;
      const priority = goesFirst ? "begun" : "new";
      const origin = {
        from: session.from,
        knowsCredits: session.peer.knowsWindow,
        priority,
      } as const;
      const name = kind === "topology" ? "getTopology" : kind;
      const dateMs = "begunAtMs" in value ? value.begunAtMs : 0;
      const answer = (answered: object): void => {
        const made = reply(id, kind, answered, dateMs);
        const told = "bucket" in value ? credits.ofReply(session, value.bucket) : undefined;
        if (told !== undefined) made.credits = told;
        open.answer(made);
      };
      const fail = (error: unknown): void => open.fail(error);
      const call = {
        caller: session,
        origin,
        arrivedMs,
        leftMs,
        traceparent,
        show,
        waitId,
        answer,
        fail,
      };
      if (nodeId !== undefined && nodeId !== cluster.self) {
        return parts.relay
          .pass(nodeId, name, value, call, timeoutMs)
          .then((passed) => ({ ...reply(id, kind, passed.answer, dateMs), epoch: passed.epoch }));
      }
      beginOperation(parts, name, value, call);
      return undefined;
    },
    // Calls that wait for a silent region must not hold up the others. They have a gate of their own.
    isLongPoll: ({ body: { value } }) =>
      isLongPoll(value) ||
      (value !== undefined && "bucket" in value && parts.clients.goesFar(value)),
    onOpen: (session) => session.peer.knowsWindow && credits.open(session),
    onClose: (session) => {
      credits.close(session);
      parts.clients.longPolls.endAllOf(session);
    },
    weighCall: weighClientCall,
    weighReply: weighClientReply,
    unreadBytesMax: UNREAD_BYTES_MAX,
    reject: (call, { type, detail }) => {
      if (type === "unread") return reply(call.id, "error", unreadFailure(call.body.value));
      const code = type === "draining" ? Error_Code.NOT_READY : Error_Code.INTERNAL;
      return reply(call.id, "error", failure(code, detail));
    },
    onFault: (error, call) => onFault(error, `answering a client's ${call.body.case}`),
  });
}

/** Linearizable writes, which name an epoch or a version, need no date. */
function isUndated({ value }: ClientCall["body"]): boolean {
  if (value === undefined || !("begunAtMs" in value) || value.begunAtMs !== 0) return false;
  return "key" in value && !("sinceEpoch" in value) && !("ifVersion" in value);
}

function greet(
  { cluster, clock, startId }: ClientSessionsParts,
  theirs: ClientHello,
): { hello: ServerHello; refused?: string } {
  const hello = {
    ...protocolsInHello(),
    idleHeartbeatMs: IDLE_HEARTBEAT_MS,
    clusterId: cluster.clusterId,
    nodeId: cluster.self,
    relays: true,
    knowsChoice: true,
    knownLevel: RELEASE_OF_LEVEL.length,
    knowsWindow: true,
    credits: TRAFFIC.gate.firstCredits,
    process: { startId, monotonicMs: clock.monotonicMs() },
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
    return `node ${cluster.self} belongs to cluster ${toHex(cluster.clusterId)}, and the client looks for ${toHex(theirs.clusterId)}: check the addresses, or connect again if the cluster was replaced`;
  }
  return undefined;
}

function show(request: object): string {
  return JSON.stringify({ ...request, $typeName: undefined });
}
