import type { NodeId } from "@coterie/core";
import type { CollectableRow, RoundIdentity } from "@coterie/shard-engine";
import { dropsNotes } from "@coterie/shard-engine";
import type { RoundNumber } from "@coterie/versions";
import { type CollectionCall, type CollectionResult, Refusal } from "@coterie/wire";
import { eraFromWire } from "../../local/wire/era.ts";
import { collectionCallOf } from "./collection-call.ts";
import {
  CollectionRound,
  type RoundAnswer,
  type RoundMessage,
  type RoundOutcome,
} from "./collection-round.ts";

/** The rows and nodes of a round that this node leads, and the function that sends its messages. */
export interface RoundPlan extends RoundIdentity {
  readonly primaries: readonly NodeId[];
  readonly owners: readonly NodeId[];
  readonly rows: readonly CollectableRow[];
  /** The highest round number known to be used. The new round gets a higher one. */
  readonly sweptBefore: number;
  /** Asks one node, or this one. A string says why there is no answer. */
  readonly ask: (to: NodeId, call: CollectionCall) => Promise<CollectionResult | string>;
  /** Called when a node refuses the sweep, with the number of the last sweep that it has answered. */
  readonly onSweepRefused: (swept: RoundNumber) => void;
  readonly isStopped: () => boolean;
}

type Message = RoundMessage<CollectableRow>;

/** Rows that one message names at most. All writes of a shard wait while it looks at them. */
const MESSAGE_ROWS = 512;

/** Sends the messages of each step in parallel, until the round has a result. */
export async function runRound(plan: RoundPlan): Promise<RoundOutcome> {
  const round = new CollectionRound<CollectableRow>({ ...plan, needsSecondVote: dropsNotes });
  let messages = round.begin();
  while (messages.length > 0 && !plan.isStopped()) {
    const answers = await Promise.all(
      messages.map(async (message) => ({
        from: message.to,
        answer: await askInParts(plan, message),
      })),
    );
    messages = answers.flatMap(({ from, answer }) => round.receive(from, answer));
  }
  return round.outcome;
}

/** Sends a message of a round, in several parts if it names many rows. */
async function askInParts(plan: RoundPlan, message: Message): Promise<RoundAnswer> {
  if (!("rows" in message) || message.rows.length <= MESSAGE_ROWS) return askOnce(plan, message);
  let combined: RoundAnswer | undefined;
  for (let at = 0; at < message.rows.length; at += MESSAGE_ROWS) {
    const rows = message.rows.slice(at, at + MESSAGE_ROWS);
    const answer = await askOnce(plan, { ...message, rows });
    combined = combined === undefined ? answer : combineAnswers(combined, answer);
    if (combined.type === "no") return combined;
  }
  return combined!;
}

/** Combines the answers to two parts of one message. */
function combineAnswers(before: RoundAnswer, answer: RoundAnswer): RoundAnswer {
  if (before.type === "vote" && answer.type === "vote") {
    if (before.actor !== answer.actor) return { type: "no", reason: "it was restarted meanwhile" };
    return { ...answer, holds: [...before.holds, ...answer.holds] };
  }
  if (before.type === "delete" && answer.type === "delete") {
    const deleted = before.deleted + answer.deleted;
    return { type: "delete", deleted, folded: before.folded + answer.folded };
  }
  return answer;
}

async function askOnce(plan: RoundPlan, message: Message): Promise<RoundAnswer> {
  const result = await plan.ask(message.to, collectionCallOf(plan, message));
  if (typeof result === "string") return { type: "no", reason: result };
  const era = eraFromWire(result.era);
  if (result.refusal !== Refusal.UNSPECIFIED) {
    if (message.type === "sweep") plan.onSweepRefused(era.swept);
    return { type: "no", reason: result.detail };
  }
  switch (message.type) {
    case "vote":
      return { type: "vote", holds: result.holds, era, actor: result.actor };
    case "delete":
      return { type: "delete", deleted: result.deleted, folded: result.folded };
    default:
      return { type: message.type };
  }
}
