import { systemTimers, type Timers } from "@coterie/core";
import { QuorumTally, type Role } from "./quorum-tally.ts";

/** The options of `askQuorum`. */
export interface AskQuorumOptions {
  /** R or W: how many nodes must answer. Default: a majority. */
  readonly required?: number;
  /**
   * For each call that fails, the next of these is asked and counts: a sloppy quorum. This goes on after the quorum is
   * reached, so that a write gets all its copies. It ends when the quorum is missed.
   */
  readonly fallbacks?: readonly string[];
  /** How long to wait for the quorum. Default: 5,000. */
  readonly timeoutMs?: number;
  /** Default: those of the event loop. */
  readonly timers?: Pick<Timers, "after">;
}

/** What the nodes had said when the result was known. A write that is not `reached` may still be on some of them. */
export interface QuorumAnswers<T> {
  /** `unreachable`: so many calls have failed that the others are too few. */
  readonly type: "reached" | "unreachable" | "timedOut";
  /** In the order of arrival. */
  readonly answers: readonly { readonly node: string; readonly value: T }[];
  readonly failures: readonly { readonly node: string; readonly error: unknown }[];
  /** Nodes whose calls were still running. They are not cancelled. */
  readonly pending: readonly string[];
}

/**
 * Calls all nodes at once, and resolves as soon as enough have answered or this has become impossible. Any text can
 * name a node. `primary` is the node itself, or the one that a fallback stands in for. Rejects only for invalid
 * arguments, with a `RangeError` and before any call.
 */
export function askQuorum<T>(
  nodes: readonly string[],
  call: (node: string, primary: string) => T | PromiseLike<T>,
  options: AskQuorumOptions = {},
): Promise<QuorumAnswers<T>> {
  return new Promise((resolve) => {
    const why = whyInvalid(nodes, call, options);
    if (why !== undefined) throw new RangeError(why);
    const {
      required = Math.floor(nodes.length / 2) + 1,
      timeoutMs = 5000,
      timers = systemTimers,
    } = options;
    // Copied, because the caller's lists may change while the calls run.
    const primaries = [...nodes];
    const fallbacks = [...(options.fallbacks ?? [])];
    const tally = new QuorumTally({ groups: [{ primaries, required }], strict: false, fallbacks });
    const answers: { node: string; value: T }[] = [];
    const failures: { node: string; error: unknown }[] = [];
    const asked: string[] = [];
    let fallbacksAsked = 0;
    const timer = timers.after(timeoutMs, () => finish("timedOut"));
    let result: QuorumAnswers<T>["type"] | undefined;

    function finish(type: QuorumAnswers<T>["type"]): void {
      result = type;
      timer.cancel();
      resolve({ type, answers, failures, pending: asked.filter((node) => tally.isOpen(node)) });
    }

    async function ask(node: string, primary: string): Promise<void> {
      const role: Role = node === primary ? "primary" : "fallback";
      asked.push(node);
      try {
        const value = await call(node, primary);
        if (result !== undefined) return;
        answers.push({ node, value });
        tally.add(node, role, true);
      } catch (error) {
        if (result === undefined) {
          failures.push({ node, error });
          tally.add(node, role, false);
        } else if (result !== "reached") return;
        const fallback = fallbacks[fallbacksAsked++];
        if (fallback !== undefined) return ask(fallback, primary);
      }
      if (result === undefined && tally.outcome.type !== "pending") finish(tally.outcome.type);
    }

    // A call that throws at once can decide the result. A node that was asked after that would be in no list.
    for (const node of primaries) if (result === undefined) void ask(node, node);
  });
}

function whyInvalid(
  nodes: readonly string[],
  call: unknown,
  options: AskQuorumOptions,
): string | undefined {
  if (!Array.isArray(nodes) || nodes.length === 0) return "name at least one node, in an array";
  if (typeof call !== "function")
    return "the second argument must be the function that calls one node";
  if (typeof options !== "object" || options === null)
    return "the options must be an object, such as { required: 2 }";
  const { required, fallbacks = [], timeoutMs, timers, ...others } = options;
  // With `{ w: 3 }` ignored, a write would get fewer copies than its caller believes.
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    return `there is no option ${unknown}: use required, fallbacks, timeoutMs or timers`;
  if (
    required !== undefined &&
    !(Number.isInteger(required) && required >= 1 && required <= nodes.length)
  ) {
    return `required must be an integer from 1 to ${nodes.length}, not ${JSON.stringify(required)}`;
  }
  if (timeoutMs !== undefined && !(typeof timeoutMs === "number" && timeoutMs > 0))
    return `timeoutMs must be positive, and a number, not ${JSON.stringify(timeoutMs)}`;
  if (timers !== undefined && typeof timers?.after !== "function")
    return "timers must have after()";
  if (!Array.isArray(fallbacks)) return "fallbacks must be an array";
  const twice = [...nodes, ...fallbacks].find((node, i, all) => all.indexOf(node) !== i);
  return twice === undefined ? undefined : `${twice} is named twice`;
}
