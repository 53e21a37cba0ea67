import { bytesEqual, type Clock, type NodeId } from "@coterie/core";
import type { NodeHello } from "@coterie/wire";

/** A process that speaks under a node id. */
export interface KnownProcess {
  readonly startId: Uint8Array;
  readonly address: string;
  readonly acceptor: string;
  /** The version of the protocol that both sides use. */
  readonly protocol: number;
  /** When a frame last came from it, by the monotonic clock. */
  heardMs: number;
}

export interface KnownProcessesParts {
  readonly self: NodeId;
  /** The id of this directory's acceptor of the ring register. */
  readonly acceptor: string;
  readonly clock: Clock;
}

/** The process that speaks under the id of each other node. Tells two processes of one id apart. */
export class KnownProcesses {
  readonly #parts: KnownProcessesParts;
  readonly #byId = new Map<NodeId, KnownProcess>();
  /** The start id of the process that answers where a node is dialled. */
  readonly #answering = new Map<NodeId, Uint8Array>();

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

  /** From now on, this process speaks for its node. */
  remember({ nodeId, startId, address, acceptor }: NodeHello, protocol: number): void {
    const heardMs = this.#parts.clock.monotonicMs();
    this.#byId.set(nodeId, { startId, address, acceptor, protocol, heardMs });
  }

  /** Notes which process has answered where a node was dialled. */
  answered(id: NodeId, startId: Uint8Array): void {
    this.#answering.set(id, startId);
  }

  /**
   * Notes that a frame came from a process of the node. By default, it is the process that answers where the node is
   * dialled.
   */
  heard(id: NodeId, startId = this.#answering.get(id)): void {
    const process = this.#byId.get(id);
    if (process === undefined || startId === undefined) return;
    if (bytesEqual(startId, process.startId)) process.heardMs = this.#parts.clock.monotonicMs();
  }
}
