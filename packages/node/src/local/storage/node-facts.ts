import {
  ByteReader,
  ByteWriter,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  type NodeId,
  type Random,
} from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { decodeRingRecord } from "@coterie/hash-ring/internal";
import {
  decodeFirstStart,
  drawNodeId,
  encodeFirstStart,
  type FirstStart,
  newFirstStart,
} from "./first-start.ts";
import type { NodeStore } from "./node-store.ts";
import {
  decodeRingRegisterState,
  encodeRingRegisterState,
  type RingRegisterState,
} from "./ring-register-state.ts";

/** The node cannot start. The message is a sentence for the operator. */
export class StartRefused extends Error {
  override readonly name = "StartRefused";
}

const FIRST_START = "node/birth";
const REGISTER = "node/register";
const INCARNATION = "node/incarnation";
const REMOVED = "node/removed";
const MEMBER = "member/";
const FORMER_OWNER = "former-owner/";
const RING_LEFT = "ring-left";
const ERAS_KNOWN = "node/knew-eras";
const UNVERIFIED = "node/unverified";

/** A node that has left the ring, or was removed from it. */
export interface FormerOwner {
  readonly address: string;
  /** The epoch of the first ring without it. */
  readonly epoch: number;
}

type FactStore = Pick<NodeStore, "meta" | "putMeta" | "installRing">;

/** What a node remembers of itself over restarts. Each fact is durable in shard 0 before the node acts on it. */
export class NodeFacts {
  readonly #store: FactStore;
  /** Cached, because every other node asks for it at each of its collection passes. */
  #hasEverKnownEras: boolean | undefined;

  constructor(store: FactStore) {
    this.#store = store;
  }

  /**
   * Reads the directory's record of the first start at a start, and creates it if there is none. Without an `id`, the
   * node keeps the one that it has. A new one takes `idIfNew`, or draws one. Throws `StartRefused`.
   */
  async openFirstStart(
    id: NodeId | undefined,
    random: Random,
    idIfNew?: NodeId,
  ): Promise<FirstStart> {
    const [stored] = await this.#store.meta(FIRST_START);
    if (stored === undefined) {
      const firstStart = newFirstStart(id ?? idIfNew ?? drawNodeId(random), random);
      await this.keepFirstStart(firstStart);
      return firstStart;
    }
    const firstStart = readFirstStart(stored.value);
    if (id !== undefined && firstStart.nodeId !== id) {
      throw new StartRefused(
        `this data directory belongs to node ${firstStart.nodeId}, not ${id}: start it under its own id, or give ${id} an empty directory`,
      );
    }
    return firstStart;
  }

  keepFirstStart(firstStart: FirstStart): Promise<void> {
    return this.#store.putMeta(FIRST_START, encodeFirstStart(firstStart));
  }

  /** The highest SWIM incarnation that this node may have used. 0 before the first. */
  async incarnation(): Promise<number> {
    const [stored] = await this.#store.meta(INCARNATION);
    return stored === undefined ? 0 : new ByteReader(stored.value).varint();
  }

  keepIncarnation(incarnation: number): Promise<void> {
    return this.#store.putMeta(INCARNATION, new ByteWriter().varint(incarnation).finish());
  }

  /** Whether this directory has ever known which rounds of collection were closed. */
  async hasEverKnownEras(): Promise<boolean> {
    this.#hasEverKnownEras ??= (await this.#store.meta(ERAS_KNOWN)).length > 0;
    return this.#hasEverKnownEras;
  }

  async markErasKnown(): Promise<void> {
    if (await this.hasEverKnownEras()) return;
    await this.#store.putMeta(ERAS_KNOWN, new Uint8Array());
    this.#hasEverKnownEras = true;
  }

  /** A node that owns nothing misses collections. What it knew is worth nothing when it becomes an owner again. */
  async unmarkErasKnown(): Promise<void> {
    if (!(await this.hasEverKnownEras())) return;
    await this.#store.putMeta(ERAS_KNOWN, undefined);
    this.#hasEverKnownEras = false;
  }

  /** Whether this directory has data from before keys had links, which no repair has verified since. */
  async isUnverified(): Promise<boolean> {
    return (await this.#store.meta(UNVERIFIED)).length > 0;
  }

  keepUnverified(isUnverified: boolean): Promise<void> {
    return this.#store.putMeta(UNVERIFIED, isUnverified ? new Uint8Array() : undefined);
  }

  /** Whether this node has heard that it was removed from its cluster. */
  async wasRemoved(): Promise<boolean> {
    return (await this.#store.meta(REMOVED)).length > 0;
  }

  markRemoved(): Promise<void> {
    return this.#store.putMeta(REMOVED, new Uint8Array());
  }

  /** The last known addresses of the other members. A node that restarts finds them without its seeds. */
  async members(): Promise<ReadonlyMap<NodeId, string>> {
    const entries = await this.#store.meta(MEMBER);
    return new Map(entries.map(({ key, value }) => [key.slice(MEMBER.length), decodeUtf8(value)]));
  }

  keepMember(id: NodeId, address: string): Promise<void> {
    return this.#store.putMeta(MEMBER + id, encodeUtf8(address));
  }

  /** Called when the node is no member any more. */
  forgetMember(id: NodeId): Promise<void> {
    return this.#store.putMeta(MEMBER + id, undefined);
  }

  async formerOwners(): Promise<[NodeId, FormerOwner][]> {
    return (await this.#store.meta(FORMER_OWNER)).map(({ key, value }) => {
      const reader = new ByteReader(value);
      const former = { epoch: reader.varint(), address: decodeUtf8(reader.block()) };
      return [key.slice(FORMER_OWNER.length), former];
    });
  }

  /** Undefined deletes the record. */
  keepFormerOwner(id: NodeId, former: FormerOwner | undefined): Promise<void> {
    const writer =
      former && new ByteWriter().varint(former.epoch).block(encodeUtf8(former.address));
    return this.#store.putMeta(FORMER_OWNER + id, writer?.finish());
  }

  /** What is known of the ring register. Undefined before the node belongs to a cluster. */
  async ringRegister(): Promise<RingRegisterState | undefined> {
    const [stored] = await this.#store.meta(REGISTER);
    return stored === undefined ? undefined : decodeRingRegisterState(stored.value);
  }

  /** The ring of the cluster that a restored copy has left. The keys of its linearizable buckets are still here. */
  async ringLeft(): Promise<RingRecord | undefined> {
    const [stored] = await this.#store.meta(RING_LEFT);
    return stored && decodeRingRecord(stored.value);
  }

  keepRingRegister(state: RingRegisterState): Promise<void> {
    return this.#store.putMeta(REGISTER, encodeRingRegisterState(state));
  }

  /**
   * Makes this the ring that the node serves under. The state is written first. If the node crashes before all shards
   * have the ring, the next start finds the state and installs it again.
   */
  async installRing(self: NodeId, state: RingRegisterState): Promise<void> {
    await this.keepRingRegister(state);
    await this.#store.installRing(self, state.value.record);
  }
}

function readFirstStart(stored: Uint8Array): FirstStart {
  try {
    return decodeFirstStart(stored);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    // The store has checked the checksum of the record.
    throw new StartRefused(
      `this data directory belongs to a newer release (${error.message}): start the newest release that has used it`,
      { cause: error },
    );
  }
}
