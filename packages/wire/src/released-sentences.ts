// The sentences by which one release recognises the errors of another. Before release 0.7.0, errors had no reason, so
// programs of those releases read the text, and their nodes can only be understood by it. A new decision gets a
// `Reason` or a field of its own, and no sentence here.

/** The values of `Error.reason`. */
export type Reason = "RING_CHANGING" | "OLDER_NODE";

/** The error of a node, or an error whose message quotes it. */
interface Said {
  readonly message: string;
}

export interface Reasoned extends Said {
  readonly reason?: string | undefined;
}

interface Advice {
  readonly undecided?: boolean | undefined;
  readonly command: readonly string[];
  readonly text: string;
}

interface Status {
  readonly recoveryStuck?: boolean | undefined;
  readonly recoveryWaitsFor: string;
}

/** Released SDKs, commands and nodes look for these words in what a node says, so they must never change. */
export const RELEASED_WORDS = {
  ringChanging: "a ring change is in progress",
  olderNode: "older release",
  /** The whole message. */
  emptyKey: "a key has 1 to 4096 bytes; this one is empty",
  /** The start of the message. */
  nothingToChange: "nothing to change",
  unknownChange: "the client may be newer",
  /** grpc-js says this for the node. */
  unknownCall: "does not implement the method",
  /** In `RingAdvice.text`, with a small or a capital letter. */
  undecided: "ask again",
  /** In `NodeStatus.recovery_waits_for`. */
  recoveryStuck: "--accept-loss",
} as const;

function hasReason(error: Reasoned | undefined, reason: Reason, words: string): boolean {
  if (error === undefined) return false;
  return error.reason === undefined ? error.message.includes(words) : error.reason === reason;
}

/** Whether the request can succeed once the present ring change has ended. */
export function waitsForRingChange(error: Reasoned | undefined): boolean {
  return hasReason(error, "RING_CHANGING", RELEASED_WORDS.ringChanging);
}

/** Whether the request needs all nodes, and one of them has a release that cannot carry it out. */
export function waitsForOlderNode(error: Reasoned | undefined): boolean {
  return hasReason(error, "OLDER_NODE", RELEASED_WORDS.olderNode);
}

/** Whether an owner may still be alive, so that the advice proposes no way to give it up. */
export function isUndecided({ undecided, command, text }: Advice): boolean {
  return (
    undecided ?? (command.length === 0 && text.toLowerCase().includes(RELEASED_WORDS.undecided))
  );
}

/** Whether the node's recovery ends only if an operator accepts a loss. */
export function isRecoveryStuck({ recoveryStuck, recoveryWaitsFor }: Status): boolean {
  return recoveryStuck ?? recoveryWaitsFor.includes(RELEASED_WORDS.recoveryStuck);
}

/** Whether the node is older than the call. The gRPC status cannot tell, because a 404 of any server has the same. */
export function lacksCall({ message }: Said): boolean {
  return message.includes(RELEASED_WORDS.unknownCall);
}

/** For a request with a grouped key. A node before 0.3.0 sees only the empty field `key`. */
export function lacksGroups({ message }: Said): boolean {
  return message.endsWith(RELEASED_WORDS.emptyKey);
}

/** For an update of a data type with a time to live. A node of 0.2.0 refuses it without knowing what it refuses. */
export function lacksExpiryOfTypes({ message }: Said): boolean {
  return message.includes(RELEASED_WORDS.unknownChange);
}

/** For a change of indexes. To a node before 0.6.0, it looks empty. */
export function lacksIndexes({ message }: Said): boolean {
  return message.startsWith(RELEASED_WORDS.nothingToChange);
}

/** For a founder whose id is marked with its cell or region. A node that knows no such mark quotes the id. */
export function refusesMarkedId({ message }: Said, markedId: string): boolean {
  return message.includes(markedId);
}

/** For a caller that says itself that nothing was done. */
export function withoutNothingDone(message: string): string {
  return message.replace(/[:;] nothing was done$/, "");
}

/** The error for an expired cursor gives its advice in a second sentence. */
export function withoutCursorAdvice(message: string): string {
  return message.split(/\. [A-Z]/)[0]!;
}
