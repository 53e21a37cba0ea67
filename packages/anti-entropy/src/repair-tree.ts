import { inLanes, type NodeId } from "@coterie/core";
import type { KeyDifference } from "@coterie/merkle-tree";
import type { TreeId } from "@coterie/merkle-tree/internal";
import type { ComparePorts } from "./compare-ports.ts";
import { compareSlices } from "./compare-slices.ts";
import type { ExchangeFindings } from "./run-exchange.ts";

/** The result of a repair. */
export interface Repaired {
  /** Number of rows that were copied from the peer, and to it. */
  readonly pulled: number;
  readonly pushed: number;
  /** Why some rows could not be repaired, as a sentence. */
  readonly failure: string | undefined;
  /** Whether any rows differed. */
  readonly differed: boolean;
  /** Whether the peer may lack rows of the partition. */
  readonly recovering: boolean;
}

/** Number of rows that are copied at the same time. */
const ROWS_AT_ONCE = 16;

/** Makes both replicas equal. With `pullOnly`, only copies rows that this replica lacks. */
export async function repairTree(
  ports: ComparePorts,
  peer: NodeId,
  of: TreeId,
  found: ExchangeFindings,
  pullOnly = false,
): Promise<Repaired> {
  let pulled = 0;
  let pushed = 0;
  let failure: string | undefined;
  let differed = found.missing.length > 0;
  let { recovering } = found;
  for (const { where, from, to } of found.missing) {
    if (where === "there" && pullOnly) continue;
    const move = where === "here" ? ports.pullLeaves : ports.pushLeaves;
    const moved = await move(peer, of, from, to);
    if (where === "here") pulled += moved.rows;
    else pushed += moved.rows;
    failure ??= moved.failure;
  }
  const repairRows = (differences: readonly KeyDifference[]): Promise<void> => {
    differed ||= differences.length > 0;
    const queue = differences.filter(({ there }) => there !== undefined || !pullOnly);
    return inLanes(
      queue,
      () => ROWS_AT_ONCE,
      async (difference) => {
        const row = await ports.repairRow(peer, difference.key, directionOf(difference, pullOnly));
        if (row.pulled) pulled++;
        if (row.pushed) pushed++;
        failure ??= row.failure;
      },
    );
  };
  await repairRows(found.differences);
  for (const leaf of found.large) {
    const reason = await compareSlices(
      ports.slices!()!,
      peer,
      of,
      leaf,
      (differences, isRecovering) => {
        recovering ||= isRecovering;
        return repairRows(differences);
      },
    );
    if (reason !== undefined)
      return { pulled, pushed, failure: reason, differed: true, recovering };
  }
  return { pulled, pushed, failure, differed, recovering };
}

function directionOf({ here, there }: KeyDifference, pullOnly: boolean): "pull" | "push" | "both" {
  if (here === undefined || pullOnly) return "pull";
  return there === undefined ? "push" : "both";
}
