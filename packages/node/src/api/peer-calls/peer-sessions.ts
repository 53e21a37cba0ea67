import type { OpenCall } from "@coterie/peer-session";
import { SessionServer } from "@coterie/peer-session";
import {
  commonIdlePace,
  type NodeHello,
  type PeerCall,
  type PeerReply,
  weighPeerCall,
  weighPeerReply,
} from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import { FAR_IN_FLIGHT_MAX } from "../../cluster/peers/peers.ts";
import { faultEvent } from "../../node-event.ts";
import type { ClientService } from "../../requests/client-service.ts";
import { type PeerService, rejectedCall } from "./peer-service.ts";

export type PeerSessions = SessionServer<NodeHello, PeerCall, PeerReply>;

/** Serves the sessions that other nodes open to this one. */
export function peerSessions(
  core: Core,
  peerService: PeerService,
  clients: ClientService,
): PeerSessions {
  const { clock, timers, greeting, helloCheck, lives, membership, peers, loadMeter } = core;
  const { readiness, onEvent } = core;
  return new SessionServer<NodeHello, PeerCall, PeerReply>({
    clock,
    timers,
    greet: (theirs, _, identity) => greeting.greet(theirs, identity),
    idleHeartbeatMs: commonIdlePace,
    queueMs: () => loadMeter.busy?.queueMs,
    handle: (call, open) => {
      const { peer, session } = open;
      loadMeter.noteCall();
      const refused = helloCheck.confirm(peer);
      if (refused !== undefined) {
        session.close(refused);
        return rejectedCall(call, { type: "draining", detail: refused });
      }
      const { case: kind, value } = call.body;
      if (kind === "swim") lives.hear(peer.nodeId, peer.startId, value.beat);
      else if (readiness.heldPeerCalls !== undefined)
        return hold(open, readiness.heldPeerCalls, peerService);
      peerService.take(call, peer.address, session, open);
      return undefined;
    },
    reject: rejectedCall,
    limits: { inFlightMax: 2 * FAR_IN_FLIGHT_MAX },
    isLongPoll: peers.isLongPoll,
    onOpen: ({ peer }) => {
      peers.countCaller(peer.nodeId, 1);
      membership.noteSession();
    },
    onClose: (session) => {
      peers.countCaller(session.peer.nodeId, -1);
      clients.longPolls.endAllOf(session);
    },
    weighCall: weighPeerCall,
    weighReply: weighPeerReply,
    onFault: (error, call) => onEvent(faultEvent(`answering a call (${call.body.case})`, error)),
  });
}

function hold(
  open: OpenCall<NodeHello, PeerCall, PeerReply>,
  held: ((mayRun: boolean) => void)[],
  peerService: PeerService,
): undefined {
  const { call, peer, session } = open;
  held.push((mayRun) => {
    try {
      if (mayRun) peerService.take(call, peer.address, session, open);
      else open.answer(rejectedCall(call, { type: "draining", detail: "this node is stopping" }));
    } catch (error) {
      open.fail(error);
    }
  });
}
