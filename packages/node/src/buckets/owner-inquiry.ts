import { type Clock, type NodeId, sleep, type Timers } from "@coterie/core";
import type { Peers } from "../cluster/peers.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { NodeStore } from "../storage/node-store.ts";
import type { Buckets } from "./buckets.ts";
import { countedOwners } from "./counted-owners.ts";

/** How long this node waits for the answers of the owners. */
const ANSWERS_TIMEOUT_MS = 500;
/** Pause before looking again for the address of an owner. */
const ADDRESS_PAUSE_MS = 20;

export interface OwnerInquiryParts {
  readonly self: NodeId;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly timers: Timers;
  readonly store: Pick<NodeStore, "recoveringPartitions">;
  readonly peers: Pick<Peers, "addressOf">;
  readonly installedRing: Pick<InstalledRing, "ring" | "givenUp">;
  readonly buckets: Pick<Buckets, "getKnown" | "exchangeWith" | "mayHaveForgotten">;
}

/** What the owners have said about a bucket. */
export interface OwnersAnswer {
  /** The definition, if one of them knows it. It is also in `Buckets` now. */
  readonly known: ReturnType<Buckets["getKnown"]>;
  /** The owners that have answered. */
  readonly toldBy: readonly NodeId[];
  /** How many have not. */
  readonly silent: number;
}

/** Asks the owners of the ring for a bucket that this node does not know. */
export class OwnerInquiry {
  readonly #parts: OwnerInquiryParts;

  constructor(parts: OwnerInquiryParts) {
    this.#parts = parts;
  }

  /** How many owners may be silent while the others are a majority. */
  get minority(): number {
    return Math.floor((this.#owners.length - 1) / 2);
  }

  get #owners(): readonly { readonly id: NodeId }[] {
    return countedOwners(this.#parts.installedRing);
  }

  /** Asks until somebody knows the bucket, or only `silentMax` owners have not answered, or the time is over. */
  async ask(name: string, silentMax: number): Promise<OwnersAnswer> {
    const { buckets } = this.#parts;
    const isKnown = buckets.getKnown(name) !== undefined;
    const toldBy = isKnown ? [] : await this.#askAll(name, silentMax, true);
    const silent = this.#owners.length - toldBy.length;
    return { known: buckets.getKnown(name), toldBy, silent };
  }

  /** Learns what a majority knows of the name, also if this node knows a bucket. False if no majority answers. */
  async refresh(name: string): Promise<boolean> {
    const toldBy = await this.#askAll(name, this.minority, false);
    return this.#owners.length - toldBy.length <= this.minority;
  }

  async #askAll(name: string, silentMax: number, endsIfKnown: boolean): Promise<readonly NodeId[]> {
    const { self, clock, timers, store, peers, buckets } = this.#parts;
    const owners = this.#owners.map(({ id }) => id);
    const untilMs = clock.monotonicMs() + ANSWERS_TIMEOUT_MS;
    // A node that has lost its disk may have forgotten the bucket.
    const isWhole = (await store.recoveringPartitions()).length === 0;
    const heard = new Set<NodeId>(isWhole ? [self] : []);
    const toldBy = (): NodeId[] => owners.filter((id) => heard.has(id));
    const isAnswered = (): boolean =>
      (endsIfKnown && buckets.getKnown(name) !== undefined) ||
      owners.length - toldBy().length <= silentMax;
    const ask = async (owner: NodeId): Promise<void> => {
      while (!isAnswered()) {
        const leftMs = untilMs - clock.monotonicMs();
        if (leftMs <= 0) return;
        if (peers.addressOf(owner) !== undefined) {
          const hasAnswered = await buckets.exchangeWith(owner, leftMs, [name]);
          if (hasAnswered && !buckets.mayHaveForgotten(owner)) heard.add(owner);
          return;
        }
        await sleep(timers, ADDRESS_PAUSE_MS);
      }
    };
    const others = owners.filter((id) => id !== self);
    await new Promise<void>((resolve) => {
      const asked = others.map((id) =>
        ask(id).then(() => {
          if (isAnswered()) resolve();
        }),
      );
      void Promise.all(asked).then(() => resolve());
    });
    return toldBy();
  }
}
