import {
  bytesEqual,
  type Clock,
  type Identity,
  type NodeId,
  type Random,
  type Timers,
  TRAFFIC,
} from "@coterie/core";
import {
  type CallResult,
  type CircuitState,
  type Dialer,
  LINK_LIMITS,
  type PeerHealth,
  PeerLink,
  type PeerLinkOptions,
  STATUS,
} from "@coterie/peer-session";
import { PhiAccrual } from "@coterie/phi-accrual";
import type { Era } from "@coterie/versions";
import {
  commonIdlePace,
  type ExchangeRequest,
  type ExchangeResponse,
  keyOfCall,
  type NodeHello,
  nameFaultIn,
  type PeerCall,
  type PeerReply,
  weighPeerCall,
  weighPeerReply,
} from "@coterie/wire";
import { fieldsOfEra } from "../../local/wire/era.ts";
import { isAwaitedByClient, isForEachRegion } from "../../local/wire/request-kinds.ts";
import type { NodeEvent } from "../../node-event.ts";
import type { Boundary } from "./boundaries.ts";
import { PeerLateness } from "./peer-lateness.ts";
import { type Busy, loadOf, PeerDemand } from "./peer-load.ts";
import { AS_TRANSFER, TRANSFER_WORK_MS, TransferWindow } from "./transfer-window.ts";

export type Link = PeerLink<NodeHello, PeerCall, PeerReply>;
type LinkOptions = PeerLinkOptions<NodeHello, PeerCall, PeerReply>;

interface Peer {
  readonly link: Link;
  readonly health: PeerHealth;
  readonly demand: PeerDemand;
  readonly window: TransferWindow;
  /** For operators. Fed by every frame of the peer, heartbeats and replies alike. Its time is that of `watchedMs`. */
  readonly rhythm: PhiAccrual;
  /** The cost of asking this peer in milliseconds, when it was last computed. */
  cost: number;
  /** Resolves when the first attempt to connect has ended. */
  readonly tried: Promise<void>;
  /** Of the process that has answered the last hello. */
  startId?: Uint8Array;
}

export interface PeersParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly dialer: Dialer<ExchangeRequest, ExchangeResponse>;
  readonly onEvent: (event: NodeEvent) => void;
}

/** What the links ask the node, and what they tell it. */
export interface PeerHooks {
  readonly hello: (id?: NodeId) => NodeHello;
  /** Returns a sentence that refuses the other side, or undefined. `id` is the node that was dialled. */
  readonly check: (
    id: NodeId | undefined,
    theirs: NodeHello,
    identity: Identity | undefined,
  ) => string | undefined;
  /** Receives the hello of every node that this one has dialled. */
  readonly onAnswer?: (theirs: NodeHello, address: string, identity: Identity | undefined) => void;
  /** Answers the call if `id` is this node. */
  readonly callSelf?: (
    id: NodeId,
    body: PeerCall["body"],
    timeoutMs: number,
  ) => Promise<CallResult<PeerReply>> | undefined;
  readonly onUp: (id: NodeId) => void;
  readonly isDialledByOthers?: (id: NodeId) => boolean;
  readonly boundaryTo?: (id: NodeId) => Boundary | undefined;
  readonly regionOf?: (id: NodeId) => string | undefined;
  /** Whether a bucket has its majorities over all regions. */
  readonly isSpread?: (bucket: string) => boolean;
}

/** Calls in flight to another region. With the usual 1,024, a link of 150 ms would carry 6,800 calls a second. */
export const FAR_IN_FLIGHT_MAX = 8_192;

/** The longest round trip between two places on earth, with a margin. It is assumed until a peer has answered. */
const ROUND_TRIP_MS_MAX = 600;
/** Every timeout has room for a round trip of this length. */
const NEAR_MS = 25;
/** TCP, TLS, HTTP/2 and the hello each take a round trip. */
const HANDSHAKES = 4;
/** What a timeout must add if it includes connecting to an address that may be anywhere. */
export const FAR_HANDSHAKE_MS: number = HANDSHAKES * ROUND_TRIP_MS_MAX;
/** How long a link to such an address tries to connect. A message that needs a link of its own must wait that long. */
export const FAR_CONNECT_MS: number = LINK_LIMITS.connectTimeoutMs + FAR_HANDSHAKE_MS;

