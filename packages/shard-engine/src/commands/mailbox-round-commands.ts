// The steps of collection rounds as they pass through a `ShardMailbox`. Programs may implement that port themselves, so
// sweep and delete keep their forms of release 0.1.0. The code on both sides of it uses `RoundCommand`.
import type { RoundNumber } from "@coterie/versions";
import type { CollectableRow, RoundCommand, RoundId } from "./collection-commands.ts";

interface OfRound {
  readonly epoch: number;
  readonly partition: number;
  readonly round: RoundId;
}

/** The step `sweep`. */
export interface SweepPartitionCommand extends OfRound {
  readonly type: "sweepPartition";
  /** The number of the round. */
  readonly swept: RoundNumber;
  /** The last closed round that any primary knows. */
  readonly collected: RoundNumber;
  /** The actor that minted at this node when it voted. */
  readonly actor?: string | undefined;
}

/** The step `close`. */
interface CloseRoundCommand extends OfRound {
  readonly type: "closeRound";
}

/** The step `delete`. */
export interface CollectRowsCommand extends OfRound {
  readonly type: "collectRows";
  readonly rows: readonly CollectableRow[];
}

export type MailboxRoundCommand = SweepPartitionCommand | CloseRoundCommand | CollectRowsCommand;

export function roundCommandToMailbox(command: RoundCommand): MailboxRoundCommand {
  const { epoch, partition, roundId: round } = command;
  switch (command.type) {
    case "sweep": {
      const { roundNumber: swept, lastClosed: collected, actorAtVote: actor } = command;
      return { type: "sweepPartition", epoch, partition, round, swept, collected, actor };
    }
    case "close":
      return { type: "closeRound", epoch, partition, round };
    case "delete":
      return { type: "collectRows", epoch, partition, round, rows: command.rows };
  }
}

export function roundCommandFromMailbox(command: MailboxRoundCommand): RoundCommand {
  const { epoch, partition, round: roundId } = command;
  switch (command.type) {
    case "sweepPartition": {
      const { swept: roundNumber, collected: lastClosed, actor: actorAtVote } = command;
      return { type: "sweep", epoch, partition, roundId, roundNumber, lastClosed, actorAtVote };
    }
    case "closeRound":
      return { type: "close", epoch, partition, roundId };
    case "collectRows":
      return { type: "delete", epoch, partition, roundId, rows: command.rows };
  }
}
