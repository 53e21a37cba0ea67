import { bytesEqual, LOWEST_RUNNING_LEVEL, type NodeId } from "@coterie/core";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import { commonProtocol, type NodeHello, whyNoCommonProtocol } from "@coterie/wire";
import type { Lives } from "../../local/storage/lives.ts";
import type { Cluster } from "./cluster.ts";
import { featureLevelKnownBy, featureLevelOf, releaseOf } from "./feature-levels.ts";
import type { KnownProcesses } from "./known-processes.ts";
import type { Peers } from "./peers.ts";
import { whyRemovedIsRefused } from "./removed-node.ts";

export interface HelloCheckParts {
  readonly address: string;
  /** 16 random bytes of this process. */
  readonly startId: Uint8Array;
  readonly cluster: Cluster;
  readonly processes: KnownProcesses;
  readonly lives: Lives;
  readonly peers: Pick<Peers, "hearsFrom">;
}

/** Checks by its hello whether another node belongs to this cluster, and is the only process with its id. */
export class HelloCheck {
  readonly #parts: HelloCheckParts;
  /** Accepted hellos whose senders may have died long ago. */
  readonly #unconfirmed = new WeakSet<NodeHello>();

  constructor(parts: HelloCheckParts) {
    this.#parts = parts;
  }

  /**
   * Why this node does not speak with the process that sent this hello. Undefined if it does. `meant` is the node that
   * was dialled.
   */
  whyRefused(theirs: NodeHello, meant?: NodeId): string | undefined {
    const { address, startId, cluster } = this.#parts;
    const { self } = cluster;
    const who = `node ${theirs.nodeId} at ${theirs.address}`;
    if (commonProtocol(theirs) === undefined)
      return whyNoCommonProtocol(who, theirs, `node ${self}`);
    if (theirs.nodeId === self && !bytesEqual(theirs.startId, startId)) {
      if (theirs.clusterId.length === 0) return idTaken(who, address);
      return `another process, at ${theirs.address}, runs under this node's id ${self}: was its data directory copied? Stop one of them. ${CURE_OF_COPIES}`;
    }
    const areMembers = cluster.clusterId.length > 0 && theirs.clusterId.length > 0;
    if (areMembers && !bytesEqual(theirs.clusterId, cluster.clusterId)) {
      return this.#whyOtherCluster(theirs, who);
    }
    if (cluster.hasRing && cluster.ring.record.removed.includes(theirs.nodeId)) {
      return whyRemovedIsRefused(theirs.nodeId);
    }
    if (meant !== undefined && theirs.nodeId !== meant) {
      return `${theirs.address} is node ${theirs.nodeId}, not ${meant}`;
    }
    if (areMembers && theirs.partitions !== cluster.partitions) {
      return `${who} splits the hash space into ${theirs.partitions} partitions, and ${self} into ${cluster.partitions}`;
    }
    return this.#whyUnfitRelease(theirs, who) ?? this.#whySameIdTwice(theirs, who);
  }

  /**
   * Remembers a process whose hello has no fault. That ends the life of the process before it. But a hello can be read
   * late, and come from a disk that was lost since. So if the sender has not heard of the process that this node knows,
   * it must first show that it runs: see `confirm`.
   */
  remember(theirs: NodeHello): void {
    const { processes, lives } = this.#parts;
    // A node that only asks whether it would be admitted is not remembered.
    if (theirs.asks) return;
    const mayBeLate = processes.of(theirs.nodeId) !== undefined && lives.isUnrelated(theirs);
    if (mayBeLate) this.#unconfirmed.add(theirs);
    else this.#rememberNow(theirs);
  }

  /**
   * Takes note of a call in the session that began with this hello. A process calls only when it has read the answer to
   * its hello, so the hello was not late. Returns why the session must end, if another process has come in between.
   */
  confirm(theirs: NodeHello): string | undefined {
    if (!this.#unconfirmed.delete(theirs)) return undefined;
    const why = this.whyRefused(theirs);
    if (why === undefined) this.#rememberNow(theirs);
    return why;
  }

  #rememberNow(theirs: NodeHello): void {
    const { processes, lives } = this.#parts;
    processes.remember(theirs, commonProtocol(theirs)!);
    // A newcomer with a member's id by mistake must not end the life of that member.
    if (theirs.clusterId.length > 0) lives.remember(theirs);
  }

