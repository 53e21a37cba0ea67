import { create } from "@bufbuild/protobuf";
import {
  Backoff,
  bytesEqual,
  type Clock,
  identityInWords,
  type NodeId,
  type Random,
  type Timers,
  TRAFFIC,
} from "@coterie/core";
import type { LatenessJudge, PeerHealth } from "@coterie/peer-session";
import {
  type CallResult,
  type Dialer,
  LINK_LIMITS,
  type LinkLimits,
  type LinkState,
  PeerLink,
} from "@coterie/peer-session";
import type { ProcessTime } from "@coterie/wire";
import {
  type ClientCall,
  type ClientHello,
  ClientHelloSchema,
  type ClientReply,
  type ConnectRequest,
  type ConnectResponse,
  commonIdlePace,
  commonProtocol,
  Error_Code,
  IDLE_HEARTBEAT_MS,
  keyOfCall,
  protocolsInHello,
  type ServerHello,
  weighClientCall,
  whyNoCommonProtocol,
} from "@coterie/wire";
import type { Priority } from "../time/call-time.ts";
import { LinkCredits } from "./link-credits.ts";
import type { Route } from "./topology.ts";

/** The frames of a session, without what the generated messages carry for reflection. */
export type ClientDialer = Dialer<
  Omit<ConnectRequest, "$typeName" | "$unknown">,
  Omit<ConnectResponse, "$typeName" | "$unknown">
>;

export interface NodeLinkOptions {
  readonly address: string;
  readonly dialer: ClientDialer;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly name: string;
  readonly limits: Partial<LinkLimits>;
  readonly failFast: boolean;
  /** All links of a client share it. */
  readonly judge: LatenessJudge;
  /** Undefined while it is not known. */
  readonly region: () => string | undefined;
  /** Whether the node is known to be in another region. */
  readonly isFar?: boolean;
  /** Whether the user has given the address. Only such an address may lead to a proxy that has its own certificate. */
  readonly isSeed?: boolean;
  /** See `PeerLinkOptions`. */
  readonly skipsAttempt?: () => boolean;
  /** Empty until the id of the cluster is known. */
  readonly clusterId: () => Uint8Array;
  /** See `PeerLinkOptions.onDoubt`. */
  readonly onDoubt?: () => void;
  readonly onState: (link: NodeLink) => void;
}

/** With this many calls, a frame is worth its cost. With more, the other nodes would be idle during a burst. */
const FULL_FRAME_CALLS = 32;
/**
 * A busy client keeps to one node of a cell for this time, unless the node has this many calls. Then the client chooses
 * again, so that all nodes get their share and a slow one keeps few calls waiting.
 */
const STAY = { ms: 100, callsMax: 2 * FULL_FRAME_CALLS };
/** Added to each latency, so that calls count at a node that has not answered yet. */
const BASE_MS = 0.1;
/** More than any latency. So a call waits for room only if no node that is as good has any. */
const NO_ROOM_MS = 1e9;
const END_WAIT_MS = 5_000;
const PROBE: ClientCall = {
  $typeName: "coterie.v1.ClientCall",
  id: 0,
  timeoutMs: 0,
  body: { case: "probe", value: { $typeName: "coterie.v1.Probe" } },
};
/** Every node answers it at once, because no call waits under this id. */
const PING: ClientCall = {
  ...PROBE,
  body: { case: "endWait", value: { $typeName: "coterie.v1.EndWait", waitId: 0 } },
};
/** The pause between two pings doubles. The first ones may meet a node or a client that is still slow. */
const PING_PAUSE_MS = { first: 50, max: 30_000 };
/** A session takes four round trips to open, and each may go around the earth. */
const FAR_HANDSHAKE_MS = 2_400;

/** A read that is lost with its session leaves no doubt. So it need not wait for a heartbeat of an idle session. */
function isPlainRead({ body, waitId }: ClientCall): boolean {
  return body.case === "topology" || (body.case === "get" && waitId === undefined);
}

/** What a call to a node can have. */
interface CallTerms {
  readonly traceparent?: string | undefined;
  /** The node that is to answer, whichever one is at this address. */
  readonly nodeId?: NodeId | undefined;
  /** Whether the node should refuse at once if it is cut off, or would relay the call to a late one. */
  readonly hasChoice?: boolean;
  readonly priority?: Priority;
  readonly mayLeave?: () => boolean;
}

