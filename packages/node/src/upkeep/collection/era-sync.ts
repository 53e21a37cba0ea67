import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { CollectionCallSchema, type CollectionResult, type PartitionEra } from "@coterie/wire";
import { rulesOf } from "../../cluster/buckets/bucket-rules.ts";
import type { Buckets } from "../../cluster/buckets/buckets.ts";
import type { Core } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import type { Peers } from "../../cluster/peers/peers.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { NodeFacts } from "../../local/storage/node-facts.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { eraFromWire } from "../../local/wire/era.ts";
import { faultEvent } from "../../node-event.ts";
import { countOwnersToHear, type EraKnowledge } from "./owners-to-hear.ts";

const ASK_TIMEOUT_MS = 3_000;
/** Used while too few owners have answered. */
const ASK_AGAIN_MS = 250;

export interface EraSyncParts extends Pick<Core, "self" | "timers" | "onEvent"> {
  readonly store: Pick<NodeStore, "stats" | "eraOf" | "adoptEra">;
  readonly facts: Pick<NodeFacts, "hasEverKnownEras" | "markErasKnown" | "unmarkErasKnown">;
  readonly cluster: Pick<Cluster, "ring" | "hasRing">;
  readonly buckets: Pick<Buckets, "list">;
  readonly peers: Pick<Peers, "call">;
}

/**
 * Learns from the other owners which collection rounds were closed.
 *
 * A node can have an outdated era: its disk may have been lost or restored, or it may be a new owner. If it kept a hint
 * as a fallback now, the hint would count for W. But it would be delivered with the outdated era, the primaries would
 * refuse it, and the write would lack a copy. So after a start, a node acts as a fallback only when enough owners have
 * answered (`countOwnersToHear`).
 */
export class EraSync {
  readonly #parts: EraSyncParts;
  readonly #loop: PassLoop;
  #knowsEras = false;
  /** Owners that have answered, and that know the closed rounds now or knew them before. Only for messages. */
  readonly #ownersHeardFrom = new Set<NodeId>();
  /** How many more owners must answer. */
  #answersMissing = 0;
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

  /** `isKnown`: the node need not ask, because no round can have run without it. */
  start(isKnown: boolean): void {
    this.#knowsEras = isKnown;
    this.#loop.passNow();
  }

  /** A node that is not an owner takes part in no round, so its eras get old. It asks again when it becomes one. */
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

  /** Why this node may not keep hints as a fallback yet, and for whom it waits. Undefined if it may. */
  get whyNotFallback(): string | undefined {
    if (this.#knowsEras) return undefined;
    const { cluster, self } = this.#parts;
    // Others may write to a node that is about to join.
    if (!cluster.hasRing) return "it has not joined the ring yet";
    const silent = cluster.ring.record.owners
      .map(({ id }) => id)
      .filter((id) => id !== self && !this.#ownersHeardFrom.has(id));
    const waitsFor = `${Math.max(1, this.#answersMissing)} of ${nodesInWords(silent)}`;
    return `it has not heard yet what was collected while it was away: it waits for ${waitsFor}`;
  }

  /**
   * Asks all owners for their eras, and adopts every newer closed round. If this node has missed a round, it discards
   * its copy of that partition (`EraGuard`).
   *
   * The answers also name the *living actors*, which may still mint. The list is undefined unless all owners have
   * answered.
   */
  async catchUp(): Promise<{ readonly livingActors: readonly string[] | undefined }> {
    const { self, store, cluster, facts } = this.#parts;
    this.#hasEverKnownEras = await facts.hasEverKnownEras();
    const { epoch, owners } = cluster.ring.record;
    const others = owners.flatMap(({ id }) => (id === self ? [] : id));
    const livingActors = (await store.stats()).flatMap(({ actor }) => actor ?? []);
    const answers = (await Promise.all(others.map((id) => this.#ask(id)))).filter(
      (answer) => answer !== undefined,
    );
    for (const { eras, actors } of answers) {
      livingActors.push(...actors);
      for (const era of eras) await this.#adoptIfNewer(era);
    }
    // Count only answers from our epoch or a later one. An owner with an older ring could still close a round of that
    // ring after it has answered, and this node would not hear of it.
    const upToDate = answers.filter((answer) => answer.epoch >= epoch);
    const isOwner = cluster.ring.record.owners.some(({ id }) => id === self);
    if (isOwner && this.#areEnoughAnswers(upToDate, others.length)) this.#knowsEras = true;
    if (this.#knowsEras) await this.#awaitMark(facts.markErasKnown());
    return { livingActors: answers.length === others.length ? livingActors : undefined };
  }

  #areEnoughAnswers(answers: readonly CollectionResult[], others: number): boolean {
    const wMin = Math.max(2, ...rulesOf(this.#parts.buckets.list()).map((rules) => rules.wMin));
    const heard = answers.map(({ knowsEras, knewEras }) => ({
      knowsEras,
      hasEverKnownEras: knewEras,
    }));
    const hasEverKnownEras = this.#hasEverKnownEras;
    this.#answersMissing = countOwnersToHear({ hasEverKnownEras, heard, others, wMin });
    return this.#answersMissing === 0;
  }

  async #adoptIfNewer(theirs: PartitionEra): Promise<void> {
    const { store } = this.#parts;
    const { partition } = theirs;
    const { swept, lastClosed } = eraFromWire(theirs);
    if (store.eraOf(partition).lastClosed >= lastClosed) return;
    await store.adoptEra({ partition, swept, lastClosed });
  }

  async #ask(id: NodeId): Promise<CollectionResult | undefined> {
    const call = create(CollectionCallSchema, { step: { case: "erasAndActors", value: {} } });
    const asked = await askPeer(this.#parts.peers, id, "collection", call, ASK_TIMEOUT_MS);
    if (asked.type !== "answer") return undefined;
    const answer = asked.value;
    if (answer.knowsEras || answer.knewEras) this.#ownersHeardFrom.add(id);
    return answer;
  }

  /** Waits until the mark is written or removed. A disk failure is only logged, because the next pass tries again. */
  async #awaitMark(write: Promise<void>): Promise<void> {
    try {
      await write;
    } catch (error) {
      if (!(error instanceof StoreFailure)) throw error;
      this.#parts.onEvent(faultEvent("noting that eras are known", error));
    }
  }

  /** Only owners act as fallbacks, so only they ask. Other nodes remove their mark. */
  async #pass(): Promise<void> {
    const { cluster, self, facts } = this.#parts;
    if (cluster.ring.record.owners.some(({ id }) => id === self)) await this.catchUp();
    else await this.#awaitMark(facts.unmarkErasKnown());
  }
}
