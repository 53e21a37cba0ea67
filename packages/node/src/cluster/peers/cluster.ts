import { create } from "@bufbuild/protobuf";
import { LOWEST_RUNNING_LEVEL, type NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import {
  IDLE_HEARTBEAT_MS,
  type NodeAddress,
  NodeAddressSchema,
  type NodeHello,
  NodeHelloSchema,
  protocolsInHello,
} from "@coterie/wire";
import type { FirstStart, JoinedCluster } from "../../local/storage/first-start.ts";
import type { Lives } from "../../local/storage/lives.ts";
import { VERSION } from "../../version.ts";
import type { Membership } from "./membership.ts";

export interface ClusterParts {
  readonly firstStart: FirstStart;
  readonly address: string;
  /** 16 random bytes of this process. */
  readonly startId: Uint8Array;
  /** The id of this directory's acceptor of the ring register. */
  readonly acceptor: string;
  readonly lives: Lives;
  /** Addresses of the other members, also of those from before this start. */
  readonly remembered: ReadonlyMap<NodeId, string>;
  /** The part of `InstalledRing` that is needed here. */
  readonly installedRing: {
    readonly ring: RingView | undefined;
    readonly rivals: ReadonlyMap<NodeId, number>;
    readonly givenUp: ReadonlySet<NodeId>;
  };
  readonly membership: Pick<Membership, "others">;
  /** The highest feature level that this node knows. */
  readonly featureLevel: number;
}

/** The cluster as this node knows it: its id, the ring in force, and its members. */
export class Cluster {
  readonly #parts: ClusterParts;
  /** The cluster that this node belongs to. */
  #joined: Pick<JoinedCluster, "id" | "partitions"> | undefined;
  #founds = false;

  constructor(parts: ClusterParts) {
    this.#parts = parts;
    const { cluster } = parts.firstStart;
    if (cluster !== undefined) this.belongTo(cluster);
  }

  get self(): NodeId {
    return this.#parts.firstStart.nodeId;
  }

  /** Empty before the node belongs to a cluster. */
  get clusterId(): Uint8Array {
    return this.#joined?.id ?? new Uint8Array();
  }

  /** Number of partitions of the hash space. 0 before the node belongs to a cluster. */
  get partitions(): number {
    return this.#joined?.partitions ?? 0;
  }

  /** `InstalledRing.ring`, but throws if there is none yet: ask `hasRing` before the node is ready. */
  get ring(): RingView {
    const { ring } = this.#parts.installedRing;
    if (ring === undefined) throw new Error("no ring is installed yet");
    return ring;
  }

  /** Nodes that follow another ring, which an operator has forced beside this one. */
  get rivals(): readonly NodeId[] {
    return [...this.#parts.installedRing.rivals.keys()].sort();
  }

  /** Owners that an operator has given up with `ring force`, and that have not come back. */
  get givenUp(): ReadonlySet<NodeId> {
    return this.#parts.installedRing.givenUp;
  }

  get hasRing(): boolean {
    return this.#parts.installedRing.ring !== undefined;
  }

  /**
   * Whether the ring in force has a level at which nodes serve. Until then, this node reads and writes no keys, for
   * nobody. The ring of an older release is raised at the start: see `untilRaised`.
   */
  get isRaised(): boolean {
    return (this.#parts.installedRing.ring?.record.featureLevel ?? 1) >= LOWEST_RUNNING_LEVEL;
  }

  /** The highest feature level that this node knows. */
  get featureLevel(): number {
    return this.#parts.featureLevel;
  }

  belongTo(joined: Pick<JoinedCluster, "id" | "partitions">): void {
    this.#joined = joined;
  }

  /** Whether this node waits to found a cluster, rather than only to join one. */
  intendToFound(founds: boolean): void {
    this.#founds = founds;
  }

  /** This node's hello, which begins every session. */
  hello(
    answer: Partial<
      Pick<NodeHello, "refused" | "superseded" | "knownLife" | "endedLives" | "wentBack">
    > = {},
  ): NodeHello {
    const { firstStart, address, startId, lives } = this.#parts;
    return create(NodeHelloSchema, {
      featureLevel: this.#parts.featureLevel,
      ...protocolsInHello(),
      idleHeartbeatMs: IDLE_HEARTBEAT_MS,
      version: VERSION,
      clusterId: this.clusterId,
      partitions: this.partitions,
      nodeId: firstStart.nodeId,
      identity: firstStart.directoryId,
      startId,
      address,
      epoch: this.#parts.installedRing.ring?.record.epoch ?? 0,
      acceptor: this.#parts.acceptor,
      lineage: lives.lineage(),
      asks: lives.mayBeCopy,
      founds: this.#founds,
      ...answer,
    });
  }

  /** The member that this cluster knows at that address. */
  memberAt(address: string): NodeId | undefined {
    const { remembered, membership } = this.#parts;
    const known = membership.others.find((member) => member.address === address);
    if (known !== undefined) return known.id;
    return [...remembered].find(([, each]) => each === address)?.[0];
  }

  /** Whether this node knows other members, now or from before its start. */
  get hasOtherMembers(): boolean {
    return this.#parts.remembered.size > 0 || this.#parts.membership.others.length > 0;
  }

  /** Whether the ring in force names the node among its owners, or among the new ones of a change. */
  isOldOrNewOwner(id: NodeId): boolean {
    return this.#parts.installedRing.ring?.isOldOrNewOwner(id) ?? false;
  }

  /**
   * The addresses that clients may use: those of the owners, and of other members that run. A client goes on dialling
   * each address that it is given.
   */
  addressesForClients(): NodeAddress[] {
    const running = new Set<NodeId>([this.self]);
    for (const { id, state } of this.#parts.membership.others) {
      if (state === "alive" || state === "suspect") running.add(id);
    }
    return this.addresses().filter(({ id }) => running.has(id) || this.isOldOrNewOwner(id));
  }

  /** The addresses of this node and of all others that it knows, also of those that it has not met since its start. */
  addresses(): NodeAddress[] {
    const { address, remembered, membership } = this.#parts;
    const known = new Map(remembered);
    for (const other of membership.others) known.set(other.id, other.address);
    known.set(this.self, address);
    return [...known].map(([id, address]) => create(NodeAddressSchema, { id, address }));
  }
}
