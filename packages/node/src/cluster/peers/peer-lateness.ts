import type { Clock, NodeId, Timer, Timers } from "@coterie/core";
import { TransientMap } from "@coterie/core";
import type { PeerLink } from "@coterie/peer-session";
import { LatenessJudge, type PeerHealth, STATUS, type Status } from "@coterie/peer-session";
import type { Lateness } from "@coterie/quorum/internal";
import type { NodeHello, PeerCall, PeerReply } from "@coterie/wire";

interface PeerLatenessParts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly regionOf: (id: NodeId) => string | undefined;
  readonly roundTripMs: (id: NodeId) => number;
}

/** A member that gets less than its usual share of this node's requests. This node's own id stands for its shards. */
export interface AvoidedMember {
  readonly id: NodeId;
  readonly forMs: number;
  /** The share of its usual requests that it has got back, from 0 to 1. */
  readonly share: number;
}

const PROBE: PeerCall = {
  $typeName: "coterie.v1.PeerCall",
  id: 0,
  timeoutMs: 0,
  body: { case: "probe", value: { $typeName: "coterie.v1.Probe" } },
};

/** Of two peers, one answers if only one node is bad. If neither does, this node is probably the bad one. */
const WITNESSES = 2;
/** Probes of clients share an answer of this age, so that their cost does not grow with the number of clients. */
const SHARED_MS = 10;
/** For how long both must be silent before this node says so: this time, and some times what they usually take. */
const CUT_OFF = { ms: 50, factor: 3 };

/**
 * Which replicas are late, as this node sees them. `LatenessJudge` has the rule. This node's own shards are judged like
 * a peer. A peer answers a probe when the threads of its shards have, so a disk that stalls makes it late too.
 */
