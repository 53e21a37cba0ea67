import { create } from "@bufbuild/protobuf";
import {
  CollectionRound,
  type RoundAnswer,
  type RoundEffect,
  type RoundOutcome,
} from "@coterie/collection";
import type { NodeId } from "@coterie/core";
import type { CollectableRow, RoundId } from "@coterie/shard-engine";
import type { RoundNumber } from "@coterie/versions";
import {
  type CollectionCall,
  CollectionCallSchema,
  type CollectionResult,
  Refusal,
} from "@coterie/wire";
import { roundIdToWire, rowToWire } from "../wire/collection-call.ts";
import { eraFromWire } from "../wire/era.ts";

/** A round that this node leads. */
export interface LedRound {
  readonly epoch: number;
  readonly partition: number;
  readonly roundId: RoundId;
  readonly primaries: readonly NodeId[];
  readonly owners: readonly NodeId[];
  readonly rows: readonly CollectableRow[];
  readonly sweptBefore: number;
  /** Asks one node, or this one. A string says why there is no answer. */
  readonly ask: (to: NodeId, call: CollectionCall) => Promise<CollectionResult | string>;
  /** Called when a node refuses a sweep, with the last one that it has answered. */
  readonly onSweptBefore: (swept: RoundNumber) => void;
  readonly isStopped: () => boolean;
}

/** Sends the messages of each step in parallel, until the round has a result. */
export async function runRound(led: LedRound): Promise<RoundOutcome> {
  const round = new CollectionRound<CollectableRow>(led);
  let effects = round.begin();
  while (effects.length > 0 && !led.isStopped()) {
    const answers = await Promise.all(
      effects.map(async (effect) => ({ from: effect.to, answer: await ask(led, effect) })),
    );
    effects = answers.flatMap(({ from, answer }) => round.receive(from, answer));
  }
  return round.outcome;
}

/** Rows that one message names at most. All writes of a shard wait while it looks at them. */
const MESSAGE_ROWS = 512;

/** Sends a message of a round, in several parts if it names many rows. */
async function ask(led: LedRound, effect: RoundEffect<CollectableRow>): Promise<RoundAnswer> {
  if (effect.type === "sweep" || effect.rows.length <= MESSAGE_ROWS) return askOnce(led, effect);
  let whole: RoundAnswer | undefined;
  for (let at = 0; at < effect.rows.length; at += MESSAGE_ROWS) {
    const rows = effect.rows.slice(at, at + MESSAGE_ROWS);
    const answer = await askOnce(led, { ...effect, rows });
    whole = whole === undefined ? answer : joined(whole, answer);
    if (whole.type === "no") return whole;
  }
  return whole!;
}

/** The answers to two parts of a message as one. */
function joined(before: RoundAnswer, answer: RoundAnswer): RoundAnswer {
  if (before.type === "vote" && answer.type === "vote") {
    if (before.voter !== answer.voter) return { type: "no", reason: "it was restarted meanwhile" };
    return { ...answer, holds: [...before.holds, ...answer.holds] };
  }
  if (before.type === "ended" && answer.type === "ended") {
    const { deleted, folded, kept } = before;
    return {
      type: "ended",
      deleted: deleted + answer.deleted,
      folded: folded + answer.folded,
      kept: kept + answer.kept,
    };
  }
  return answer;
}

async function askOnce(led: LedRound, effect: RoundEffect<CollectableRow>): Promise<RoundAnswer> {
  const result = await led.ask(effect.to, callOf(led, effect));
  if (typeof result === "string") return { type: "no", reason: result };
  const { refusal, detail, holds, era, voter, deleted, folded, kept } = result;
  if (refusal !== Refusal.UNSPECIFIED) {
    if (effect.type === "sweep") led.onSweptBefore(eraFromWire(era).swept);
    return { type: "no", reason: detail };
  }
  switch (effect.type) {
    case "vote":
      // A recovering node has refused the vote already (`CollectionParticipant`).
      return { type: "vote", holds, era: eraFromWire(era), recovering: false, voter };
    case "sweep":
      return { type: "swept" };
    case "end":
      return { type: "ended", deleted, folded, kept };
  }
}

function callOf(
  { epoch, partition, roundId }: LedRound,
  effect: RoundEffect<CollectableRow>,
): CollectionCall {
  return create(CollectionCallSchema, { epoch, partition, step: stepOf(roundId, effect) });
}

function stepOf(roundId: RoundId, effect: RoundEffect<CollectableRow>) {
  switch (effect.type) {
    case "vote":
      return { case: "vote" as const, value: { rows: effect.rows.map(rowToWire) } };
    case "sweep": {
      const { swept, collected, voter = "" } = effect;
      const value = { round: roundIdToWire(roundId), swept, collected, voter };
      return { case: "sweep" as const, value };
    }
    case "end": {
      const rows = effect.rows.map(rowToWire);
      return { case: "end" as const, value: { round: roundIdToWire(roundId), rows } };
    }
  }
}
