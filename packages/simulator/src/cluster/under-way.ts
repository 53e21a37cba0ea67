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
    const note = (kind: Leftover["kind"], what: string): unknown =>
      left.push({ kind, sentence: `${id} has ${what}` });
    const { requests } = storageNode.clients;
    if (requests > 0) note("calls", `${requests} requests of clients under way`);
    for (const { from, inFlight } of storageNode.clientSessions.sessions)
      note("session", `a session of ${from} with ${inFlight} calls`);
    const peers = storageNode.sessions.sessions;
    const ids = peers.map(({ peer }) => peer.nodeId);
    for (const [i, peer] of ids.entries()) {
      if (ids.indexOf(peer) < i) note("session", `more than one session of ${peer}`);
    }
    for (const { peer, inFlight } of peers) {
      if (inFlight > CALLS_AT_REST_MAX)
        note("calls", `${inFlight} calls of ${peer.nodeId} under way`);
    }
    return left;
  });
}
