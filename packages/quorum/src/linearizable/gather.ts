import type { NodeId } from "@coterie/core";
import type { Lateness } from "../lateness.ts";
import type { NoAnswer } from "./linearizable-replicas.ts";

/** Why too few replicas have answered as it was hoped. */
export interface NoMajority {
  readonly type: "missed";
  /** The highest counter that a replica has promised to somebody else. 0: none said so. */
  readonly outvotedBy: number;
  /** A replica that serves under another ring. */
  readonly otherRing: { readonly node: NodeId; readonly epoch: number } | undefined;
  /** A replica has not answered in time, so another attempt may succeed. */
  readonly isSlow: boolean;
  readonly received: number;
  /** The coordinator itself could not go on, whatever the replicas say. */
  readonly isHindered: boolean;
  /** What the replicas said, or what hindered the coordinator, as a sentence. */
  readonly detail: string;
}

/** A round in which no replica was asked, for this reason. */
export function unasked(detail: string): NoMajority {
  return {
    type: "missed",
    outvotedBy: 0,
    otherRing: undefined,
    isSlow: false,
    received: 0,
    isHindered: false,
    detail,
  };
}

/** A round that this node could not begin. `detail` is the whole reason. */
export function hindered(detail: string): NoMajority {
  return { ...unasked(detail), isHindered: true };
}

type Outvoted = { readonly type: "outvoted"; readonly promised: { readonly counter: number } };

/**
 * Asks replicas at the same time. `add` takes each good answer, and returns a result when there are enough.
 * `isPossible` says whether enough could still come, given all nodes that have answered well or not answered yet. If
 * all have answered and there is no result, that is a miss as well. `onNowhere` is called if each node has said for
 * certain that it has not done what it was asked for, perhaps after the result.
 *
 * If one replica has outvoted the round, and only a late one could still save it, a new round is quicker than to wait.
 */
export function gather<Good extends { readonly type: string }, Result>(
  nodes: readonly NodeId[],
  ask: (
    node: NodeId,
    onAnswer: (answer: Good | Outvoted | NoAnswer) => void,
    isSpare: () => boolean,
  ) => void,
  add: (node: NodeId, answer: Good) => Result | undefined,
  isPossible: (nodes: ReadonlySet<NodeId>) => boolean,
  lateness: Lateness | undefined,
  onNowhere: () => void = () => {},
): Promise<Result | NoMajority> {
  return new Promise((settle) => {
    let stopListening: (() => void) | undefined;
    let hasEnded = false;
    let hasEnough = false;
    const resolve = (result: Result | NoMajority): void => {
      hasEnded = true;
      stopListening?.();
      settle(result);
    };
    const hopeful = new Set(nodes);
    const failures: string[] = [];
    let outvotedBy = 0;
    let otherRing: NoMajority["otherRing"];
    let isSlow = false;
    let received = 0;
    let refusals = 0;
    let open = nodes.length;
    const needsLateNode = (): boolean => {
      if (lateness === undefined || (outvotedBy === 0 && otherRing === undefined)) return false;
      stopListening ??= lateness.listen(giveUpIfHopeless);
      return !isPossible(new Set([...hopeful].filter((node) => !lateness.isLate(node))));
    };
    const giveUpIfHopeless = (): void => {
      if (hasEnded || (open > 0 && isPossible(hopeful) && !needsLateNode())) return;
      const detail = failures.join("; ");
      const about = { outvotedBy, otherRing, isSlow, received, isHindered: false, detail };
      resolve({ type: "missed", ...about });
    };
    const fail = (node: NodeId, answer: Outvoted | NoAnswer): void => {
      hopeful.delete(node);
      if (isCertain(answer) && ++refusals === nodes.length) onNowhere();
      switch (answer.type) {
        case "outvoted":
          outvotedBy = Math.max(outvotedBy, answer.promised.counter);
          failures.push(`${node} has promised a later round`);
          break;
        case "refused":
          if (answer.reason === "epoch" || answer.reason === "notPrimary") {
            otherRing = { node, epoch: answer.epoch };
          }
          failures.push(`${node}: ${answer.detail}`);
          break;
        default:
          if (answer.type === "lost") isSlow = true;
          failures.push(`${node}: ${answer.reason}`);
      }
    };
    const take = (node: NodeId, answer: Good | Outvoted | NoAnswer): void => {
      open--;
      if (isGood(answer)) {
        received++;
        const result = add(node, answer);
        if (result !== undefined) {
          hasEnough = true;
          resolve(result);
          return;
        }
      } else fail(node, answer);
      giveUpIfHopeless();
    };
    giveUpIfHopeless();
    const isSpare = (): boolean => hasEnough;
    for (const node of nodes) ask(node, (answer) => take(node, answer), isSpare);
  });
}

/** A disk that fails, or a shard that ends, may have written all the same. */
function isCertain(answer: Outvoted | NoAnswer): boolean {
  if (answer.type !== "refused") return answer.type !== "lost";
  return answer.reason !== "storage" && answer.reason !== "closed";
}

const FAILURES: readonly string[] = ["outvoted", "refused", "notSent", "lost"];

/** No good answer has the type of a failure. */
function isGood<Good extends { readonly type: string }>(
  answer: Good | Outvoted | NoAnswer,
): answer is Good {
  return !FAILURES.includes(answer.type);
}
