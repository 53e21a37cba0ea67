import { fraction, type NodeId, type Random } from "@coterie/core";
import { ClashWatch } from "./clash-watch.ts";
import { Composer } from "./composer.ts";
import { type SwimConfig, swimConfig } from "./config.ts";
import type { Effect } from "./effects.ts";
import { LocalHealth } from "./local-health.ts";
import { isLiving, type MemberRecord } from "./member-record.ts";
import type { Message, Peer } from "./messages.ts";
import { OwnIncarnation } from "./own-incarnation.ts";
import { Prober, type ProbeStep } from "./prober.ts";
import { Receiver } from "./receiver.ts";
import { Reconnect } from "./reconnect.ts";
import { Relays } from "./relays.ts";
import { Self } from "./self.ts";
import { Sequence } from "./sequence.ts";
import {
  checkSwimOptions,
  demand,
  demandAddress,
  demandMetadata,
  type SwimOptions,
} from "./swim-options.ts";
import { View } from "./view.ts";

/**
 * One member of a cluster that runs SWIM (Das et al. 2002) with Lifeguard (Dadgar et al. 2017). It tells which members
 * there are, and which are alive or dead. This class does no I/O. Its driver passes the time of a monotonic clock,
 * delivers messages, calls `tick` at `deadlineMs`, and carries out the effects that each call returns.
 *
 * *Incarnations are durable before they are used.* Calls return `persist` effects. The driver stores the number,
 * then calls `persisted`. The member sends nothing until the first number is stored. Later numbers are requested
 * before they are needed. After a restart, the driver passes the stored number as `incarnation`.
 */
export class Swim {
  readonly #config: SwimConfig;
  readonly #random: Random;
  readonly #self: Self;
  readonly #view: View;
  readonly #composer: Composer;
  readonly #localHealth: LocalHealth;
  readonly #relays = new Relays();
  readonly #prober: Prober;
  readonly #receiver: Receiver;
  readonly #reconnect: Reconnect;
  #syncMs = Number.POSITIVE_INFINITY;
  /** When this member last noticed that it had been paused. */
  #noticedMs = Number.NEGATIVE_INFINITY;
  #seeds: readonly string[] = [];
  #effects: Effect[] = [];

  /** @throws RangeError for an invalid id, address, metadata or option. */
  constructor(options: SwimOptions) {
    checkSwimOptions(options);
    const { id, address, incarnation, random } = options;
    const metadata = new Uint8Array(options.metadata ?? []);
    const config = swimConfig(options);
    this.#config = config;
    this.#random = random;
    const own = new OwnIncarnation(incarnation, config.incarnationReserve);
    const self = new Self(id, random.uint32(), address, metadata, own, config.incarnationJumpMax);
    const emit = (effect: Effect): number => this.#effects.push(effect);
    const view = new View(config, random, id, emit);
    const localHealth = new LocalHealth(config.localHealthMax);
    const sequence = new Sequence(random.uint32());
    const prober = new Prober(config, random, view, id, localHealth, sequence);
    const composer = new Composer(config, self, view);
    const clashes = new ClashWatch(config.reconnectIntervalMs);
    const relays = this.#relays;
    this.#self = self;
    this.#view = view;
    this.#localHealth = localHealth;
    this.#prober = prober;
    this.#composer = composer;
    this.#reconnect = new Reconnect(config, random);
    const parts = { self, view, composer, prober, relays, clashes, localHealth, sequence, emit };
    this.#receiver = new Receiver(parts);
  }

  /** This member's own record. Undefined until its first incarnation is durable. */
  get self(): MemberRecord | undefined {
    return this.#self.record;
  }

  /** All members, with this one and without forgotten ones, sorted by id. */
  get members(): MemberRecord[] {
    const records = this.#view.members.sortedIds.map((id) => this.#view.members.get(id)!);
    return records.filter((record) => record.state !== "forgotten");
  }

  /** The record of one member. Undefined if it is unknown or forgotten. */
  member(id: NodeId): MemberRecord | undefined {
    const record = this.#view.members.get(id);
    return record?.state === "forgotten" ? undefined : record;
  }

