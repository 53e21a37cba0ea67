// The words by which the SDK recognises or shortens the errors of a node. A new decision gets a `Reason` or a field of
// its own, and no sentence here.

/** The values of `Error.reason`. */
export type Reason = "RING_CHANGING";

/** The error of a node, or an error whose message quotes it. */
export interface Reasoned {
  readonly message: string;
  readonly reason?: string | undefined;
}

/** Whether the request can succeed once the present ring change has ended. */
export function waitsForRingChange(error: Reasoned | undefined): boolean {
  return error?.reason === "RING_CHANGING";
}

/** For a caller that says itself that nothing was done. */
export function withoutNothingDone(message: string): string {
  return message.replace(/[:;] nothing was done$/, "");
}

/** The error for an expired cursor gives its advice in a second sentence. */
export function withoutCursorAdvice(message: string): string {
  return message.split(/\. [A-Z]/)[0]!;
}
