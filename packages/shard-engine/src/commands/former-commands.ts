// Commands as programs of release 0.1.0 write them. Shards take them as well, and translate them here.
import type { RoundNumber } from "@coterie/versions";
import type { CollectableRow, RoundCommand, RoundId } from "./collection-commands.ts";

/** The steps `sweep` and `delete` of a collection round. */
export type FormerRoundCommand = {
  readonly epoch: number;
  readonly partition: number;
  readonly round: RoundId;
} & (
  | {
      readonly type: "sweepPartition";
      readonly swept: RoundNumber;
      readonly collected: RoundNumber;
      readonly actor?: string | undefined;
    }
  | { readonly type: "collectRows"; readonly rows: readonly CollectableRow[] }
);

export function fromFormerCommand(command: FormerRoundCommand): RoundCommand {
  const { epoch, partition, round: roundId } = command;
  const round = { epoch, partition, roundId };
  if (command.type === "collectRows") return { type: "delete", ...round, rows: command.rows };
  const { swept: roundNumber, collected: lastClosed, actor: actorAtVote } = command;
  return { type: "sweep", ...round, roundNumber, lastClosed, actorAtVote };
}

/** The fields of a read that ask for the hint of the row. */
export interface FallbackRead {
  /** This node is asked as a fallback: it answers with its hint of the row. */
  readonly asFallback?: boolean | undefined;
  /** @deprecated Use `asFallback`. */
  readonly standIn?: boolean | undefined;
}

export function isFallbackRead({ asFallback, standIn }: FallbackRead): boolean {
  return (asFallback ?? standIn) === true;
}
