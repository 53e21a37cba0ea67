/**
 * A node's permanent name: 1 to 64 characters of `a-z A-Z 0-9 . _ -`, beginning with a letter or digit. It is not an
 * address. A node that moves to another address keeps its id.
 */
export type NodeId = string;

const PATTERN = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;

export function isNodeId(text: string): text is NodeId {
  return PATTERN.test(text);
}

/** What `isNodeName` accepts, for messages. */
export const NODE_NAME_FORM = "1 to 255 characters of printable ASCII without spaces";

/**
 * Whether `text` can name a node for a package that is used alone: a node id, an address such as `10.0.0.1:6379`, or a
 * URL. A cluster needs `isNodeId`, because its ids are also part of paths and certificates.
 */
export function isNodeName(text: unknown): text is NodeId {
  return typeof text === "string" && /^[!-~]{1,255}$/.test(text);
}

/** Ids of nodes in one text (`n1, n2`): `listNodeIds` makes it, `nodeIdsIn` reads it. */
export type NodeIdList = string;

/** Joins several ids into one text, for messages and for fields that hold a single text. */
export function listNodeIds(ids: Iterable<NodeId>): NodeIdList {
  return [...new Set(ids)].join(", ");
}

/** Returns the ids in such a text. A single id gives a list of one. */
export function nodeIdsIn(text: NodeIdList): readonly NodeId[] {
  return text.split(", ").filter(isNodeId);
}
