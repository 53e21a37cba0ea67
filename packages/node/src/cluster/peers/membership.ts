import { create } from "@bufbuild/protobuf";
import {
  type Clock,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  isNodeId,
  type NodeId,
  type Random,
  type Timer,
  type Timers,
} from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import {
  type Effect,
  encodeMessage,
  type MemberRecord,
  type MemberState,
  type Peer,
  Swim,
} from "@coterie/swim";
import { decodeNodeMessage } from "@coterie/swim/internal";
import { PeerCallSchema, SwimMessageSchema } from "@coterie/wire";
import type { Lives } from "../../local/storage/lives.ts";
import type { NodeFacts } from "../../local/storage/node-facts.ts";
import type { NodeEvent } from "../../node-event.ts";
import { VERSION } from "../../version.ts";
import { FAR_CONNECT_MS, type Peers } from "./peers.ts";

export interface MembershipParts {
  readonly self: NodeId;
  readonly address: string;
  readonly facts: NodeFacts;
  readonly lives: Lives;
  readonly peers: Peers;
  /** The addresses of other members. This class adds new members, and takes forgotten ones away. */
  readonly remembered: Map<NodeId, string>;
  readonly installedRing: { readonly ring: RingView | undefined };
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly onEvent: (event: NodeEvent) => void;
}

/** A SWIM message that is not sent within this time is of no use any more. */
const SEND_TIMEOUT_MS = 500;
/** If a tick of SWIM comes later than this, SWIM doubts this node's own health. */
const LATE_MS = 250;
/** At least this many members dial each one that is gone. */
const TEAM_SIZE = 3;
/** For this long after a new session, every link dials. It is longer than an attempt and the pause after it. */
const DIAL_ALL_MS = 5_000;
/** A member that owns nothing is forgotten when it has been gone for this long. */
const FORGET_AFTER_MS = 3_600_000;
const SWEEP_INTERVAL_MS = 60_000;

/**
 * Runs SWIM over the links between nodes, so that a probe tests the path that data takes. Incarnations are durable
 * before they are used.
 */
export class Membership {
  /** Called when a member is forgotten. `membersFeature` sets it. */
  onForgotten: (id: NodeId) => void = () => {};
  readonly #parts: MembershipParts;
  readonly #swim: Swim;
  #timer: Timer | undefined;
  /** When the timer fires. Infinity if none is set. */
  #timerMs = Number.POSITIVE_INFINITY;
  /** When a tick of SWIM last came late. */
  #lateAtMs = Number.NEGATIVE_INFINITY;
  /** Nodes that were removed from the cluster for good. */
  #removed: readonly NodeId[] = [];
  #dialsAllUntilMs = Number.NEGATIVE_INFINITY;
  /** Since when each node that is known here has not been running. */
  readonly #goneSinceMs = new Map<NodeId, number>();
  #sweptMs = Number.NEGATIVE_INFINITY;
  #seeds: readonly string[] = [];
  #stopped = false;

  /** `incarnation`: the one that `NodeFacts` kept from the last start. 0 at the first. */
  constructor(parts: MembershipParts, incarnation: number) {
    const { self: id, address, random } = parts;
    if (!isNodeId(id)) throw new RangeError(`"${id}" cannot be a member's id`);
    this.#parts = parts;
    this.#swim = new Swim({ id, address, incarnation, random, metadata: encodeUtf8(VERSION) });
  }

  /** Starts to probe others and to answer probes. `seeds` are addresses of members. */
  start(seeds: readonly string[]): void {
    this.#seeds = seeds;
    this.#carryOut(this.#swim.join(seeds, this.#monotonicMs));
    this.#carryOut(this.#swim.start());
  }

  /** Tells the others that this node leaves, so that nobody waits for it, then sends nothing more. */
  stop(): void {
    this.#carryOut(this.#swim.leave());
    this.#stopped = true;
    this.#timer?.cancel();
  }

