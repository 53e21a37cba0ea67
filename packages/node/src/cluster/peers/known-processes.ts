import type { NodeId } from "@coterie/core";
import type { NodeHello } from "@coterie/wire";

/** A process that speaks under a node id. */
export interface KnownProcess {
  readonly startId: Uint8Array;
  readonly address: string;
  readonly acceptor: string;
  /** The version of the protocol that both sides use. */
  readonly protocol: number;
}

export interface KnownProcessesParts {
  readonly self: NodeId;
  /** The id of this directory's acceptor of the ring register. */
  readonly acceptor: string;
}

/** The process that speaks under the id of each other node. Tells two processes of one id apart. */
export class KnownProcesses {
  readonly #parts: KnownProcessesParts;
  readonly #byId = new Map<NodeId, KnownProcess>();

  constructor(parts: KnownProcessesParts) {
    this.#parts = parts;
  }

  of(id: NodeId): KnownProcess | undefined {
    return this.#byId.get(id);
  }

  /** The acceptor that a node said it has in its last hello. */
  acceptorOf(id: NodeId): string | undefined {
    const { self, acceptor } = this.#parts;
    return id === self ? acceptor : this.#byId.get(id)?.acceptor;
  }

  /** The node that said it has this acceptor. */
  nodeOfAcceptor(acceptor: string): NodeId | undefined {
    for (const [id, process] of this.#byId) if (process.acceptor === acceptor) return id;
    return undefined;
  }

  /** The version of the protocol that sessions with a node use. 0 if there was none yet. */
  protocolWith(id: NodeId): number {
    return this.#byId.get(id)?.protocol ?? 0;
  }

  forget(id: NodeId): void {
    this.#byId.delete(id);
  }

  /** From now on, this process speaks for its node. */
  remember({ nodeId, startId, address, acceptor }: NodeHello, protocol: number): void {
    this.#byId.set(nodeId, { startId, address, acceptor, protocol });
  }
}