  /**
   * The other node belongs to another cluster. Mostly somebody gave a wrong address. But if this cluster has a member
   * at that address, that member has lost its disk and founded a second cluster. The same may have happened to this
   * node if it has founded a cluster and met nobody yet.
   */
  #whyOtherCluster(theirs: NodeHello, who: string): string {
    const { address, cluster } = this.#parts;
    const { self } = cluster;
    const lost = cluster.memberAt(theirs.address);
    if (lost !== undefined) {
      return `${who} belongs to another cluster than ${self}, which knows ${lost} there: if ${lost} lost its disk and was started with --init, it has founded a second cluster. Then stop it, move its data directory away, and start it with --id ${lost} --join ${address}`;
    }
    if (!cluster.hasOtherMembers && cluster.isOldOrNewOwner(theirs.nodeId)) {
      return `${who} belongs to another cluster than ${self}, which has founded one and met nobody yet: if ${self} was a member of the other and lost its disk, stop it, move its data directory away, and start it with --id ${self} --join ${theirs.address}`;
    }
    return `${who} belongs to another cluster than ${self}: check its --join, or give it an empty data directory`;
  }

  /** Refuses a node of a release that cannot read what this cluster writes, or will write when its ring is raised. */
  #whyUnfitRelease(theirs: NodeHello, who: string): string | undefined {
    const { cluster } = this.#parts;
    if (!cluster.isRaised) return isTooOld(theirs) ? whyTooOld(theirs) : undefined;
    const level = featureLevelOf(cluster.ring.record);
    if (featureLevelKnownBy(theirs) >= level) return undefined;
    return `${who} runs release ${theirs.version || releaseOf(1)}, and its cluster needs release ${releaseOf(level)} or newer: install that on ${theirs.nodeId}, and start it again`;
  }

  /** Two processes run under one id. The one that was here first stays, and an older copy is refused. */
  #whySameIdTwice(theirs: NodeHello, who: string): string | undefined {
    const { processes, lives, peers } = this.#parts;
    const known = processes.of(theirs.nodeId);
    // Two processes cannot listen at one address. So the other process has restarted there.
    const isOther =
      known !== undefined &&
      known.address !== theirs.address &&
      !bytesEqual(known.startId, theirs.startId);
    if (isOther && peers.hearsFrom(theirs.nodeId, known.startId, CLASH_MEMORY_MS)) {
      if (theirs.clusterId.length === 0) return idTaken(who, known.address);
      return `${who} is not the process that runs under this id already, at ${known.address}: was its data directory copied? ${CURE_OF_COPIES}`;
    }
    if (lives.wentBack(theirs) !== undefined) {
      return `${who} runs on an older copy of its data, and must recover first. It does that by itself`;
    }
    const successor = lives.addressOfLaterLife(theirs);
    if (successor === undefined) return undefined;
    return `${who} runs on an older copy of the data of node ${theirs.nodeId}, which was last met at ${successor}. ${CURE_OF_COPIES}`;
  }
}

/**
 * Whether the node runs a release that no ring allows any more. Under an old ring it must be refused too, because it
 * would vote for a ring that it cannot read.
 */
export function isTooOld(theirs: NodeHello): boolean {
  return featureLevelKnownBy(theirs) < LOWEST_RUNNING_LEVEL;
}

/** The old node gets this sentence too, and writes it to its log. */
export function whyTooOld({ nodeId, address, version }: NodeHello): string {
  const [lowest, present] = [releaseOf(LOWEST_RUNNING_LEVEL), releaseOf(FEATURE_LEVEL)];
  return `node ${nodeId} at ${address} runs release ${version || releaseOf(1)}, and release ${present} works only with nodes of ${lowest} or newer. Stop all nodes, install ${present} on each, and start them again. To upgrade without a stop, install ${lowest} on one node after the other first`;
}

/** A process that was silent for this long may be replaced by another one under its id. */
const CLASH_MEMORY_MS = 2_000;

/** Refuses a newcomer whose id is taken. It is no copy of a member's directory, which would belong to a cluster. */
function idTaken(who: string, address: string): string {
  return `${who} is new, and its id is taken by the node at ${address}: start it with another --id and an empty --data directory`;
}

const CURE_OF_COPIES =
  "To test with a copy, make it with `coterie restore --new-cluster`. To let this copy take the node's place, stop the other for good and run `coterie reclaim` on the copy's directory";
