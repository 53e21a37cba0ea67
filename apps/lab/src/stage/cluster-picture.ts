import type { NodeId } from "@coterie/core";
import type { Opinion } from "../world/opinions.ts";

/** What the stage draws, wherever it comes from. Each `name` is what a screen reader says. */
export interface ClusterPicture {
  /** In the order of the ring. */
  readonly nodes: readonly NodePicture[];
  readonly people: readonly PersonPicture[];
  readonly wires: readonly WirePicture[];
  readonly messages: readonly MessagePicture[];
  /** The number of lines for which each machine has room. */
  readonly lines: number;
}

/** One line on a node's plate. */
export interface Line {
  readonly text: string;
  /** Whether the line belongs to what the page is about just now. */
  readonly isMarked: boolean;
  /** Whether the line is struck through. */
  readonly isDeleted?: boolean;
  /** What an unfinished transaction has left: a value that may come, or the record of its commit. */
  readonly sign?: "intent" | "decision";
  /** The nodes that it is kept for. Empty: it is the node's own copy. */
  readonly hintFor: readonly NodeId[];
}

/** What another machine thinks of a node. "indirect": the wire between them is cut, but others hear it. */
export interface HeardBy {
  readonly by: NodeId;
  readonly state: Opinion["state"] | "indirect";
}

export type NodeState = "up" | "asleep" | "off" | "burnt";

/** The remark on a node that does not run. */
export const STATE_REMARKS = { up: "", asleep: "asleep", off: "off", burnt: "burnt" } as const;

export interface NodePicture {
  readonly id: NodeId;
  readonly state: NodeState;
  readonly lines: readonly Line[];
  /** The most important thing to say about it besides what it holds. */
  readonly remark: string;
  /** Whether the node is to keep what the page is about. */
  readonly isKeeper: boolean;
  /** What the others think of it, if the page is about that. They are drawn below a short label. */
  readonly heard?: { readonly label: string; readonly opinions: readonly HeardBy[] };
}

export interface PersonPicture {
  readonly id: string;
  /** The name of the client, as people read it. */
  readonly title: string;
  /** The node that the client asks. */
  readonly home: NodeId;
  readonly text: string;
  readonly isWaiting: boolean;
  readonly name: string;
}

export interface WirePicture {
  readonly from: string;
  readonly to: string;
  readonly isCut: boolean;
  readonly label: string;
  readonly name: string;
}

export interface MessagePicture {
  readonly number: number;
  readonly from: string;
  readonly to: string;
  /** 0 at the sender, 1 at the receiver. */
  readonly part: number;
  readonly isMarked: boolean;
  readonly isStuck: boolean;
}

/** Something on the stage that can be chosen. */
export type Selection =
  | { readonly type: "node" | "client"; readonly id: string }
  | { readonly type: "message"; readonly number: number };
