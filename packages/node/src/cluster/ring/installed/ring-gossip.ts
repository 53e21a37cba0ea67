import { create } from "@bufbuild/protobuf";
import {
  type Clock,
  CodecError,
  type NodeId,
  pick,
  type Random,
  type Timer,
  type Timers,
} from "@coterie/core";
import { type RingSync, RingSyncSchema } from "@coterie/wire";
import {
  decodeRingRegisterState,
  encodeRingRegisterState,
} from "../../../local/storage/ring-register-state.ts";
import { StoreFailure } from "../../../local/storage/store-failure.ts";
import type { NodeEvent } from "../../../node-event.ts";
import { askPeer } from "../../peers/ask-peer.ts";
import type { ClockCheck } from "../../peers/clock-check.ts";
import type { Peers } from "../../peers/peers.ts";
import type { InstalledRing } from "./installed-ring.ts";

export interface RingGossipParts {
  readonly self: NodeId;
  readonly installedRing: Pick<InstalledRing, "state" | "adopt" | "untilInstalled" | "noteRival">;
  readonly clockCheck: Pick<ClockCheck, "hear" | "ownersToHear">;
  /** The part of `Users` that is needed here. */
  readonly users: {
    readonly digest: Uint8Array;
    agreeWith(node: NodeId, digest: Uint8Array): Promise<void>;
  };
  readonly peers: Pick<Peers, "up" | "call">;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly onEvent: (event: NodeEvent) => void;
}

/** How long to wait for another node when the rings differ. */
const SYNC_TIMEOUT_MS = 500;
/** How often a node asks a random other one for a newer ring. Nodes without requests learn of changes this way. */
const GOSSIP_INTERVAL_MS = 1_000;

/**
 * Spreads newer rings from node to node. Each message also has the sender's time and a digest of the users that it
 * knows. So nodes notice within seconds when their clocks or their users differ.
 */
export class RingGossip {
  readonly #parts: RingGossipParts;
  readonly #agreeing = new Map<NodeId, Promise<void>>();
  #timer: Timer | undefined;

  constructor(parts: RingGossipParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#timer = this.#parts.timers.after(GOSSIP_INTERVAL_MS, () => {
      const { peers, random, clockCheck } = this.#parts;
      const up = peers.up();
      if (up.length > 0) void this.agreeWith(pick(random, up));
      for (const id of clockCheck.ownersToHear) if (up.includes(id)) void this.agreeWith(id);
      this.start();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Brings this node and another one to the newer of their rings, if the other can be reached. Never rejects. */
  agreeWith(node: NodeId): Promise<void> {
    if (node === this.#parts.self) return this.#parts.installedRing.untilInstalled();
    let agreeing = this.#agreeing.get(node);
    if (agreeing === undefined) {
      agreeing = this.#agree(node).finally(() => this.#agreeing.delete(node));
      this.#agreeing.set(node, agreeing);
    }
    return agreeing;
  }

  /** Tells these nodes, by default every member that can be reached. */
  async spread(nodes: readonly NodeId[] = this.#parts.peers.up()): Promise<void> {
    await Promise.all(nodes.map((node) => this.#exchangeWith(node, true)));
  }

  /** Answers another node's `agreeWith`. */
  async exchange(theirs: RingSync): Promise<RingSync> {
    await this.#take(theirs);
    return this.#sync(this.#compare(theirs) > 0);
  }

  async #agree(node: NodeId): Promise<void> {
    const theirs = await this.#exchangeWith(node, false);
    if (theirs !== undefined && this.#compare(theirs) > 0) await this.#exchangeWith(node, true);
  }

  async #exchangeWith(node: NodeId, withState: boolean): Promise<RingSync | undefined> {
    const { peers, clock, clockCheck, installedRing, users } = this.#parts;
    const [sentMs, sentWallMs] = [clock.monotonicMs(), clock.nowMs()];
    const asked = await askPeer(peers, node, "ring", this.#sync(withState), SYNC_TIMEOUT_MS);
    if (asked.type !== "answer") return undefined;
    const theirs = asked.value;
    clockCheck.hear(node, theirs.wallMs, sentMs, sentWallMs);
    await this.#take(theirs);
    installedRing.noteRival(node, theirs);
    if (theirs.usersDigest !== undefined) void users.agreeWith(node, theirs.usersDigest);
    return theirs;
  }

  /**
   * Takes over a newer ring, but never the first one. The first ring must come from the member that lets this node in,
   * after the node has marked what it may lack. Otherwise a replica without data would answer "not found".
   */
  async #take({ state }: RingSync): Promise<void> {
    const { installedRing, onEvent } = this.#parts;
    if (state.length === 0 || installedRing.state === undefined) return;
    try {
      await installedRing.adopt(decodeRingRegisterState(state));
    } catch (error) {
      if (!(error instanceof StoreFailure || error instanceof CodecError)) throw error;
      onEvent({ type: "fault", doing: "installing a ring", detail: error.message });
    }
  }

  #sync(withState: boolean): RingSync {
    const { clock, users, installedRing } = this.#parts;
    const { state } = installedRing;
    const told = { wallMs: clock.nowMs(), usersDigest: users.digest };
    if (state === undefined) return create(RingSyncSchema, told);
    const { generation, value } = state;
    return create(RingSyncSchema, {
      epoch: value.record.epoch,
      ...told,
      generation,
      version: value.version,
      origin: value.origin ?? "",
      state: withState ? encodeRingRegisterState(state) : new Uint8Array(),
    });
  }

  /** Positive if this node knows a newer state than the other. */
  #compare(theirs: RingSync): number {
    const { state } = this.#parts.installedRing;
    if (state === undefined) return -1;
    return state.generation - theirs.generation || state.value.version - theirs.version;
  }
}