/** Assumed latency of a peer that has not answered yet. */
const ASSUMED_LATENCY_MS = 2;

/** More than any latency, but less than the cost of a node without an address. */
const DOUBT_MS = 1e9;
/** A peer of the own zone is asked first, unless it is this many times slower than another. */
const OTHER_ZONE_FACTOR = 3;

/**
 * Costs are computed again after this time or this many rankings. Meanwhile, reads that follow one another ask the same
 * peer and travel in one frame. With more rankings, other peers would be idle during a burst.
 */
const WEIGHED_MS = 1;
const RANKED_MAX = 32;

/** What a call to a member can have. */
export interface PeerCallOptions {
  /** Overtakes waiting calls. Only for calls that failure detection depends on. */
  readonly urgent?: boolean;
  /** The timeout is what a client's request has left, so the round trip is not added. */
  readonly isDeadline?: boolean;
  /** The era of a forwarded write, at the node that received it from the client. */
  readonly era?: Era | undefined;
  /** No primary of the key could be reached, so the receiver may coordinate as a fallback. */
  readonly asFallback?: boolean;
  /** The span that the call belongs to (W3C Trace Context). */
  readonly traceparent?: string | undefined;
  /** Whether the quorum was reached without this call. If so, a full link gives the call up. */
  readonly isSpare?: (() => boolean) | undefined;
}

const NO_OPTIONS: PeerCallOptions = {};

/** The links to all other members, and how fast each has answered lately. */
export class Peers {
  /** `connectCallbacks` sets them, before the first link is opened. */
  hooks!: PeerHooks;
  /** The approximate size of this node's calls and their replies, by what they have crossed. */
  readonly crossedBytes: Record<Boundary, number> = { zone: 0, region: 0 };
  readonly lateness: PeerLateness;
  readonly #parts: PeersParts;
  readonly #peers = new Map<NodeId, Peer>();
  /** The number of sessions that each node has opened to this one. */
  readonly #callers = new Map<NodeId, number>();
  #weighedMs = Number.NEGATIVE_INFINITY;
  /** Rankings since the costs were computed. */
  #ranked = 0;

  constructor(parts: PeersParts) {
    this.#parts = parts;
    this.lateness = new PeerLateness({
      ...parts,
      regionOf: (id) => this.hooks.regionOf?.(id),
      roundTripMs: (id) => this.roundTripMs(id),
    });
  }

