import { create } from "@bufbuild/protobuf";
import type { NodeId, Timers } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { CollectionCallSchema, type CollectionResult, type PartitionEra } from "@coterie/wire";
import { PassLoop } from "../background/pass-loop.ts";
import { rulesOf } from "../buckets/bucket-rules.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { Peers } from "../cluster/peers.ts";
import { faultEvent, type NodeEvent } from "../node-event.ts";
import type { NodeFacts } from "../storage/node-facts.ts";
import type { NodeStore } from "../storage/node-store.ts";
import { StoreFailure } from "../storage/store-failure.ts";
import { countOwnersToHear, type EraKnowledge } from "./owners-to-hear.ts";

const ASK_TIMEOUT_MS = 3_000;
/** Used while too few owners have answered. */
const ASK_AGAIN_MS = 250;

export interface EraSyncParts {
  readonly self: NodeId;
  readonly timers: Timers;
  readonly store: Pick<NodeStore, "stats" | "eraOf" | "adoptEra">;
  readonly facts: Pick<NodeFacts, "hasEverKnownEras" | "markErasKnown" | "unmarkErasKnown">;
  readonly cluster: Pick<Cluster, "ring" | "hasRing">;
  readonly buckets: Pick<Buckets, "list">;
  readonly peers: Pick<Peers, "call">;
  readonly onEvent: (event: NodeEvent) => void;
}

/**
 * Learns which collection rounds were closed. A node may have missed a round: it was away, its disk was lost or
 * restored, or it is a new owner. It can still be a fallback for the partition. If it kept a hint under too old an era,
 * the primaries would refuse the hint later, although it had counted for the quorum. So a node keeps no hints as a
 * fallback before it has heard from enough owners.
 */
export class EraSync {
  readonly #parts: EraSyncParts;
  readonly #loop: PassLoop;
  #knowsEras = false;
  /** Owners that know which rounds were closed, or have ever known it. */
  readonly #told = new Set<NodeId>();
  /** How many more owners must answer. */
  #missing = 0;
  /** Whether this node's own directory has the mark of `NodeFacts.markErasKnown`. */
  #hasEverKnownEras = false;

  constructor(parts: EraSyncParts) {
    this.#parts = parts;
    const { timers } = parts;
    this.#loop = new PassLoop({
      timers,
      pauseMs: () => (this.#knowsEras ? undefined : ASK_AGAIN_MS),
      pass: () => this.#pass(),
    });
  }

  /** `isKnown`: nothing was collected before this node was part of the cluster. */
  start(isKnown: boolean): void {
    this.#knowsEras = isKnown;
    this.#loop.passNow();
  }

  /** A node that owns nothing takes part in no round. It has to ask again when it becomes an owner. */
  onRing({ owners }: RingRecord): void {
    if (!this.#knowsEras || owners.some(({ id }) => id === this.#parts.self)) return;
    this.#knowsEras = false;
    this.#loop.passNow();
  }

  stop(): void {
    this.#loop.stop();
  }

  /** What others are told: whether this node knows the closed rounds now, and whether its directory ever did. */
  async knowledge(): Promise<EraKnowledge> {
    const hasEverKnownEras = await this.#parts.facts.hasEverKnownEras();
    return { knowsEras: this.#knowsEras, hasEverKnownEras };
  }

  /** Why this node cannot keep hints, and for whom it waits, as a sentence. Undefined if it can. */
  get whyNoHints(): string | undefined {
    if (this.#knowsEras) return undefined;
    const { cluster, self } = this.#parts;
    // Others may write to a node that is about to join.
    if (!cluster.hasRing) return "it has not joined the ring yet";
    const silent = cluster.ring.record.owners
      .map(({ id }) => id)
      .filter((id) => id !== self && !this.#told.has(id));
    const whom = `${Math.max(1, this.#missing)} of ${silent.join(", ")}`;
    return `it has not heard yet what was collected while it was away: it waits for ${whom}`;
  }

  /**
   * Asks every owner for the closed rounds. If this node has missed a round, it deletes what it holds of that
   * partition. The owners also say who may still mint: `livingActors` is undefined if one of them did not answer.
   */
  async catchUp(): Promise<{ readonly livingActors: readonly string[] | undefined }> {
    const { self, store, cluster, facts } = this.#parts;
    this.#hasEverKnownEras = await facts.hasEverKnownEras();
    const { epoch, owners } = cluster.ring.record;
    const others = owners.flatMap(({ id }) => (id === self ? [] : id));
    const livingActors = (await store.stats()).flatMap(({ actor }) => actor ?? []);
    const heard = (await Promise.all(others.map((id) => this.#ask(id)))).filter(
      (news) => news !== undefined,
    );
    for (const { eras, actors } of heard) {
      livingActors.push(...actors);
      for (const era of eras) await this.#hear(era);
    }
    // An owner of this ring takes part in no round of an older one. So it has closed every round in which anything was
    // deleted.
    const current = heard.filter((news) => news.epoch >= epoch);
    const isOwner = cluster.ring.record.owners.some(({ id }) => id === self);
    if (isOwner && this.#isEnough(current, others.length)) this.#knowsEras = true;
    if (this.#knowsEras) await this.#tryToNote(facts.markErasKnown());
    return { livingActors: heard.length === others.length ? livingActors : undefined };
  }

  #isEnough(news: readonly CollectionResult[], others: number): boolean {
    const wMin = Math.max(2, ...rulesOf(this.#parts.buckets.list()).map((rules) => rules.wMin));
    const heard = news.map(knowledgeFromWire);
    const hasEverKnownEras = this.#hasEverKnownEras;
    this.#missing = countOwnersToHear({ hasEverKnownEras, heard, others, wMin });
    return this.#missing === 0;
  }

  async #hear({ partition, swept, collected }: PartitionEra): Promise<void> {
    const { store } = this.#parts;
    if (store.eraOf(partition).collected >= collected) return;
    await store.adoptEra({ partition, swept, collected });
  }

  async #ask(id: NodeId): Promise<CollectionResult | undefined> {
    const call = create(CollectionCallSchema, { step: { case: "news", value: {} } });
    const result = await this.#parts.peers.call(
      id,
      { case: "collection", value: call },
      ASK_TIMEOUT_MS,
    );
    if (result.type !== "reply" || result.reply.body.case !== "collection") return undefined;
    const news = result.reply.body.value;
    const { knowsEras, hasEverKnownEras } = knowledgeFromWire(news);
    if (knowsEras || hasEverKnownEras) this.#told.add(id);
    return news;
  }

  /** If the disk refuses the mark now, the next pass writes it. */
  async #tryToNote(noted: Promise<void>): Promise<void> {
    try {
      await noted;
    } catch (error) {
      if (!(error instanceof StoreFailure)) throw error;
      this.#parts.onEvent(faultEvent("noting that eras are known", error));
    }
  }

  /** A node that owns nothing is no fallback. It asks when it becomes an owner. */
  async #pass(): Promise<void> {
    const { cluster, self, facts } = this.#parts;
    if (cluster.ring.record.owners.some(({ id }) => id === self)) await this.catchUp();
    else await this.#tryToNote(facts.unmarkErasKnown());
  }
}

export function knowledgeToWire({
  knowsEras,
  hasEverKnownEras,
}: EraKnowledge): Pick<CollectionResult, "knowsEras" | "knewEras"> {
  return { knowsEras, knewEras: hasEverKnownEras };
}

function knowledgeFromWire({ knowsEras, knewEras }: CollectionResult): EraKnowledge {
  return { knowsEras, hasEverKnownEras: knewEras };
}