  /** Takes a message from the node that listens at `from`. Malformed messages are dropped. */
  receive(from: string, bytes: Uint8Array): void {
    if (this.#stopped) return;
    try {
      this.#carryOut(this.#swim.receive(from, decodeNodeMessage(bytes), this.#monotonicMs));
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
    }
  }

  /**
   * Takes nodes that were removed from the cluster for good off the list of members, as soon as they are dead.
   * Otherwise they would stay on it for ever.
   */
  forget(removed: readonly NodeId[]): void {
    this.#removed = removed;
    for (const { id } of this.others) this.#forgetIfGone(id);
  }

  #forgetIfGone(id: NodeId): void {
    if (!this.#removed.includes(id) || !isGone(this.stateOf(id))) return;
    this.#parts.peers.drop(id);
    this.#carryOut(this.#swim.forget(id, this.#monotonicMs));
  }

  /**
   * Forgets the nodes that own nothing and have been gone for long. Such a node dials the cluster by itself if it comes
   * back, and is then a new member. Owners are never forgotten: one that has lost its disk needs to be called.
   */
  #sweep(): void {
    const { self, installedRing, remembered, lives, peers } = this.#parts;
    const { ring } = installedRing;
    const monotonicMs = this.#monotonicMs;
    this.#sweptMs = monotonicMs;
    const owners = ring?.record.owners ?? [];
    const heard = owners.filter(({ id }) => id === self || this.stateOf(id) === "alive");
    // Without a majority, this node may be the one that is cut off, and the others may be owners by now.
    const isCutOff = 2 * heard.length <= owners.length;
    const known = [...remembered.keys(), ...lives.knownNodes, ...this.others.map(({ id }) => id)];
    for (const id of new Set([...known, ...this.#goneSinceMs.keys()])) {
      const state = this.stateOf(id);
      const runs = peers.isUp(id) || state === "alive" || state === "suspect";
      const sinceMs = this.#goneSinceMs.get(id);
      if (runs || isCutOff || ring?.isOldOrNewOwner(id)) this.#goneSinceMs.delete(id);
      else if (sinceMs === undefined) this.#goneSinceMs.set(id, monotonicMs);
      else if (monotonicMs - sinceMs >= FORGET_AFTER_MS) this.#forgetWholly(id);
    }
  }

  #forgetWholly(id: NodeId): void {
    const { remembered, facts, lives, peers } = this.#parts;
    const member = this.#swim.member(id);
    if (member !== undefined) this.#carryOut(this.#swim.forget(id, this.#monotonicMs));
    // SWIM goes on dialling each seed at which no member runs.
    const addresses = [member?.address, remembered.get(id), peers.addressOf(id)];
    if (this.#seeds.some((seed) => addresses.includes(seed))) {
      this.#seeds = this.#seeds.filter((seed) => !addresses.includes(seed));
      this.#carryOut(this.#swim.join(this.#seeds, this.#monotonicMs));
    }
    peers.drop(id);
    remembered.delete(id);
    lives.forget(id);
    void facts.forgetMember(id).catch((error) => this.#fault(error));
    this.#goneSinceMs.delete(id);
    this.onForgotten(id);
  }

  /**
   * If many members are gone, the living ones form teams, and each team dials a few of them. So the work of a node does
   * not grow with the cluster, and an owner that has lost its disk is still called as often as its start expects.
   */
  isDialledByOthers(id: NodeId): boolean {
    if (!isGone(this.stateOf(id)) || this.#monotonicMs < this.#dialsAllUntilMs) return false;
    const { members } = this.#swim;
    const gone = members.filter(({ state }) => isGone(state)).map((each) => each.id);
    const living = members.filter(({ state }) => !isGone(state)).map((each) => each.id);
    const teams = Math.floor(Math.min(gone.length, living.length) / TEAM_SIZE);
    return teams > 1 && gone.indexOf(id) % teams !== living.indexOf(this.#parts.self) % teams;
  }

  /** Notes a new session from or to another node. That node is back, or a cut has healed, so others may be back too. */
  noteSession(): void {
    this.#dialsAllUntilMs = this.#monotonicMs + DIAL_ALL_MS;
  }

  /** All other members, by id. */
  get others(): MemberRecord[] {
    return this.#swim.members.filter(({ id }) => id !== this.#parts.self);
  }

  /** The state of a member. Undefined if no member has this id. */
  stateOf(id: NodeId): MemberState | undefined {
    return this.#swim.member(id)?.state;
  }

  /** The incarnation of a member or of this node. 0 if unknown. */
  incarnationOf(id: NodeId): number {
    return this.#swim.member(id)?.incarnation ?? 0;
  }

  /** The version that a member runs. Empty if unknown. */
  versionOf(id: NodeId): string {
    const record = this.#swim.member(id);
    return record === undefined ? "" : decodeUtf8(record.metadata);
  }

  /** How much this node doubts its own health (Lifeguard), from 0 (not at all) to 8. */
  get localHealth(): number {
    return this.#swim.localHealth;
  }

  /**
   * Notes that this process or its disk stood still for this long. Pauses that SWIM has noticed by itself are not
   * counted twice.
   */
  noteLag(lagMs: number): void {
    const monotonicMs = this.#monotonicMs;
    if (monotonicMs < this.#swim.deadlineMs && monotonicMs - this.#lateAtMs > lagMs)
      this.#swim.noteLag(lagMs);
  }

  get #monotonicMs(): number {
    return this.#parts.clock.monotonicMs();
  }

  #carryOut(effects: readonly Effect[]): void {
    for (const effect of effects) this.#carryOutOne(effect);
    this.#arm();
  }

  #carryOutOne(effect: Effect): void {
    const { onEvent, peers, facts, remembered } = this.#parts;
    switch (effect.type) {
      case "send":
        this.#send(effect.to, encodeMessage(effect.message));
        break;
      case "persist":
        void this.#persist(effect.incarnation);
        break;
      case "member": {
        const { id, address, state } = effect.change.member;
        if (isGone(state) && !this.#goneSinceMs.has(id))
          this.#goneSinceMs.set(id, this.#monotonicMs);
        if (state === "alive") {
          this.#goneSinceMs.delete(id);
          if (!remembered.has(id)) remembered.set(id, address);
          peers.connectTo(id, address);
          void facts.keepMember(id, address).catch((error) => this.#fault(error));
        } else if (state !== "left") {
          // An idle link does not notice that its peer is gone. The same fault may have cut off other peers too.
          // A node that leaves closes its links by itself.
          peers.wakeAll();
        }
        onEvent({ type: "member", id, address, change: effect.change.type });
        this.#forgetIfGone(id);
        break;
      }
      case "clash":
        onEvent({
          type: "fault",
          doing: "watching the members",
          detail: `another process, at ${effect.address}, runs under this node's id: stop one of them`,
        });
        break;
      case "implausible":
        onEvent({
          type: "fault",
          doing: "watching the members",
          detail: `${effect.from} says that ${effect.record.id} has incarnation ${effect.record.incarnation}: not believed`,
        });
        break;
    }
  }

  #send({ id, address }: Peer, message: Uint8Array): void {
    const { peers, lives } = this.#parts;
    const value = create(SwimMessageSchema, { message, beat: lives.toldBeat });
    const body = { case: "swim" as const, value };
    if (id !== undefined && peers.addressOf(id) === address) {
      // A link that is up sends at once. The longer wait lets it measure a route that has become slow.
      void peers.call(id, body, (peers.isUp(id) ? 2 : 1) * SEND_TIMEOUT_MS, { urgent: true });
    } else {
      const link = peers.openLink(address);
      void link
        .call(create(PeerCallSchema, { body }), SEND_TIMEOUT_MS + FAR_CONNECT_MS, true)
        .finally(() => link.close("said what there was to say"));
    }
  }

  async #persist(incarnation: number): Promise<void> {
    try {
      await this.#parts.facts.keepIncarnation(incarnation);
      if (!this.#stopped) this.#carryOut(this.#swim.persisted(incarnation, this.#monotonicMs));
    } catch (error) {
      this.#fault(error);
      this.#parts.timers.after(SEND_TIMEOUT_MS, () => {
        if (!this.#stopped) void this.#persist(incarnation);
      });
    }
  }

  /** Sets the one timer to the earliest deadline of SWIM. */
  #arm(): void {
    const { deadlineMs } = this.#swim;
    if (this.#stopped || deadlineMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = deadlineMs;
    this.#timer = this.#parts.timers.after(Math.max(0, deadlineMs - this.#monotonicMs), () => {
      this.#timerMs = Number.POSITIVE_INFINITY;
      if (this.#monotonicMs - deadlineMs > LATE_MS) this.#lateAtMs = this.#monotonicMs;
      if (this.#stopped) return;
      this.#carryOut(this.#swim.tick(this.#monotonicMs));
      if (this.#monotonicMs - this.#sweptMs >= SWEEP_INTERVAL_MS) this.#sweep();
    });
  }

  #fault(error: unknown): void {
    this.#parts.onEvent({
      type: "fault",
      doing: "keeping what members say",
      detail: String(error),
    });
  }
}

function isGone(state: MemberState | undefined): boolean {
  return state === "dead" || state === "left";
}
