import { create } from "@bufbuild/protobuf";
import { bytesEqual, type Identity, identityInWords, type NodeId } from "@coterie/core";
import { Error_Code, LifeSchema, type NodeHello } from "@coterie/wire";
import type { Lives } from "../../local/storage/lives.ts";
import { failure } from "../../local/wire/failure.ts";
import type { NodeEvent } from "../../node-event.ts";
import type { Cluster } from "./cluster.ts";
import type { HelloCheck } from "./hello-check.ts";
import type { Peers } from "./peers.ts";

export interface GreetingParts {
  readonly cluster: Pick<Cluster, "clusterId" | "hello">;
  readonly helloCheck: Pick<HelloCheck, "whyRefused" | "remember">;
  readonly lives: Lives;
  readonly peers: Pick<Peers, "up">;
  /** Whether other nodes must prove who they are. */
  readonly needsIdentity: boolean;
  readonly onEvent: (event: NodeEvent) => void;
}

/** Whether an answer says that another process has taken this node's place. */
export function isDenial({ superseded, wentBack }: NodeHello): boolean {
  return superseded && wentBack === undefined;
}

/** Decides at both ends of a session whether this node speaks with the other one. */
export class Greeting {
  readonly #parts: GreetingParts;
  /** The nodes that last said that another process has taken this node's place. */
  readonly #deniedBy = new Set<NodeId>();
  /** What to tell the nodes whose disks have gone back. They may not know this node, and so never dial it. */
  readonly #wentBack = new Map<NodeId, NonNullable<NodeHello["wentBack"]>>();
  /** Addresses of members of some cluster that called this node before it belonged to one. */
  readonly #callers = new Set<string>();

  constructor(parts: GreetingParts) {
    this.#parts = parts;
  }

  /**
   * Takes note of a hello. Returns what is wrong with it, and then this node does not speak with the other one. `meant`
   * is the node that was dialled, and `identity` is what the other end has proved to be.
   */
  check(theirs: NodeHello, identity: Identity | undefined, meant?: NodeId): string | undefined {
    const { helloCheck, lives, onEvent } = this.#parts;
    const { nodeId: id, refused, knownLife, endedLives } = theirs;
    const impostor = this.#whyImpostor(theirs, identity);
    if (impostor === undefined) {
      if (isDenial(theirs)) this.#hearDenial(id, refused?.message ?? "");
      else this.#deniedBy.delete(id);
      // A copy that others refuse must not make itself a replacement, which they would accept.
      if (this.#deniedBy.size === 0 && this.showsWentBack(theirs))
        onEvent({ type: "wentBack", witness: id });
      const verdict = lives.wentBack(theirs);
      if (verdict === undefined) this.#wentBack.delete(id);
      else this.#wentBack.set(id, create(LifeSchema, verdict));
    }
    const fault = refused?.message ?? impostor ?? helloCheck.whyRefused(theirs, meant);
    if (fault === undefined) {
      helloCheck.remember(theirs);
      lives.outbid(knownLife);
      lives.follow(endedLives);
    } else onEvent({ type: "peerRefused", id, reason: fault });
    return fault;
  }

  /** The hello with which this node dials. `meant` is the node that it expects there. */
  helloTo(meant: NodeId | undefined): NodeHello {
    return this.#parts.cluster.hello({ wentBack: this.#wentBack.get(meant ?? "") });
  }

  /** Whether the sender of this hello knows that this node's disk has gone back. */
  showsWentBack({ wentBack, clusterId }: NodeHello): boolean {
    const { cluster, lives } = this.#parts;
    if (wentBack === undefined || !bytesEqual(clusterId, cluster.clusterId)) return false;
    return lives.confirmsWentBack(wentBack);
  }

  /** Answers a hello, on the side that was dialled. */
  greet(theirs: NodeHello, identity: Identity | undefined): { hello: NodeHello; refused?: string } {
    const { cluster, lives } = this.#parts;
    const knownLife = lives.numberOf(theirs.nodeId);
    const endedLives = lives.endedBefore(theirs);
    const isSuperseded = lives.addressOfLaterLife(theirs) !== undefined;
    const refused = this.check(theirs, identity);
    if (refused === undefined) {
      const isForeign = cluster.clusterId.length === 0 && theirs.clusterId.length > 0;
      if (isForeign && !theirs.asks) this.#callers.add(theirs.address);
      return { hello: cluster.hello({ knownLife, endedLives }) };
    }
    const reason = failure(Error_Code.WRONG_CLUSTER, refused);
    const wentBack = this.#wentBack.get(theirs.nodeId);
    const superseded = isSuperseded && theirs.refused === undefined;
    return { hello: cluster.hello({ refused: reason, superseded, knownLife, wentBack }), refused };
  }

  /** Says why the other end is not the node that its hello names. Undefined if it is, or need not prove it. */
  #whyImpostor({ nodeId }: NodeHello, identity: Identity | undefined): string | undefined {
    if (identity === undefined) {
      return this.#parts.needsIdentity
        ? `node ${nodeId} has not proved who it is: give it a certificate`
        : undefined;
    }
    if (identity.kind === "node" && identity.name === nodeId) return undefined;
    const proof = `the certificate of ${identityInWords(identity)}`;
    return `a process that calls itself node ${nodeId} has ${proof}: only node ${nodeId} may use that id`;
  }

  /**
   * Returns the callers since the last call. They are members of a cluster, and called while this node belonged to
   * none.
   */
  takeCallers(): string[] {
    const callers = [...this.#callers];
    this.#callers.clear();
    return callers;
  }

  /** The denial of a node that is no member any more does not count. */
  forget(id: NodeId): void {
    this.#deniedBy.delete(id);
    this.#wentBack.delete(id);
  }

  /** One wrong member must not stop this node. It is barred only when more members deny it than speak with it. */
  #hearDenial(id: NodeId, reason: string): void {
    const { peers, onEvent } = this.#parts;
    this.#deniedBy.add(id);
    const speaking = peers.up().filter((each) => !this.#deniedBy.has(each));
    if (this.#deniedBy.size > speaking.length) onEvent({ type: "barred", reason });
  }
}
