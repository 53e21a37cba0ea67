import type { NodeId } from "@coterie/core";

/** Which replicas are much slower than the others are now. The coordinator's own shard may be one of them. */
export interface Lateness {
  /** A request does not wait for such a node, if another one will do. */
  isLate(node: NodeId): boolean;
  /** Whether a new request should ask others first: the node is late, or has not got its whole share back yet. */
  isAvoided(node: NodeId): boolean;
  /** Whether a frame is crossing a thin link to the node or from it. A hedge would only share that link. */
  isMoving(node: NodeId): boolean;
  /** The result of a call to the node, or undefined as soon as the node is late. */
  askIfPrompt<T>(node: NodeId, ask: () => Promise<T>): Promise<T | undefined>;
  /** Calls `listener` whenever a node is found late. Returns a function that ends this. */
  listen(listener: () => void): () => void;
}

interface Ranking {
  readonly self: NodeId;
  readonly lateness?: Lateness | undefined;
  rank(nodes: readonly NodeId[]): readonly NodeId[];
}

/** The order in which a read asks these nodes. This node needs no message, so it is first, unless it is avoided. */
export function inAskingOrder(replicas: Ranking, nodes: readonly NodeId[]): NodeId[] {
  const { self, lateness } = replicas;
  const others = replicas.rank(nodes).filter((node) => node !== self);
  if (others.length === nodes.length) return others;
  if (!lateness?.isAvoided(self)) return [self, ...others];
  const late = others.filter((node) => lateness.isLate(node));
  return [...others.filter((node) => !late.includes(node)), self, ...late];
}
