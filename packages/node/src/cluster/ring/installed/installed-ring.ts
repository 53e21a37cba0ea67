import { type Clock, CodecError, epochWarning, type NodeId } from "@coterie/core";
import { RingView } from "@coterie/hash-ring";
import type { RingSync } from "@coterie/wire";
import { type NodeFacts, StartRefused } from "../../../local/storage/node-facts.ts";
import {
  givenUpOwners,
  isNewerState,
  type RingRegisterState,
} from "../../../local/storage/ring-register-state.ts";
import type { NodeEvent } from "../../../node-event.ts";
import { featureLevelOf, releaseOf } from "../../peers/feature-levels.ts";

export interface InstalledRingParts {
  readonly self: NodeId;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly facts: Pick<NodeFacts, "ringRegister" | "installRing" | "keepRingRegister">;
  readonly onEvent: (event: NodeEvent) => void;
  /** The highest feature level that this node knows. It takes no ring of a higher one. */
  readonly featureLevel: number;
}

/** With two steps an hour, the epochs last for more than a hundred years. */
const EPOCH_MS_MIN = 1_800_000;

/**
 * The ring that is in force at this node. A ring is durable before the node serves under it. `RingGossip` brings newer
 * rings of other nodes.
 */
export class InstalledRing {
  /** Called when a newer state is durable and in force here. `connectCallbacks` sets it. */
  onState!: (state: RingRegisterState) => void;
  readonly #parts: InstalledRingParts;
  #state: RingRegisterState | undefined;
  #ring: RingView | undefined;
  /** When this process began to serve in the present epoch. */
  #epochSinceMs = 0;
  /** The installation that is running, so that two never overlap. Never rejects. */
  #installing: Promise<unknown> = Promise.resolve();
  readonly #rivals = new Map<NodeId, number>();

  constructor(parts: InstalledRingParts) {
    this.#parts = parts;
  }

  get state(): RingRegisterState | undefined {
    return this.#state;
  }

  /**
   * Placement under the ring in force. Undefined if none is installed yet. `Cluster.ring` is the same ring, for parts
   * that work only once there is one.
   */
  get ring(): RingView | undefined {
    return this.#ring;
  }

  /** Names the force that the register stems from. Empty if the ring was never forced. */
  get origin(): string {
    return this.#state?.value.origin ?? "";
  }

  /**
   * Whether this node may ask for an epoch step that can wait. Each step makes the epoch young at all nodes, so their
   * number does not raise the rate.
   */
  get isEpochOld(): boolean {
    return this.#parts.clock.monotonicMs() - this.#epochSinceMs >= EPOCH_MS_MIN;
  }

  /**
   * Nodes whose ring was forced independently of ours, for example on the other side of a network partition. Each has
   * the epoch of its ring.
   */
  get rivals(): ReadonlyMap<NodeId, number> {
    return this.#rivals;
  }

  /** Owners that an operator has given up with `ring force`, and that have not come back. */
  get givenUp(): ReadonlySet<NodeId> {
    return this.#state === undefined ? new Set() : givenUpOwners(this.#state.value);
  }

  /** Puts the state that is durable here in force on every shard, at a start. Throws `StartRefused`. */
  async restore(): Promise<void> {
    const { facts, self } = this.#parts;
    const state = await facts.ringRegister();
    if (state === undefined) return;
    const unknown = whyUnknownLevel(state, this.#parts.featureLevel);
    if (unknown !== undefined) throw new StartRefused(unknown);
    await facts.installRing(self, state);
    this.#putInForce(state);
  }

  /**
   * Makes a newer state durable, then serves under its ring. Rejects with `StoreFailure`, or with `CodecError` if this
   * node does not know the ring's feature level.
   */
  adopt(state: RingRegisterState): Promise<void> {
    const done = this.#installing.then(() => this.#adopt(state));
    this.#installing = done.catch(() => {});
    return done;
  }

  /** Resolves when all installations that were begun have ended. */
  async untilInstalled(): Promise<void> {
    await this.#installing;
  }

  /**
   * Called with the newest ring of another node. Each `ring force` raises the `generation` of the register, and has its
   * own `origin`. So the same generation with another origin means that two operators have forced the ring
   * independently.
   */
  noteRival(node: NodeId, { generation, origin, epoch }: RingSync): void {
    const ours = this.#state;
    const isRival =
      ours?.generation === generation && generation > 1 && (ours.value.origin ?? "") !== origin;
    if (!isRival) {
      this.#rivals.delete(node);
    } else {
      if (!this.#rivals.has(node)) {
        const detail = `${node} has another ring, because the ring was forced on both sides of a network partition: see \`coterie ring status\``;
        this.#parts.onEvent({ type: "fault", doing: "agreeing on the ring", detail });
      }
      this.#rivals.set(node, epoch);
    }
  }

  /**
   * Stores the state before it is put in force, so that a restart never returns to an older ring. A new epoch goes to
   * every shard.
   */
  async #adopt(state: RingRegisterState): Promise<void> {
    if (this.#state !== undefined && !isNewerState(state, this.#state)) return;
    const unknown = whyUnknownLevel(state, this.#parts.featureLevel);
    if (unknown !== undefined) throw new CodecError(unknown);
    const { facts, self } = this.#parts;
    const { record } = state.value;
    if (this.#ring === undefined || record.epoch > this.#ring.record.epoch) {
      await facts.installRing(self, state);
    } else {
      await facts.keepRingRegister(state);
    }
    this.#putInForce(state);
  }

  #putInForce(state: RingRegisterState): void {
    const { record } = state.value;
    if (state.generation !== this.#state?.generation) this.#rivals.clear();
    this.#state = state;
    if (record.epoch !== this.#ring?.record.epoch) {
      this.#ring = new RingView(record);
      this.#epochSinceMs = this.#parts.clock.monotonicMs();
      const { epoch, phase } = record;
      const warning = epochWarning(epoch);
      this.#parts.onEvent({ type: "ringInstalled", epoch, phase, ...(warning && { warning }) });
    }
    this.onState(state);
  }
}

/** Undefined if a node that knows this feature level can serve under the ring. */
export function whyUnknownLevel({ value }: RingRegisterState, known: number): string | undefined {
  const level = featureLevelOf(value.record);
  if (level <= known) return undefined;
  return `the cluster of this node writes formats of release ${releaseOf(level)}: start that release or a newer one`;
}
