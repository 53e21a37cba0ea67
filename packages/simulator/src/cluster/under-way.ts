import type { SimulatedMachine } from "./simulated-machine.ts";

/** Peers call one another now and then, also when they are idle. So this many calls of one session may be in flight. */
const CALLS_AT_REST_MAX = 16;

interface Leftover {
  readonly kind: "session" | "calls";
  readonly sentence: string;
}

/**
 * What nodes still hold for callers, although every client has gone and every call has had its time.
 * What is never released fills the memory in the end.
 */
export function underWay(nodes: readonly SimulatedMachine[]): Leftover[] {
  return nodes.flatMap(({ id, storageNode }) => {
    if (storageNode === undefined) return [];
    const left: Leftover[] = [];
    const { requests } = storageNode.clients;
    if (requests > 0)
      left.push({ kind: "calls", sentence: `${id} has ${requests} requests of clients under way` });
    const clients = storageNode.clientSessions.sessions;
    for (const { from, inFlight } of clients) {
      left.push({
        kind: "session",
        sentence: `${id} has a session of ${from} with ${inFlight} calls`,
      });
    }
    const peers = storageNode.sessions.sessions;
    const ids = peers.map(({ peer }) => peer.nodeId);
    for (const [i, peer] of ids.entries()) {
      if (ids.indexOf(peer) < i)
        left.push({ kind: "session", sentence: `${id} has more than one session of ${peer}` });
    }
    for (const { peer, inFlight } of peers) {
      if (inFlight <= CALLS_AT_REST_MAX) continue;
      left.push({
        kind: "calls",
        sentence: `${id} has ${inFlight} calls of ${peer.nodeId} under way`,
      });
    }
    return left;
  });
}
