// The steps of collection rounds on the wire, which has the names of release 0.1.0. Its message `end` stands for two
// steps: without rows it closes the round, and with rows it deletes them.
import { create } from "@bufbuild/protobuf";
import { fromHex, toHex } from "@coterie/core";
import type { CollectableRow, RoundCommand, RoundIdentity } from "@coterie/shard-engine";
import {
  type CollectionCall,
  CollectionCallSchema,
  type CollectionRow,
  CollectionRowSchema,
} from "@coterie/wire";
import { eraFromWire, fieldsOfEra } from "../../local/wire/era.ts";
import type { RoundMessage } from "./collection-round.ts";

/** What a `CollectionCall` asks of its receiver. */
export type CollectionRequest =
  | {
      readonly type: "vote";
      readonly epoch: number;
      readonly partition: number;
      readonly rows: readonly CollectableRow[];
    }
  | RoundCommand
  /** Outside of any round: which rounds were closed, and which actors may still mint? */
  | { readonly type: "erasAndLivingActors" }
  /** A step of a newer release. */
  | { readonly type: "unknown" };

export function collectionCallOf(
  { epoch, partition, roundId }: RoundIdentity,
  message: RoundMessage<CollectableRow>,
): CollectionCall {
  const step = stepToWire(fromHex(roundId)!, message);
  return create(CollectionCallSchema, { epoch, partition, step });
}

function stepToWire(round: Uint8Array, message: RoundMessage<CollectableRow>) {
  switch (message.type) {
    case "vote":
      return { case: "vote" as const, value: { rows: message.rows.map(rowToWire) } };
    case "sweep": {
      const { roundNumber: swept, lastClosed, actorAtVote = "" } = message;
      return {
        case: "sweep" as const,
        value: { round, actorAtVote, ...fieldsOfEra({ swept, lastClosed }) },
      };
    }
    case "close":
      return { case: "end" as const, value: { round, rows: [] } };
    case "delete":
      return { case: "end" as const, value: { round, rows: message.rows.map(rowToWire) } };
  }
}

export function collectionRequestOf({ epoch, partition, step }: CollectionCall): CollectionRequest {
  switch (step.case) {
    case "vote":
      return { type: "vote", epoch, partition, rows: step.value.rows.map(rowFromWire) };
    case "sweep": {
      const { swept: roundNumber, lastClosed } = eraFromWire(step.value);
      const roundId = toHex(step.value.round);
      const actorAtVote = step.value.actorAtVote === "" ? undefined : step.value.actorAtVote;
      return { type: "sweep", epoch, partition, roundId, roundNumber, lastClosed, actorAtVote };
    }
    case "end": {
      const roundId = toHex(step.value.round);
      const rows = step.value.rows.map(rowFromWire);
      return rows.length === 0
        ? { type: "close", epoch, partition, roundId }
        : { type: "delete", epoch, partition, roundId, rows };
    }
    case "erasAndActors":
      return { type: "erasAndLivingActors" };
    case undefined:
      return { type: "unknown" };
  }
}

function rowToWire({ rowKey, causality, folded }: CollectableRow): CollectionRow {
  return create(CollectionRowSchema, { rowKey, causality, folded: folded ?? new Uint8Array() });
}

function rowFromWire({ rowKey, causality, folded }: CollectionRow): CollectableRow {
  return { rowKey, causality, folded: folded.length === 0 ? undefined : folded };
}