/** The session to one node, and how well the node answers. */
export class NodeLink {
  readonly health: PeerHealth;
  readonly credits: LinkCredits;
  readonly #judge: LatenessJudge;
  readonly #link: PeerLink<ClientHello, ClientCall, ClientReply, ServerHello>;
  readonly #clock: Clock;
  #pingAtMs = 0;
  readonly #pingPauses = new Backoff(PING_PAUSE_MS);
  /** Calls under way for which the node waits for another region. */
  readonly #farCalls = new Set<ClientCall>();
  #greetedMs = 0;
  /** A stay begins when the node gets a call and has no other. */
  #stayEndsMs = 0;
  #lastWaitId = 0;
  #nodeId: NodeId | undefined;
  /** What the last hello said of the node's process, and when it came. */
  #hello: { readonly process: ProcessTime; readonly atMs: number } | undefined;
  #refusal: Error_Code | undefined;
  #whyEnded: string | undefined;
  #whyForbidden: string | undefined;
  /** Why the link gets no more calls. Undefined: it does. */
  #retiredFor: string | undefined;

  constructor(options: NodeLinkOptions) {
    const { name, clusterId, onState } = options;
    this.#clock = options.clock;
    this.#judge = options.judge;
    this.health = options.judge.add({
      region: options.region,
      probe: async (timeoutMs) => (await this.#link.call(PROBE, timeoutMs, true)).type === "reply",
      largeBytes: () => this.#link.largeBytes,
      movesUntilMs: () => this.#link.movesUntilMs,
    });
    this.credits = new LinkCredits({
      ...options,
      callsMax: options.limits.inFlightMax ?? LINK_LIMITS.inFlightMax,
      latencyMs: () => this.health.latency.meanMs ?? TRAFFIC.gate.workMs,
    });
    this.#link = new PeerLink({
      ...options,
      hello: () => {
        this.#greetedMs = this.#clock.monotonicMs();
        return create(ClientHelloSchema, {
          clusterId: clusterId(),
          ...protocolsInHello(),
          idleHeartbeatMs: IDLE_HEARTBEAT_MS,
          name,
          knowsWindow: true,
        });
      },
      check: (theirs, identity) => {
        this.#nodeId = theirs.nodeId;
        this.credits.begin(theirs.credits, this.#clock.monotonicMs());
        const before = this.#hello?.process.startId;
        if (before && theirs.process && !bytesEqual(before, theirs.process.startId))
          this.health.restarted(this.#clock.monotonicMs());
        this.#hello = theirs.process && {
          process: theirs.process,
          atMs: this.#clock.monotonicMs(),
        };
        this.#refusal = theirs.refused?.code;
        this.#whyForbidden =
          this.#refusal === Error_Code.FORBIDDEN ? theirs.refused?.message : undefined;
        if (theirs.refused !== undefined) return theirs.refused.message;
        if (commonProtocol(theirs) === undefined) {
          this.#refusal = Error_Code.WRONG_CLUSTER;
          return whyNoCommonProtocol(`node ${theirs.nodeId}`, theirs, "this client");
        }
        if (identity === undefined || identity.name === theirs.nodeId) return undefined;
        if (options.isSeed && identity.kind === "node") return undefined;
        return `the node calls itself ${theirs.nodeId}, and has the certificate of ${identityInWords(identity)}`;
      },
      onState: (state, reason) => {
        if (state === "up") this.#whyEnded = undefined;
        else if (state === "down") this.#whyEnded = reason;
        if (state === "up") this.#onOpen();
        else this.health.sessionEnded();
        if (state === "closed") this.#judge.remove(this.health);
        this.#closeIfRetired();
        onState(this);
        if (state !== "up") this.credits.dissolve();
      },
      onArrival: (monotonicMs, window) => this.credits.tell(window, monotonicMs),
      // In the own region the first attempt is short, so that calls soon go elsewhere. Later, patience costs nothing.
      handshakeMs: () => (options.isFar || this.#whyEnded !== undefined ? FAR_HANDSHAKE_MS : 0),
      failOver: true,
      idleHeartbeatMs: commonIdlePace,
      isUpkeep: (call) => call === PING || call === PROBE || isPlainRead(call),
      isRefusalFinal: () => this.whyForbidden !== undefined,
      weigh: weighClientCall,
      keyOf: keyOfCall,
      isLongPoll: (call) =>
        call.waitId !== undefined || (this.#farCalls.size > 0 && this.#farCalls.has(call)),
    });
  }

  get address(): string {
    return this.#link.address;
  }

  /** The id of the node that answered at this address. Undefined before the first hello. */
  get nodeId(): NodeId | undefined {
    return this.#nodeId;
  }

  /** The process that answered last, and its time now. Undefined before the first hello. */
  get process(): ProcessTime | undefined {
    if (this.#hello === undefined) return undefined;
    const { process, atMs } = this.#hello;
    return { ...process, monotonicMs: process.monotonicMs + this.#clock.monotonicMs() - atMs };
  }

  /** Whether there is a session, and the node is not late. */
  get isPrompt(): boolean {
    return this.health.isUp && !this.health.isLate;
  }

  /** If the node is late, gives back the calls that have not left yet. They go elsewhere without any doubt. */
  withdrawIfLate(): void {
    if (!this.health.isLate) return;
    this.#link.withdraw(`node ${this.#nodeId} is late`);
    this.credits.dissolve();
  }

  /** How long a call takes at present. A node that hangs is avoided before any call to it has ended. */
  latencyMs(monotonicMs: number): number {
    const waitedMs = this.#farCalls.size > 0 ? 0 : this.health.waitedMs(monotonicMs);
    return Math.max(this.health.latency.expectedMs(monotonicMs), waitedMs);
  }

  get #nearCalls(): number {
    return this.health.calls - this.#farCalls.size;
  }

  /** Whether there is a session, and the node has not missed a heartbeat, or its load explains that. */
  get isHeard(): boolean {
    return this.state === "up" && (this.credits.isLimited || !this.#link.isSilent);
  }

  get movesUntilMs(): number {
    return this.#link.movesUntilMs;
  }

  /** Pings the node if that is due. A call shows its distance only roughly, because it includes work. */
  measureDistance(monotonicMs: number): void {
    if (monotonicMs < this.#pingAtMs || this.credits.isLimited) return;
    this.#pingAtMs = Number.POSITIVE_INFINITY;
    void this.#link.call(PING, END_WAIT_MS, true).then((result) => {
      const endMs = this.#clock.monotonicMs();
      if (result.type === "reply") this.health.latency.noteReply(result.latencyMs, true, endMs);
      this.#pingAtMs = endMs + this.#pingPauses.nextMs();
    });
  }

  /** The new session may take another way, or lead to another node. */
  #onOpen(): void {
    const monotonicMs = this.#clock.monotonicMs();
    this.health.sessionOpened();
    this.health.latency.forgetDistance();
    this.health.latency.noteReply(monotonicMs - this.#greetedMs, true, monotonicMs);
    this.#pingAtMs = monotonicMs;
    this.#pingPauses.reset();
    this.#judge.lookSoon(monotonicMs);
  }

  /** When the last session opened. */
  get openedMs(): number {
    return this.#hello?.atMs ?? Number.NEGATIVE_INFINITY;
  }

  get state(): LinkState {
    return this.#link.state;
  }

  /** Why the last session or attempt to connect has ended. Undefined while there is a session, and before. */
  get whyEnded(): string | undefined {
    return this.#whyEnded;
  }

  /** Why the node has forbidden the last attempt to connect. Undefined if that has ended in another way. */
  get whyForbidden(): string | undefined {
    return this.#whyEnded === this.#whyForbidden ? this.#whyForbidden : undefined;
  }

  /** The error code with which one side refused the other's hello. */
  get refusal(): Error_Code | undefined {
    return this.#refusal;
  }

  /**
   * The expected latency of one more call, in milliseconds. It grows with the number of calls that wait for an answer.
   *
   * A call that can join others in a frame costs next to nothing. Together they need one frame to the node, one to each
   * replica, and one commit there. These cost more than the calls themselves.
   *
   * `keepsToNode`: the client is busy, and keys have different primaries, so few calls that begin together can share a
   * frame. A call then also joins the calls that the node has already. They meet in the node's queues.
   */
  costMs(bucket: string, monotonicMs: number, keepsToNode: boolean): number {
    const { queued } = this.#link;
    const waiting = this.#nearCalls;
    const lineMs = this.credits.waitMs(bucket, monotonicMs);
    if (lineMs > 0) return NO_ROOM_MS + lineMs;
    if (this.state === "up") {
      const isStaying = keepsToNode && monotonicMs < this.#stayEndsMs;
      if (isStaying && waiting > 0 && waiting < STAY.callsMax) return BASE_MS / (2 + waiting);
      if (queued > 0 && queued < FULL_FRAME_CALLS) return BASE_MS / 2;
    }
    return (this.latencyMs(monotonicMs) + BASE_MS) * (1 + waiting);
  }

  connect(): void {
    this.#link.connect();
  }

  reconnect(reason: string): void {
    this.#link.reconnect(reason);
  }

  wake(monotonicMs: number): void {
    this.#link.wake(monotonicMs);
  }

  /** Sends a call that begins at `startMs`. It takes a credit of its bucket, unless it is far. */
  send(
    body: ClientCall["body"],
    { bucket = "", reach }: Route,
    startMs: number,
    timeoutMs: number,
    read: (result: CallResult<ClientReply>, monotonicMs: number) => void,
    { traceparent, nodeId, hasChoice, priority, mayLeave }: CallTerms = {},
  ): void {
    const isFar = reach === "far";
    if (this.#nearCalls === 0) this.#stayEndsMs = startMs + STAY.ms;
    const call: ClientCall = { $typeName: "coterie.v1.ClientCall", id: 0, timeoutMs: 0, body };
    if (traceparent !== undefined) call.traceparent = traceparent;
    if (nodeId !== undefined) call.nodeId = nodeId;
    if (hasChoice) call.hasChoice = true;
    if (priority === "begun") call.goesFirst = true;
    if (isFar) this.#farCalls.add(call);
    else this.credits.callBegan(bucket);
    this.#judge.callBegan(this.health, startMs);
    const onResult = (result: CallResult<ClientReply>): void => {
      const monotonicMs = this.#clock.monotonicMs();
      this.health.callEnded(startMs, monotonicMs);
      if (isFar) this.#farCalls.delete(call);
      else this.#noteLatency(result, monotonicMs - startMs, monotonicMs);
      this.#closeIfRetired();
      read(result, monotonicMs);
      // A refusal has paused its bucket by now.
      const reply = result.type === "reply" ? result.reply : undefined;
      if (!isFar) this.credits.callEnded(bucket, reply, monotonicMs);
    };
    this.#link.send(call, timeoutMs, { onResult, mayLeave });
  }

  #noteLatency(result: CallResult<ClientReply>, tookMs: number, monotonicMs: number): void {
    const { latency } = this.health;
    if (result.type === "reply") latency.noteReply(tookMs, false, monotonicMs);
    const kind = result.type === "reply" ? result.reply.body.case : "error";
    // The topology is no work, and a definition takes many rounds. What a fault has held up says nothing about load.
    if (kind !== "topology" && kind !== "define" && this.health.share(monotonicMs) > 0)
      latency.noteCall(tookMs, kind === "error", monotonicMs);
  }

  /** Sends a long poll. Returns a function that gives it up, so that it no longer takes a place at the node. */
  poll(
    body: ClientCall["body"],
    timeoutMs: number,
    waitMs: number,
    read: (result: CallResult<ClientReply>, monotonicMs: number) => void,
    nodeId?: NodeId,
  ): () => void {
    if (body.case === "readFeed") body.value.waitMs = waitMs;
    else if (body.case === "get" || body.case === "getRange")
      body.value.wait &&= { ...body.value.wait, waitMs };
    const waitId = ++this.#lastWaitId >>> 0;
    const call: ClientCall = { ...PROBE, body, waitId };
    let isAnswered = false;
    this.#judge.pollBegan(this.health, this.#clock.monotonicMs());
    const onResult = (result: CallResult<ClientReply>): void => {
      this.health.countPoll(-1);
      isAnswered = result.type === "reply";
      read(result, this.#clock.monotonicMs());
    };
    this.#link.send(nodeId === undefined ? call : { ...call, nodeId }, timeoutMs + waitMs, {
      onResult,
    });
    return () => {
      if (isAnswered || this.state !== "up") return;
      const value = { $typeName: "coterie.v1.EndWait", waitId } as const;
      void this.#link.call({ ...call, body: { case: "endWait", value } }, END_WAIT_MS);
    };
  }

  /** To be called when the link gets no more calls. It closes itself when no node works on a call of it any longer. */
  retire(reason: string): void {
    this.#retiredFor = reason;
    this.#closeIfRetired();
  }

  /** Calls that wait for a connection were not sent yet, so they can go to another node at once. */
  #closeIfRetired(): void {
    if (this.#retiredFor === undefined) return;
    if (this.state !== "up" || this.health.calls === 0) this.#link.close(this.#retiredFor);
  }

  close(): void {
    this.#link.close("the store was closed");
  }
}
