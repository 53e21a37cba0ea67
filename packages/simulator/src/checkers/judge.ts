import type { FinalState } from "../cluster/final-state.ts";
import type { HintWatch } from "../cluster/hint-watch.ts";
import type { ShardWatch } from "../cluster/shard-watch.ts";
import type { History } from "../history/history.ts";
import { checkAnswers } from "./answers.ts";
import { checkConvergence } from "./convergence.ts";
import { checkFailedWrites } from "./failed-writes.ts";
import { checkLostWrites } from "./lost-writes.ts";
import { checkReceipts } from "./receipts.ts";
import { checkRegionReceipts } from "./regions.ts";
import { checkResurrections } from "./resurrections.ts";
import { checkSiblings } from "./siblings.ts";
import { checkStaleReads } from "./stale-reads.ts";
import type { Violation } from "./violation.ts";

/** Limit for reported strays. One stray version leads to many, because every copy passes it on. */
const STRAYS_MAX = 3;

/** What a run leaves for the checkers. */
export interface Evidence {
  readonly history: History;
  readonly final: FinalState;
  /** Rows of deleted keys that should be gone. Undefined if nobody could look. */
  readonly leftRows?: readonly Violation[];
  readonly watch: Pick<
    ShardWatch,
    "timesMinted" | "crowdedKeys" | "reusedDots" | "needlessMints" | "strays"
  > & {
    readonly hints: Pick<HintWatch, "droppedEarly" | "unbounded">;
    readonly ringsByEpoch?: ShardWatch["ringsByEpoch"];
  };
  /** Hints that still wait after everything has healed. */
  readonly waitingHints: number;
  /** Sentences about what nodes still disagree on. */
  readonly disagreements: readonly string[];
  /** Sentences about Merkle leaves that do not match their rows. Undefined if nobody could look. */
  readonly leafFaults?: readonly string[];
  /** Sentences about what nodes still hold for callers that have gone. Undefined if nobody could look. */
  readonly underWay?: readonly string[];
  /**
   * Sentences about copies that served, and about members that were ended by mistake. Undefined if nobody could look.
   */
  readonly identities?: readonly string[];
  /** Sentences about errors that would have ended a real process. */
  readonly unhandled: readonly string[];
  /** Sentences about errors in a node that no fault explains. Undefined if nobody could look. */
  readonly mistakes?: readonly string[];
  /** See `LoadWatch`. Undefined if nobody could look. */
  readonly idleRefusals?: readonly string[];
}

/** Runs every checker. */
export function judge(evidence: Evidence): Violation[] {
  const { history, final, watch, waitingHints, disagreements, unhandled } = evidence;
  const { leftRows = [], leafFaults, underWay = [], identities, mistakes = [] } = evidence;
  const waiting = `${waitingHints} hints still wait, though every node can be reached`;
  return [
    ...checkLostWrites(history, final),
    ...checkResurrections(history, final, watch.timesMinted, watch.crowdedKeys),
    ...checkStaleReads(history, watch.timesMinted),
    ...checkSiblings(history, final, watch.timesMinted),
    ...checkFailedWrites(history, final),
    ...checkConvergence(final),
    ...checkReceipts(history),
    ...checkRegionReceipts(history, watch.ringsByEpoch ?? new Map()),
    ...checkAnswers(history),
    ...leftRows,
    ...violationsOf("dots", watch.reusedDots),
    ...violationsOf("idempotency", watch.needlessMints),
    ...violationsOf("strays", watch.strays.slice(0, STRAYS_MAX)),
    ...violationsOf("hints", watch.hints.droppedEarly),
    ...violationsOf("processes", [...unhandled, ...mistakes]),
    ...violationsOf("idle refusals", evidence.idleRefusals),
    ...violationsOf("identities", identities),
    ...violationsOf("members", disagreements),
    ...violationsOf("bounds", [...watch.hints.unbounded, ...underWay]),
    ...violationsOf("leaves", leafFaults),
    ...violationsOf("hints", waitingHints > 0 ? [waiting] : []),
  ];
}

function violationsOf(checker: string, details: readonly string[] = []): Violation[] {
  return details.map((detail) => ({ checker, key: undefined, detail }));
}
