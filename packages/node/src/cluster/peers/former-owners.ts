import { create } from "@bufbuild/protobuf";
import { bytesEqual, fraction, type NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { PeerLink } from "@coterie/peer-session";
import {
  type NodeHello,
  type PeerCall,
  PeerCallSchema,
  type PeerReply,
  RingSyncSchema,
} from "@coterie/wire";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { FormerOwner, NodeFacts } from "../../local/storage/node-facts.ts";
import {
  encodeRingRegisterState,
  type RingRegisterState,
} from "../../local/storage/ring-register-state.ts";
import { faultEvent } from "../../node-event.ts";
import type { Cluster } from "./cluster.ts";
import type { Membership } from "./membership.ts";
import { FAR_CONNECT_MS, FAR_HANDSHAKE_MS, type Peers, type PeersParts } from "./peers.ts";

export interface FormerOwnersParts extends PeersParts {
  readonly facts: Pick<NodeFacts, "formerOwners" | "keepFormerOwner">;
  readonly cluster: Pick<Cluster, "self" | "clusterId" | "hello" | "addresses">;
  readonly installedRing: { readonly state: RingRegisterState | undefined };
  readonly membership: Pick<Membership, "others">;
  readonly peers: Pick<Peers, "addressOf">;
}

/** Only the latest are kept. One that is told passes the ring on to those that it knows. */
const KEPT_MAX = 32;
const CALL_INTERVAL_MS = 15_000;
/** About this many members call an address in each interval, however large the cluster is. */
const CALLERS = 3;
const CALL_TIMEOUT_MS = 1_000 + FAR_CONNECT_MS;

/**
 * Keeps calling the addresses of owners that have left or were removed. If such machines are started from old
 * snapshots, they may know only each other, and would serve as a second cluster. The call gives them the present ring,
 * in which they own nothing. Nothing is taken from their answer, so it may go to a node whose certificate is revoked.
 */
export class FormerOwners {
  readonly loop: PassLoop;
  readonly #parts: FormerOwnersParts;
  readonly #former = new Map<NodeId, FormerOwner>();
  readonly #called = new Set<NodeId>();
  /** The owners of the last ring. */
  #owners: readonly NodeId[] = [];

  constructor(parts: FormerOwnersParts) {
    this.#parts = parts;
    this.loop = new PassLoop({
      timers: parts.timers,
      pauseMs: () => (this.#former.size > 0 ? CALL_INTERVAL_MS : undefined),
      pass: () => this.#callSome(),
    });
  }

  async load(): Promise<void> {
    for (const [id, former] of await this.#parts.facts.formerOwners()) {
      if (!this.#owners.includes(id)) this.#former.set(id, former);
    }
  }

  has(id: NodeId): boolean {
    return this.#former.has(id);
  }

  /** Whether a call of this class is the only reason to dial that node now. */
  isBeingCalled(id: NodeId): boolean {
    return this.#called.has(id) && this.#parts.peers.addressOf(id) === undefined;
  }

  onRing(record: RingRecord): void {
    const { cluster } = this.#parts;
    const present = oldAndNewOwners(record);
    const left = this.#owners.filter((id) => id !== cluster.self && !present.includes(id));
    this.#owners = record.owners.map(({ id }) => id);
    for (const id of present) if (this.#former.has(id)) this.#keep(id, undefined);
    if (left.length === 0) return;
    for (const { id, address } of cluster.addresses()) {
      if (left.includes(id)) this.#keep(id, { address, epoch: record.epoch });
    }
    const latestFirst = [...this.#former].sort(([, a], [, b]) => b.epoch - a.epoch);
    for (const [id] of latestFirst.slice(KEPT_MAX)) this.#keep(id, undefined);
    this.loop.start();
  }

  #keep(id: NodeId, former: FormerOwner | undefined): void {
    const { facts, onEvent } = this.#parts;
    if (former === undefined) this.#former.delete(id);
    else this.#former.set(id, former);
    facts
      .keepFormerOwner(id, former)
      .catch((error) => onEvent(faultEvent("keeping the address of a former owner", error)));
  }

  async #callSome(): Promise<void> {
    const { membership, peers, random } = this.#parts;
    const living = 1 + membership.others.filter(({ state }) => state === "alive").length;
    // A member with a link gets the ring over that link.
    const due = [...this.#former].filter(
      ([id]) => peers.addressOf(id) === undefined && fraction(random) * living < CALLERS,
    );
    await Promise.all(due.map(([id, { address }]) => this.#call(id, address)));
  }

  async #call(id: NodeId, address: string): Promise<void> {
    const { cluster, installedRing, clock, timers, random, dialer } = this.#parts;
    const link = new PeerLink<NodeHello, PeerCall, PeerReply>({
      address,
      dialer,
      clock,
      timers,
      random,
      failFast: true,
      handshakeMs: () => FAR_HANDSHAKE_MS,
      hello: () => Object.assign(cluster.hello(), { asks: true }),
      check: ({ nodeId, clusterId, refused }) => {
        if (nodeId === id && bytesEqual(clusterId, cluster.clusterId)) return refused?.message;
        // The address has a new use. With TLS, a refusal of the certificate names no cluster.
        if (clusterId.length > 0) this.#keep(id, undefined);
        return "another node listens there";
      },
    });
    const state = encodeRingRegisterState(installedRing.state!);
    const body = { case: "ring" as const, value: create(RingSyncSchema, { state }) };
    this.#called.add(id);
    await link.call(create(PeerCallSchema, { body }), CALL_TIMEOUT_MS);
    this.#called.delete(id);
    link.close("told the ring");
  }
}