  /** The number of members that are alive or suspect, with this one. */
  get livingCount(): number {
    return this.#view.members.livingCount;
  }

  /** How much this member doubts its own health, from 0 (not at all) to `localHealthMax`. */
  get localHealth(): number {
    return this.#localHealth.score;
  }

  /** When `tick` must be called next. An earlier call does nothing. Infinity before the start and after leaving. */
  get deadlineMs(): number {
    return Math.min(
      this.#prober.deadlineMs,
      this.#relays.deadlineMs,
      this.#view.suspicions.deadlineMs,
      this.#reconnect.deadlineMs,
      this.#syncMs,
    );
  }

  /** Returns the effect that stores the first incarnation. The member begins to work with the call of `persisted`. */
  start(): Effect[] {
    return this.#takeEffects();
  }

  /** To be called when the number of a `persist` effect is durable. */
  persisted(incarnation: number, monotonicMs: number): Effect[] {
    this.#self.incarnation.persisted(incarnation);
    const starts = this.#self.record === undefined;
    this.#renew();
    if (starts && this.#self.record !== undefined) {
      this.#prober.begin(monotonicMs);
      this.#reconnect.begin(monotonicMs);
      this.#syncMs = monotonicMs + fraction(this.#random) * this.#config.syncIntervalMs;
      if (this.#seeds.length > 0) this.#askSeeds(monotonicMs);
    }
    return this.#takeEffects();
  }

  /**
   * Joins the cluster to which any of these addresses belongs. All are asked at once. An address is tried again from
   * time to time while no living member is known there.
   */
  join(seeds: readonly string[], monotonicMs: number): Effect[] {
    seeds.forEach(demandAddress);
    this.#seeds = seeds.filter((seed) => seed !== this.#self.address);
    if (this.#self.record !== undefined) this.#askSeeds(monotonicMs);
    return this.#takeEffects();
  }

  tick(monotonicMs: number): Effect[] {
    if (monotonicMs < this.deadlineMs) return [];
    this.#noticeOwnPause(monotonicMs);
    for (const step of this.#prober.tick(monotonicMs)) this.#probe(step, monotonicMs);
    for (const { origin, originSequence } of this.#relays.tick(monotonicMs)) {
      this.#send(origin, { type: "nack", sequence: originSequence });
    }
    this.#view.buryExpired(monotonicMs);
    if (monotonicMs >= this.#syncMs) {
      this.#syncMs = monotonicMs + this.#config.syncIntervalMs;
      this.#view.dropForgotten(monotonicMs);
      const [partner] = this.#view.members.sample(1, this.#random, this.#self.id);
      if (partner !== undefined) this.#sync(partner);
    }
    const lost = this.#reconnect.tick(monotonicMs, this.#view.members, this.#self.address);
    if (lost !== undefined) this.#sync(lost);
    return this.#takeEffects();
  }

  /** Delivers a message. `from` is the address for answers. */
  receive(from: string, message: Message, monotonicMs: number): Effect[] {
    if (this.#self.record === undefined) return [];
    this.#noticeOwnPause(monotonicMs);
    this.#receiver.receive(from, message, monotonicMs);
    return this.#takeEffects();
  }

  /**
   * To be called when the driver finds that the process stood still for `lagMs` (event loop, disk, garbage collection).
   * From half a probe timeout on, the member probes more slowly for a while, so that it does not accuse others.
   */
  noteLag(lagMs: number): void {
    this.#localHealth.lagged(lagMs, this.#lagToleranceMs);
  }

  /** Changes this member's metadata, and tells all others. @throws RangeError above 512 bytes. */
  updateMetadata(metadata: Uint8Array): Effect[] {
    demandMetadata(metadata);
    // Not `slice`, which makes only a view of a `Buffer`.
    this.#self.setMetadata(new Uint8Array(metadata));
    this.#renew();
    return this.#takeEffects();
  }

  /** Changes this member's address, and tells all others. @throws RangeError if it is invalid. */
  updateAddress(address: string): Effect[] {
    demandAddress(address);
    this.#self.setAddress(address);
    this.#renew();
    return this.#takeEffects();
  }

  /**
   * Leaves the cluster: tells as many members as each update is sent to, and stops probing. The member still answers,
   * so the driver may keep it for one more period or close it at once. A new `Swim` can join again.
   */
  leave(): Effect[] {
    if (this.#self.record === undefined || this.#self.hasLeft) return this.#takeEffects();
    this.#self.leave();
    const { members, news } = this.#view;
    const record = this.#self.record;
    const told = members.sample(news.limit(members.livingCount), this.#random, record.id);
    for (const { id, address } of told) {
      this.#effects.push(this.#composer.send({ id, address }, { type: "gossip" }, [record]));
    }
    this.#view.setSelf(record);
    this.#prober.end();
    this.#reconnect.end();
    this.#view.suspicions.clear();
    this.#syncMs = Number.POSITIVE_INFINITY;
    return this.#takeEffects();
  }

  /**
   * Removes a member that is dead or has left from all views. Otherwise it stays in them for ever. If it comes back, it
   * joins as a new one. @throws RangeError if it is alive or unknown.
   */
  forget(id: NodeId, monotonicMs: number): Effect[] {
    const held = this.member(id);
    demand(held !== undefined, `there is no member "${id}"`);
    demand(
      !isLiving(held!),
      `member "${id}" lives: only the dead and those who left can be forgotten`,
    );
    this.#view.forget(held!, monotonicMs);
    return this.#takeEffects();
  }

  #askSeeds(monotonicMs: number): void {
    this.#reconnect.setSeeds(this.#seeds, monotonicMs);
    for (const address of new Set(this.#seeds)) this.#sync({ id: undefined, address });
  }

  /** Begins a push-pull. This also tells a dead member that it counts as dead. */
  #sync({ id, address }: Peer): void {
    const accusation = id === undefined ? [] : this.#view.accusationOf(id);
    const digest = this.#view.members.digest;
    this.#send({ id, address }, { type: "syncRequest", digest }, [
      ...accusation,
      this.#self.record!,
    ]);
  }

  #probe(step: ProbeStep, monotonicMs: number): void {
    if (step.type === "failed") {
      this.#view.suspect(step.target, monotonicMs);
      return;
    }
    const target = this.#view.members.get(step.target);
    if (target === undefined) return; // forgotten in the meantime
    const { id, address } = target;
    const { sequence } = step;
    if (step.type === "ping") {
      this.#send({ id, address }, { type: "ping", sequence }, this.#view.accusationOf(id));
      return;
    }
    const { nackAfterMs } = step;
    for (const helper of step.helpers) {
      const to = { id: helper, address: this.#view.members.get(helper)!.address };
      this.#send(to, { type: "pingReq", sequence, target: { id, address }, nackAfterMs });
    }
  }

  /** If `tick` or a message comes long after the deadline, this member was paused, not the others. */
  #noticeOwnPause(monotonicMs: number): void {
    const lateMs = monotonicMs - Math.max(this.deadlineMs, this.#noticedMs);
    if (lateMs < this.#lagToleranceMs) return;
    this.#noticedMs = monotonicMs;
    this.noteLag(lateMs);
    if (!this.#config.forgiveOwnPauses) return;
    this.#prober.postpone(lateMs);
    this.#relays.postpone(lateMs);
    this.#view.suspicions.postpone(lateMs);
  }

  get #lagToleranceMs(): number {
    return this.#config.probeTimeoutMs / 2;
  }

  #renew(): void {
    if (this.#self.renew()) this.#view.setSelf(this.#self.record!);
  }

  #send(to: Peer, body: Message["body"], first: readonly MemberRecord[] = []): void {
    this.#effects.push(this.#composer.send(to, body, first));
  }

  #takeEffects(): Effect[] {
    const incarnation = this.#self.incarnation.toPersist();
    if (incarnation !== undefined) this.#effects.push({ type: "persist", incarnation });
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
