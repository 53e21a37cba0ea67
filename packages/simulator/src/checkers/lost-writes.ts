import type { FinalState } from "../cluster/final-state.ts";
import type { History } from "../history/history.ts";
import { accountedFor, acknowledged } from "./causality.ts";
import type { Violation } from "./violation.ts";

/**
 * An acknowledged put is gone only if a later write covered it. Deletes are not checked here, because a delete leaves
 * nothing that a client could see, and a later put replaces its tombstone without knowing it. `checkResurrections`
 * checks that what they deleted does not come back. A put that a lost put had replaced is not reported.
 */
export function checkLostWrites(history: History, final: FinalState): Violation[] {
  const violations: Violation[] = [];
  for (const key of history.keys) {
    const held = new Set((final.get(key) ?? []).flatMap((replica) => replica.operations ?? []));
    const accounted = accountedFor(history, key, held);
    const gone = acknowledged(history, key).filter(
      ({ kind, operationId }) => kind === "put" && !accounted.has(operationId),
    );
    const replaced = accountedFor(history, key, new Set(gone.flatMap(({ covers }) => [...covers])));
    for (const write of gone) {
      if (replaced.has(write.operationId)) continue;
      violations.push({
        checker: "lost writes",
        key,
        detail: `put ${write.operationId} of ${write.client} was acknowledged at ${write.endMs.toFixed(1)} ms; no replica holds it, nor any write that covers it`,
      });
    }
  }
  return violations;
}