  /** Keeps a link to the member at this address. If the member was known, it has moved there. */
  connectTo(id: NodeId, address: string): void {
    const known = this.#peers.get(id);
    if (known !== undefined) {
      if (known.link.address !== address) known.health.latency.forgetDistance();
      known.link.readdress(address);
      known.link.connect();
      return;
    }
    const { onEvent } = this.#parts;
    const { onUp } = this.hooks;
    const rhythm = new PhiAccrual({
      heartbeatIntervalMs: LINK_LIMITS.heartbeatMs,
      acceptablePauseMs: LINK_LIMITS.heartbeatMs,
    });
    let wasOpen = false;
    let onTried: () => void;
    const tried = new Promise<void>((resolve) => {
      onTried = resolve;
    });
    const link: Link = this.#open(address, id, {
      circuit: {},
      onCircuit: (state, reason) => {
        const isOpen = state !== "closed";
        // Further attempts while the circuit is open are not reported.
        if (isOpen !== wasOpen) onEvent({ type: "circuit", id, isOpen, reason });
        wasOpen = isOpen;
      },
      onState: (state) => {
        if (state === "up") this.lateness.sessionOpened(health);
        else if (state !== "closed") this.lateness.sessionEnded(health);
        if (state === "up") onUp(id);
        if (state !== "connecting") onTried();
      },
      onArrival: (monotonicMs) => {
        rhythm.heartbeat(watchedMs(rhythm, link));
        this.lateness.frameArrived(monotonicMs);
      },
    });
    const health = this.lateness.addPeer(id, link);
    this.#peers.set(id, {
      link,
      health,
      demand: new PeerDemand(),
      window: new TransferWindow({
        clock: this.#parts.clock,
        roundTripMs: () => this.roundTripMs(id),
        send: (call) => link.call(call, TRANSFER_WORK_MS),
      }),
      rhythm,
      cost: DOUBT_MS,
      tried,
    });
    this.#ranked = RANKED_MAX;
    link.connect();
  }

  /** Resolves when each of the present links has connected or failed at least once. */
  async untilTried(): Promise<void> {
    await Promise.all([...this.#peers.values()].map(({ tried }) => tried));
  }

  /** Closes the link to a node that is no member any more. */
  drop(id: NodeId): void {
    this.#peers.get(id)?.link.close("the node is no member any more");
    this.#peers.delete(id);
    this.lateness.remove(id);
  }

  /**
   * Opens a separate link to an address whose node is not known yet. The caller closes it. `onRefused` is called if
   * either side refuses the other. Its calls end when an attempt to connect fails.
   */
  openLink(address: string, onRefused: (reason: string) => void = () => {}): Link {
    return this.#open(address, undefined, { failFast: true }, onRefused);
  }

  /** The IP addresses that were last found for the host name in `address`, if it has several. */
  addressesBehind(address: string): readonly string[] {
    const found = this.#parts.dialer.addressesOf?.(address) ?? [];
    return found.length > 1 ? found : [];
  }

  /**
   * Returns the hello of the node that listens there. Undefined if none answers in time. Never rejects. `onFault` is
   * called with the reason if the connection failed.
   */
  helloAt(
    address: string,
    timeoutMs: number,
    onFault: (reason: string) => void = () => {},
  ): Promise<NodeHello | undefined> {
    return new Promise((resolve) => {
      const { clock, timers, random, dialer } = this.#parts;
      let isAnswered = false;
      const end = (theirs: NodeHello | undefined): void => {
        isAnswered = true;
        timer.cancel();
        timers.endOfTurn(() => link.close("asked"));
        resolve(theirs);
      };
      const timer = timers.after(timeoutMs, () => end(undefined));
      const link = new PeerLink<NodeHello, PeerCall, PeerReply>({
        address,
        dialer,
        clock,
        timers,
        random,
        hello: this.hooks.hello,
        handshakeMs: () => FAR_HANDSHAKE_MS,
        check: (theirs, identity) => {
          this.hooks.onAnswer?.(theirs, address, identity);
          end(theirs);
          return "asked";
        },
        onState: (state, reason) => {
          if (state !== "down") return;
          if (!isAnswered) onFault(reason);
          end(undefined);
        },
      });
      link.connect();
    });
  }

  /**
   * Calls a member. `timeoutMs` is the time for its work, and the round trip is added. It may also be
   * `AS_TRANSFER`. Never rejects. The result is `notSent` if the node is no member. The member may be this node.
   */
  call(
    id: NodeId,
    body: PeerCall["body"],
    timeoutMs: number,
    options?: PeerCallOptions,
  ): Promise<CallResult<PeerReply>> {
    const own = this.hooks.callSelf?.(id, body, workMsOf(timeoutMs));
    if (own !== undefined) return isAwaitedByClient(body) ? this.lateness.followOwn(own) : own;
    const tripMs = options?.isDeadline ? 0 : this.roundTripMs(id);
    const beganMs = this.#parts.clock.monotonicMs();
    return new Promise((resolve) =>
      this.send(id, body, timeoutMs + tripMs, beganMs, resolve, options),
    );
  }

  /**
   * Like `call`, with a listener that must not throw. It is called after this method has returned. The timeout is
   * always a deadline, and the member is another node. `beganMs` is the monotonic time now.
   */
  send(
    id: NodeId,
    body: PeerCall["body"],
    timeoutMs: number,
    beganMs: number,
    listener: (result: CallResult<PeerReply>) => void,
    { urgent = false, era, asFallback = false, traceparent, isSpare }: PeerCallOptions = NO_OPTIONS,
  ): void {
    const peer = this.#peers.get(id);
    if (peer === undefined || timeoutMs <= 0) {
      const reason = peer ? "the deadline passed" : `node ${id} has no known address`;
      void Promise.resolve({ type: "notSent", reason } as const).then(listener);
      return;
    }
    const call: PeerCall = { $typeName: "coterie.v1.PeerCall", id: 0, timeoutMs: 0, body };
    if (era !== undefined) call.era = { $typeName: "coterie.v1.Era", ...fieldsOfEra(era) };
    if (asFallback) call.asFallback = true;
    if (traceparent !== undefined) call.traceparent = traceparent;
    if (timeoutMs === AS_TRANSFER) call.isTransfer = true;
    const isTimed = !call.isTransfer && !this.isLongPoll(call);
    const isFollowed = isTimed && isAwaitedByClient(body);
    const { health } = peer;
    if (isFollowed) this.lateness.callBegan(health, beganMs);
    const onResult = (result: CallResult<PeerReply>): void => {
      const endMs = this.#parts.clock.monotonicMs();
      const bytes =
        weighPeerCall(call) + (result.type === "reply" ? weighPeerReply(result.reply) : 0);
      if (isFollowed) {
        health.callEnded(beganMs, endMs);
        peer.demand.noteCall(bytes, isSpare?.() ?? false);
      }
      const boundary = this.hooks.boundaryTo?.(id);
      if (boundary !== undefined && result.type !== "notSent") this.crossedBytes[boundary] += bytes;
      // A call without a reply shows a fault. As latency, it would delay the hedges that pass the peer.
      if (result.type === "reply") {
        // An urgent call waits for nothing else.
        health.latency.noteReply(result.latencyMs, urgent, endMs);
        if (isTimed) health.latency.noteCall(result.latencyMs, isRefusal(result.reply), endMs);
      }
      listener(result);
    };
    const mayLeave =
      isSpare &&
      (() => !isSpare() || this.#parts.clock.monotonicMs() - beganMs < TRAFFIC.session.spareMs);
    if (call.isTransfer) void peer.window.transfer(call).then(onResult);
    else peer.link.send(call, timeoutMs, { onResult, mayLeave }, urgent);
  }

  /**
   * Whether the peer's answer waits for a change, or for another region. Such a call says nothing about the peer's
   * speed or health, and takes no place from other calls.
   */
  readonly isLongPoll = ({ body }: PeerCall): boolean => {
    if (body.case === "merge" || body.case === "read" || body.case === undefined) return false;
    if (body.case === "awaitChange" || body.case === "relayed") return true;
    if (isForEachRegion(body.value)) return true;
    const isForwarded =
      body.case === "get" ||
      body.case === "put" ||
      body.case === "delete" ||
      body.case === "transactionStep";
    return isForwarded && this.hooks.isSpread?.(body.value.bucket) === true;
  };

  /** What the distance of a peer adds to a call. It is measured, because only owners have a region. 0 if it is near. */
  roundTripMs(id: NodeId): number {
    const tripMs = this.#peers.get(id)?.health.latency.roundTripMs ?? 0;
    return tripMs > NEAR_MS ? Math.ceil(Math.min(tripMs, ROUND_TRIP_MS_MAX)) : 0;
  }

  /** The size of pages that suits the link to a member, in bytes. Unlimited for this node. */
  pageBytes(id: NodeId): number {
    return this.#peers.get(id)?.window.pageBytes ?? Number.POSITIVE_INFINITY;
  }

  /** The `roundTripMs` of the farthest peer that can be reached. */
  get longestRoundTripMs(): number {
    return Math.max(0, ...this.up().map((id) => this.roundTripMs(id)));
  }

  /** The address that the link goes to. Undefined if there is no link. */
  addressOf(id: NodeId): string | undefined {
    return this.#peers.get(id)?.link.address;
  }

  /** How surprising the peer's silence is (see `PhiAccrual`). 0 if there is no link. */
  phi(id: NodeId): number {
    const peer = this.#peers.get(id);
    return peer?.rhythm.phi(watchedMs(peer.rhythm, peer.link)) ?? 0;
  }

  /** Makes idle links find out whether their peers are still there. */
  wakeAll(): void {
    for (const { link } of this.#peers.values()) link.wake(this.#parts.clock.monotonicMs());
  }

  /**
   * Whether the link has a session with this process, and no frame of it has been missing for `silentMs`. The question
   * wakes an idle link. So if the process is gone, the answer is false `silentMs` later.
   */
  hearsFrom(id: NodeId, startId: Uint8Array, silentMs: number): boolean {
    const peer = this.#peers.get(id);
    if (peer?.startId === undefined || !bytesEqual(peer.startId, startId)) return false;
    peer.link.wake(this.#parts.clock.monotonicMs());
    return this.isUp(id) && peer.link.silentMs < silentMs;
  }

  /** Whether there is a session. An idle one outlives a silent peer until a call or SWIM's suspicion wakes it. */
  isUp(id: NodeId): boolean {
    return this.#peers.get(id)?.link.state === "up";
  }

  /** Whether a call would be `notSent` at once, because the circuit is open or the address is unknown. */
  refuses(id: NodeId): boolean {
    return this.#peers.get(id)?.link.refusesCalls ?? true;
  }

  /** Whether a member is late, while one of `others` could take its place. Those may include this node. */
  canPass(id: NodeId, others: readonly NodeId[]): boolean {
    const isFit = (other: NodeId): boolean =>
      !this.lateness.isLate(other) && !this.#peers.get(other)?.link.refusesCalls;
    return this.lateness.isLate(id) && others.some(isFit);
  }

  /** The circuit of the link. Undefined if there is no link. */
  circuitOf(id: NodeId): CircuitState | undefined {
    return this.#peers.get(id)?.link.circuit;
  }

  /** To be called when a session that another node has dialled opens or closes. */
  countCaller(id: NodeId, step: 1 | -1): void {
    const count = (this.#callers.get(id) ?? 0) + step;
    if (count > 0) this.#callers.set(id, count);
    else this.#callers.delete(id);
  }

  /**
   * Why DNS keeps this node from a peer that may be running. Undefined if it does not. The name of a container goes
   * away with the container, so an unknown name counts only while that peer is connected to this node.
   */
  nameFaultOf(id: NodeId): string | undefined {
    const fault = this.#peers.get(id)?.link.fault;
    const kind = nameFaultIn(fault);
    return kind === undefined || (kind === "unknown" && !this.#callers.has(id)) ? undefined : fault;
  }

  /**
   * The busiest of `own`, the peers that requests wait for, and the links to them. `isFar`: peers of other regions
   * count too.
   */
  busiest(own: Busy | undefined, isFar: boolean): Busy | undefined {
    const monotonicMs = this.#parts.clock.monotonicMs();
    let busiest = own;
    for (const [id, peer] of this.#peers) {
      const busy = loadOf(id, peer, monotonicMs);
      if (busy === undefined || busy.queueMs <= (busiest?.queueMs ?? 0)) continue;
      if (isFar || this.hooks.boundaryTo?.(id) !== "region") busiest = busy;
    }
    return busiest;
  }

  /** Whether frames take long to cross the link to a member at present. */
  isThin(id: NodeId): boolean {
    return this.#parts.clock.monotonicMs() < (this.#peers.get(id)?.link.movesUntilMs ?? 0);
  }

  /** The members that can be reached now. */
  up(): NodeId[] {
    return [...this.#peers.keys()].filter((id) => this.isUp(id));
  }

  /** Sorts the nodes: those that can be reached, are not avoided, are in this zone and answer fast come first. */
  rank(nodes: readonly NodeId[]): readonly NodeId[] {
    this.#weigh();
    // By insertion, because the lists are short.
    const ranked = nodes.slice();
    for (let i = 1; i < ranked.length; i++) {
      const id = ranked[i]!;
      const cost = this.#costOf(id);
      let at = i;
      while (at > 0 && isBefore(id, cost, ranked[at - 1]!, this.#costOf(ranked[at - 1]!))) {
        ranked[at] = ranked[at - 1]!;
        at--;
      }
      ranked[at] = id;
    }
    return ranked;
  }

  #costOf(id: NodeId): number {
    return this.#peers.get(id)?.cost ?? Number.POSITIVE_INFINITY;
  }

  /** Computes the cost of asking each peer, unless that was done a moment ago. */
  #weigh(): void {
    const monotonicMs = this.#parts.clock.monotonicMs();
    if (this.#ranked++ < RANKED_MAX && monotonicMs - this.#weighedMs < WEIGHED_MS) return;
    this.#ranked = 1;
    this.#weighedMs = monotonicMs;
    for (const [id, peer] of this.#peers) {
      const { refusesCalls, inFlight, queued } = peer.link;
      const doubtMs = (refusesCalls ? STATUS.down : this.lateness.status(id)) * DOUBT_MS;
      const factor = this.hooks.boundaryTo?.(id) === undefined ? 1 : OTHER_ZONE_FACTOR;
      peer.cost = doubtMs + factor * this.averageLatencyMs(id) * (1 + (inFlight + queued) / 64);
    }
  }

  /** The recent p95 of the node's latency. A guess until it has answered. */
  expectedLatencyMs(id: NodeId): number {
    return this.#peers.get(id)?.health.latency.p95Ms ?? 3 * ASSUMED_LATENCY_MS;
  }

  /** The moving average of the node's latency. A guess of 2 ms until it has answered, and 0 without a link. */
  averageLatencyMs(id: NodeId): number {
    const peer = this.#peers.get(id);
    return peer === undefined ? 0 : (peer.health.latency.meanMs ?? ASSUMED_LATENCY_MS);
  }

  close(): void {
    this.lateness.close();
    for (const { link } of this.#peers.values()) link.close("this node is stopping");
    this.#parts.dialer.close?.();
  }

  /** A start waits for the first attempt to connect, so that one is long only if the ring says that the peer is far. */
  #handshakeMs(id: NodeId): number {
    const isFirst = this.#peers.get(id)?.link.state === "idle";
    return isFirst && this.hooks.boundaryTo?.(id) !== "region"
      ? 0
      : HANDSHAKES * this.roundTripMs(id);
  }

  #open(
    address: string,
    id: NodeId | undefined,
    on: Pick<LinkOptions, "failFast" | "circuit" | "onCircuit" | "onState" | "onArrival">,
    onRefused: (reason: string) => void = () => {},
  ): Link {
    const { clock, timers, random, dialer } = this.#parts;
    const { hello, check, onAnswer, boundaryTo } = this.hooks;
    const isFar = (): boolean => id !== undefined && boundaryTo?.(id) === "region";
    return new PeerLink({
      address,
      dialer,
      clock,
      timers,
      random,
      hello: () => hello(id),
      check: (theirs, identity) => {
        onAnswer?.(theirs, (id && this.addressOf(id)) ?? address, identity);
        const peer = id === undefined ? undefined : this.#peers.get(id);
        if (peer?.startId !== undefined && !bytesEqual(peer.startId, theirs.startId))
          peer.health.restarted(clock.monotonicMs());
        if (peer !== undefined) peer.startId = theirs.startId;
        const fault = check(id, theirs, identity);
        if (fault !== undefined) onRefused(fault);
        return fault;
      },
      weigh: weighPeerCall,
      keyOf: keyOfCall,
      isLongPoll: this.isLongPoll,
      isTransfer: (call) => call.isTransfer === true,
      handshakeMs: () => (id === undefined ? FAR_HANDSHAKE_MS : this.#handshakeMs(id)),
      inFlightMax: () => (isFar() ? FAR_IN_FLIGHT_MAX : LINK_LIMITS.inFlightMax),
      isCostly: isFar,
      skipsAttempt: () => id !== undefined && this.hooks.isDialledByOthers?.(id) === true,
      idleHeartbeatMs: commonIdlePace,
      isUpkeep: ({ body }) => !isAwaitedByClient(body),
      ...on,
    });
  }
}

/** The time that a node has for its work on a call. */
function workMsOf(timeoutMs: number): number {
  return timeoutMs === AS_TRANSFER ? TRANSFER_WORK_MS : timeoutMs;
}

function isBefore(a: NodeId, costA: number, b: NodeId, costB: number): boolean {
  return costA < costB || (costA === costB && a < b);
}

/** A clock that runs only while the link expects frames. So idle times neither raise phi nor teach it a slow rhythm. */
function watchedMs(rhythm: PhiAccrual, link: Link): number {
  return (rhythm.lastArrivalMs ?? 0) + link.silentMs;
}

function isRefusal({ body }: PeerReply): boolean {
  if (body.case === "merge" || body.case === "read") return body.value.refusal !== 0;
  return body.case === "error";
}