export class PeerLateness implements Lateness {
  readonly #parts: PeerLatenessParts;
  readonly #judge: LatenessJudge;
  readonly #members = new Map<NodeId, PeerHealth>();
  readonly #listeners = new TransientMap<() => void, true>();
  #self: NodeId = "";
  #own: PeerHealth | undefined;
  #isFollowingOwn = false;
  #heardMs = 0;
  /** When the last probe of a client began that has been answered. */
  #servedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: PeerLatenessParts) {
    this.#parts = parts;
    // The own shards need no network, so they alone are no measure for a peer.
    this.#judge = new LatenessJudge({
      ...parts,
      othersMin: 2,
      trips: 1,
      onLate: () => this.#tell(),
    });
  }

  addPeer(id: NodeId, link: PeerLink<NodeHello, PeerCall, PeerReply>): PeerHealth {
    const { regionOf, roundTripMs } = this.#parts;
    const member = this.#judge.add({
      region: () => regionOf(id),
      distanceMs: () => (regionOf(id) === regionOf(this.#self) ? 0 : roundTripMs(id)),
      probe: async (timeoutMs) => (await link.call(PROBE, timeoutMs, true)).type === "reply",
      largeBytes: () => link.largeBytes,
      movesUntilMs: () => link.movesUntilMs,
    });
    this.#members.set(id, member);
    return member;
  }

  /** `askShards` settles when the thread of each shard has answered. */
  addOwnShards(self: NodeId, askShards: () => Promise<unknown>): void {
    this.#self = self;
    this.#own = this.#judge.add({
      region: () => this.#parts.regionOf(self),
      probe: async () => (await Promise.allSettled([askShards()]))[0].status === "fulfilled",
      largeBytes: () => 0,
      movesUntilMs: () => 0,
    });
    this.#own.sessionOpened();
    this.#own.latency.noteReply(0, true, this.#parts.clock.monotonicMs());
    this.#members.set(self, this.#own);
  }

  remove(id: NodeId): void {
    const member = this.#members.get(id);
    if (member !== undefined) this.#judge.remove(member);
    this.#members.delete(id);
  }

  close(): void {
    for (const id of this.#members.keys()) this.remove(id);
  }

  // What the node tells the judge.

  /** Returns the time, which `callEnded` needs. */
  callBegan(member: PeerHealth, beganMs = this.#parts.clock.monotonicMs()): number {
    this.#judge.callBegan(member, beganMs);
    return beganMs;
  }

  callEnded(member: PeerHealth, beganMs: number): void {
    member.callEnded(beganMs, this.#parts.clock.monotonicMs());
  }

  sessionEnded(member: PeerHealth): void {
    if (member.isUp) this.#parts.timers.endOfTurn(() => this.#tell());
    member.sessionEnded();
  }

  sessionOpened(member: PeerHealth): void {
    member.sessionOpened();
    this.#judge.lookSoon(this.#parts.clock.monotonicMs());
  }

  frameArrived(monotonicMs: number): void {
    this.#heardMs = monotonicMs;
  }

  /** A read or write of a row was handed to an own shard. */
  ownWorkBegan(monotonicMs: number): void {
    this.#judge.callBegan(this.#own!, monotonicMs);
  }

  ownWorkEnded(beganMs: number, monotonicMs: number): void {
    this.#own!.callEnded(beganMs, monotonicMs);
  }

  /** Follows other work of the own shards, and returns it. One piece at a time is enough, and costs little. */
  followOwn<Work>(work: Work): Work {
    const own = this.#own;
    if (this.#isFollowingOwn || own === undefined || !(work instanceof Promise)) return work;
    this.#isFollowingOwn = true;
    const beganMs = this.callBegan(own);
    const end = (): void => {
      this.#isFollowingOwn = false;
      this.callEnded(own, beganMs);
    };
    work.then(end, end);
    return work;
  }

  /** Has a member probed for as long as a long poll waits at it. */
  followPoll<T>(id: NodeId, poll: Promise<T>): Promise<T> {
    const member = this.#members.get(id);
    if (member !== undefined) this.#judge.pollBegan(member, this.#parts.clock.monotonicMs());
    return poll.finally(() => member?.countPoll(-1));
  }

  /** Probes a member that a request waits for without having called it. */
  async probe(id: NodeId): Promise<void> {
    const member = this.#members.get(id);
    if (member !== undefined) await this.#judge.probe(member);
  }

  /**
   * Answers the probe of a client. Like a request, it needs the own shards and one peer. So to its clients, a node that
   * is cut off from its peers is late.
   */
  async untilServing(): Promise<void> {
    const beganMs = this.#parts.clock.monotonicMs();
    if (this.#own === undefined || beganMs - this.#servedMs < SHARED_MS) return;
    const peers = this.#judge.othersOf(this.#own).slice(0, WITNESSES);
    const answers = peers.map((peer) => this.#judge.probe(peer));
    await this.#judge.probe(this.#own);
    if (answers.length === WITNESSES) await Promise.race(answers);
    this.#servedMs = beganMs;
  }

  // What requests ask.

  /** The calls of a peer whose session has broken wait for the next one. So it counts as late too. */
  isLate(id: NodeId): boolean {
    const member = this.#members.get(id);
    return member !== undefined && (member.isLate || member.isBroken);
  }

  isMoving(id: NodeId): boolean {
    const member = this.#members.get(id);
    return member !== undefined && this.#judge.isMoving(member, this.#parts.clock.monotonicMs());
  }

  isAvoided(id: NodeId): boolean {
    return this.status(id) !== STATUS.healthy;
  }

  /** See `PeerHealth.status`. */
  status(id: NodeId, lot: number = this.#judge.drawLot()): Status {
    return this.#members.get(id)?.status(lot, this.#parts.clock.monotonicMs()) ?? STATUS.healthy;
  }

  listen(listener: () => void): () => void {
    this.#listeners.set(listener, true);
    return () => this.#listeners.delete(listener);
  }

  #tell(): void {
    for (const listener of this.#listeners.keys()) listener();
  }

  /** The result of a member's work, or undefined as soon as that member is late. The work goes on in any case. */
  unlessLate<T>(id: NodeId, work: T | Promise<T>): Promise<T | undefined> {
    return this.unless(() => this.isLate(id), work);
  }

  /** Like `unlessLate`, for a kind of call that `Peers` does not follow. A member that is late already is not asked. */
  async askIfPrompt<T>(id: NodeId, ask: () => Promise<T>): Promise<T | undefined> {
    const member = this.#members.get(id);
    if (member === undefined) return ask();
    if (this.isLate(id)) return undefined;
    const beganMs = this.callBegan(member);
    return this.unlessLate(id, ask()).finally(() => this.callEnded(member, beganMs));
  }

  /** Like `unlessLate`, for any condition that a late member makes true. It waits for at least `leastMs`. */
  unless<T>(isVain: () => boolean, work: T | Promise<T>, leastMs = 0): Promise<T | undefined> {
    const { clock, timers } = this.#parts;
    const earliestMs = clock.monotonicMs() + leastMs;
    return new Promise((resolve, reject) => {
      let timer: Timer | undefined;
      const end = (): void => {
        stopListening();
        timer?.cancel();
        resolve(undefined);
      };
      const look = (): void => {
        if (!isVain()) return;
        timer?.cancel();
        const leftMs = earliestMs - clock.monotonicMs();
        if (leftMs >= 1) timer = timers.after(leftMs, look);
        else end();
      };
      const stopListening = this.listen(look);
      void Promise.resolve(work).then(resolve, reject).then(end);
      look();
    });
  }

  /** Whether this node hears no peer any more, although it has probed several. */
  get isCutOff(): boolean {
    const monotonicMs = this.#parts.clock.monotonicMs();
    if (monotonicMs - this.#heardMs < CUT_OFF.ms) return false;
    let silent = 0;
    for (const [id, member] of this.#members) {
      if (member === this.#own || member.probe === undefined) continue;
      const usualMs = Math.max(member.peakMs(monotonicMs), this.#parts.roundTripMs(id));
      if (monotonicMs - member.probe.sentMs > CUT_OFF.ms + CUT_OFF.factor * usualMs) silent++;
    }
    return silent >= WITNESSES;
  }

  avoided(): readonly AvoidedMember[] {
    const monotonicMs = this.#parts.clock.monotonicMs();
    return Array.from(this.#members, ([id, member]) => ({
      id,
      forMs: monotonicMs - member.avoidedSinceMs,
      share: member.share(monotonicMs),
    })).filter(({ share }) => share < 1);
  }
}
