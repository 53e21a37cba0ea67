export {
  CollectionRound,
  type RoundAnswer,
  type RoundBlocker,
  type RoundMessage,
  type RoundOptions,
  type RoundOutcome,
  type RoundStep,
} from "./collection-round.ts";
