// The words by which the SDK recognises or shortens the errors of a node. A new decision gets a `Reason` or a field of
// its own, and no sentence here.

/** The values of `Error.reason`. */
export type Reason = "RING_CHANGING";

/** The error of a node, or an error whose message quotes it. */
interface Said {
  readonly message: string;
}

export interface Reasoned extends Said {
  readonly reason?: string | undefined;
}

/** Whether the request can succeed once the present ring change has ended. */
export function waitsForRingChange(error: Reasoned | undefined): boolean {
  return error?.reason === "RING_CHANGING";
}

/** For a request with a grouped key. A node before 0.3.0 sees only the empty field `key`. */
export function lacksGroups({ message }: Said): boolean {
  return message.endsWith("a key has 1 to 4096 bytes; this one is empty");
}

/** For an update of a data type with a time to live. A node of 0.2.0 refuses it without knowing what it refuses. */
export function lacksExpiryOfTypes({ message }: Said): boolean {
  return message.includes("the client may be newer");
}

/** For a change of indexes. To a node before 0.6.0, it looks empty. */
export function lacksIndexes({ message }: Said): boolean {
  return message.startsWith("nothing to change");
}

/** For a caller that says itself that nothing was done. */
export function withoutNothingDone(message: string): string {
  return message.replace(/[:;] nothing was done$/, "");
}

/** The error for an expired cursor gives its advice in a second sentence. */
export function withoutCursorAdvice(message: string): string {
  return message.split(/\. [A-Z]/)[0]!;
}
