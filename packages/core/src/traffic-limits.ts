import { assert } from "./assert.ts";

const MIB = 1024 * 1024;

/**
 * The limits that a call meets on its way from a program to a disk, in that order. They stand together because each is
 * safe only in relation to others: see `trafficRelations`. docs/internals/traffic-control.md shows them in tables.
 */
export const TRAFFIC = {
  /** A store in a program */
  sdk: {
    /** The default timeout of a call. */
    timeoutMs: 5_000,
    /** The default number of calls that run or wait. A further one is refused. */
    callsMax: 4_096,
    /** The longest pause between two calls, with credits below 1. */
    pauseMsMax: 10_000,
    /** The hedges that each call earns. */
    hedgesPerCall: 0.1,
    /** The retries that each call earns. A retry after `OVERLOADED` needs none. */
    retriesPerCall: 0.2,
    /** The hedges that a store has at its start, and the most that it can save. */
    hedgesSavedMax: 200,
    /** The retries that a store has at its start, and the most that it can save. */
    retriesSavedMax: 1_000,
    /** A session ends when its node has been silent for this long. Its open writes are then in doubt. */
    silenceMs: 2_500,
  },
  /** A session with a node, of a store or of another node */
  session: {
    /** After this time without data, an empty frame is sent. */
    heartbeatMs: 500,
    /** A node ends a session whose other side has been silent for this long. */
    silenceMs: 4_000,
    /** The calls that were sent and not answered. Further ones wait. */
    inFlightMax: 1_024,
    /** The urgent calls that may be in flight beyond those. */
    urgentMax: 64,
    /** The calls that wait to be sent. A further one is refused. */
    queuedMax: 8_192,
    /** At this number of open calls, the node stops reading from the session. */
    serverInFlightMax: 2_048,
    /** A copy whose quorum was reached without it waits this long to be sent. Then it becomes a hint. */
    spareMs: 500,
    /** The bytes of all calls of the session. */
    heldBytesMax: 128 * MIB,
    /** The bytes of one call or reply. */
    callBytesMax: 7 * MIB,
    /** The bytes of a frame with several calls or replies. */
    frameBytesMax: MIB / 2,
    /** The share of a call's remaining time that the next node gets. The rest is for the way of its answer. */
    timeShare: 0.9,
  },
  /** The gate of a node */
  gate: {
    /** The default number of requests that run or wait. A further one is refused. */
    requestsMax: 8_192,
    /** The bytes of their keys, values and answers. */
    bytesMax: 128 * MIB,
    /** The share of these two limits that one key may take. */
    keyShare: 0.5,
    /** The usual least number of permits. With fewer, frames and commits get too small to be efficient. */
    permitsMin: 64,
    /** The pause between two ticks of a gate that has work. Each tick adds permits, unless something is busy. */
    tickMs: 10,
    /** An event loop or a shard is busy if its queue has not run empty for this time. */
    standingMs: 100,
    /** The longest time that is set aside for the work of a request. */
    workMs: 500,
    /** A request may wait for permits for this share of the time that its work does not need. */
    waitShare: 0.5,
    /** The credits aim at a queue of this share of the permits, so that the node never runs dry. */
    queueShare: 0.25,
    /** If so many clients wait, one that knows no credits is refused where it would wait until it hedges. */
    crowdFrom: 4,
    /** The credits that the hello of a node names. A bucket has them until the first reply names others. */
    firstCredits: 64,
    /** The fewest credits of a client. */
    creditsMin: 1 / 64,
    /** The requests that wait for a change, which take no permits. A further one is refused. */
    longPollsMax: 10_000,
  },
  /** The circuit of a node to a peer */
  circuit: {
    /** It opens after this many calls in a row without a reply. */
    unansweredMax: 5,
    /** A call with less time does not count as lost, because a busy peer may need longer. */
    timeoutMsMin: 100,
    /** Unless all of these are lost, the first must be this old. */
    stallMs: 2_000,
  },
  /** The mailbox of a shard */
  shard: {
    /** The commands that wait for the shard's thread. A further one is refused. */
    commandsMax: 16_384,
    /** The bytes of these commands. */
    bytesMax: 64 * MIB,
  },
};

/** What must hold between the limits, as sentences for the manual. */
export function trafficRelations({
  sdk,
  session,
  gate,
  circuit,
  shard,
}: typeof TRAFFIC): Record<string, boolean> {
  return {
    "The work that a node has begun ends before a client calls the node silent.":
      2 * gate.workMs + session.heartbeatMs < sdk.silenceMs,
    "That work ends before a peer opens its circuit.": 2 * gate.workMs < circuit.stallMs,
    "A request that has waited at the gate has time left for that work.":
      (1 - gate.waitShare) * session.timeShare * sdk.timeoutMs > 2 * gate.workMs,
    "One late heartbeat ends no session.": 3 * session.heartbeatMs <= sdk.silenceMs,
    "A client, which can ask another node, gives up before the node does.":
      sdk.silenceMs < session.silenceMs,
    "A silent node is given up while a call has time for another one.":
      sdk.silenceMs <= sdk.timeoutMs / 2,
    "A node notices a queue long before requests outlast their time for work.":
      4 * gate.standingMs <= gate.workMs,
    "The first calls of one client find permits.": gate.firstCredits <= gate.permitsMin,
    "The hedges and retries that calls earn are less than a third of those calls.":
      sdk.hedgesPerCall + sdk.retriesPerCall < 1 / 3,
    "A session has room for all calls of a store.": sdk.callsMax <= session.queuedMax,
    "A node always reads the urgent calls of a session.":
      session.inFlightMax + session.urgentMax < session.serverInFlightMax,
    "One session cannot fill the gate.":
      session.serverInFlightMax < gate.keyShare * gate.requestsMax,
    "The largest call fits into its session, and into the gate's share of one key.":
      session.frameBytesMax <= session.callBytesMax &&
      session.callBytesMax <=
        Math.min(session.heldBytesMax, gate.keyShare * gate.bytesMax, shard.bytesMax),
    "A shard has room for all requests that the gate of its node holds.":
      gate.requestsMax <= shard.commandsMax,
  };
}

for (const [relation, holds] of Object.entries(trafficRelations(TRAFFIC))) assert(holds, relation);
